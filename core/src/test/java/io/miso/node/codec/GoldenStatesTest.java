package io.miso.node.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.AppendLog;
import io.miso.crdt.BoundedCounter;
import io.miso.crdt.CountingMap;
import io.miso.crdt.CountingRegister;
import io.miso.crdt.Crdt;
import io.miso.crdt.DWFlag;
import io.miso.crdt.Document;
import io.miso.crdt.DocumentPatch;
import io.miso.crdt.DocumentPatch.Edit;
import io.miso.crdt.DocumentPatch.Op;
import io.miso.crdt.EWFlag;
import io.miso.crdt.ElementList;
import io.miso.crdt.GCounter;
import io.miso.crdt.GSet;
import io.miso.crdt.HyperLogLog;
import io.miso.crdt.JsonPointer;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.LogGroup;
import io.miso.crdt.LogId;
import io.miso.crdt.MVRegister;
import io.miso.crdt.MaxRegister;
import io.miso.crdt.MinRegister;
import io.miso.crdt.ORMap;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.RWSet;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.CrdtState;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Bytes that nodes and disks already hold. They decode for ever: a golden file is never changed, and a new form of a state gets a new
 * one.
 */
class GoldenStatesTest {

  private static final ReplicaId A = new ReplicaId(0x0102030405060708L, 0x090a0b0c0d0e0f10L, 1);
  private static final ReplicaId B = new ReplicaId(-2, 3, 300);

  private static final Value KEY = Value.of("key");

  static Stream<Map.Entry<String, Crdt<?>>> states() {
    Map<String, Crdt<?>> states = new TreeMap<>();
    states.put("gcounter-empty", GCounter.empty());
    states.put(
        "gcounter", GCounter.empty().add(B, Long.MAX_VALUE).state().add(A, 7).state());
    PNCounter deleted = PNCounter.empty().add(A, 11).state().delete().state();
    states.put("pncounter", deleted.add(A, 1).state().subtract(B, 300).state());
    states.put(
        "gset", GSet.empty().add(A, Value.of("x")).state().add(B, Value.of("y")).state());
    ORSet removed = orSet().remove(Value.of(5)).state().remove(Value.of(true)).state();
    states.put("orset", removed.add(B, Value.of(0.5)).state());
    states.put("orset-delta", removed.add(B, Value.of("late")).delta());
    states.put("orset-deleted", removed.delete().state());
    states.put(
        "mvregister",
        MVRegister.empty()
            .assign(A, Value.of("one"))
            .state()
            .join(MVRegister.empty().assign(B, Value.of("two")).state()));
    states.put(
        "ewflag", EWFlag.empty().enable(A).state().join(EWFlag.empty().enable(B).state()));
    states.put("ewflag-disabled", EWFlag.empty().enable(A).state().disable().state());
    states.put(
        "dwflag",
        DWFlag.empty().enable(A).state().join(DWFlag.empty().disable(B).state()));
    states.put(
        "lwwregister",
        LWWRegister.empty()
            .assign(A, 1_790_000_000_000L, Value.of("one"))
            .state()
            .join(LWWRegister.empty().assign(B, 0, Value.of("two")).state()));
    states.put("maxregister", MaxRegister.empty().write(A, Value.of(9)).state());
    states.put("minregister", MinRegister.empty().write(B, Value.of(-9)).state());
    states.put(
        "rwset",
        RWSet.empty().add(A, Value.of("in")).state().remove(B, Value.of("out")).state());
    BoundedCounter bounded = BoundedCounter.empty().increment(A, 300).state();
    BoundedCounter given = bounded.transfer(A, B, 200).orElseThrow().state();
    states.put("boundedcounter", given.decrement(B, 150).orElseThrow().state());
    states.put("boundedcounter-deleted", given.delete().state());
    BoundedCounter again =
        BoundedCounter.empty().increment(B, 9, 1_790_000_000_000L).state();
    states.put("boundedcounter-begun", again);
    states.put("boundedcounter-begun-twice", given.delete().state().join(given).join(again));
    states.put("boundedcounter-two-stocks", given.join(again));
    states.put("ormap", orMap());
    states.put("ormap-removed", orMap().remove(KEY).state());
    states.put(
        "ormap-delta",
        orMap().update(KEY, ORSet.empty(), set -> set.add(B, Value.of(1))).delta());
    addCellTypes(states);
    return states.entrySet().stream();
  }

