package io.miso.node.operation;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Identity of a Stateful Object.
 *
 * @param function name of the function that owns it
 * @param objectId never empty
 */
public record ObjectKey(String function, String objectId) {

  /** The number of databases of a function. */
  public static final int DATABASES = 16;

  /** The reserved function in which triggers record what they have delivered. It stays within its site. */
  public static final String TRIGGER_FUNCTION = "miso:triggers";

  /** Starts the name of a record in {@link #popReplies} that waits for a receipt or a requeue. So nodes with different settings agree on each record. */
  public static final String REQUEUE_PREFIX = "requeue-";

  private static final String DATABASE_PREFIX = "db";
  private static final String LIBRARIES_ID = "redis-libraries";
  private static final String POP_REPLIES_ID = "redis-pop-replies";
  private static final String INDEXES_ID = "miso:indexes";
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

  /** Returns the named object, or the default object if the id is empty. */
  public static ObjectKey of(String function, String objectId) {
    return objectId.isEmpty() ? defaultOf(function) : new ObjectKey(function, objectId);
  }

  /** Returns the object that the Redis port serves as database {@code index}, from 0 to {@link #DATABASES} - 1. */
  public static ObjectKey database(String function, int index) {
    return new ObjectKey(function, DATABASE_PREFIX + Objects.checkIndex(index, DATABASES));
  }

  /** Returns the object in which the Redis port stores a function's Lua libraries. */
  public static ObjectKey libraries(String function) {
    return new ObjectKey(function, LIBRARIES_ID);
  }

  /** Returns the object in which the Redis port stores the replies to recent pops, if the function has failover. */
  public static ObjectKey popReplies(String function) {
    return new ObjectKey(function, POP_REPLIES_ID);
  }

  /** Returns the reserved object that has the definitions of a function's indexes. */
  public static ObjectKey indexes(String function) {
    return new ObjectKey(function, INDEXES_ID);
  }

  /** Returns true for the object of the {@link #indexes}. */
  public boolean isIndexes() {
    return objectId.equals(INDEXES_ID);
  }

  /** Returns true if the id is one of {@code db0} to {@code db15}. */
  public boolean isDatabase() {
    return databaseIndex() >= 0;
  }

  /** Returns true for the databases, the {@link #libraries} and the {@link #popReplies}. These objects share an event loop, so one transaction can span them. */
  public boolean isOnDatabaseLoop() {
    return isDatabase() || objectId.equals(LIBRARIES_ID) || objectId.equals(POP_REPLIES_ID);
  }

  /** Returns the index of a {@link #database}, or -1 for any other object. */
  public int databaseIndex() {
    int digits = objectId.length() - DATABASE_PREFIX.length();
    if (digits < 1
        || digits > 2
        || objectId.charAt(0) != DATABASE_PREFIX.charAt(0)
        || objectId.charAt(1) != DATABASE_PREFIX.charAt(1)) {
      return -1;
    }
    int last = objectId.charAt(objectId.length() - 1) - '0';
    if (last < 0 || last > 9 || (digits == 2 && objectId.charAt(DATABASE_PREFIX.length()) != '1')) {
      return -1;
    }
    int index = digits == 1 ? last : 10 + last;
    return index < DATABASES ? index : -1;
  }

  public boolean isDefault() {
    return objectId.length() == DEFAULT_ID_CHARS && equals(defaultOf(function));
  }

  /** Formats the key as {@code function 'f', object 'o'}, without the id of a default object. */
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

  /** The generated methods of a record are slow until they are fully compiled. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ObjectKey that
        && objectId.equals(that.objectId)
        && function.equals(that.function);
  }

  @Override
  public int hashCode() {
    return 31 * function.hashCode() + objectId.hashCode();
  }
}
