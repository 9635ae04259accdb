package io.miso.node.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.sun.management.ThreadMXBean;
import io.miso.crdt.CausalContext;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Dot;
import io.miso.crdt.EWFlag;
import io.miso.crdt.Field;
import io.miso.crdt.ORMap;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.CausalState;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.grpc.replication.v1.FlagState;
import io.miso.grpc.replication.v1.Replica;
import io.miso.grpc.replication.v1.Runs;
import io.miso.grpc.replication.v1.Writes;
import io.miso.node.Effort;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StateCodecTest {

  private static final int CASES = Effort.of("miso.cases", 150, 1_000);
  private static final Parser<CrdtState> PARSER =
      DiscardUnknownFieldsParser.wrap(CrdtState.parser());
  private static final ReplicaId A = new ReplicaId(1, 2, 3);

  @ParameterizedTest
  @EnumSource
  void everyStateAndDelta_comesBackEqual(CrdtType type) {
    forAll("everyStateAndDelta_comesBackEqual", random -> {
      Crdt<?> state = RandomStates.state(type, random);
      assertThat(StateCodec.decode(PARSER.parseFrom(bytes(state)))).isEqualTo(state);
      for (Crdt<?> delta : RandomStates.deltas(type, random)) {
        assertThat(StateCodec.decode(PARSER.parseFrom(bytes(delta)))).isEqualTo(delta);
      }
    });
  }

  @ParameterizedTest
  @EnumSource
  void equalStates_haveEqualBytes(CrdtType type) {
    forAll("equalStates_haveEqualBytes", random -> {
      List<Crdt<?>> deltas = RandomStates.deltas(type, random);
      Crdt<?> one = joined(type, deltas);
      Collections.shuffle(deltas, random);
      assertThat(bytes(joined(type, deltas))).isEqualTo(bytes(one));
    });
  }

  @ParameterizedTest
  @EnumSource
  void garbledBytes_areRefusedOrCanonical(CrdtType type) {
    forAll("garbledBytes_areRefusedOrCanonical", random -> {
      byte[] garbled = bytes(RandomStates.state(type, random));
      for (int hits = 1 + random.nextInt(3); hits > 0 && garbled.length > 0; hits--) {
        garbled[random.nextInt(garbled.length)] =
            (byte) (random.nextBoolean() ? random.nextInt() : random.nextInt(4));
      }
      try {
        CrdtState message = PARSER.parseFrom(garbled);
        Crdt<?> state = StateCodec.decode(message);
        assertThat(StateCodec.encode(state)).isEqualTo(message);
      } catch (InvalidProtocolBufferException | MalformedStateException refused) {
        assertThat(refused.getMessage()).isNotBlank();
      }
    });
  }

  /** Equality ignores write times, so this compares bytes. */
  @ParameterizedTest
  @EnumSource
  void writeTimes_surviveEncodingAndChunking(CrdtType type) {
    forAll("writeTimes_surviveEncodingAndChunking", random -> {
      Crdt<?> state = joined(type, RandomStates.deltas(type, random));
      List<Crdt<?>> chunks = new ArrayList<>();
      for (Iterator<? extends Crdt<?>> each = state.chunks(60); each.hasNext(); ) {
        chunks.add(StateCodec.decode(PARSER.parseFrom(bytes(each.next()))));
      }
      assertThat(joined(type, chunks).writeTimes().toMap())
          .isEqualTo(state.writeTimes().toMap());
      assertThat(bytes(joined(type, chunks))).isEqualTo(bytes(state));
    });
  }

  @Test
  void ttl_addsFewBytesToAKey_andRenewalsAddNone() {
    long nowMs = 1_790_000_000_000L;
    PNCounter counter = PNCounter.empty();
    int plain = bytes(counter.add(A, 1_000).state()).length;
    for (int renewal = 0; renewal < 1_000; renewal++) {
      TimedChange<PNCounter> change = TimedChange.of(counter, TimedChange.Context.at(nowMs++));
      change.write(counter.add(A, 1), A, nowMs + 60_000);
      counter = change.state();
      assertThat(bytes(change.delta())).hasSizeLessThanOrEqualTo(plain + 80);
    }
    assertThat(bytes(counter)).hasSizeLessThanOrEqualTo(plain + 80);
  }

  @Test
  void deltaOfOneAddToALargeSet_isSmall() {
    ORSet set = ORSet.empty();
    for (int i = 0; i < 10_000; i++) {
      set = set.add(A, Value.of("element " + i)).state();
    }
    assertThat(bytes(set.add(A, Value.of("element 77")).delta())).hasSizeLessThan(60);
  }

  @Test
  void deltaOfACounterOf30Replicas_isSmall() {
    PNCounter counter = PNCounter.empty();
    for (int i = 1; i <= 30; i++) {
      counter = counter.add(new ReplicaId(i, i, i), 1L << 60).state();
    }
    assertThat(bytes(counter.subtract(new ReplicaId(7, 7, 7), 1L << 60).delta()))
        .hasSizeLessThan(60);
  }

  @Test
  void deepestMapWithTheDeepestValue_isReadFromItsBytes() throws Exception {
    Value deepest = Value.of(1);
    for (int level = 0; level < Value.MAX_DEPTH; level++) {
      deepest = Value.array(List.of(deepest));
    }
    Map<Dot, Value> live = Map.of(new Dot(A, 1), deepest);
    Crdt<?> state = ORSet.of(live, CausalContext.of(new Dot(A, 1)));
    for (int level = 0; level < ORMap.MAX_DEPTH; level++) {
      state = ORMap.of(Map.of(new Field(deepest, state.type()), state), state.context());
    }
    CrdtState read = CrdtState.parseFrom(StateCodec.encode(state).toByteArray());
    assertThat(StateCodec.decode(read)).isEqualTo(state);
  }

  @Test
  void messagesThatAreNoState_areRefused() {
    CrdtState flag = StateCodec.encode(EWFlag.empty().enable(A).state());
    refused(CrdtState.getDefaultInstance(), "type");
    refused(
        flag.toBuilder().setReplicas(0, replica(15, 1)).build(),
        "node id must have 16 bytes, not 15");
    refused(flag.toBuilder().setReplicas(0, replica(16, 0)).build(), "birth");
    refused(flag.toBuilder().setReplicas(0, replica(16, -1)).build(), "birth");
    refused(flag.toBuilder().addReplicas(flag.getReplicas(0)).build(), "ascending");
    refused(flag.toBuilder().addReplicas(0, replica(16, 9)).build(), "contexts for");
    refused(flag(flag, state -> state.clearContext()), "contexts for");
    refused(flag(flag, state -> state.setContext(0, runs())), "steps");
    refused(flag(flag, state -> state.setContext(0, runs(0))), "steps");
    refused(flag(flag, state -> state.setContext(0, runs(0, 0, 0, 0))), "are adjacent");
    refused(flag(flag, state -> state.setContext(0, runs(1, Long.MAX_VALUE))), "exceeds");
    refused(flag(flag, state -> state.setContext(0, runs(0, -1))), "exceeds");
    refused(flag(flag, state -> state.setContext(0, runs(1, 0))), "not in the causal context");
    refused(flag(flag, state -> state.addEnabled(state.getEnabled(0))), "ascending");
    refused(
        flag(flag, state -> state.setEnabled(0, state.getEnabled(0).toBuilder().setReplica(1))),
        "index");
    refused(
        flag(flag, state -> state.setEnabled(0, state.getEnabled(0).toBuilder().setReplica(-1))),
        "index");
    refused(
        flag(flag, state -> state.setEnabled(0, state.getEnabled(0).toBuilder().setSequence(0))),
        "sequence");

    CrdtState set = StateCodec.encode(ORSet.empty().add(A, Value.of(1)).state());
    refused(writes(set, writes -> writes.clearValues()), "values for");
    refused(writes(set, writes -> writes.clear()), "values for");
    refused(writes(set, writes -> writes.setSteps(0, 0)), "twice");
    refused(value(set, value -> value.clearKind()), "kind");
    refused(value(set, value -> value.setNull(true)), "null");
    refused(value(set, value -> value.setReal(5)), "64-bit integer");
    refused(value(set, value -> value.setReal(-0.0)), "64-bit integer");
    refused(value(set, value -> value.setReal(Double.longBitsToDouble(-1))), "NaN");
    refused(
        value(set, value -> value.setObject(value.getObjectBuilder().addNames("a"))), "values for");
    refused(value(set, value -> nested(value, Value.MAX_DEPTH + 1)), "nested");

    CrdtState counter = StateCodec.encode(PNCounter.empty().add(A, 5).state());
    refused(counter.toBuilder().addReplicas(0, replica(16, 9)).build(), "is unused");
    CrdtState.Builder overdrawn = counter.toBuilder();
    overdrawn.getPnCounterBuilder().getAddedBuilder().getEntriesBuilder(0).setRemoved(6);
    refused(overdrawn.build(), "removed");
    overdrawn
        .getPnCounterBuilder()
        .getAddedBuilder()
        .getEntriesBuilder(0)
        .setTotal(-1)
        .setRemoved(0);
    refused(overdrawn.build(), "total");
    CrdtState.Builder emptySide = counter.toBuilder();
    emptySide.getPnCounterBuilder().getSubtractedBuilder();
    refused(emptySide.build(), "must be omitted");
  }

  @Test
  void decoding_allocatesASmallFactorOfItsInput() throws Exception {
    FlagState.Builder flags = FlagState.newBuilder().addContext(runs(0, Long.MAX_VALUE - 1));
    Writes.Builder writes = Writes.newBuilder();
    Runs.Builder runs = Runs.newBuilder().addSteps(0).addSteps(0);
    for (int i = 1; i <= 100_000; i++) {
      flags.addEnabledBuilder().setSequence(i);
      writes
          .addSteps(1)
          .addValues(io.miso.grpc.replication.v1.Value.newBuilder().setBoolean(true));
      runs.addSteps(1).addSteps(0);
    }
    CausalState set =
        CausalState.newBuilder().addContext(runs(0, 1L << 62)).addWrites(writes).build();
    CausalState context = CausalState.newBuilder().addContext(runs).build();
    CrdtState.Builder message = CrdtState.newBuilder().addReplicas(replica(16, 1));
    for (CrdtState dense : List.of(
        message.setEwFlag(flags).build(),
        message.setOrSet(set).build(),
        message.setGset(context).build())) {
      byte[] bytes = dense.toByteArray();
      ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
      long before = threads.getCurrentThreadAllocatedBytes();
      StateCodec.decode(CrdtState.parseFrom(bytes));
      long allocated = threads.getCurrentThreadAllocatedBytes() - before;
      assertThat(allocated / bytes.length)
          .as("bytes allocated for each byte of %s", dense.getTypeCase())
          .isLessThan(120);
    }
  }

  private static void nested(io.miso.grpc.replication.v1.Value.Builder value, int depth) {
    io.miso.grpc.replication.v1.Value.Builder at = value;
    for (int level = 0; level < depth; level++) {
      at = at.getArrayBuilder().addElementsBuilder();
    }
    at.setWhole(1);
  }

  private static CrdtState flag(CrdtState state, UnaryOperator<FlagState.Builder> change) {
    return state.toBuilder()
        .setEwFlag(change.apply(state.getEwFlag().toBuilder()))
        .build();
  }

  private static CrdtState writes(CrdtState state, UnaryOperator<Writes.Builder> change) {
    CausalState.Builder set = state.getOrSet().toBuilder();
    return state.toBuilder()
        .setOrSet(set.setWrites(0, change.apply(set.getWrites(0).toBuilder())))
        .build();
  }

  private static CrdtState value(
      CrdtState state, Consumer<io.miso.grpc.replication.v1.Value.Builder> change) {
    return writes(state, writes -> {
      change.accept(writes.getValuesBuilder(0));
      return writes;
    });
  }

  private static Runs runs(long... steps) {
    Runs.Builder runs = Runs.newBuilder();
    for (long step : steps) {
      runs.addSteps(step);
    }
    return runs.build();
  }

  private static Replica replica(int nodeIdBytes, long birth) {
    return Replica.newBuilder()
        .setNodeId(ByteString.copyFrom(new byte[nodeIdBytes]))
        .setBirth(birth)
        .build();
  }

  private static void refused(CrdtState message, String reason) {
    assertThatThrownBy(() -> StateCodec.decode(message))
        .isInstanceOf(MalformedStateException.class)
        .hasMessageContaining(reason);
  }

  private static Crdt<?> joined(CrdtType type, List<Crdt<?>> deltas) {
    Crdt<?> state = type.empty();
    for (Crdt<?> delta : deltas) {
      state = Crdt.join(state, delta);
    }
    return state;
  }

  static byte[] bytes(Crdt<?> crdt) {
    return StateCodec.encode(crdt).toByteArray();
  }

  private interface Property {
    void check(Random random) throws Exception;
  }

  private static void forAll(String method, Property property) {
    Long only = Long.getLong("miso.seed");
    for (long seed = only == null ? 0 : only; seed < (only == null ? CASES : only + 1); seed++) {
      try {
        property.check(new Random(seed));
      } catch (Exception | AssertionError failure) {
        String replay =
            "mvn -pl actors -am test -Dsurefire.failIfNoSpecifiedTests=false -Dtest='StateCodecTest#"
                + method + "*' -Dmiso.seed=" + seed;
        throw new AssertionError("seed " + seed + " fails; replay with: " + replay, failure);
      }
    }
  }
}
