package io.miso.node.engine.replica;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.codec.record.NodeIndexes;
import io.miso.node.codec.record.PackedState;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.codec.record.RecordReader;
import io.miso.node.codec.record.StateEncoder;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A view of the one byte array that holds a small version and its replica's name. The event loop writes it once, and it never leaves this process. The fields that
 * every operation reads have fixed positions, so creating a view parses nothing.
 *
 * <pre>
 * flags (1 byte), type (1), weight (2), name length and width (2), length of the varints (1), version (8), [as of (8), next event (8)],
 * name, varints: [version minus joined version], quiet time, [replica id], {@link PackedState}
 * </pre>
 *
 * <p>A name takes one byte per character if all are in Latin-1, and otherwise two.
 */
public final class ReplicaRecord extends Published {
  static final int MAX_NAME_LENGTH = Short.MAX_VALUE;

  private static final int FLAGS_AT = 0;
  private static final int TYPE_AT = 1;
  private static final int WEIGHT_AT = 2;
  private static final int NAME_FORM_AT = 4;
  private static final int VARINTS_LENGTH_AT = 6;
  private static final int VERSION_AT = 7;
  private static final int AS_OF_AT = VERSION_AT + Long.BYTES;
  private static final int NEXT_AT = AS_OF_AT + Long.BYTES;

  // These follow the flags of Published.
  private static final int JOINED = 32;
  private static final int HAS_WRITER = 64;

  /** The only bit that changes; see {@link #endsUse}. A lost update only evicts the state too early. */
  private static final int USED = 128;

  private static final int MAX_NARROW_CHAR = 0xFF;

  private final byte[] bytes;

  /** The long string that the {@link PackedState} leaves out. */
  private final @Nullable Value shared;

  private ReplicaRecord(byte[] bytes, @Nullable Value shared) {
    this.bytes = bytes;
    this.shared = shared;
  }

  /** Returns the least that has to stay on the heap: only the array, unless the record shares a string. */
  public Object atRest() {
    return shared == null ? bytes : this;
  }

  /** Returns the record for a result of {@link #atRest}. */
  public static ReplicaRecord from(Object atRest) {
    return atRest instanceof byte[] array ? new ReplicaRecord(array, null) : (ReplicaRecord) atRest;
  }

  /** Returns the {@link #bytes} for a result of {@link #atRest}. */
  public static byte[] bytesOf(Object atRest) {
    return atRest instanceof byte[] array ? array : ((ReplicaRecord) atRest).bytes;
  }

  /** @param out is overwritten */
  static ReplicaRecord of(
      CrdtKey key, DecodedVersion version, RecordBuffer out, StateEncoder encoder) {
    assert version.isSmall() : key + " is too large for a record";
    ReplicaId writer = version.replica();
    out.clear()
        .putByte(version.flags()
            | (version.joinedVersion() == 0 ? 0 : JOINED)
            | (writer == null ? 0 : HAS_WRITER)
            | (version.isUsed() ? USED : 0))
        .putByte(key.type().number());
    putTwoBytes(out, (int) version.weight());
    putTwoBytes(out, key.name().length() << 1);
    out.putByte(0).putFixed(version.version());
    if (version.expires()) {
      out.putFixed(version.asOfMs()).putFixed(version.nextMs());
    }
    putName(out, key.name());
    int nameEnd = out.size();
    if (version.joinedVersion() != 0) {
      out.putVarint(version.version() - version.joinedVersion());
    }
    out.putVarint(version.quietAtMs());
    if (writer != null) {
      NodeIndexes.OF_PROCESS.write(out, writer);
    }
    out.setByte(VARINTS_LENGTH_AT, out.size() - nameEnd);
    Value shared = encoder.pack(out, version.transientState());
    return new ReplicaRecord(out.toArray(), shared);
  }

  private static void putName(RecordBuffer out, String name) {
    if (!out.tryPutChars(name, MAX_NARROW_CHAR)) {
      out.setByte(NAME_FORM_AT + 1, name.length() << 1 | 1);
      name.chars().forEach(each -> putTwoBytes(out, each));
    }
  }

  private static void putTwoBytes(RecordBuffer out, int value) {
    out.putByte(value >> Byte.SIZE).putByte(value);
  }

  private static int twoBytes(byte[] record, int index) {
    return (record[index] & 0xFF) << Byte.SIZE | (record[index + 1] & 0xFF);
  }

  /** Returns the array, which the caller must not change. */
  public byte[] bytes() {
    return bytes;
  }

  public static boolean isLive(byte[] record) {
    return (record[FLAGS_AT] & LIVE) != 0;
  }

  public static CrdtType type(byte[] record) {
    return CrdtType.ofNumber(record[TYPE_AT]);
  }

