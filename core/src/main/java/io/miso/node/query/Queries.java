package io.miso.node.query;

import io.miso.node.engine.Engine;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.engine.table.Durability;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.IndexStatus;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.operation.Query;
import io.miso.node.operation.QueryResult;
import io.miso.node.runtime.Core;
import io.miso.node.settings.ClientMemory;
import io.miso.node.storage.IndexStore;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The queries, indexes and live queries of a node, over its own replicas. One actor, which may read the disk, does all their work in short steps. It has neither a timer nor a
 * listener for a function without indexes and live queries. The public methods are thread-safe, and do not block.
 */
public final class Queries {
  /** Live queries can take this fraction of the heap, and those of one function half of that. */
  private static final int HEAP_SHARE = 8;

  /** A query waits this long for indexes that are catching up, and then does without them. */
  private static final Duration CATCH_UP_WAIT = Duration.ofSeconds(2);

  private static final Duration BUILD_WAIT = Duration.ofSeconds(1);
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  private final QueryScope scope;
  private final Map<String, Follower> followers = new LinkedHashMap<>();
  private final Map<String, PageQueue> queues = new LinkedHashMap<>();
  private final Set<CompletableFuture<?>> replies = ConcurrentHashMap.newKeySet();
  private final Set<LiveQuery> liveQueries = ConcurrentHashMap.newKeySet();
  private boolean isStarted;
  private volatile boolean isStopped;

  /**
   * Starts the actor, and follows the changes of the stored indexes' documents. Reads the disk. Call this before {@link Engine#load}, and {@link #start} after it.
   *
   * @param store null if the node has no storage
   */
  public Queries(
      Engine engine,
      Durability durability,
      @Nullable IndexStore store,
      NodeClock clock,
      ClientMemory memory,
      Engine.Host host) {
    long maxBytes = Runtime.getRuntime().maxMemory() / HEAP_SHARE;
    this.scope =
        new QueryScope(engine, durability, store, clock, memory.open(maxBytes, maxBytes / 2));
    scope.setMailbox(host.startWorker("queries", runner -> {
      scope.setRunner(runner);
      return new Actor();
    }));
    if (store != null) {
      store.functions().forEach(this::follow);
    }
    scope
        .table
        .listeners()
        .onFirstIndex(function -> scope.execute(() -> follow(function).indexes.readDefinitions()));
  }

  /** Starts to maintain the indexes. */
  public void start() {
    scope.engine.afterRunningWork(scope.inActor(() -> {
      scope.table.functions().stream().filter(this::hasDefinitions).forEach(this::follow);
      isStarted = true;
      List.copyOf(followers.values()).forEach(follower -> follower.indexes.start());
    }));
  }

  /** Returns a page that reflects all writes that this node has acknowledged. */
  public CompletionStage<QueryResult> query(String function, Query query) {
    return call(reply -> {
      Runnable run = () -> queues
          .computeIfAbsent(function, same -> new PageQueue(scope, () -> queues.remove(function)))
          .add(() -> PageTask.of(scope, catalogOf(function), function, query), reply);
      Follower follower = followers.get(function);
      if (follower == null || follower.indexes.all(query.name()).isEmpty()) {
        run.run();
      } else {
        follower.await(
            follower.indexes::isCurrent, CATCH_UP_WAIT, () -> follower.afterChanges(run));
      }
    });
  }

  /** Returns the indexes on the documents of a name, once all are ready or after a second. */
  public CompletionStage<List<IndexStatus>> indexes(String function, String name) {
    return call(reply -> {
      Follower follower = followers.get(function);
      if (follower == null) {
        reply.complete(List.of());
        return;
      }
      Indexes indexes = follower.indexes;
      follower.afterChanges(() -> follower.await(
          () -> indexes.isCurrent() && indexes.ready(name).equals(indexes.all(name)),
          BUILD_WAIT,
          () -> reply.complete(indexes.all(name).stream()
              .map(index ->
                  new IndexStatus(index.definition.fields(), indexes.ready(name).contains(index)))
              .toList())));
    });
  }

  /**
   * Starts a live query, once this node has caught up on the function.
   *
   * @param ready see {@link io.miso.node.operation.NodeOperations#watch}
   */
  public LiveFeed watch(String function, Query query, Runnable ready) {
    LiveQuery live = new LiveQuery(scope, function, query, ready, liveQueries::remove);
    liveQueries.add(live);
    if (isStopped) {
      live.feed.end(new NodeLeftException());
    }
    startWhenCaughtUp(function, live);
    return live.feed;
  }

  private void startWhenCaughtUp(String function, LiveQuery live) {
    var unused = scope
        .engine
        .ensureCaughtUp(function)
        .whenComplete((done, late) -> scope.execute(() -> {
          if (live.isOver()) {
            return;
          }
          if (late == null) {
            live.start(follow(function));
          } else {
            scope.later(live, RETRY_DELAY, () -> startWhenCaughtUp(function, live));
          }
        }));
  }

  @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
  private <T> CompletionStage<T> call(Consumer<CompletableFuture<T>> work) {
    CompletableFuture<T> reply = new CompletableFuture<>();
    replies.add(reply);
    if (isStopped) {
      reply.completeExceptionally(new NodeLeftException());
    }
    scope.execute(() -> work.accept(reply));
    return reply.whenComplete((result, failure) -> replies.remove(reply));
  }

  private Catalog catalogOf(String function) {
    Follower follower = followers.get(function);
    return follower == null ? Catalog.EMPTY : follower.indexes;
  }

  private Follower follow(String function) {
    Follower known = followers.get(function);
    if (known != null) {
      return known;
    }
    Follower follower = new Follower(scope, function, () -> followers.remove(function));
    followers.put(function, follower);
    if (isStarted) {
      // In a later message, because a follower without a live query or an index ends at once.
      scope.execute(follower.indexes::start);
    }
    return follower;
  }

  private boolean hasDefinitions(String function) {
    try {
      return scope.table.get(IndexDefinition.keyOf(function)) != null;
    } catch (DamagedReplicaException damage) {
      return true;
    }
  }

  private final class Actor implements Core<Runnable> {
    @Override
    public void handle(Runnable task) {
      try {
        if (!isStopped) {
          task.run();
        }
      } catch (NodeLeftException closed) {
        // Storage is closed, and the node is stopping.
        stopped();
      }
    }

    @Override
    public void stopped() {
      isStopped = true;
      replies.forEach(reply -> reply.completeExceptionally(new NodeLeftException()));
      liveQueries.forEach(live -> live.feed.end(new NodeLeftException()));
    }
  }
}
