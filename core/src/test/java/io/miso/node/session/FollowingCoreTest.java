package io.miso.node.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.Mutation;
import io.miso.crdt.ORMap;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.grpc.session.v1.Change;
import io.miso.grpc.session.v1.Difference;
import io.miso.grpc.session.v1.Entry;
import io.miso.grpc.session.v1.Field;
import io.miso.grpc.session.v1.Result;
import io.miso.node.SeededCases;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.FilledTable;
import io.miso.node.engine.watch.Watch;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Question;
import io.miso.node.operation.Watched.Seen;
import io.miso.node.operation.WatchedNames;
import io.miso.node.session.frame.FrameRoom;
import io.miso.node.session.frame.ResultCodec;
import io.miso.node.session.frame.Tellings;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Maps that change while a client is told of them, part by part. */
final class FollowingCoreTest {
  private static final CrdtKey KEY = new CrdtKey(new ObjectKey("f", "o"), "m", CrdtType.OR_MAP);
  private static final ReplicaId REPLICA = new ReplicaId(9, 9, 1);
  private static final int KEYS = 30;
  private static final int LONGEST_TEXT = 30_000;

  @Test
  void clientThatAppliesAllDifferences_hasTheMapOfTheNode_whateverChangesMeanwhile() {
    SeededCases.forAll(
        getClass(),
        "clientThatAppliesAllDifferences_hasTheMapOfTheNode_whateverChangesMeanwhile",
        random -> new Followed(random).play());
  }

  @Test
  void changeOfOneField_isToldByThatFieldAlone_andWhatIsTheSameByNothing() {
    Followed map = new Followed(new Random(1));
    for (int key = 0; key < KEYS; key++) {
      map.change(count(key));
    }
    map.tellAll();

    map.change(count(7));
    Change change = map.tellNext();
    assertThat(change.getUnfinished()).isFalse();
    assertThat(change.getDifference())
        .isEqualTo(Difference.newBuilder()
            .addChangedFields(Entry.newBuilder()
                .setField(ResultCodec.encode(new io.miso.crdt.Field(key(7), CrdtType.PNCOUNTER)))
                .setValue(Result.newBuilder().setCount(2)))
            .build());

    map.change(state -> state.remove(key(7)));
    assertThat(map.tellNext().getDifference().getRemovedFieldsList()).hasSize(1);
    map.change(state -> state.remove(key(7)));
    map.tellAll();
    assertThat(map.client).hasSize(KEYS - 1);
  }

  @Test
  void readerThatMissesTooMuch_isToldFromTheBeginning() {
    Followed map = new Followed(new Random(1));
    map.change(count(0));
    map.tellAll();
    for (int changes = 0; changes < 1_100; changes++) {
      map.change(count(changes % KEYS));
    }

    assertThat(map.tellNext().getDifference().getBeginning()).isTrue();
    map.tellAll();
    assertThat(map.client).hasSize(KEYS);
  }

  @Test
  void fieldThatFitsNoPart_goesOnInTheNext_asItWas_andIsToldAnewWhereItChangedMeanwhile() {
    Followed map = new Followed(new Random(1));
    for (int element = 0; element < 5; element++) {
      map.change(add("x".repeat(LONGEST_TEXT) + element));
    }
    assertThat(map.tellNext().getDifference().getFieldUnfinished()).isTrue();

    map.change(add("one more"));
    for (boolean isUnfinished : new boolean[] {true, false}) {
      Change part = map.tellNext();
      assertThat(part.getDifference().getFieldUnfinished()).isEqualTo(isUnfinished);
      assertThat(part.getDifference().getChangedFieldsList()).hasSize(1);
    }
    assertThat(map.client.values().iterator().next().getValues().getElementsList())
        .hasSize(5);
    map.tellAll();
  }

  private static Step add(String element) {
    return map -> map.update(key(0), ORSet.empty(), set -> set.add(REPLICA, Value.of(element)));
  }

  private interface Step {
    Mutation<ORMap> of(ORMap map);
  }

  private static Step count(int key) {
    return map -> map.update(key(key), PNCounter.empty(), counter -> counter.add(REPLICA, 1));
  }

  private static Value key(int number) {
    return Value.of("key " + number);
  }

