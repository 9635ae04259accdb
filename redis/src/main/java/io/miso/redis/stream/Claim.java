package io.miso.redis.stream;

import io.miso.crdt.AppendLog;
import io.miso.crdt.DecodedSize;
import io.miso.crdt.LogGroup;
import io.miso.crdt.LogId;
import io.miso.redis.command.Call;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One call of {@code XCLAIM} or {@code XAUTOCLAIM}. It collects its changes, and writes them at the end. */
final class Claim {
  private static final int FIRST_ID = 5;
  private static final int DEFAULT_COUNT = 100;

  /** {@code XAUTOCLAIM} examines this many pending entries for each one that it may claim. */
  private static final int ATTEMPTS_PER_ENTRY = 10;

  /** Redis refuses a larger count. */
  private static final long MAX_COUNT = Long.MAX_VALUE / 16;

  private final Call call;
  private final Polls polls;
  private final String consumer;
  private final long nowMs;
  private final long minIdleMs;
  private final Map<LogId, LogGroup.Pending> claimed = new LinkedHashMap<>();
  private final List<Supplier<Reply>> replies = new ArrayList<>();
  private final DecodedSize held = new DecodedSize();

  /** The pending ids whose entries no longer exist. */
  private final Set<LogId> dropped = new LinkedHashSet<>();

  /** The option {@code IMPORT} also claims ids whose entries were deleted. */
  private boolean isImport;

  private long deliveredMs;
  private long deliveries = -1;
  private boolean isForced;
  private boolean returnsIds;
  private LogId lastRead = LogId.MIN;

  private Claim(Call call, Polls polls) {
    this.polls = polls;
    this.call = call;
    this.consumer = call.text(3);
    this.nowMs = call.db().nowMs();
    this.minIdleMs = integer(4, "min-idle-time");
    this.deliveredMs = nowMs;
  }

  private long integer(int index, String argument) {
    String command = call.command().name().toUpperCase(Locale.ROOT);
    return call.integer(
        index,
        Long.MIN_VALUE,
        Long.MAX_VALUE,
        "ERR Invalid " + argument + " argument for " + command);
  }

  /** Executes {@code XCLAIM}. */
  static Reply byIds(Call call, Polls polls) {
    ConsumerGroup group = ConsumerGroup.ofCommand(call);
    Claim claim = new Claim(call, polls);
    List<LogId> ids = new ArrayList<>();
    for (int i = FIRST_ID; i < call.size(); i++) {
      LogId id = StreamIds.parse(call.text(i), 0);
      if (id == null) {
        break;
      }
      ids.add(id);
    }
    claim.parseOptions(FIRST_ID + ids.size());
    if (ids.size() > ConsumerGroup.MAX_DELIVERED) {
      throw new RedisException(
          "ERR too many IDs: the limit is " + ConsumerGroup.MAX_DELIVERED + " per command");
    }
    AppendLog log = group.log();
    LogGroup state = group.state();
    for (LogId id : ids) {
      List<LogGroup.Pending> stored = state.pending(id, id);
      claim.examine(
          log, id, claim.claimed.getOrDefault(id, stored.isEmpty() ? null : stored.get(0)));
    }
    return claim.write(group);
  }

  private void parseOptions(int first) {
    int index = first;
    while (index < call.size()) {
      int at = index++;
      String option = call.option(at);
      if (option.equals("force")) {
        isForced = true;
      } else if (option.equals("import")) {
        isImport = true;
      } else if (option.equals("justid")) {
        returnsIds = true;
      } else if (index == call.size() || !parseValue(option, index++)) {
        throw new RedisException("ERR Unrecognized XCLAIM option '" + call.text(at) + "'");
      }
    }
    deliveredMs = deliveredMs < 0 ? nowMs : Math.min(deliveredMs, nowMs);
  }

  /** Returns false if the option is unknown. */
  private boolean parseValue(String option, int index) {
    switch (option) {
      case "idle" -> deliveredMs = nowMs - integer(index, "IDLE option");
      case "time" -> deliveredMs = integer(index, "TIME option");
      case "retrycount" -> deliveries = integer(index, "RETRYCOUNT option");
      case "lastid" -> lastRead = StreamIds.exact(call.text(index));
      default -> {
        return false;
      }
    }
    return true;
  }

  /** Executes {@code XAUTOCLAIM}. */
  static Reply byScan(Call call, Polls polls) {
    Claim claim = new Claim(call, polls);
    LogId start = StreamIds.start(call.text(FIRST_ID));
    int count = claim.parseScanOptions();
    ConsumerGroup group = ConsumerGroup.ofCommand(call);
    AppendLog log = group.log();
    List<LogGroup.Pending> pending = group.state().pending(start, LogId.MAX);
    int end = Math.min(pending.size(), count * ATTEMPTS_PER_ENTRY);
    int index = 0;
    while (index < end && claim.claimed.size() + claim.dropped.size() < count) {
      LogGroup.Pending each = pending.get(index++);
      claim.examine(log, each.id(), each);
    }
    return Reply.array(
        StreamReplies.id(index < pending.size() ? pending.get(index).id() : LogId.MIN),
        claim.write(group),
        StreamReplies.each(List.copyOf(claim.dropped), StreamReplies::id));
  }

  /** Returns the count. */
  private int parseScanOptions() {
    long count = DEFAULT_COUNT;
    int index = FIRST_ID + 1;
    while (index < call.size()) {
      String option = call.option(index++);
      if (option.equals("count") && index < call.size()) {
        count = call.integer(index++, 1, MAX_COUNT, "ERR COUNT must be > 0");
      } else if (option.equals("justid")) {
        returnsIds = true;
      } else {
        throw RedisException.syntax();
      }
    }
    return (int) Math.min(count, ConsumerGroup.MAX_DELIVERED);
  }

  /** Claims an id if the options allow it. */
  private void examine(AppendLog log, LogId id, LogGroup.@Nullable Pending pending) {
    List<AppendLog.Entry> found = log.entries(id, id);
    if (found.isEmpty() && !isImport) {
      if (pending != null) {
        dropped.add(id);
      }
    } else if (pending == null ? isForced : PendingList.idleMs(pending, nowMs) >= minIdleMs) {
      long before = pending == null ? 1 : pending.deliveries();
      long after = deliveries >= 0 ? deliveries : before + (returnsIds ? 0 : 1);
      claimed.put(id, new LogGroup.Pending(id, consumer, deliveredMs, after));
      addReplies(id, found);
    }
  }

  private void addReplies(LogId id, List<AppendLog.Entry> found) {
    if (!returnsIds) {
      for (AppendLog.Entry entry : found) {
        held.reserve(entry.payload().weight());
        replies.add(() -> StreamReplies.entry(entry));
      }
    } else if (!found.isEmpty()) {
      replies.add(() -> StreamReplies.id(id));
    }
  }

  /** Applies the changes, and returns the claimed entries. */
  private Reply write(ConsumerGroup group) {
    group.admit(consumer);
    LogGroup before = group.state();
    if (isForced
        && claimed.keySet().stream()
                .filter(id -> before.pending(id, id).isEmpty())
                .count()
            > group.pendingCapacity()) {
      throw ConsumerGroup.tooManyPending();
    }
    if (lastRead.isAfter(before.lastRead())) {
      group.edit((state, writer) -> state.moveTo(writer, lastRead, state.entriesRead()));
    }
    if (claimed.isEmpty()) {
      group.poll(call, consumer, polls);
    } else {
      group.touch(call, consumer, true);
    }
    group.putPending(claimed.values());
    group.acknowledge(dropped);
    return StreamReplies.each(replies, Supplier::get);
  }
}