  private static void addCellTypes(Map<String, Crdt<?>> states) {
    long clock = 1_790_000_000_000L;
    CountingRegister counted =
        CountingRegister.empty().increment(A, Value.of(7)).state();
    CountingRegister assigned = counted.assign(B, clock, Value.of("10")).state();
    states.put("countingregister", assigned.increment(B, Value.of("0.1")).state());
    states.put("countingregister-cleared", counted.clear(B).state());
    CountingMap map = CountingMap.empty().put(A, clock, KEY, Value.of("x")).state();
    states.put("countingmap", map.increment(B, Value.of("n"), Value.of(-3)).state());
    ScoredSet set = ScoredSet.empty().put(A, clock, KEY, 1.5).state();
    states.put("sortedset", set.increment(B, clock, KEY, 0.1).state());
    ElementList list = ElementList.empty().pushLast(A, clock, KEY).state();
    list = list.pushFirst(B, clock, Value.of(1)).state();
    states.put("list", list.insert(A, clock, 0, true, Value.of(2)).state());
    states.put("log", log(clock));
    states.put("document", document(clock));
    states.put("document-groups", documentWithFormerWriter(clock));
    HyperLogLog sketch = HyperLogLog.empty().add(A, List.of(new byte[] {1})).state();
    states.put("hyperloglog", sketch.add(B, List.of(new byte[] {2})).state());
  }

  /** Returns a document with every kind of cell, and one whose parent it has not seen. */
  private static Document document(long clock) {
    DocumentPatch patch = new DocumentPatch(List.of(
        new Edit(
            Op.DEFAULT,
            JsonPointer.ROOT,
            Value.object(Map.of("list", Value.array(List.of(KEY, Value.nullValue()))))),
        new Edit(Op.INSERT, JsonPointer.parse("/list/1"), Value.of(true)),
        new Edit(Op.INCREMENT, JsonPointer.parse("/sum"), Value.of(0.5))));
    Document other = Document.empty()
        .edit(new ReplicaId(5, 5, 5), clock, patch, Document.MAX_WEIGHT)
        .state();
    return Document.empty()
        .edit(A, clock, patch, Document.MAX_WEIGHT)
        .state()
        .join(other.set(B, clock, JsonPointer.parse("/late"), KEY).delta());
  }

  /** Returns a document of which no cell shows that B has edited it. */
  private static Document documentWithFormerWriter(long clock) {
    JsonPointer member = JsonPointer.parse("/a");
    return Document.empty()
        .set(A, clock, JsonPointer.ROOT, Value.object(Map.of()))
        .state()
        .set(B, clock, member, KEY)
        .state()
        .set(A, clock, member, KEY)
        .state();
  }

  /** Returns a log with every kind of cell. */
  private static AppendLog log(long clock) {
    LogId first = new LogId(clock, 0);
    AppendLog log = AppendLog.empty().createGroup(A, "g", LogId.MIN, 0).state();
    log = log.append(A, first, KEY).state().append(B, LogId.MAX, KEY).state();
    log = log.groups().get(0).markRead(B, 1, 1).state();
    log = log.groups()
        .get(0)
        .putConsumer(B, clock, new LogGroup.Consumer("c", clock, -1))
        .state();
    LogGroup.Pending pending = new LogGroup.Pending(first, "c", clock, 1);
    log = log.groups().get(0).putPending(B, clock, List.of(pending)).state();
    return log.remove(A, Set.of(first)).state();
  }

  private static ORMap orMap() {
    return ORMap.empty()
        .update(KEY, PNCounter.empty(), counter -> counter.add(A, 11))
        .state()
        .update(KEY, ORSet.empty(), set -> set.add(A, Value.of("x")))
        .state()
        .update(
            Value.of(5),
            ORMap.empty(),
            inner -> inner.update(KEY, EWFlag.empty(), flag -> flag.enable(B)))
        .state();
  }

  private static ORSet orSet() {
    List<Value> elements = List.of(
        Value.of("text \u00e9\ud83d\ude00"),
        Value.of(5),
        Value.of(Long.MIN_VALUE),
        Value.of(Double.NaN),
        Value.of(1e300),
        Value.of(true),
        Value.of(new byte[] {0, -1}),
        Value.array(List.of(Value.nullValue(), Value.array(List.of()))),
        Value.object(Map.of("b", Value.of(1), "a", Value.object(Map.of()))));
    ORSet set = ORSet.empty();
    for (Value element : elements) {
      set = set.add(A, element).state();
    }
    return set;
  }

  @ParameterizedTest
  @MethodSource("states")
  void goldenBytes_areWhatIsWrittenAndRead(Map.Entry<String, Crdt<?>> state) throws Exception {
    byte[] golden = golden(state.getKey() + ".hex");
    assertThat(StateCodec.encode(state.getValue()).toByteArray()).isEqualTo(golden);
    Crdt<?> decoded = StateCodec.decode(CrdtState.parseFrom(golden));
    assertThat(decoded).isEqualTo(state.getValue());
    // Equality ignores the writer groups of a document.
    assertThat(StateCodec.encode(decoded).toByteArray()).isEqualTo(golden);
  }

  private static byte[] golden(String file) throws IOException {
    try (InputStream in = Objects.requireNonNull(
        GoldenStatesTest.class.getResourceAsStream("golden/" + file), file)) {
      return HexFormat.of()
          .parseHex(new String(in.readAllBytes(), StandardCharsets.US_ASCII).strip());
    }
  }
}
