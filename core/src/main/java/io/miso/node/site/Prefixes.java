package io.miso.node.site;

import io.miso.grpc.replication.v1.KeyPrefix;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyNames;
import io.miso.node.operation.ObjectKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A set of objects, and of keys in Redis databases, given by prefixes of their {@linkplain #path paths}; see {@link #covers}.
 *
 * @param list sorted, and without a prefix that another one covers
 */
public record Prefixes(List<String> list) {
  /** The maximum number of prefixes in a setting, a certificate or a handshake. */
  public static final int MAX_COUNT = 256;

  public static final int MAX_LENGTH = 256;

  /** Follows a database's id in a path. Valid Unicode has it only after a high surrogate, so no prefix of ids grants single keys. */
  private static final char BEFORE_KEY = '\uDC00';

  private static final Pattern KEY_PATH = Pattern.compile("^db[0-9]+" + BEFORE_KEY);

  private static final int ALL_DATABASES = (1 << ObjectKey.DATABASES) - 1;

  private static final String DB1 = "db1";

  /** The other Redis databases whose ids start with that of database 1. */
  private static final List<String> DB10_AND_UP = IntStream.range(10, ObjectKey.DATABASES)
      .mapToObj(index -> ObjectKey.database("", index).objectId())
      .toList();

  public static final Prefixes ALL = of("");
  public static final Prefixes NONE = new Prefixes(List.of());

  public Prefixes {
    List<String> minimal = new ArrayList<>();
    for (String prefix : new TreeSet<>(list)) {
      if (!matches(minimal, prefix)) {
        minimal.add(prefix);
      }
    }
    list = List.copyOf(minimal);
  }

  public static Prefixes of(String prefix) {
    return new Prefixes(List.of(prefix));
  }

  /**
   * Validates prefixes of object ids from outside.
   *
   * @throws IllegalArgumentException if there are too many, or one is too long
   */
  public static Prefixes checked(Collection<String> prefixes) {
    requireWithinLimits(prefixes);
    return new Prefixes(List.copyOf(prefixes));
  }

  /** Like {@link #checked}, for the keys that have one of the prefixes, in all databases. */
  public static Prefixes ofKeys(Collection<String> prefixes) {
    requireWithinLimits(prefixes);
    return of(
        List.of(),
        prefixes.stream().map(prefix -> keyPrefix(prefix, ALL_DATABASES)).toList());
  }

  /** Like {@link #checked}, for the results of {@link #objects} and {@link #keys}. */
  public static Prefixes checked(List<String> objects, List<KeyPrefix> keys) {
    requireWithinLimits(objects);
    requireWithinLimits(keys.stream().map(KeyPrefix::getPrefix).toList());
    return of(objects, keys);
  }

  /** Reverses {@link #objects} and {@link #keys}. */
  static Prefixes of(List<String> objects, List<KeyPrefix> keys) {
    List<String> paths = new ArrayList<>(objects);
    for (KeyPrefix key : keys) {
      IntStream.range(0, ObjectKey.DATABASES)
          .filter(index -> (key.getDatabases() >>> index & 1) != 0)
          .forEach(index -> paths.add(beforeKeys(ObjectKey.database("", index)) + key.getPrefix()));
    }
    return new Prefixes(paths);
  }

  private static void requireWithinLimits(Collection<String> prefixes) {
    if (prefixes.size() > MAX_COUNT) {
      throw new IllegalArgumentException(
          "at most " + MAX_COUNT + " prefixes are allowed, not " + prefixes.size());
    }
    if (prefixes.stream().anyMatch(prefix -> prefix.length() > MAX_LENGTH)) {
      throw new IllegalArgumentException("a prefix may have at most " + MAX_LENGTH + " characters");
    }
  }

  private static KeyPrefix keyPrefix(String prefix, int databases) {
    return KeyPrefix.newBuilder().setPrefix(prefix).setDatabases(databases).build();
  }

  private static String beforeKeys(ObjectKey database) {
    return database.objectId() + BEFORE_KEY;
  }

  /** Returns the text to which prefixes apply: the object's id, and in a database also the key. */
  public static String path(ObjectKey object, String name) {
    return object.isDatabase() ? beforeKeys(object) + KeyNames.text(name) : object.objectId();
  }

  /** Returns the prefixes of object ids. */
  public List<String> objects() {
    return list.stream().filter(KEY_PATH.asPredicate().negate()).toList();
  }

  /** Returns the prefixes of keys, sorted, each with its databases. */
  public List<KeyPrefix> keys() {
    Map<String, Integer> databases = new TreeMap<>();
    for (int index = 0; index < ObjectKey.DATABASES; index++) {
      for (String prefix : keysIn(ObjectKey.database("", index))) {
        databases.merge(prefix, 1 << index, (one, other) -> one | other);
      }
    }
    return databases.entrySet().stream()
        .map(each -> keyPrefix(each.getKey(), each.getValue()))
        .toList();
  }

  /** Returns the prefixes of keys in any database, sorted. */
  public List<String> keyTexts() {
    return keys().stream().map(KeyPrefix::getPrefix).toList();
  }

  /** Returns the prefixes of an object's keys. There are none if the whole object matches. */
  public List<String> keysIn(ObjectKey object) {
    String start = beforeKeys(object);
    int found = Collections.binarySearch(list, start);
    return list.subList(found < 0 ? -found - 1 : found, list.size()).stream()
        .takeWhile(prefix -> prefix.startsWith(start))
        .map(prefix -> prefix.substring(start.length()))
        .toList();
  }

  /** Returns true if a CRDT's name matches. The empty name stands for any part of the object. */
  public boolean matches(ObjectKey object, String name) {
    return name.isEmpty()
        ? matches(object.objectId()) || (object.isDatabase() && !keysIn(object).isEmpty())
        : matchesName(object, name);
  }

  /** Returns true if a CRDT matches. An empty name has no special meaning here. */
  public boolean matches(CrdtKey key) {
    return matchesName(key.object(), key.name());
  }

  private boolean matchesName(ObjectKey object, String name) {
    return matches(object.objectId()) || (object.isDatabase() && matches(path(object, name)));
  }

  /**
   * Returns true if an id, or a longer prefix, starts with a prefix. As an exception, {@code db1} covers nothing that starts with the id of another Redis database,
   * because users cannot end those ids with a separator. Invariant: of two prefixes that cover the same id, one covers the other.
   */
  public static boolean covers(String prefix, String id) {
    return id.startsWith(prefix)
        && !(prefix.equals(DB1)
            && id.length() > DB1.length()
            && DB10_AND_UP.stream().anyMatch(id::startsWith));
  }

  /** Returns true if a path, or the whole of an object, matches. */
  public boolean matches(String id) {
    return matches(list, id);
  }

  private static boolean matches(List<String> minimal, String id) {
    int index = Collections.binarySearch(minimal, id);
    // No prefix covers another, so a match is just before the id, unless db10 to db15 come between.
    return index >= 0
        || (index < -1 && covers(minimal.get(-index - 2), id))
        || (covers(DB1, id) && minimal.contains(DB1));
  }

  /**
   * Returns the ids that these prefixes mean without the exception in {@link #covers}.
   *
   * @deprecated only peers of release 0.3 needed it
   */
  @Deprecated
  public Prefixes literal() {
    return list.contains(DB1) ? union(new Prefixes(DB10_AND_UP)) : this;
  }

  public boolean isAll() {
    return matches("");
  }

  public Prefixes union(Prefixes other) {
    List<String> both = new ArrayList<>(list);
    both.addAll(other.list);
    return new Prefixes(both);
  }

  public Prefixes intersection(Prefixes other) {
    List<String> common = new ArrayList<>();
    list.stream().filter(other::matches).forEach(common::add);
    other.list.stream().filter(this::matches).forEach(common::add);
    return new Prefixes(common);
  }
}
