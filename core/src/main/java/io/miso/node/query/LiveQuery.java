package io.miso.node.query;

import io.miso.crdt.Document;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.Query;
import io.miso.node.operation.SortField;
import io.miso.node.operation.Watched;
import io.miso.node.settings.ClientMemory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the ids of the documents that a query returns, and reports their changes to a {@link LiveFeed}. It reads a document again when the reader is ready for it, so a slow reader
 * holds only ids and one page, and skips intermediate values.
 */
final class LiveQuery {
  private static final int PAGE_BYTES = 64 << 10;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /** The heap of a document in the result or in {@link #reported}, without its id and sort key. */
  private static final int ENTRY_BYTES = 200;

  final LiveFeed feed;
  private final QueryScope scope;
  private final String function;
  private final Query query;
  private final List<SortField> order;
  private final Consumer<LiveQuery> ended;

  /** The hashes of the values that the reader has. */
  private final Map<String, Long> reported = new HashMap<>();

  /** Invariant: these are in the result, and the reader may lack their values. */
  private final Set<String> changed = new LinkedHashSet<>();

  /** Invariant: these are in {@link #reported}, and not in the result. */
  private final Set<String> left = new LinkedHashSet<>();

  /** The rows from {@link #fillsFrom} on, which the running selection may still displace. They are reported once it ends. */
  private final Set<String> provisional = new LinkedHashSet<>();

  /** The rows of the first result that are still in {@link #changed}. */
  private final Set<String> initial = new HashSet<>();

  private byte[] fillsFrom = {};
  private FirstRows result;
  private @Nullable Follower follower;
  private @Nullable Selection selection;
  private boolean isLoaded;
  private boolean isPageWanted = true;
  private boolean isComplete;
  private boolean isOver;
  private long reportedBytes;
  private long pageBytes;
  private long heldBytes;

  /** @param ready see {@link io.miso.node.operation.NodeOperations#watch} */
  LiveQuery(
      QueryScope scope, String function, Query query, Runnable ready, Consumer<LiveQuery> ended) {
    this.scope = scope;
    this.function = function;
    this.query = query;
    this.order = Plan.orderOf(query);
    this.ended = ended;
    this.result = emptyResult();
    this.feed = new LiveFeed(ready, scope.inActor(this::pageTaken), scope.inActor(this::release));
  }

  String name() {
    return query.name();
  }

  boolean covers(String objectId) {
    return objectId.startsWith(query.idPrefix());
  }

  boolean isOver() {
    return isOver;
  }

  /** Starts to follow changes, and then reads the result. */
  void start(Follower of) {
    guarded(() -> {
      of.add(this);
      follower = of;
      // A change is reported only if its name was followed when it was published.
      of.afterChanges(this::reload);
    });
  }

  /** Reads the whole result again. The reader gets only the differences. */
  void reload() {
    if (isOver) {
      return;
    }
    isLoaded = false;
    changed.clear();
    provisional.clear();
    initial.clear();
    left.addAll(reported.keySet());
    result = emptyResult();
    guarded(() -> fill(new byte[0]));
  }

  /**
   * Takes the present state of a document. {@link #advance} must follow.
   *
   * @param document null if the object has none
   */
  void changed(String objectId, @Nullable Document document) {
    if (document != null && covers(objectId) && Fields.of(document).match(query.filter())) {
      result.offer(
          new FirstRows.Row(Plan.sortKey(order, objectId, Fields.of(document)), objectId, null));
    } else {
      result.remove(objectId);
    }
  }

  /** Replaces the documents that have left a limited result, and reports the next changes. */
  void advance() {
    guarded(() -> {
      requireRoom();
      byte[] ceiling = result.ceiling();
      if (!isLoaded) {
        return;
      }
      if (selection == null && ceiling != null && !result.isFull()) {
        result.removeCeiling();
        fill(ceiling);
      }
      if (isPageWanted && !(isComplete && left.isEmpty() && changed.isEmpty())) {
        report();
      }
    });
  }

  void end(RuntimeException cause) {
    feed.end(cause);
    release();
  }

  private void fill(byte[] from) {
    Follower source = follower;
    if (source == null) {
      return;
    }
    Selection next = new Selection(scope, source.indexes, function, query, from, result, false);
    selection = next;
    fillsFrom = from;
    scope.execute(() -> step(next));
  }

  private void step(Selection running) {
    guarded(() -> {
      if (!running.equals(selection)) {
        return;
      }
      running.step();
      requireRoom();
      if (!running.search().isDone()) {
        scope.execute(() -> step(running));
        return;
      }
      selection = null;
      result.rows().stream()
          .map(FirstRows.Row::objectId)
          .filter(provisional::contains)
          .forEach(changed::add);
      provisional.clear();
      if (!isLoaded && !isComplete) {
        initial.addAll(changed);
      }
      isLoaded = true;
      advance();
    });
  }

