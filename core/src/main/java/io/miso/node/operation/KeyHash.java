package io.miso.node.operation;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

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
    ByteBuffer rest = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    put(function, rest);
    put(object, rest);
    put(key.name(), rest);
    rest.putInt(key.type().number());
    return XXH3.hashBytesToLong(bytes);
  }

  private static void put(String name, ByteBuffer bytes) {
    for (int i = 0; i < name.length(); i++) {
      bytes.putChar(name.charAt(i));
    }
    bytes.putInt(name.length());
  }

  /**
   * Hashes a key's hash together with its state's digest. Fingerprints are sums of these values.
   */
  public static long with(long keyHash, long digest) {
    return XXH3.hashLongLongToLong(keyHash, digest);
  }
}
