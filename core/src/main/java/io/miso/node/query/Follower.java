package io.miso.node.query;

import io.miso.crdt.Document;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.LimitException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Passes the changes of one function's documents to its indexes and its live queries. It exists while the function has either. */
final class Follower {
  static final int MAX_LIVE_QUERIES = 1_000;

  /** Changes that no query waits for are collected this long. */
  private static final Duration DELAY = Duration.ofMillis(5);

  /** A live query tests a document in about this fraction of the time that reading it takes. */
  private static final int TESTS_PER_READ = 4;

  private record Marked(long mark, Runnable task) {}

  private record Waiting(BooleanSupplier isOver, Runnable task) {}

  final String function;
  final ChangedDocuments changes;
  final Indexes indexes;
  private final QueryScope scope;
  private final Runnable ended;

  /** By the name of their documents. */
  private final Map<String, Set<LiveQuery>> live = new LinkedHashMap<>();

  private final Deque<Marked> marked = new ArrayDeque<>();
  private final List<Waiting> waiting = new ArrayList<>();
  private boolean isDraining;
  private boolean isClosed;

  /**
   * Starts to collect changes. {@link Indexes#start} must follow. Reads the disk.
   *
   * @param ended runs once there is nothing left to follow
   */
  Follower(QueryScope scope, String function, Runnable ended) {
    this.scope = scope;
    this.function = function;
    this.ended = ended;
    this.changes = new ChangedDocuments(scope.inActor(() -> scope.later(this, DELAY, this::drain)));
    this.indexes = new Indexes(scope, function, this);
    changes.follow(indexes.names());
    scope.table.listeners().add(function, changes);
  }

  /**
   * Passes later changes to a live query.
   *
   * @throws LimitException if the function has too many
   */
  void add(LiveQuery query) {
    if (live.values().stream().mapToInt(Set::size).sum() >= MAX_LIVE_QUERIES) {
      throw new LimitException("cannot start the live query, because this function has "
          + MAX_LIVE_QUERIES + " on this node; close others");
    }
    live.computeIfAbsent(query.name(), name -> new LinkedHashSet<>()).add(query);
    review();
  }

  void remove(LiveQuery query) {
    live.computeIfPresent(query.name(), (name, all) -> {
      all.remove(query);
      return all.isEmpty() ? null : all;
    });
    review();
  }

  /** Runs a task once the changes that were published before this call have been handled. */
  void afterChanges(Runnable task) {
    long mark = changes.mark();
    if (changes.hasTaken(mark)) {
      task.run();
    } else {
      marked.add(new Marked(mark, task));
      drain();
    }
  }

  /** Runs a task once a condition on the indexes holds, or after a timeout. */
  void await(BooleanSupplier isOver, Duration timeout, Runnable task) {
    if (isOver.getAsBoolean()) {
      task.run();
      return;
    }
    Waiting waiter = new Waiting(isOver, task);
    waiting.add(waiter);
    scope.later(waiter, timeout, () -> release(waiter));
  }

  /** Adapts to a change of the indexes or the live queries. */
  void review() {
    Set<String> names = new HashSet<>(indexes.names());
    names.addAll(live.keySet());
    changes.follow(names);
    for (Waiting waiter : List.copyOf(waiting)) {
      if (waiter.isOver().getAsBoolean()) {
        scope.cancel(waiter);
        scope.execute(() -> release(waiter));
      }
    }
    if (!isClosed && live.isEmpty() && indexes.isUnused()) {
      isClosed = true;
      scope.table.listeners().remove(function, changes);
      ended.run();
    }
  }

  /** Has the live queries read their documents again, because they have missed changes. */
  void reloadLiveQueries() {
    live.values().stream().flatMap(Set::stream).toList().forEach(LiveQuery::reload);
  }

  private void release(Waiting waiter) {
    if (waiting.remove(waiter)) {
      waiter.task().run();
    }
  }

  private void drain() {
    if (!isDraining) {
      isDraining = true;
      scope.execute(this::step);
    }
  }

  private void step() {
    isDraining = false;
    Set<LiveQuery> touched = new LinkedHashSet<>();
    int work = 0;
    while (work < QueryScope.STEP) {
      CrdtKey key = changes.take();
      if (key == null) {
        break;
      }
      work += isClosed ? 1 : handle(key, touched);
    }
    touched.forEach(LiveQuery::advance);
    if (!isClosed && changes.takeOverflow()) {
      indexes.catchUp();
    }
    while (!marked.isEmpty() && changes.hasTaken(marked.element().mark())) {
      scope.execute(marked.remove().task());
    }
    if (!changes.isEmpty()) {
      drain();
    }
  }

  /** Returns the work done. */
  private int handle(CrdtKey key, Set<LiveQuery> touched) {
    if (key.object().isIndexes()) {
      indexes.readDefinitions();
      return 1;
    }
    int work = indexes.changed(key);
    Set<LiveQuery> queries = live.getOrDefault(key.name(), Set.of());
    if (queries.isEmpty()) {
      return work;
    }
    try {
      Document document = scope.visible(key);
      queries.forEach(query -> query.changed(key.object().objectId(), document));
      touched.addAll(queries);
      return work + QueryScope.workOf(document) * (1 + queries.size() / TESTS_PER_READ);
    } catch (DamagedReplicaException damage) {
      queries.stream()
          .filter(query -> query.covers(key.object().objectId()))
          .toList()
          .forEach(query -> query.end(damage));
      return work;
    }
  }
}
