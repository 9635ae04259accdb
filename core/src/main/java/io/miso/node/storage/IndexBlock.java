package io.miso.node.storage;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.h2.mvstore.DataUtils;
import org.jspecify.annotations.Nullable;

/**
 * One block of the index of a file: under which of 64 numbers there are records, and the entries that some of them have ({@link Disk#readIndex}). Its bytes are a bit for
 * each record, a bit for each entry, and the entries: of each how many bytes it begins with, how many it ends with that the one before it ends with too, and the former.
 *
 * <p>Which of the entries are void is kept apart, in eight bytes: those of many blocks share a page, so that writing records all over a file changes few pages of the index.
 */
final class IndexBlock {
  static final int NUMBERS = Long.SIZE;

  private long present;
  private long indexed;
  private long voided;

  /** The entries as they were read, until one is asked for or changed: most commits do neither. */
  private ByteBuffer packed = ByteBuffer.allocate(0);

  private byte @Nullable [] @Nullable [] entries;
  private boolean changed;
  private boolean moreAreVoid;

  /**
   * As it was kept.
   *
   * @param bytes null where there is no record in this block
   * @param voids null where no entry is void
   */
  IndexBlock(byte @Nullable [] bytes, byte @Nullable [] voids) {
    voided = voids == null ? 0 : ByteBuffer.wrap(voids).getLong();
    if (bytes != null) {
      packed = ByteBuffer.wrap(bytes);
      present = packed.getLong();
      indexed = packed.getLong();
    }
  }

  static long blockOf(long number) {
    return Math.floorDiv(number, NUMBERS);
  }

  private static int slot(long number) {
    return (int) number & (NUMBERS - 1);
  }

  private static long bit(long number) {
    return 1L << slot(number);
  }

  boolean has(long number) {
    return (present & bit(number)) != 0;
  }

  byte @Nullable [] entry(long number) {
    return hasEntry(number) ? entries()[slot(number)] : null;
  }

  private boolean hasEntry(long number) {
    return (indexed & ~voided & bit(number)) != 0;
  }

  /** There is a record under the number, with this entry or without any. */
  void put(long number, byte @Nullable [] entry) {
    changed |= !has(number);
    present |= bit(number);
    if (entry == null) {
      moreAreVoid |= hasEntry(number);
      voided |= indexed & bit(number);
    } else if (!Arrays.equals(entry, entry(number))) {
      entries()[slot(number)] = entry;
      indexed |= bit(number);
      voided &= ~bit(number);
      changed = true;
    }
  }

  /** Gives a record an entry, where there is such a record. */
  void index(long number, byte[] entry) {
    if (has(number)) {
      put(number, entry);
    }
  }

  void remove(long number) {
    if (has(number)) {
      put(number, null);
      present &= ~bit(number);
      changed = true;
    }
  }

  /** Whether its {@link #bytes} are to be written, which have no void entries. */
  boolean isChanged() {
    return changed;
  }

  /** Which entries are void; null where that is as it was read. */
  byte @Nullable [] newVoids() {
    return moreAreVoid ? ByteBuffer.allocate(Long.BYTES).putLong(voided).array() : null;
  }

  private byte[] @Nullable [] entries() {
    if (entries == null) {
      entries = new byte[NUMBERS][];
      byte[] last = new byte[0];
      for (int slot = 0; slot < NUMBERS; slot++) {
        if ((indexed & bit(slot)) != 0) {
          int own = DataUtils.readVarInt(packed);
          int shared = DataUtils.readVarInt(packed);
          byte[] entry = new byte[own + shared];
          packed.get(entry, 0, own);
          System.arraycopy(last, last.length - shared, entry, own, shared);
          entries[slot] = entry;
          last = entry;
        }
      }
    }
    return entries;
  }

  /** Null where there is no record. */
  byte @Nullable [] bytes() {
    if (present == 0) {
      return null;
    }
    int most = 2 * Long.BYTES;
    for (byte[] entry : entries()) {
      most += entry == null ? 0 : entry.length + 2 * DataUtils.getVarIntLen(entry.length);
    }
    ByteBuffer bytes = ByteBuffer.allocate(most).putLong(present).putLong(indexed & ~voided);
    byte[] last = new byte[0];
    for (int slot = 0; slot < NUMBERS; slot++) {
      byte[] entry = entry(slot);
      if (entry != null) {
        int shared = sharedEnd(entry, last);
        DataUtils.writeVarInt(bytes, entry.length - shared);
        DataUtils.writeVarInt(bytes, shared);
        bytes.put(entry, 0, entry.length - shared);
        last = entry;
      }
    }
    return Arrays.copyOf(bytes.array(), bytes.position());
  }

  private static int sharedEnd(byte[] one, byte[] other) {
    int shared = 0;
    while (shared < Math.min(one.length, other.length)
        && one[one.length - 1 - shared] == other[other.length - 1 - shared]) {
      shared++;
    }
    return shared;
  }
}
