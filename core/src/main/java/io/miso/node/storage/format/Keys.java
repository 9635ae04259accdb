package io.miso.node.storage.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.CrdtType;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import io.miso.node.storage.store.KeyRange;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keys of storage formats 2 to 4. Each key starts with the byte of its family. The keys of replicas
 * continue with the number of the node's life; an instance builds those of one life.
 *
 * <p>Strings are UTF-8. The last string of a key that is scanned in order has no length prefix.
 */
public final class Keys {

  /** The families of keys that belong to a life. STATE, PART and the pages are primary data; the others can be rebuilt from them. */
  public enum Family {
    /** Function, object, name: the {@code Checkpoint}s of all types under the name. */
    STATE(0x10),
    /** Replica, journal position or chunk id: one part of a large state. */
    PART(0x11),
    /** Function, object: the {@code ObjectCount}. */
    OBJECT(0x12),
    /** Function, sequence number: a summand of the {@code FunctionTotals}. */
    TOTALS(0x13),
    /** Time of the next expiry event, replica: no value. */
    DUE(0x14),
    /** Replica: no value. Lists the damaged replicas. */
    DAMAGED(0x15),
    /** Replica: no value. Lists the replicas that may have chunks to which no checkpoint refers yet. */
    UNFINISHED(0x16),
    /** Replica, id: one lasting page of a collection. Format 4 adds this family and the next two. */
    PAGE(0x17),
    /** Replica: its {@code PageUsage}. */
    PAGE_USAGE(0x18),
    /** Replica, id: a page that further insertions will replace. */
    TRANSIENT_PAGE(0x19),

    /** Function, key hash, object, name, type: the {@code CatalogEntry} of an indexed replica with content. */
    DIGEST(0x20),
    /** Replica: the {@code CatalogEntry} of a replica that is loaded at startup. */
    RESIDENT(0x21),
    /** Replica: the {@code CatalogEntry} of an indexed tombstone. Format 2 has none. */
    TOMBSTONE(0x22),
    /** Function, row: the indexes on documents. Releases without documents ignore this family. */
    INDEX(0x30);

    private final int prefix;

    Family(int prefix) {
      this.prefix = prefix;
    }
  }

  /** The node's own records. Each is stored at both ends of the key space, so that one damaged block rarely holds both copies. */
  public enum Meta {
    HEAD(1),
    NODE(2),
    FUNCTIONS(3),
    HISTORY(4),
    VOTER(6);

    private final byte id;

    Meta(int id) {
      this.id = (byte) id;
    }

    public List<byte[]> keys() {
      return List.of(new byte[] {0x02, id}, new byte[] {0x7e, id});
    }
  }

  /** A name of an object, which replicas of several types may share. */
  public record Name(ObjectKey object, String name) {
    public static Name of(CrdtKey key) {
      return new Name(key.object(), key.name());
    }

    /** The generated methods of a record are slow until they are fully compiled. */
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Name that && name.equals(that.name) && object.equals(that.object);
    }

