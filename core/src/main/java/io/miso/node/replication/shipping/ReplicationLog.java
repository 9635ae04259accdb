package io.miso.node.replication.shipping;

import io.miso.node.engine.Engine;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.replication.position.Feeds;
import io.miso.node.replication.position.LogMark;
import io.miso.node.replication.position.Positions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/**
 * Puts everything that this node queues for its peers into one order, and takes {@link LogMark}s in it. The entries themselves are shared by the peers' outboxes.
 * Thread-safe.
 */
public final class ReplicationLog {
  /** Peers share a mark for this long. */
  private static final long RECENT_MS = 500;

  /** Functions come and go, so their indexes are forgotten when there are this many. */
  private static final int MAX_FUNCTIONS = 10_000;

  /** A join whose changes are not in the log yet. They all have numbers above {@code after}. */
  public record OpenJoin(long sequence, long after) {}

  /** An action that waits for the joins up to a sequence number. */
  private record AfterJoins(long sequence, Runnable action) {}

  /** A mark that peers share. */
  private record Recent(long takenMs, CompletableFuture<LogMark> mark) {}

  private final Positions positions;
  private final NavigableMap<Long, OpenJoin> openJoins = new TreeMap<>();
  private final Deque<AfterJoins> afterJoins = new ArrayDeque<>();
  private final Map<String, Recent> recent = new HashMap<>();
  private final Map<String, Long> lastIndexes = new HashMap<>();
  private long lastIndex;

  /** No function without an entry in {@link #lastIndexes} has a higher index. */
  private long otherFunctionsIndex;

  private long lastJoin;
  private long nextPruningMs = Long.MIN_VALUE;

  public ReplicationLog(Positions positions) {
    this.positions = positions;
  }

  /** Runs an action that only sends the peers' actors the function's entries with the next index. */
  public synchronized void append(String function, LongConsumer send) {
    if (lastIndexes.size() >= MAX_FUNCTIONS) {
      lastIndexes.clear();
      otherFunctionsIndex = lastIndex;
    }
    lastIndexes.put(function, ++lastIndex);
    send.accept(lastIndex);
  }

  /** Must precede a join whose changes may be appended or deferred. */
  public synchronized OpenJoin beginJoin(ChangeNumbers numbers) {
    OpenJoin join = new OpenJoin(++lastJoin, numbers.last());
    openJoins.put(join.sequence(), join);
    return join;
  }

  public synchronized void endJoin(OpenJoin join) {
    openJoins.remove(join.sequence());
    while (!afterJoins.isEmpty()
        && (openJoins.isEmpty() || afterJoins.element().sequence() < openJoins.firstKey())) {
      afterJoins.remove().action().run();
    }
  }

  /** Runs an action, which must only send a message, once the joins that have begun are in the log. */
  public synchronized void afterJoins(Runnable action) {
    if (openJoins.isEmpty()) {
      action.run();
    } else {
      afterJoins.add(new AfterJoins(lastJoin, action));
    }
  }

  /** Takes a mark. The result may arrive on any thread. */
  public CompletableFuture<LogMark> mark(
      Engine engine, String function, Feeds.Freshness freshness, long nowMs) {
    return switch (freshness) {
      case RECENT -> recentMark(engine, function, nowMs);
      case NEW -> newMark(engine, function, new CompletableFuture<>());
      case FLUSHED ->
        engine
            .flush(function)
            .thenCompose(flushed -> newMark(engine, function, new CompletableFuture<>()));
    };
  }

  private CompletableFuture<LogMark> recentMark(Engine engine, String function, long nowMs) {
    Recent next = new Recent(nowMs, new CompletableFuture<>());
    synchronized (this) {
      if (nowMs >= nextPruningMs) {
        nextPruningMs = nowMs + RECENT_MS;
        recent.values().removeIf(each -> nowMs - each.takenMs() >= RECENT_MS);
      }
      Recent known = recent.get(function);
      if (known != null && nowMs - known.takenMs() < RECENT_MS) {
        return known.mark();
      }
      recent.put(function, next);
    }
    return newMark(engine, function, next.mark());
  }

  private CompletableFuture<LogMark> newMark(
      Engine engine, String function, CompletableFuture<LogMark> result) {
    // The positions first, because the mark's number must include the data for which they vouch.
    long revision = positions.revision(function);
    List<Positions.Entry> reached = positions.all(function);
    engine.mark(function, (number, shipped) -> {
      // The commits of other functions do not advance this one's numbers, so an idle function has
      // nothing to report.
      long last = Math.min(number, engine.table().lastNumbers(function).ofChanges());
      LogMark mark;
      synchronized (this) {
        long joined =
            openJoins.isEmpty() ? last : openJoins.firstEntry().getValue().after();
        mark = new LogMark(
            lastIndexes.getOrDefault(function, otherFunctionsIndex),
            last,
            Math.min(last, Math.min(shipped, joined)),
            reached,
            revision);
      }
      result.complete(mark);
    });
    return result;
  }
}