  private void report() {
    List<Watched.Seen> page = new ArrayList<>();
    pageBytes = 0;
    for (int work = 0;
        work < QueryScope.STEP
            && pageBytes < PAGE_BYTES
            && !(left.isEmpty() && changed.isEmpty()); ) {
      work += left.isEmpty() ? addChanged(page) : addLeft(page);
    }
    boolean completes = !isComplete && initial.isEmpty();
    requireRoom();
    if (!page.isEmpty() || completes) {
      isComplete |= completes;
      isPageWanted = false;
      scope.whenVisible(() -> feed.add(page, completes));
    }
    scope.execute(this::advance);
  }

  private int addLeft(List<Watched.Seen> page) {
    String objectId = removeFirst(left);
    reported.remove(objectId);
    reportedBytes -= ENTRY_BYTES + objectId.length();
    page.add(new Watched.Seen(QueryScope.keyOf(function, objectId, name()), null));
    return 1;
  }

  private int addChanged(List<Watched.Seen> page) {
    String objectId = changed.iterator().next();
    Document document = scope.visible(QueryScope.keyOf(function, objectId, name()));
    // The document may have a change that is still pending.
    changed(objectId, document);
    initial.remove(objectId);
    if (changed.remove(objectId) && document != null) {
      long hash = document.value().orElseThrow().hash();
      Long before = reported.put(objectId, hash);
      reportedBytes += before == null ? ENTRY_BYTES + objectId.length() : 0;
      if (before == null || before != hash) {
        page.add(new Watched.Seen(QueryScope.keyOf(function, objectId, name()), document));
        pageBytes += document.weight();
      }
    }
    return QueryScope.workOf(document);
  }

  private void pageTaken() {
    isPageWanted = true;
    pageBytes = 0;
    advance();
  }

  private void resultChanged(String objectId) {
    FirstRows.Row row = result.find(objectId);
    boolean isSettled =
        row != null && (selection == null || Arrays.compareUnsigned(row.sortKey(), fillsFrom) < 0);
    setMember(changed, objectId, isSettled);
    setMember(provisional, objectId, row != null && !isSettled);
    setMember(left, objectId, row == null && reported.containsKey(objectId));
    if (!isSettled) {
      initial.remove(objectId);
    }
  }

  /** A member keeps its position, so a document that keeps changing still gets its turn. */
  private static void setMember(Set<String> ids, String objectId, boolean isMember) {
    if (isMember) {
      ids.add(objectId);
    } else {
      ids.remove(objectId);
    }
  }

  private FirstRows emptyResult() {
    boolean isLimited = query.limit() > 0 && query.limit() <= Query.MAX_LIVE;
    return new FirstRows(
        isLimited ? query.limit() : Query.MAX_LIVE + 1, Long.MAX_VALUE, this::resultChanged);
  }

  private void requireRoom() {
    int size = result.rows().size();
    if (size > Query.MAX_LIVE) {
      throw new LimitException("the live query has ended, because more than " + Query.MAX_LIVE
          + " documents match; narrow its filter, or give it a limit");
    }
    long needed = result.bytes() + (long) ENTRY_BYTES * size + reportedBytes + pageBytes;
    if (needed <= heldBytes) {
      scope.memory.give(function, heldBytes - needed);
    } else if (scope.memory.take(function, needed - heldBytes) != ClientMemory.Outcome.TAKEN) {
      throw new LimitException(
          "the live query has ended, because live queries take too much of this node's heap; close or narrow some, or raise the node's -Xmx");
    }
    heldBytes = needed;
  }

  /** A failure ends only this live query. */
  private void guarded(Runnable work) {
    try {
      if (!isOver) {
        work.run();
      }
    } catch (IndexNotReadyException later) {
      isLoaded = false;
      selection = null;
      scope.later(this, RETRY_DELAY, this::reload);
    } catch (RuntimeException failure) {
      end(failure);
    }
  }

  private void release() {
    if (isOver) {
      return;
    }
    isOver = true;
    selection = null;
    scope.memory.give(function, heldBytes);
    heldBytes = 0;
    reported.clear();
    changed.clear();
    left.clear();
    provisional.clear();
    initial.clear();
    result = emptyResult();
    ended.accept(this);
    if (follower != null) {
      follower.remove(this);
    }
  }

  private static String removeFirst(Set<String> ids) {
    Iterator<String> first = ids.iterator();
    String id = first.next();
    first.remove();
    return id;
  }
}