    @Override
    public int hashCode() {
      return 31 * object.hashCode() + name.hashCode();
    }
  }

  /** All keys that this format uses. */
  public static final KeyRange ALL = KeyRange.of(new byte[] {0}, new byte[] {0x7f});

  /** Function: the {@code StoredCopy} of a function with failover. */
  public static final KeyRange ORDERED_COPIES = KeyRange.prefix(new byte[] {0x05});

  /** Function, sequence number: the commit of a function with failover that follows this number. */
  public static final KeyRange COMMIT_LOGS = KeyRange.prefix(new byte[] {0x06});

  /** Sorts the records of format 1 during a migration. */
  public static final int MIGRATION = 0x70;

  private static final int JOURNAL = KeyValueStore.QUEUE.from()[0];
  private static final int USUAL_BYTES = 128;

  /** Each key is complete before the next one starts. */
  private static final ThreadLocal<RecordBuffer> BUFFER =
      ThreadLocal.withInitial(() -> new RecordBuffer(USUAL_BYTES));

  private final long life;

  public Keys(long life) {
    this.life = life;
  }

  public static byte[] orderedCopy(String function) {
    return new RecordBuffer(USUAL_BYTES)
        .putRaw(ORDERED_COPIES.from())
        .putString(function)
        .toArray();
  }

  public static byte[] commitAfter(String function, long sequence) {
    return new RecordBuffer(USUAL_BYTES)
        .putRaw(COMMIT_LOGS.from())
        .putString(function)
        .putOrdered(sequence)
        .toArray();
  }

  /** Returns the ranges that hold a function's checkpoints and their main index entries. */
  public List<KeyRange> ofFunction(String function) {
    return Stream.of(
            Family.STATE,
            Family.PART,
            Family.PAGE,
            Family.TRANSIENT_PAGE,
            Family.OBJECT,
            Family.DIGEST,
            Family.RESIDENT,
            Family.TOMBSTONE,
            Family.INDEX)
        .map(family -> all(family, function))
        .toList();
  }

  public static KeyRange commitsAfter(String function, long sequence) {
    return KeyRange.of(commitAfter(function, sequence), commitAfter(function, Long.MAX_VALUE));
  }

  public static byte[] entry(long position) {
    return new RecordBuffer(1 + Long.BYTES)
        .putByte(JOURNAL)
        .putOrdered(position)
        .toArray();
  }

  /** Returns the journal entries from one position up to, but not including, another. */
  public static KeyRange entries(long from, long to) {
    return KeyRange.of(entry(from), entry(to));
  }

  public static long positionOf(byte[] entryKey) {
    return ByteBuffer.wrap(entryKey).getLong(1);
  }

  /** Returns the keys of a family in all lives. */
  public static KeyRange ofAllLives(Family family) {
    return KeyRange.prefix(new byte[] {(byte) family.prefix});
  }

  public static long lifeOf(byte[] key) throws IOException {
    return CodedInputStream.newInstance(key, 1, key.length - 1).readRawVarint64();
  }

  public KeyRange all(Family family) {
    return KeyRange.prefix(start(family).toArray());
  }

  public KeyRange all(Family family, String function) {
    return KeyRange.prefix(start(family).putString(function).toArray());
  }

  public byte[] state(ObjectKey object, String name) {
    return put(start(Family.STATE), object).putRaw(name.getBytes(UTF_8)).toArray();
  }

  public byte[] state(CrdtKey key) {
    return state(key.object(), key.name());
  }

  public KeyRange states(ObjectKey object, String fromName) {
    return KeyRange.of(
        state(object, fromName), KeyRange.prefix(state(object, "")).to());
  }

  public static Name nameOf(byte[] stateKey) throws IOException {
    CodedInputStream in = afterLife(stateKey);
    return new Name(new ObjectKey(in.readString(), in.readString()), rest(stateKey, in));
  }

  public byte[] part(CrdtKey key, long position) {
    return put(start(Family.PART), key).putOrdered(position).toArray();
  }

  public KeyRange parts(CrdtKey key) {
    return KeyRange.prefix(put(start(Family.PART), key).toArray());
  }

  public PageKeys pages(CrdtKey key) {
    return new PageKeys(
        KeyRange.prefix(put(start(Family.PAGE), key).toArray()),
        KeyRange.prefix(put(start(Family.TRANSIENT_PAGE), key).toArray()));
  }

  public byte[] pageUsage(CrdtKey key) {
    return put(start(Family.PAGE_USAGE), key).toArray();
  }

  public byte[] object(ObjectKey object) {
    return start(Family.OBJECT)
        .putString(object.function())
        .putRaw(object.objectId().getBytes(UTF_8))
        .toArray();
  }

  public KeyRange objects(String function, String fromId) {
    return KeyRange.of(
        object(new ObjectKey(function, fromId)), all(Family.OBJECT, function).to());
  }

  public static String objectIdOf(byte[] objectKey) throws IOException {
    CodedInputStream in = afterLife(objectKey);
    in.skipRawBytes(in.readRawVarint32());
    return rest(objectKey, in);
  }

  public byte[] totals(String function, long sequence) {
    return start(Family.TOTALS).putString(function).putOrdered(sequence).toArray();
  }

  public static String functionOf(byte[] totalsKey) throws IOException {
    return afterLife(totalsKey).readString();
  }

  /** Returns the sequence number in the key of totals or of a commit. */
  public static long sequenceOf(byte[] key) {
    return ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
  }

  public byte[] due(CrdtKey key, long dueMs) {
    return put(start(Family.DUE).putOrdered(dueMs), key).toArray();
  }

  public KeyRange dueFrom(long timeMs) {
    return KeyRange.of(
        start(Family.DUE).putOrdered(timeMs).toArray(), all(Family.DUE).to());
  }

  public static StoredReplicas.Due dueOf(byte[] dueKey) throws IOException {
    CodedInputStream in = afterLife(dueKey);
    long dueMs = Long.reverseBytes(in.readRawLittleEndian64());
    return new StoredReplicas.Due(replica(in.readString(), in), dueMs);
  }

  public byte[] damaged(CrdtKey key) {
    return put(start(Family.DAMAGED), key).toArray();
  }

  public byte[] unfinished(CrdtKey key) {
    return put(start(Family.UNFINISHED), key).toArray();
  }

  public byte[] resident(CrdtKey key) {
    return put(start(Family.RESIDENT), key).toArray();
  }

  public byte[] tombstone(CrdtKey key) {
    return put(start(Family.TOMBSTONE), key).toArray();
  }

  public byte[] digest(CrdtKey key) {
    return digestsAt(key.object().function(), KeyHash.of(key))
        .putString(key.object().objectId())
        .putString(key.name())
        .putByte(key.type().number())
        .toArray();
  }

  /** Returns the digest keys between two unsigned hashes, both included. */
  public KeyRange digests(String function, long firstHash, long lastHash) {
    return KeyRange.of(
        digestsAt(function, firstHash).toArray(),
        KeyRange.prefix(digestsAt(function, lastHash).toArray()).to());
  }

  /** Returns the replica of a key of the families DAMAGED, UNFINISHED, PAGE_USAGE, RESIDENT, TOMBSTONE or DIGEST. */
  public static CrdtKey replicaOf(byte[] key) throws IOException {
    CodedInputStream in = afterLife(key);
    String function = in.readString();
    if (key[0] == Family.DIGEST.prefix) {
      in.skipRawBytes(Long.BYTES);
    }
    return replica(function, in);
  }

  public static long hashOf(byte[] digestKey) throws IOException {
    CodedInputStream in = afterLife(digestKey);
    in.skipRawBytes(in.readRawVarint32());
    return Long.reverseBytes(in.readRawLittleEndian64());
  }

  /** Returns a key that sorts the records of format 1 by life, replica and number. */
  public byte[] migration(CrdtKey key, long number) {
    return put(new RecordBuffer(USUAL_BYTES).putByte(MIGRATION).putVarint(life), key)
        .putOrdered(number)
        .toArray();
  }

  private RecordBuffer digestsAt(String function, long hash) {
    return start(Family.DIGEST).putString(function).putOrdered(hash);
  }

  private RecordBuffer start(Family family) {
    return BUFFER.get().clear().putByte(family.prefix).putVarint(life);
  }

  private static RecordBuffer put(RecordBuffer out, ObjectKey object) {
    return out.putString(object.function()).putString(object.objectId());
  }

  private static RecordBuffer put(RecordBuffer out, CrdtKey key) {
    return put(out, key.object()).putString(key.name()).putByte(key.type().number());
  }

  private static CrdtKey replica(String function, CodedInputStream in) throws IOException {
    return new CrdtKey(
        new ObjectKey(function, in.readString()),
        in.readString(),
        CrdtType.ofNumber(in.readRawByte()));
  }

  private static CodedInputStream afterLife(byte[] key) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(key);
    in.skipRawBytes(1);
    in.readRawVarint64();
    return in;
  }

  private static String rest(byte[] key, CodedInputStream in) {
    return new String(key, in.getTotalBytesRead(), key.length - in.getTotalBytesRead(), UTF_8);
  }
}
