package io.miso.redis.stream;

import static io.miso.redis.command.Flag.BLOCKING;
import static io.miso.redis.command.Flag.DENYOOM;
import static io.miso.redis.command.Flag.FAST;

import io.miso.crdt.AppendLog;
import io.miso.crdt.LogGroup;
import io.miso.crdt.LogId;
import io.miso.crdt.LogRun;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.Flag;
import io.miso.redis.command.KeySpec;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import java.util.List;
import java.util.Objects;

/** The stream commands. A stream is an {@link AppendLog} whose payloads are arrays of fields and values. */
public final class StreamCommands {
  private static final KeySpec SECOND = KeySpec.range(2, 2, 1);
  private static final KeySpec AFTER_STREAMS = KeySpec.NONE.and(ReadOptions::keyPositions);
  private static final String CLAIMS =
      "Also claims entries that another node has delivered. The latest of concurrent claims wins, and a claim wins over a concurrent XACK.";

  private StreamCommands() {}

  public static void register(CommandTable table) {
    CommandTable.Group group = table.group("stream");
    registerReads(group);
    registerWrites(group);
    registerGroups(group);
    registerConsumers(group);
    Polls polls = new Polls();
    registerDeliveries(group, polls);
    registerInspection(group, polls);
  }

  /** Writes a stream with its counters and consumer groups to a key that does not exist. */
  public static void copy(Database to, Key key, AppendLog log) {
    for (AppendLog.Entry entry : log.entries()) {
      to.edit(key, AppendLog.empty(), (copy, writer) -> copy.appendCopy(writer, entry));
    }
    to.edit(
        key,
        AppendLog.empty(),
        (copy, writer) -> copy.setCounters(
            writer, to.stamp(), log.lastId(), log.entriesAdded(), log.maxDeletedId()));
    for (LogGroup original : log.groups()) {
      ConsumerGroup copy = new ConsumerGroup(to, key, original.name());
      createWithProgress(copy, log, original);
      original.consumers().forEach(copy::put);
      copy.putPending(original.pending());
    }
  }

  /**
   * A peer of release 0.3 skips late entries in a log that one replica wrote, as every copy is. The copy of a stream from several nodes therefore
   * repeats entries instead. A stream from one node keeps its exact progress, because an import renames it.
   */
  private static void createWithProgress(ConsumerGroup copy, AppendLog log, LogGroup original) {
    if (!original.hasLateEntries()) {
      copy.create(original.lastRead(), original.entriesRead());
      return;
    }
    List<LogRun> runs = isFromOneNode(log) ? UnreadRuns.of(original) : null;
    if (runs == null) {
      copy.create(readUpTo(original), LogGroup.UNKNOWN);
    } else {
      copy.create(original.lastRead(), log.entriesAdded() - original.unreadCount());
      copy.edit((group, writer) -> group.markUnread(writer, runs));
    }
  }

  /** Unlike {@link AppendLog#hasSeveralWriters}, this ignores an earlier value of the key. */
  private static boolean isFromOneNode(AppendLog log) {
    return log.writers().stream()
            .map(writer -> List.of(writer.nodeHigh(), writer.nodeLow()))
            .distinct()
            .count()
        == 1;
  }

  /** Returns an id up to which a group has read everything. A copy must not skip an unread entry that arrived late. */
  static LogId readUpTo(LogGroup group) {
    return group.hasLateEntries()
        ? Objects.requireNonNull(group.unread(1).get(0).id().previous())
        : group.lastRead();
  }

  private static void registerReads(CommandTable.Group group) {
    group.read(
        "xlen",
        2,
        KeySpec.FIRST,
        EntryCommands::length,
        "Returns the number of entries in a stream.",
        FAST);
    group.read(
        "xrange",
        -4,
        KeySpec.FIRST,
        call -> EntryCommands.range(call, false),
        "Returns the entries between two IDs.");
    group.read(
        "xrevrange",
        -4,
        KeySpec.FIRST,
        call -> EntryCommands.range(call, true),
        "Returns the entries between two IDs, last first.");
    group.add(
        "xread",
        -4,
        AFTER_STREAMS,
        StreamRead::run,
        "Returns the entries above an ID from each of several streams, and can wait for some.",
        "Reads this node's replica. An entry that arrives from a peer after entries with higher IDs can be missed; XREADGROUP misses none.",
        Flag.READONLY,
        BLOCKING);
  }