  /** A map on a node, and a client that is told of it. */
  private static final class Followed {
    private final Random random;
    private final FilledTable table = new FilledTable();
    private final CrdtHandle handle = FilledTable.replica(KEY);
    private final Watch watch;
    private final BlockingQueue<Runnable> stream = new LinkedBlockingQueue<>();
    private final Tellings tellings = new Tellings(stream::add);
    private final Followings followings = new Followings(tellings, number -> {});
    private @Nullable Following following;
    private ORMap map = ORMap.empty();
    private int version;

    private final Map<Field, Result> client = new HashMap<>();

    /** Of a field that goes on in the next difference. */
    private Result.@Nullable Builder begun;

    Followed(Random random) {
      this.random = random;
      table.put(handle);
      watch = table.table().watch(KEY.object(), new WatchedNames.Everything(), () -> {});
      watch.beginAfter(CompletableFuture.completedFuture(null));
    }

    void play() {
      for (int step = 10 + random.nextInt(50); step > 0; step--) {
        int choice = random.nextInt(4);
        if (choice == 0) {
          look();
        } else if (choice == 1) {
          take();
        } else {
          change(some());
        }
      }
      tellAll();
    }

    void change(Step step) {
      map = step.of(map).state();
      handle.publish(Published.of(map, true, ++version, 0, REPLICA, 0), null);
    }

    private Step some() {
      Value key = key(random.nextInt(KEYS));
      Value text = Value.of("x".repeat(random.nextInt(LONGEST_TEXT)) + random.nextInt(9));
      return switch (random.nextInt(7)) {
        case 0 -> state -> state.remove(key);
        case 1 -> state -> state.update(key, PNCounter.empty(), count -> count.add(REPLICA, 1));
        case 2, 3 -> state -> state.update(key, ORSet.empty(), set -> set.add(REPLICA, text));
        case 4 -> state -> state.update(key, ORSet.empty(), ORSet::delete);
        case 5 ->
          state -> state.update(
              key,
              ORMap.empty(),
              inner -> inner.update(text, PNCounter.empty(), count -> count.add(REPLICA, 1)));
        default ->
          state ->
              state.update(key, LWWRegister.empty(), note -> note.assign(REPLICA, version, text));
      };
    }

    /** What changed is looked for, and what is made of it comes to the stream. */
    private void look() {
      for (@Nullable Seen seen = watch.take(); seen != null; seen = watch.take()) {
        if (following == null) {
          following = new Following(1, CrdtType.OR_MAP, Change.getDefaultInstance(), seen.since());
        }
        followings.changed(following);
      }
      while (following != null && following.isMaking()) {
        try {
          Objects.requireNonNull(stream.poll(10, TimeUnit.SECONDS), "nothing was made")
              .run();
        } catch (InterruptedException e) {
          throw new AssertionError(e);
        }
      }
    }

    private @Nullable Change take() {
      @Nullable Change change = followings.take(1);
      if (change != null) {
        assertThat(change.getSerializedSize()).isLessThan(FrameRoom.FULL_BYTES + 100);
        apply(change.getDifference());
      }
      return change;
    }

    Change tellNext() {
      look();
      return Objects.requireNonNull(take());
    }

    void tellAll() {
      do {
        look();
      } while (take() != null);
      assertThat(client).isEqualTo(content(map));
    }

    private void apply(Difference difference) {
      if (difference.getBeginning()) {
        client.clear();
      }
      difference.getRemovedFieldsList().forEach(client::remove);
      Result.@Nullable Builder value = begun;
      for (Entry entry : difference.getChangedFieldsList()) {
        value = (value == null ? Result.newBuilder() : value).mergeFrom(entry.getValue());
        client.put(entry.getField(), value.build());
        begun = difference.getFieldUnfinished() ? value : null;
        value = null;
      }
    }

    private static Map<Field, Result> content(Crdt<?> map) {
      Map<Field, Result> content = new HashMap<>();
      ResultCodec.encode(OperationResult.of(map, Question.WHOLE))
          .getMap()
          .getEntriesList()
          .forEach(entry -> content.put(entry.getField(), entry.getValue()));
      return content;
    }
  }
}
