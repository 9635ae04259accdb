package io.miso.node.codec.record;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.CausalContext;
import io.miso.crdt.Cell;
import io.miso.crdt.CounterEntry;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.Document;
import io.miso.crdt.DocumentCell;
import io.miso.crdt.Dot;
import io.miso.crdt.Dotted;
import io.miso.crdt.GCounter;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.Lifetime;
import io.miso.crdt.Mark;
import io.miso.crdt.ORMap;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Stamped;
import io.miso.crdt.Value;
import io.miso.crdt.WriteTimes;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the states and deltas of one {@link RecordSequence}, with any number of writers. The body refers to replicas by their index in the header, so it can be
 * decoded later. The caller stores the type. All numbers are varints, and "x+f" is twice x plus the flag f.
 *
 * <pre>
 * state:     count+others, (replica, write time)*, [count, replica*], length, content, [deadlines]
 * nested:    content, count+deadlines, (index, write time)*, [deadlines]
 * content:   [context], store; a counter has no context
 * counter:   entries+subtractions, entry*, [count, entry*]
 * entry:     index+removed, total, [removed]
 * context:   count, (gap+new replica, [index], further dots)*
 * document:  [1, count, (count, index*)*], live dots; the lists are its writer groups
 * live dots: (step+new replica, [index], write)*, 0
 * write:     tag, [key], value, [stamp minus the previous one], [target], [time of a contribution to a hash]
 *            in a document: tag, value, stamp, path, count, (index, sequence)*; see {@link PathSeries}
 * target:    index, sequence; in an expiry, these follow a flag for their presence
 * deadlines: count+observed, lifetime*, [content]
 * lifetime:  index, assignments, deadline, keep until, start, deletions; the times as differences
 *            index, 0, count, member index*, content, keep until, start, deletions
 * </pre>
 *
 * <p>The store of a map is described in {@link MapContent}, and that of a bounded counter in {@link EscrowContent}.
 */
public final class StateEncoder {

  /** From this weight on, the objects of a string add at most about a fifth to the heap of its key. */
  private static final long MIN_SHARED_WEIGHT = 192;

  /** Precedes the writer groups of a document. As a step, it would be the sequence number 0. */
  static final int WRITER_GROUPS = 1;

  final RecordSequence sequence;

  private final RecordBuffer body = new RecordBuffer(0);
  private final IdTable<ReplicaId> replicas = new IdTable<>();
  private final CausalContext.RangeVisitor runWriter = this::writeRun;
  private final BiConsumer<Dot, Object> liveWriter = this::writeLive;
  private final PathSeries paths = new PathSeries();
  private @Nullable ReplicaId lastReplica;
  private long lastSequence;
  private long lastStamp;
  private boolean hasTimedContributions;

  /** The times in the body are differences from this one. */
  private long baseMs;

  /** True while the body may still leave out a string. */
  private boolean mayShare;

  private @Nullable Value shared;

  /** The index in the body at which the {@link #shared} string is left out. */
  private int sharedAt;

  public StateEncoder(RecordSequence sequence) {
    this.sequence = sequence;
  }

  /** Writes the bytes of a {@link PackedState}, which do not belong to the sequence. Returns the string that they leave out, or null. */
  public @Nullable Value pack(RecordBuffer out, Crdt<?> state) {
    mayShare = sharesString(state);
    shared = null;
    encodeBody(state, 0);
    PackedState.writeHeader(out, state, replicas.ids());
    if (shared != null) {
      out.putVarint(sharedAt);
    }
    out.putRaw(body);
    return shared;
  }

  /** Each write to a register without a TTL replaces its value, so no later version would share the string. */
  private static boolean sharesString(Crdt<?> state) {
    return !(state instanceof LWWRegister) || state.expires();
  }

  /** Writes the body of a packed state from an index to the end of the array, with its shared string in place. */
  void writeBody(RecordBuffer out, byte[] packed, int start, int gap, Value string) {
    Values.write(body.clear(), Values.formOf(string), string);
    out.putVarint((long) packed.length - start + body.size())
        .putRaw(packed, start, gap)
        .putRaw(body)
        .putRaw(packed, gap, packed.length);
  }

  public void write(RecordBuffer out, Crdt<?> state) {
    mayShare = false;
    encodeBody(state, sequence.lastTimeMs());
    writeHeader(out, state.writeTimes(), replicas.ids());
    out.putVarint(body.size()).putRaw(body);
  }

