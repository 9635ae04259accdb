package io.miso.node.storage;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.storage.v1.CrdtRecord;
import io.miso.grpc.storage.v1.NodeRecord;
import io.miso.grpc.storage.v1.Record;
import io.miso.node.codec.StateCodec;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import io.miso.node.storage.checkpoint.CheckpointLoader;
import io.miso.node.storage.checkpoint.Checkpoints;
import io.miso.node.storage.format.Head;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.Metadata;
import io.miso.node.storage.format.ReplicaCodec;
import io.miso.node.storage.format.Scans;
import io.miso.node.storage.format.SessionCodec;
import io.miso.node.storage.format.StoredState;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyRange;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts the records of storage format 1 into checkpoints, in bounded memory.
 *
 * <p>A replica of format 1 is the join of records that may be far apart. The migration therefore
 * first sorts the records by writing them to the store, then joins each replica's records, and
 * finally reads all checkpoints back.
 */
final class Migration {
  private static final Logger LOG = LoggerFactory.getLogger(Migration.class);
  private static final long MAX_BATCH_BYTES = 2 << 20;
  private static final KeyRange SORTED = KeyRange.prefix(new byte[] {Keys.MIGRATION});

  /** Progress is logged in tenths, but not more often than after this many records. */
  private static final long MIN_REPORTED = 50_000;

  /** The records of format 1. */
  interface Source {
    /** Returns the number of the last commit, or 0 if it is unknown. */
    long version() throws IOException;

    long count() throws IOException;

    void read(Disk.Reader reader) throws IOException;

    /** Returns true if the record had an index entry. No session needs the results in such a record. */
    default boolean isIndexed(long number) throws IOException {
      return false;
    }
  }

  /** The number of replicas, and a checksum of their keys, states and writer ids. */
  private record Fingerprint(long replicas, long sum) {
    private Fingerprint plus(long life, CrdtKey key, StoredState stored) {
      ReplicaId writer = stored.writer();
      long content = stored.state().digest() + life + (writer == null ? 0 : writer.hashCode());
      return new Fingerprint(replicas + 1, sum + KeyHash.with(KeyHash.of(key), content));
    }
  }

  private record Joined(long life, CrdtKey key, StoredState stored) {}

  private final Source source;
  private final KeyValueStore store;
  private final Map<Long, CheckpointLoader> loaders = new TreeMap<>();

  private NodeRecord node = NodeRecord.getDefaultInstance();
  private FunctionTable functions = FunctionTable.getDefaultInstance();
  private Batch batch = new Batch();
  private long sortedRecords;
  private @Nullable Joined joined;
  private Fingerprint expected = new Fingerprint(0, 0);
  private Fingerprint found = new Fingerprint(0, 0);

  /** @param store is empty */
  Migration(Source source, KeyValueStore store) {
    this.source = source;
    this.store = store;
  }

  /** Opens the store on a disk. Records of format 1 are replaced in one commit, after their migration. */
  static KeyValueStore open(Disk disk) throws IOException {
    DiskStore store = DiskStore.open(disk);
    if (store.hasFormatOneRecords()) {
      Source source = DiskRecords.read(disk);
      store.write(new Batch().deleteRange(Keys.ALL));
      store.replaceFormatOneRecords(new Migration(source, store).run());
    }
    return store;
  }

  /** A copy in memory, because a disk need not allow commits while it is read. */
  private record DiskRecords(long version, Map<Long, byte[]> records) implements Source {
    static DiskRecords read(Disk disk) throws IOException {
      Map<Long, byte[]> records = new TreeMap<>();
      disk.read((number, record) -> {
        if (number < DiskStore.FIRST_NUMBER) {
          records.put(number, record);
        }
      });
      return new DiskRecords(disk.version(), records);
    }

    @Override
    public long count() {
      return records.size();
    }

    @Override
    public void read(Disk.Reader reader) throws IOException {
      for (Map.Entry<Long, byte[]> record : records.entrySet()) {
        reader.record(record.getKey(), record.getValue());
      }
    }
  }

  /** Writes and verifies the checkpoints. Returns the batch that completes the store. */
  Batch run() throws IOException {
    sort();
    join();
    verify();
    Batch last = new Batch();
    if (!node.getNodeId().isEmpty()) {
      new Metadata(
              new Head(source.version(), 1, 1, node.getBirths(), node.getStamp(), 0, false),
              node.toBuilder()
                  .setFormat(Metadata.FORMAT)
                  .clearBirths()
                  .clearStamp()
                  .build(),
              functions)
          .write(null, last);
    }
    return last;
  }

