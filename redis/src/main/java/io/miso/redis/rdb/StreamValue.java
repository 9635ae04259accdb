package io.miso.redis.rdb;

import io.miso.crdt.LogGroup;
import java.util.List;
import java.util.Optional;

/** A stream. The names of groups and consumers have one character per byte. */
public record StreamValue(List<Entry> entries, Counters counters, List<Group> groups) {

  /** Stands for an unknown number of read entries, or for a consumer that was never active. */
  public static final long UNKNOWN = LogGroup.UNKNOWN;

  /**
   * An entry. The ids of a stream's entries ascend strictly.
   *
   * @param fields alternating names and values; at least one pair
   */
  public record Entry(EntryId id, List<byte[]> fields) {

    /**
     * Returns the reason if an entry of a MISO log cannot be written for Redis.
     *
     * @param previous the id of the entry before it, or {@link EntryId#MIN}
     */
    public Optional<String> obstacle(EntryId previous) {
      if (!id.isAfter(previous)) {
        return Optional.of("a second entry has the id " + id + ", which Redis does not allow");
      }
      if (fields.isEmpty() || fields.size() % 2 != 0) {
        return Optional.of("the entry " + id + " does not consist of fields and values");
      }
      return fields.stream()
          .filter(string -> !Listpack.isPortable(string))
          .findFirst()
          .map(string -> "the entry " + id + " has a string of exactly " + string.length
              + " bytes, for which releases of Redis have incompatible encodings");
    }
  }

  /** The arguments of {@code XSETID}. */
  public record Counters(EntryId lastId, long entriesAdded, EntryId maxDeletedId) {}

  /** A consumer, with the Unix times of its last request and its last delivery. */
  public record Consumer(String name, long seenMs, long activeMs) {}

  /** An entry that was delivered and not acknowledged. */
  public record Pending(EntryId id, String consumer, long deliveredMs, long deliveries) {}

  /**
   * A consumer group.
   *
   * @param entriesRead {@link #UNKNOWN} if it is not known
   * @param pending in the order of their ids. An entry that {@code XNACK} has released belongs to the consumer with the empty name
   */
  public record Group(
      String name,
      EntryId lastRead,
      long entriesRead,
      List<Consumer> consumers,
      List<Pending> pending) {}
}