  /** @param defaultBaseMs the base of the times in a state without write times */
  private void encodeBody(Crdt<?> state, long defaultBaseMs) {
    body.clear();

    replicas.clear();
    WriteTimes times = state.writeTimes();
    baseMs = defaultBaseMs;
    for (int i = 0; i < times.size(); i++) {
      var unused = replicas.indexOf(times.replica(i));
      baseMs = times.timeMs(i);
    }
    writeContent(state);
    if (!state.deadlines().isEmpty()) {
      writeDeadlines(state.deadlines());
    }
  }

  private void writeHeader(RecordBuffer out, WriteTimes times, List<ReplicaId> mentioned) {
    int others = mentioned.size() - times.size();
    out.putVarint(flagged(times.size(), others > 0));
    for (int i = 0; i < times.size(); i++) {
      sequence.writeReplica(out, times.replica(i));
      sequence.writeTime(out, times.timeMs(i));
    }
    if (others > 0) {
      out.putVarint(others);
      for (int i = times.size(); i < mentioned.size(); i++) {
        sequence.writeReplica(out, mentioned.get(i));
      }
    }
  }

  static long flagged(long number, boolean flag) {
    return number << 1 | (flag ? 1 : 0);
  }

  private void writeContent(Crdt<?> state) {
    if (hasContext(state.type())) {
      writeContext(state.context());
    }
    writeStore(state);
  }

  static boolean hasContext(CrdtType type) {
    return type != CrdtType.PNCOUNTER
        && type != CrdtType.GCOUNTER
        && type != CrdtType.BOUNDED_COUNTER;
  }

  static boolean hasTimedContributions(CrdtType type) {
    return type == CrdtType.COUNTING_MAP;
  }

  void writeStore(Crdt<?> state) {
    if (state instanceof PNCounter counter) {
      writeCounter(counter.additions(), counter.subtractions());
    } else if (state instanceof GCounter counter) {
      writeCounter(counter.entries(), List.of());
    } else if (state instanceof BoundedCounter counter) {
      EscrowContent.write(counter, this, body);
    } else if (state instanceof ORMap map) {
      MapContent.write(map, this, body);
    } else {
      if (state instanceof Document document) {
        writeWriterGroups(document.writerGroups());
      }
      lastReplica = null;
      lastStamp = 0;
      paths.restart();
      hasTimedContributions = hasTimedContributions(state.type());
      writeAllLive((Dotted<?>) state);
      body.putByte(0);
    }
  }

  private void writeWriterGroups(List<List<ReplicaId>> groups) {
    if (!groups.isEmpty()) {
      body.putVarint(WRITER_GROUPS).putVarint(groups.size());
      groups.forEach(this::writeReplicas);
    }
  }

  private void writeReplicas(List<ReplicaId> list) {
    body.putVarint(list.size());
    list.forEach(replica -> body.putVarint(replicas.indexOf(replica)));
  }

  /** Writes a state within another one, whose header names its replicas. */
  void writeNested(Crdt<?> state) {
    writeContent(state);
    WriteTimes times = state.writeTimes();
    body.putVarint(flagged(times.size(), !state.deadlines().isEmpty()));
    for (int i = 0; i < times.size(); i++) {
      body.putVarint(indexOf(times.replica(i))).putSigned(times.timeMs(i) - baseMs);
    }
    if (!state.deadlines().isEmpty()) {
      writeDeadlines(state.deadlines());
    }
  }

  int indexOf(ReplicaId replica) {
    return replicas.indexOf(replica);
  }

  private void writeCounter(List<CounterEntry> additions, List<CounterEntry> subtractions) {
    body.putVarint(flagged(additions.size(), !subtractions.isEmpty()));
    writeEntries(additions);
    if (!subtractions.isEmpty()) {
      body.putVarint(subtractions.size());
      writeEntries(subtractions);
    }
  }

  private void writeEntries(List<CounterEntry> entries) {
    for (int i = 0; i < entries.size(); i++) {
      CounterEntry entry = entries.get(i);
      body.putVarint(flagged(replicas.indexOf(entry.replica()), entry.removed() > 0))
          .putVarint(entry.total());
      if (entry.removed() > 0) {
        body.putVarint(entry.removed());
      }
    }
  }

