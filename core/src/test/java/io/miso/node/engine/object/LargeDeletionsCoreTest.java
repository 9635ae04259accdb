package io.miso.node.engine.object;

import static io.miso.node.engine.object.TestEngine.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CountingMap;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.crdt.page.PageLimits;
import io.miso.grpc.replication.v1.FailoverRoles;
import io.miso.grpc.replication.v1.StoredCopy;
import io.miso.node.engine.table.OrderedCopy;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Removals from a Redis hash that do not fit into one step. */
final class LargeDeletionsCoreTest {
  private static final CrdtKey HASH = new CrdtKey(TestEngine.OBJECT, "hash", CrdtType.COUNTING_MAP);

  /** The type under which an SDK uses the hash. */
  private static final CrdtKey VIEW = new CrdtKey(TestEngine.OBJECT, "hash", CrdtType.OR_MAP);

  /** So few dots need no pages, and so share their key. */
  private static final int NODES = 16;

  /** Two full steps of a purge, and five more. */
  private static final int EXPIRING_FIELDS = 20_005;

  private final TestEngine node = new TestEngine(TestEngine.RARELY_ACTIVE);

  static Stream<Arguments> deletions() {
    return Stream.of(
        Arguments.of(HASH, new Update.Delete()),
        Arguments.of(VIEW, new Update.Delete()),
        Arguments.of(VIEW, new Update.MapClear()));
  }

  @ParameterizedTest
  @MethodSource("deletions")
  void deletionWithTooManyResets_isRefused_unlessTheFunctionHasFailover(
      CrdtKey key, Update deletion) {
    node.join(HASH, withTooManyResets());
    long version = node.replica(HASH).published().version();

    assertThat(done(node.change(key, deletion)))
        .isInstanceOfSatisfying(StepResult.Refused.class, result -> {
          assertThat(result.refused().reason()).isEqualTo(Reason.LIMIT);
          assertThat(result.refused().message()).contains("Remove its elements in parts");
        });
    assertThat(node.replica(HASH).published().version()).isEqualTo(version);

    node.engine
        .table()
        .ordered()
        .obtain(StoredCopy.newBuilder()
            .setIsComplete(true)
            .setRoles(FailoverRoles.newBuilder().setFunction("f"))
            .build())
        .startRecording(new OrderedCopy.Recording(1, commit -> {}, () -> {}));
    node.apply(key, deletion);

    assertThat(node.replica(HASH).hasContent()).isFalse();
    assertThat(hash().entryCount()).as("resets").isZero();
  }

  /** The resets repeat one long key, which makes them heavy without filling this test's heap. */
  private static CountingMap withTooManyResets() {
    Value key = Value.of("k".repeat((int) (PageLimits.DECODED_BYTES / (NODES - 1))));
    CountingMap hash = CountingMap.empty();
    for (int other = 10; other < 10 + NODES; other++) {
      hash = hash.increment(new ReplicaId(other, other, 1), key, Value.of(1)).state();
    }
    return hash;
  }

  @Test
  void purgeOfManyFields_takesAFullStepEachSecond_andTheRestWithTheNextRetry() {
    CountingMap hash = CountingMap.empty();
    for (int i = 0; i <= EXPIRING_FIELDS; i++) {
      hash = hash.put(TestEngine.PEER, i, Value.of(i), Value.of(i)).state();
      if (i > 0) {
        hash = hash.expire(TestEngine.PEER, node.time.nowMs, Value.of(i), node.time.nowMs + 1_000)
            .state();
      }
    }
    node.replication.holdersInSync = true;
    node.join(HASH, hash);
    node.time.nowMs += Deadlines.RETENTION_MS + 2_000;

    node.time.passes(5_000);
    assertThat(hash().storedKeys().size()).isEqualTo(6);
    node.time.passes(600_000);
    assertThat(hash().storedKeys().size()).isOne();
  }

  private CountingMap hash() {
    return (CountingMap) node.replica(HASH).published().state();
  }
}
