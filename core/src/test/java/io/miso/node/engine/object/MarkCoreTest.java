package io.miso.node.engine.object;

import static io.miso.node.engine.object.TestEngine.counter;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A mark must not claim a change that replication has not received. */
final class MarkCoreTest {
  private static final CrdtKey KEY = counter("a");
  private static final CrdtKey OTHER = counter("b");

  private record Mark(long number, long shipped) {}

  private final List<Mark> marks = new ArrayList<>();
  private boolean hasDisk;
  private TestEngine node = new TestEngine("");

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void unsentChange_isNotShipped_untilItLeavesItsDebouncer(boolean withDisk) throws IOException {
    start(withDisk);
    Mark before = mark();
    node.increment(KEY);
    commit();

    Mark unsent = mark();
    long number = node.replica(KEY).number();
    assertThat(number).isGreaterThan(before.number()).isLessThanOrEqualTo(unsent.number());
    assertThat(unsent.shipped()).isLessThan(number).isGreaterThanOrEqualTo(before.shipped());

    node.time.passes(200);
    Mark sent = mark();
    assertThat(node.replication.published).hasSize(1);
    assertThat(sent.shipped()).isEqualTo(sent.number()).isGreaterThanOrEqualTo(number);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void changeWithALongInterval_holdsTheMarkBack_althoughLaterOnesAreSent(boolean withDisk)
      throws IOException {
    start(withDisk);
    node.objects.setInterval(KEY, Duration.ofSeconds(5));
    node.increment(KEY);
    commit();
    long first = node.replica(KEY).number();
    mark();
    node.increment(KEY);
    node.increment(OTHER);
    node.time.passes(200);
    commit();
    assertThat(node.replication.published).hasSize(1);

    assertThat(mark().shipped()).isLessThan(first);

    node.time.passes(5_000);
    assertThat(mark().shipped()).isGreaterThanOrEqualTo(node.replica(KEY).number());
  }

  @Test
  void mark_waitsForTheCommitThatHoldsASentChangeBack() throws IOException {
    start(true);
    node.increment(KEY);
    node.commit();
    node.increment(KEY);
    node.time.passes(200);
    List<Integer> published = new ArrayList<>();

    node.engine.mark("f", (number, shipped) -> published.add(node.replication.published.size()));
    assertThat(published).isEmpty();
    node.commit();

    assertThat(published).containsExactly(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void continuousWrites_doNotStopTheMark(boolean withDisk) throws IOException {
    start(withDisk);
    long before = ChangeNumbers.NONE;
    for (int second = 0; second < 3; second++) {
      for (int i = 0; i < 20; i++) {
        node.time.passes(50);
        node.increment(i % 2 == 0 ? KEY : OTHER);
        mark();
      }
      long shipped = mark().shipped();
      assertThat(shipped).isGreaterThan(before);
      before = shipped;
    }
  }

  @Test
  void joinsAndOtherFunctions_doNotHoldTheMarkBack() throws IOException {
    node.join(KEY, 5);
    node.increment(new CrdtKey(ObjectKey.defaultOf("g"), "a", CrdtType.PNCOUNTER));

    assertThat(mark().shipped()).isGreaterThanOrEqualTo(node.replica(KEY).number());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void changeThatIsDeletedBeforeItIsSent_doesNotHoldTheMarkBack(boolean withDisk)
      throws IOException {
    start(withDisk);
    node.increment(KEY);
    node.apply(KEY, new Update.Delete());
    commit();
    node.time.passes(200);

    Mark mark = mark();

    assertThat(mark.shipped()).isEqualTo(mark.number());
  }

  private void start(boolean withDisk) throws IOException {
    hasDisk = withDisk;
    node = withDisk ? TestEngine.withDisk("") : new TestEngine("");
  }

  private void commit() throws IOException {
    if (hasDisk) {
      node.commit();
    }
  }

  private Mark mark() throws IOException {
    node.engine.mark("f", (number, shipped) -> marks.add(new Mark(number, shipped)));
    commit();
    assertThat(marks).hasSize(1);
    return marks.remove(0);
  }
}
