package io.miso.node.engine.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.table.RecordedReplication.Asked;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The requests whose initial fetch a reachable peer has not answered, on a node that is loading the function. */
final class OverdueFetchCoreTest {
  private static final CrdtKey KEY = TestEngine.counter("old");

  private final TestEngine node = new TestEngine("");
  private final List<Asked> asked = node.replication.asked;

  OverdueFetchCoreTest() {
    node.replication.isAlone = false;
  }

  @Test
  void read_isRefused_andTheNextOneAsksAgain() {
    CompletableFuture<Outcome> first = read();
    asked.remove(0).proceed().overdue();
    assertThat(first).isCompletedWithValue(Listing.CATCHING_UP);

    CompletableFuture<Long> second = node.read(KEY);
    assertThat(second).isNotDone();
    node.join(KEY, 5);
    asked.remove(0).proceed().run();

    assertThat(second).isCompletedWithValue(5L);
  }

  @Test
  void blindWrite_isApplied_andItsNameStaysUnfetched() {
    CompletableFuture<StepResult> write = node.add(KEY, 1);
    CompletableFuture<Outcome> queued = read();
    asked.remove(0).proceed().overdue();
    assertThat(write).isCompletedWithValue(TestEngine.count(1));
    assertThat(queued).isCompletedWithValue(Listing.CATCHING_UP);

    CompletableFuture<Outcome> later = read();
    asked.remove(0).proceed().overdue();

    assertThat(later).isCompletedWithValue(Listing.CATCHING_UP);
  }

  @Test
  void removal_isApplied() {
    CrdtKey set = new CrdtKey(KEY.object(), "set", CrdtType.OR_SET);
    CompletableFuture<StepResult> removal = node.change(set, new Update.SetRemove(Value.of(1)));

    asked.remove(0).proceed().overdue();

    assertThat(TestEngine.done(removal)).isNotInstanceOf(StepResult.Refused.class);
  }

  @Test
  void secondBlindWrite_needsNoAnswer_butTheReadBehindItDoes() {
    CompletableFuture<StepResult> first = node.add(KEY, 1);
    assertThat(asked.get(0).proceed().needsAnswer()).isTrue();
    asked.remove(0).proceed().overdue();
    assertThat(first).isCompletedWithValue(TestEngine.count(1));

    CompletableFuture<StepResult> second = node.add(KEY, 1);
    CompletableFuture<Long> queued = node.read(KEY);
    assertThat(asked.get(0).proceed().needsAnswer()).isFalse();
    asked.remove(0).proceed().overdue();

    assertThat(second).isCompletedWithValue(TestEngine.count(2));
    assertThat(queued).isNotDone();
    assertThat(asked.get(0).proceed().needsAnswer()).isTrue();
  }

  @Test
  void blindWriteInModeReads_needsNoAnswer() {
    TestEngine other = new TestEngine("restore.mode = reads");
    other.replication.isAlone = false;

    assertThat(other.add(KEY, 1)).isNotDone();

    assertThat(other.replication.asked)
        .singleElement()
        .matches(each -> !each.proceed().needsAnswer());
  }

  @Test
  void nameThatHasArrivedOtherwise_isRead() {
    CompletableFuture<Long> read = node.read(KEY);
    node.join(KEY, 5);

    asked.remove(0).proceed().overdue();

    assertThat(read).isCompletedWithValue(5L);
  }

  private CompletableFuture<Outcome> read() {
    CompletableFuture<Outcome> reply = new CompletableFuture<>();
    node.engine.submit(KEY, new Operation.Read(Deadline.NONE, reply));
    return reply;
  }
}
