package io.miso.node.operation;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;

/**
 * The 64-bit hash of a CRDT's key, under which nodes compare what they hold. The same on every node and in every release: it is part of the
 * replication protocol.
 */
public final class KeyHash {
  private static final Hasher64 XXH3 = Hashing.xxh3_64();

  private KeyHash() {}

  /**
   * Hashes each name's UTF-16 code units and length, then the type's number, all little-endian.
   * Avoids the hasher's streaming API, which would allocate 600 bytes per key.
   */
  public static long of(CrdtKey key) {
    String function = key.object().function();
    String object = key.object().objectId();
    int units = function.length() + object.length() + key.name().length();
    byte[] bytes = new byte[Character.BYTES * units + 4 * Integer.BYTES];
    int end = put(key.name(), bytes, put(object, bytes, put(function, bytes, 0)));
    putInt(key.type().number(), bytes, end);
    return XXH3.hashBytesToLong(bytes);
  }

  /** Returns the index after the name. */
  private static int put(String name, byte[] bytes, int start) {
    int end = start;
    for (int i = 0; i < name.length(); i++) {
      char unit = name.charAt(i);
      bytes[end++] = (byte) unit;
      bytes[end++] = (byte) (unit >>> Byte.SIZE);
    }
    putInt(name.length(), bytes, end);
    return end + Integer.BYTES;
  }

  private static void putInt(int value, byte[] bytes, int start) {
    for (int i = 0; i < Integer.BYTES; i++) {
      bytes[start + i] = (byte) (value >>> (Byte.SIZE * i));
    }
  }

  /**
   * Hashes a key's hash together with its state's digest. Fingerprints are sums of these values.
   */
  public static long with(long keyHash, long digest) {
    return XXH3.hashLongLongToLong(keyHash, digest);
  }
}