  public static CrdtKey key(byte[] record, ObjectKey object) {
    int start = nameStart(record);
    int length = nameEnd(record) - start;
    String name = isWide(record)
        ? ByteBuffer.wrap(record, start, length).asCharBuffer().toString()
        : new String(record, start, length, ISO_8859_1);
    return new CrdtKey(object, name, type(record));
  }

  public static boolean hasName(byte[] record, String name) {
    if (nameLength(record) != name.length()) {
      return false;
    }
    int start = nameStart(record);
    boolean isWide = isWide(record);
    for (int i = 0; i < name.length(); i++) {
      if ((isWide ? twoBytes(record, start + 2 * i) : record[start + i] & 0xFF) != name.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  private static int nameStart(byte[] record) {
    return (record[FLAGS_AT] & EXPIRES) == 0 ? AS_OF_AT : NEXT_AT + Long.BYTES;
  }

  private static int nameEnd(byte[] record) {
    return nameStart(record) + (isWide(record) ? 2 : 1) * nameLength(record);
  }

  public static int nameLength(byte[] record) {
    return twoBytes(record, NAME_FORM_AT) >> 1;
  }

  private static boolean isWide(byte[] record) {
    return (record[NAME_FORM_AT + 1] & 1) != 0;
  }

  private boolean has(int flag) {
    return (bytes[FLAGS_AT] & flag) != 0;
  }

  private void set(int flag, boolean value) {
    if (has(flag) != value) {
      bytes[FLAGS_AT] = (byte) (value ? bytes[FLAGS_AT] | flag : bytes[FLAGS_AT] & ~flag);
    }
  }

  private PackedState packed() {
    return new PackedState(bytes, nameEnd(bytes) + bytes[VARINTS_LENGTH_AT], shared);
  }

  private RecordReader afterVarints(int skipped) {
    int index = nameEnd(bytes);
    for (int left = skipped; left > 0; index++) {
      left -= bytes[index] >= 0 ? 1 : 0;
    }
    return new RecordReader(bytes, index);
  }

  void markUsed() {
    set(USED, true);
  }

  @Override
  public boolean endsUse() {
    boolean wasUsed = has(USED);
    set(USED, false);
    return !wasUsed;
  }

  @Override
  public Crdt<?> state() {
    markUsed();
    return transientState();
  }

  /** Returns the visible value of a last-writer-wins register, or null if the caller has to decode the state. */
  public @Nullable Value registerValue(NodeClock clock) {
    if (type(bytes) != CrdtType.LWW_REGISTER
        || !isLive()
        || (expires() && !isCurrent(clock.millis()))) {
      return null;
    }
    markUsed();
    // Of concurrent writes, the latest may have expired alone.
    return packed().registerValue(expires() ? 1 : Integer.MAX_VALUE);
  }

  @Override
  public Crdt<?> transientState() {
    return packed().decode();
  }

  @Override
  public Crdt<?> shown() {
    return expires() ? state().at(asOfMs()) : state();
  }

  @Override
  public Published decoded() {
    return new DecodedVersion(this, state(), flags());
  }

  @Override
  public Published restored(boolean fetched) {
    ReplicaRecord copy = new ReplicaRecord(bytes.clone(), shared);
    copy.set(RESTORED, fetched);
    return copy;
  }

  @Override
  public void writeTo(RecordBuffer out, StateEncoder encoder) {
    packed().writeTo(out, encoder);
  }

  @Override
  public boolean isSmall() {
    return true;
  }

  @Override
  public boolean isPacked() {
    return true;
  }

  @Override
  public void pack() {}

  @Override
  public long heapBytes() {
    return 0;
  }

  @Override
  public long weight() {
    return twoBytes(bytes, WEIGHT_AT);
  }

  @Override
  long asOfMs() {
    return expires() ? RecordReader.fixedAt(bytes, AS_OF_AT) : UNCOMPARED;
  }

  @Override
  public long nextMs() {
    return expires() ? RecordReader.fixedAt(bytes, NEXT_AT) : Deadlines.NEVER;
  }

  @Override
  public long version() {
    return RecordReader.fixedAt(bytes, VERSION_AT);
  }

  @Override
  public long joinedVersion() {
    return has(JOINED) ? version() - afterVarints(0).readVarint() : 0;
  }

  @Override
  public long quietAtMs() {
    return afterVarints(has(JOINED) ? 1 : 0).readVarint();
  }

  @Override
  public @Nullable ReplicaId replica() {
    return has(HAS_WRITER) ? NodeIndexes.OF_PROCESS.read(afterVarints(has(JOINED) ? 2 : 1)) : null;
  }

  @Override
  int flags() {
    return bytes[FLAGS_AT] & (JOINED - 1);
  }
}