  private static void registerWrites(CommandTable.Group group) {
    group.write(
        "xadd",
        -5,
        KeySpec.FIRST,
        Append::run,
        "Appends an entry to a stream, and can trim the stream.",
        "All entries stay, in the order of their IDs. Generated sequence numbers identify the node. Entries to which clients gave the same ID both stay.",
        DENYOOM,
        FAST);
    group.write(
        "xdel",
        -3,
        KeySpec.FIRST,
        EntryCommands::delete,
        "Removes entries by ID.",
        "Removes the entries that this node has seen.",
        FAST);
    group.write(
        "xtrim",
        -4,
        KeySpec.FIRST,
        EntryCommands::trim,
        "Removes the first entries of a stream, down to a length or an ID.",
        "Removes entries that this node has seen, so concurrent appends can leave the stream longer until the next trim.");
    group.write(
        "xsetid",
        -3,
        KeySpec.FIRST,
        EntryCommands::setId,
        "Sets the last ID of a stream, and optionally its other counters.",
        "The highest of concurrent IDs wins. Concurrent appends add to the count of entries.",
        DENYOOM,
        FAST);
  }

  private static void registerGroups(CommandTable.Group group) {
    group.write(
        "xgroup|create",
        -5,
        SECOND,
        GroupCommands::create,
        "Creates a consumer group.",
        "Groups of one name become one group. With $, entries that this node has not seen yet are unread.",
        DENYOOM);
    group.write(
        "xgroup|setid",
        -5,
        SECOND,
        GroupCommands::setId,
        "Sets the ID after which a consumer group reads.",
        "Wins over the progress of concurrent reads.");
    group.write(
        "xgroup|setunread",
        -8,
        SECOND,
        GroupCommands::setUnread,
        "Sets which entries up to the last delivered ID a group has not read. Only MISO has this command.",
        "Wins over the progress of concurrent reads.",
        DENYOOM);
    group.write(
        "xgroup|destroy",
        4,
        SECOND,
        GroupCommands::destroy,
        "Removes a consumer group with its pending entries.",
        "Wins over concurrent use of the group, but not over a creation that this node has not seen.");
  }

  private static void registerConsumers(CommandTable.Group group) {
    group.write(
        "xgroup|createconsumer",
        5,
        SECOND,
        GroupCommands::createConsumer,
        "Adds a consumer to a group.",
        "All added consumers stay.",
        DENYOOM);
    group.write(
        "xgroup|delconsumer",
        5,
        SECOND,
        GroupCommands::deleteConsumer,
        "Removes a consumer with its pending entries.",
        "A consumer that reads concurrently stays, with the entries of that read.");
  }

  private static void registerDeliveries(CommandTable.Group group, Polls polls) {
    group.write(
        "xreadgroup",
        -7,
        AFTER_STREAMS,
        call -> GroupRead.run(call, polls),
        "Delivers a group's unread entries, or a consumer's pending ones, and can wait for unread ones.",
        "Progress and pending entries replicate. Nodes that read concurrently can deliver the same entry. An entry that arrives late from a peer is still delivered.",
        BLOCKING);
    group.write(
        "xack",
        -4,
        KeySpec.FIRST,
        GroupCommands::acknowledge,
        "Removes entries from the pending entries of a group.",
        "Acknowledges the deliveries that this node has seen. A concurrent delivery stays pending.",
        FAST);
    group.write(
        "xclaim",
        -6,
        KeySpec.FIRST,
        call -> Claim.byIds(call, polls),
        "Transfers pending entries to a consumer.",
        CLAIMS,
        FAST);
    group.write(
        "xautoclaim",
        -6,
        KeySpec.FIRST,
        call -> Claim.byScan(call, polls),
        "Finds idle pending entries, and transfers them to a consumer.",
        CLAIMS,
        FAST);
  }

  private static void registerInspection(CommandTable.Group group, Polls polls) {
    group.read(
        "xpending",
        -3,
        KeySpec.FIRST,
        PendingList::run,
        "Summarizes or lists the entries that a group has delivered and that are not acknowledged.");
    group.read(
        "xinfo|stream", -3, SECOND, call -> StreamInfo.stream(call, polls), "Describes a stream.");
    group.read(
        "xinfo|groups",
        3,
        SECOND,
        StreamInfo::groups,
        "Describes the consumer groups of a stream.");
    group.read(
        "xinfo|consumers",
        4,
        SECOND,
        call -> StreamInfo.consumers(call, polls),
        "Describes the consumers of a group.");
    group.read(
        "xinfo|position",
        4,
        SECOND,
        StreamInfo::position,
        "Returns an ID up to which a group has read every entry. Only MISO has this command.");
    group.read(
        "xinfo|unread",
        4,
        SECOND,
        StreamInfo::unread,
        "Returns the ranges of entries up to the last delivered ID that a group has not read. Only MISO has this command.");
  }
}
