package io.miso.node.operation;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * Identity of a Stateful Object.
 *
 * @param function name of the function that owns it
 * @param objectId never empty
 */
public record ObjectKey(String function, String objectId) {

  private static final int DEFAULT_ID_CHARS = 64;

  /** The result of the latest {@link #defaultOf}. Replication asks for it once per CRDT, and hashing costs more than most operations. */
  private static volatile ObjectKey lastDefault = hashed("");

  /** The default object of a function: its id is the lower-case hex SHA-256 of the function's name. */
  public static ObjectKey defaultOf(String function) {
    ObjectKey known = lastDefault;
    if (!known.function.equals(function)) {
      known = hashed(function);
      lastDefault = known;
    }
    return known;
  }

  /** The named object, or the default one where the id is empty. */
  public static ObjectKey of(String function, String objectId) {
    return objectId.isEmpty() ? defaultOf(function) : new ObjectKey(function, objectId);
  }

  public boolean isDefault() {
    return objectId.length() == DEFAULT_ID_CHARS && equals(defaultOf(function));
  }

  /** For logs and messages: {@code function 'f', object 'o'}, without the id where it is the default one. */
  @Override
  public String toString() {
    return "function '"
        + function
        + "', "
        + (isDefault() ? "its default object" : "object '" + objectId + "'");
  }

  private static ObjectKey hashed(String function) {
    return new ObjectKey(function, HexFormat.of().formatHex(sha256(function)));
  }

  static byte[] sha256(String text) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every Java platform has SHA-256", e);
    }
  }
}
