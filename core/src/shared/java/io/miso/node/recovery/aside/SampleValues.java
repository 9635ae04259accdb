package io.miso.node.recovery.aside;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.miso.crdt.AppendLog;
import io.miso.crdt.BoundedCounter;
import io.miso.crdt.Cell;
import io.miso.crdt.CountingMap;
import io.miso.crdt.CountingRegister;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.DWFlag;
import io.miso.crdt.Document;
import io.miso.crdt.DocumentPatch;
import io.miso.crdt.DocumentPatch.Edit;
import io.miso.crdt.DocumentPatch.Op;
import io.miso.crdt.EWFlag;
import io.miso.crdt.ElementList;
import io.miso.crdt.Field;
import io.miso.crdt.FieldChange;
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
import io.miso.crdt.Mutation;
import io.miso.crdt.ORMap;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.RWSet;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.Value;
import io.miso.crdt.WriteTimes;
import io.miso.node.inspection.ReadableValue;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/** Values of every type, with the features that depend on replica ids. */
public final class SampleValues {
  static final Value FIELD = Value.of("field");
  static final long TTL_MS = 86_400_000;

  private SampleValues() {}

  /** Returns a value that two nodes have written. */
  public static Crdt<?> of(CrdtType type, long nowMs) {
    return write(
        write(type.empty(), new ReplicaId(7, 1, 1), 3, nowMs),
        new ReplicaId(Long.MIN_VALUE, 2, 1),
        4,
        nowMs);
  }

  /** Adds or assigns a number. */
  public static Crdt<?> write(Crdt<?> state, ReplicaId id, long number, long nowMs) {
    Value value = Value.of(number);
    long clock = (nowMs << Cell.LOGICAL_BITS) + number;
    Mutation<? extends Crdt<?>> mutation = switch (state.type()) {
      case MV_REGISTER -> ((MVRegister) state).assign(id, value);
      case OR_SET -> ((ORSet) state).add(id, value);
      case GSET -> ((GSet) state).add(id, value);
      case RW_SET -> ((RWSet) state).add(id, value);
      case GCOUNTER -> ((GCounter) state).add(id, number);
      case PNCOUNTER -> ((PNCounter) state).subtract(id, number);
      case EW_FLAG -> ((EWFlag) state).enable(id);
      case DW_FLAG -> ((DWFlag) state).enable(id);
      case LWW_REGISTER -> ((LWWRegister) state).assign(id, clock, value);
      case MAX_REGISTER -> ((MaxRegister) state).write(id, value);
      case MIN_REGISTER -> ((MinRegister) state).write(id, value);
      case BOUNDED_COUNTER -> ((BoundedCounter) state).increment(id, number, nowMs);
      case COUNTING_REGISTER -> ((CountingRegister) state).increment(id, value);
      case COUNTING_MAP ->
        ((CountingMap) state)
            .increment(id, nowMs, FIELD, value)
            .state()
            .put(id, clock, value, value)
            .state()
            .expire(id, nowMs, value, nowMs + TTL_MS);
      case SORTED_SET -> ((ScoredSet) state).increment(id, clock, FIELD, (double) number);
      case LIST -> ((ElementList) state).pushLast(id, clock, value);
      case HYPER_LOG_LOG -> ((HyperLogLog) state).add(id, List.of(new byte[] {(byte) number}));
      case DOCUMENT -> countAndAppend((Document) state, id, clock, value);
      case LOG -> readAndAppend((AppendLog) state, id, number);
      case OR_MAP -> addToExpiringField((ORMap) state, id, number, nowMs);
    };
    Crdt<?> written = mutation.state();
    return written instanceof BoundedCounter
        ? written
        : Crdt.join(
            written, written.withMetadata(written.deadlines(), WriteTimes.of(Map.of(id, nowMs))));
  }

  private static Mutation<AppendLog> readAndAppend(AppendLog log, ReplicaId id, long number) {
    LogGroup group = log.group("workers");
    Mutation<AppendLog> read = group == null
        ? log.createGroup(id, "workers", LogId.MIN, 0)
        : group.markRead(id, 1, log.size());
    return read.state().append(id, new LogId(number, 0), Value.of(number));
  }

  private static Mutation<ORMap> addToExpiringField(
      ORMap map, ReplicaId id, long number, long nowMs) {
    FieldChange change =
        map.asOf(nowMs).change(new Field(FIELD, CrdtType.GCOUNTER), id, nowMs, true);
    return change.withDeadline(
        ((GCounter) change.value()).add(change.replica(), number).delta(), nowMs + TTL_MS);
  }

  /** Describes all that a client can read, including expiry times and the progress of consumer groups. */
  public static String describe(Crdt<?> state, long nowMs) {
    Crdt<?> visible = state.at(nowMs);
    StringWriter text = new StringWriter();
    try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
      ReadableValue.write(visible, json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (visible instanceof AppendLog log) {
      log.groups()
          .forEach(group -> text.write(
              group.name() + group.unread(10) + group.unreadCount() + " of " + log.entriesAdded()));
    } else if (visible instanceof CountingMap hash) {
      hash.entries().stream()
          .map(CountingMap.Entry::key)
          .sorted()
          .forEach(key -> text.write(" " + hash.expiryMs(key)));
    }
    return text + " until " + visible.endMs();
  }

  private static Mutation<Document> countAndAppend(
      Document state, ReplicaId id, long clock, Value number) {
    DocumentPatch patch = new DocumentPatch(List.of(
        new Edit(Op.DEFAULT, JsonPointer.ROOT, Value.object(Map.of("name", FIELD))),
        new Edit(Op.INCREMENT, JsonPointer.parse("/sum"), number),
        new Edit(Op.APPEND, JsonPointer.parse("/parts"), number)));
    return state.edit(id, clock, patch, Document.MAX_WEIGHT);
  }
}
