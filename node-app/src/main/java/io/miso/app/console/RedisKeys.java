package io.miso.app.console;

import io.miso.node.inspection.Inspection;
import io.miso.node.inspection.Largest;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.redis.keyspace.Glob;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.RedisType;
import io.miso.redis.resp.RedisException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Describes the CRDTs of a database as Redis keys. It reads published states, and uses no event loop. */
record RedisKeys(Inspection inspection) {
  private static final int MAX_SAMPLED_KEYS = 1_000_000;
  private static final int LARGEST_KEYS = 10;
  private static final String WILDCARDS = "*?[";

  /**
   * Returns a test for the names of the keys that {@code KEYS} would return, or empty if a search has no wildcard.
   *
   * @throws IllegalArgumentException if the pattern exceeds a limit
   */
  static Optional<Predicate<String>> pattern(String search) {
    if (search.chars().noneMatch(each -> WILDCARDS.indexOf(each) >= 0)) {
      return Optional.empty();
    }
    try {
      Glob glob = Glob.of(search.getBytes(StandardCharsets.UTF_8));
      return Optional.of(name -> glob.matches(new Key(name).bytes()));
    } catch (RedisException e) {
      throw new IllegalArgumentException("search is not a valid pattern: " + e.getMessage(), e);
    }
  }

  /** Returns what {@code TYPE}, {@code PTTL} and {@code MEMORY USAGE} report. A key that was deleted in the meantime has no size. */
  Map<String, Object> members(CrdtKey crdt) {
    Map<String, Object> members = identity(crdt);
    inspection.footprint(crdt).ifPresent(footprint -> {
      members.put("bytes", withKey(crdt, footprint.heapBytes()));
      footprint.ttlMs().ifPresent(ttlMs -> members.put("ttlMs", ttlMs));
    });
    return members;
  }

  /** Returns the largest keys of a database, and the size of the sample that they come from. */
  Map<String, Object> largest(ObjectKey database) {
    Largest largest = inspection.largest(database, MAX_SAMPLED_KEYS, LARGEST_KEYS);
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("examined", largest.examined());
    members.put("isSample", !largest.isComplete());
    members.put("rows", largest.crdts().stream().map(RedisKeys::row).toList());
    return members;
  }

  private static Map<String, Object> row(Largest.Sized crdt) {
    Map<String, Object> members = identity(crdt.key());
    members.put("bytes", withKey(crdt.key(), crdt.heapBytes()));
    return members;
  }

  private static Map<String, Object> identity(CrdtKey crdt) {
    Inspection.ShownCrdt shown = Inspection.ShownCrdt.of(crdt);
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("name", crdt.name());
    members.put("type", shown.type());
    members.put("key", ByteText.of(new Key(crdt.name()).bytes()));
    members.put("redisType", RedisType.of(crdt.type()).label());
    return members;
  }

  private static long withKey(CrdtKey crdt, long heapBytes) {
    return new Key(crdt.name()).bytes().length + heapBytes;
  }
}