  private void writeContext(CausalContext context) {
    body.putVarint(context.rangeCount());
    lastReplica = null;
    context.forEachRange(runWriter);
  }

  private void writeRun(ReplicaId replica, long first, long last) {
    writeStep(replica, first);
    body.putVarint(last - first);
    lastSequence = last;
  }

  private void writeStep(ReplicaId replica, long number) {
    if (replica.equals(lastReplica)) {
      body.putVarint(flagged(number - lastSequence, false));
    } else {
      body.putVarint(flagged(number, true)).putVarint(replicas.indexOf(replica));
    }
    lastReplica = replica;
    lastSequence = number;
  }

  @SuppressWarnings("unchecked") // the writer takes every payload
  private <W> void writeAllLive(Dotted<W> state) {
    state.forEachLive((BiConsumer<Dot, W>) liveWriter);
  }

  private void writeLive(Dot dot, Object write) {
    writeStep(dot.replica(), dot.sequence());
    if (write instanceof Cell cell) {
      writeCell(cell);
    } else if (write instanceof Stamped stamped) {
      writeValue(stamped.value(), 0);
      writeStamp(stamped.stamp());
    } else if (write instanceof Mark mark) {
      writeValue(mark.element(), mark.present() ? 1 : 0);
    } else if (write instanceof DocumentCell cell) {
      writeDocumentCell(cell);
    } else {
      writeValue((Value) write, 0);
    }
  }

  /** @param above the bits of the tag above the form */
  void writeValue(Value value, int above) {
    int form = Values.formOf(value);
    body.putByte(above << Values.FORM_BITS | form);
    writeOrShare(form, value);
  }

  private void writeOrShare(int form, Value value) {
    if (mayShare && Values.isString(form) && value.weight() >= MIN_SHARED_WEIGHT) {
      mayShare = false;
      shared = value;
      sharedAt = body.size();
    } else {
      Values.write(body, form, value);
    }
  }

  private void writeCell(Cell cell) {
    int form = Values.formOf(cell.value());
    writeValue(cell.key(), cell.kind().number() << Values.FORM_BITS | form);
    writeOrShare(form, cell.value());
    writeStamp(cell.stamp());
    Dot target = cell.target();
    if (cell.kind() == Cell.Kind.EXPIRY) {
      body.putByte(target == null ? 0 : 1);
    }
    if (target != null) {
      body.putVarint(replicas.indexOf(target.replica())).putVarint(target.sequence());
    }
    if (cell.kind() == Cell.Kind.EXPIRY
        || (hasTimedContributions && cell.kind() == Cell.Kind.CONTRIBUTION)) {
      body.putSigned(cell.writtenMs() - baseMs);
    }
  }

  private void writeDocumentCell(DocumentCell cell) {
    writeValue(cell.value(), cell.flags());
    writeStamp(cell.stamp());
    paths.write(body, cell.path());
    body.putVarint(cell.parents().size());
    for (Dot parent : cell.parents()) {
      body.putVarint(replicas.indexOf(parent.replica())).putVarint(parent.sequence());
    }
  }

  private void writeStamp(long stamp) {
    body.putSigned(stamp - lastStamp);
    lastStamp = stamp;
  }

  private void writeDeadlines(Deadlines deadlines) {
    List<Lifetime> lifetimes = deadlines.lifetimes();
    body.putVarint(flagged(lifetimes.size(), deadlines.observed().isPresent()));
    for (int i = 0; i < lifetimes.size(); i++) {
      writeLifetime(lifetimes.get(i));
    }
    if (deadlines.observed().isPresent()) {
      writeContent(deadlines.observed().get());
    }
  }

  private void writeLifetime(Lifetime lifetime) {
    long assignments = lifetime.assignmentsIfOnlyOf(lifetime.id());
    body.putVarint(replicas.indexOf(lifetime.id())).putVarint(assignments);
    if (assignments > 0) {
      body.putSigned(lifetime.deadlineMs() - baseMs);
    } else {
      writeReplicas(lifetime.members());
      writeContent(lifetime.deadline());
    }
    body.putSigned(lifetime.keepUntilMs() - (assignments > 0 ? lifetime.deadlineMs() : baseMs))
        .putSigned(lifetime.startMs() - baseMs)
        .putVarint(lifetime.deletions());
  }
}