  private void sort() throws IOException {
    Progress progress = new Progress("step 1 of 3, reading", source.count());
    source.read((number, bytes) -> {
      sort(number, bytes);
      progress.next();
    });
    store.write(batch);
    if (progress.done > 0 && node.getNodeId().isEmpty()) {
      throw new IOException("the node identity record is missing");
    }
  }

  private void sort(long number, byte[] bytes) throws IOException {
    Record record = Record.parseFrom(bytes);
    switch (record.getRecordCase()) {
      case NODE -> {
        node = record.getNode();
        Metadata.requireFormat(node, 1);
      }
      case FUNCTIONS -> functions = record.getFunctions();
      case CRDT -> {
        // The node record has the lowest number, so it has been read.
        CrdtRecord crdt = record.getCrdt();
        if (crdt.getLife() == node.getLife()
            || node.getEarlierList().stream().anyMatch(life -> life.getLife() == crdt.getLife())) {
          // Obsolete results would keep the replica in memory.
          boolean obsolete = crdt.getSessionsCount() > 0 && source.isIndexed(number);
          batch.put(
              new Keys(crdt.getLife()).migration(keyOf(crdt), number),
              (obsolete ? crdt.toBuilder().clearSessions().build() : crdt).toByteArray());
          sortedRecords++;
        }
      }
      case RECORD_NOT_SET -> throw new IOException("record " + number + " has an unknown kind");
    }
    if (batch.bytes() > MAX_BATCH_BYTES) {
      store.write(batch);
      batch = new Batch();
    }
  }

  private static CrdtKey keyOf(CrdtRecord record) throws IOException {
    CrdtAddress address = record.getAddress();
    int type = record.getState().getTypeCase().getNumber() - StateCodec.FIRST_TYPE_FIELD;
    try {
      return new CrdtKey(
          new ObjectKey(address.getFunction(), address.getObjectId()),
          address.getName(),
          CrdtType.ofNumber(type));
    } catch (IllegalArgumentException e) {
      throw new IOException("the record of '" + address.getName() + "' has an unknown type", e);
    }
  }

  private void join() throws IOException {
    Progress progress = new Progress("step 2 of 3, converting", sortedRecords);
    Scans.forEach(store, SORTED, (key, bytes) -> {
      join(CrdtRecord.parseFrom(bytes));
      progress.next();
    });
    checkpointJoined();
    for (CheckpointLoader loader : loaders.values()) {
      loader.flush();
    }
    if (progress.done != sortedRecords) {
      throw new IOException(
          "the new store returned " + progress.done + " of " + sortedRecords + " records");
    }
    store.write(new Batch().deleteRange(SORTED));
  }

  /** The last record of a replica has its writer id and its session results. */
  private void join(CrdtRecord record) throws IOException {
    CrdtKey key = keyOf(record);
    Crdt<?> state = ReplicaCodec.decodeState(record.getState());
    Joined before = joined;
    if (before != null && before.life() == record.getLife() && before.key().equals(key)) {
      state = Crdt.join(before.stored().state(), state);
    } else {
      checkpointJoined();
    }
    ReplicaId writer = null;
    if (record.hasWriter()) {
      NodeId id = NodeId.of(record.getWriter().getNodeId());
      writer = new ReplicaId(id.high(), id.low(), record.getWriter().getBirth());
    }
    joined = new Joined(
        record.getLife(),
        key,
        new StoredState(
            state,
            writer,
            record.getSessionsList().stream().map(SessionCodec::decode).toList()));
  }

  private void checkpointJoined() throws IOException {
    Joined replica = joined;
    if (replica == null) {
      return;
    }
    StoredState stored = replica.stored();
    loaders
        .computeIfAbsent(replica.life(), life -> new CheckpointLoader(new Checkpoints(store, life)))
        .next()
        .put(replica.key(), stored.published(), stored.sessions(), null, 0);
    expected = expected.plus(replica.life(), replica.key(), stored);
  }

  private void verify() throws IOException {
    Progress progress = new Progress("step 3 of 3, verifying", expected.replicas());
    for (long life : loaders.keySet()) {
      Checkpoints checkpoints = new Checkpoints(store, life);
      checkpoints.forEach(checkpoint -> {
        found = found.plus(life, checkpoint.key(), checkpoints.load(checkpoint));
        progress.next();
      });
    }
    if (!found.equals(expected) || !store.loss().isEmpty()) {
      throw new IOException("the new store does not return the " + expected.replicas()
          + " CRDTs that were written to it");
    }
  }

  private static final class Progress {
    private final String step;
    private final long total;
    private long done;

    private Progress(String step, long total) {
      this.step = step;
      this.total = total;
    }

    private void next() {
      if (++done % Math.max(MIN_REPORTED, total / 10) == 0) {
        LOG.info("migrating the stored data: {}: {} of {}", step, done, total);
      }
    }
  }
}
