package io.miso.node.storage;

import io.miso.crdt.Crdt;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.storage.v1.NodeRecord;
import io.miso.grpc.storage.v1.Record;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.table.EvictedReplicas;
import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.KeptLife.CopyRecords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** All that was on a disk when the node started. */
final class DiskContent implements Disk.IndexReader {
  static final int FORMAT = 1;

  /** A copy, joined of its records. */
  static final class Copy {
    private final List<Long> numbers = new ArrayList<>();
    private @Nullable Crdt<?> state;
    private @Nullable ReplicaId replica;
    private List<SessionRecords.Saved> sessions = List.of();
    private long changedWeight;

    /** The whole state comes first, then what changed since. */
    void add(long number, Records.OfCrdt record) {
      Crdt<?> before = state;
      if (before == null) {
        state = record.state();
      } else {
        state = Crdt.join(before, record.state());
        changedWeight += record.state().weight();
      }
      numbers.add(number);
      replica = record.replica();
      sessions = record.sessions();
    }

    Crdt<?> state() {
      return Objects.requireNonNull(state);
    }

    @Nullable
    ReplicaId replica() {
      return replica;
    }

    List<SessionRecords.Saved> sessions() {
      return sessions;
    }

    CopyRecords records(boolean areIndexed) {
      return new CopyRecords(List.copyOf(numbers), changedWeight, null, areIndexed);
    }
  }

  private final Map<Long, Map<CrdtKey, Copy>> lives = new TreeMap<>();
  private NodeRecord node = NodeRecord.getDefaultInstance();
  private FunctionTable functions = FunctionTable.getDefaultInstance();
  private final Map<String, EvictedReplicas> aside = new LinkedHashMap<>();
  private final Map<Long, List<Long>> parts = new HashMap<>();
  private final IndexEntry.Decoder entries = new IndexEntry.Decoder();
  private final Disk disk;
  private final boolean indexes;
  private final boolean strict;
  private long next;

  private DiskContent(Disk disk, boolean indexes, boolean strict) {
    this.disk = disk;
    this.indexes = indexes;
    this.strict = strict;
  }

  /** Reads all of it. */
  static DiskContent of(Disk disk) throws IOException {
    return read(new DiskContent(disk, false, false));
  }

  /**
   * Reads what the node is and knows, and the copies that it had in memory. Of the others it reads the index.
   *
   * @param strict whether what sessions did counts
   */
  static DiskContent of(Disk disk, boolean strict) throws IOException {
    return read(new DiskContent(disk, disk.hasRecords(), strict));
  }

  private static DiskContent read(DiskContent content) throws IOException {
    Disk disk = content.disk;
    if (content.indexes) {
      disk.readIndex(content);
    } else {
      disk.read(content::record);
    }
    if (!content.isNew() && content.node.getNodeId().isEmpty()) {
      throw new IOException("the node identity record is missing");
    }
    return content;
  }

  @Override
  public boolean entry(long number, byte[] bytes) throws IOException {
    next = number + 1;
    IndexEntry entry = entries.decode(bytes);
    return entry.kind().life() == node.getLife() && putAside(number, entry);
  }

  /** False where a first record meets another copy with its hash, or a later one finds its copy in memory. */
  private boolean putAside(long number, IndexEntry entry) {
    IndexEntry.Kind kind = entry.kind();
    EvictedReplicas ofFunction = ofFunction(kind.object().function());
    long first = ofFunction.place(kind.object().objectId(), entry.hash());
    if (kind.continues() != (first > 0)) {
      return false;
    }
    if (first > 0) {
      parts.computeIfAbsent(first, alone -> new ArrayList<>(List.of(alone))).add(number);
    }
    ofFunction.add(
        kind.object(),
        kind.type(),
        entry.hash(),
        entry.digest(),
        entry.nextMs(),
        first > 0 ? first : number);
    return true;
  }

  private EvictedReplicas ofFunction(String function) {
    return aside.computeIfAbsent(function, none -> new EvictedReplicas());
  }

  @Override
  public byte @Nullable [] record(long number, byte[] bytes) throws IOException {
    next = number + 1;
    Record record = Records.decode(number, bytes);
    switch (record.getRecordCase()) {
      case NODE -> node = readable(record.getNode());
      case FUNCTIONS -> functions = record.getFunctions();
      case CRDT -> {
        return add(number, Records.decode(number, record.getCrdt()));
      }
      case RECORD_NOT_SET -> throw new IOException("record " + number + " has an unknown kind");
    }
    return null;
  }

  /** It is the first record, so nothing was written by then. */
  private static NodeRecord readable(NodeRecord node) throws IOException {
    if (node.getFormat() > FORMAT) {
      throw new IOException("it was written by a newer release in format " + node.getFormat()
          + "; this release reads formats up to " + FORMAT);
    }
    return node;
  }

  /** Answers its entry; null where the copy is in memory, as one is of which there is more than this record. */
  private byte @Nullable [] add(long number, Records.OfCrdt crdt) throws IOException {
    if (indexes && crdt.life() == node.getLife()) {
      takeOut(crdt.key());
      if (!copies(crdt.life()).containsKey(crdt.key())
          && (!strict || crdt.sessions().isEmpty())
          && EvictedReplicas.mayHave(crdt.state())) {
        IndexEntry entry = IndexEntry.of(crdt.key(), crdt.state(), crdt.life(), false);
        putAside(number, entry);
        return entry.bytes();
      }
    }
    copy(crdt).add(number, crdt);
    return null;
  }

  /** Reads what was put aside under the hash of a key after all. */
  private void takeOut(CrdtKey key) throws IOException {
    long first = ofFunction(key.object().function()).takeOut(key);
    if (first > 0) {
      for (long number : Objects.requireNonNullElse(parts.remove(first), List.of(first))) {
        Records.OfCrdt part = Records.crdt(number, Objects.requireNonNull(disk.record(number)));
        copy(part).add(number, part);
      }
    }
  }

  private Copy copy(Records.OfCrdt crdt) {
    return lives
        .computeIfAbsent(crdt.life(), life -> new LinkedHashMap<>())
        .computeIfAbsent(crdt.key(), key -> new Copy());
  }

  /** What the node held in its present life and is on disk alone, by function. */
  Map<String, EvictedReplicas> aside() {
    aside.values().removeIf(EvictedReplicas::isEmpty);
    return aside;
  }

  /** Of those of them that have several records, the numbers, by the first. */
  Map<Long, List<Long>> parts() {
    return parts;
  }

  /** Whether nothing was ever written. */
  boolean isNew() {
    return next == 0;
  }

  NodeRecord node() {
    return node;
  }

  FunctionTable functions() {
    return functions;
  }

  /** What the node held in one of its lives. */
  Map<CrdtKey, Copy> copies(long life) {
    return lives.getOrDefault(life, Map.of());
  }

  /** The first number that is free. */
  long next() {
    return next;
  }
}
