package io.miso.node.engine;

import io.miso.node.engine.object.Backlog;
import io.miso.node.engine.object.FetchRules;
import io.miso.node.engine.object.Listing;
import io.miso.node.engine.object.ObjectCore;
import io.miso.node.engine.object.Request;
import io.miso.node.engine.object.Shard;
import io.miso.node.engine.replica.PreparedRemoval;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.RestoreMode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The pending loads and fetches of a {@link DatabaseTransaction}, and their results for its next run. A name that it has waited for stays in memory until the
 * transaction ends, so every run gets further than the one before.
 */
final class TransactionWaits {

  // A transaction that uses other names in every run, such as random ones, ends beyond both of
  // these.
  private static final int MAX_RETRIES = 100;
  private static final long MAX_WAIT_MS = 10_000;

  private static final Refused ENDLESS = new Refused(
      Reason.BUSY,
      "",
      "the transaction keeps needing more keys from disk or from peers; nothing was applied. Pass a script's keys in KEYS");

  /** The size of a name is known only after its load, so only this many are loaded at a time. */
  private static final int MAX_LOADS = 8;

  private static final Refused TOO_LARGE = new Refused(
      Reason.LIMIT,
      "",
      "the command or transaction needs more keys from disk or peers than this node's heap can hold at once; nothing was applied. Split it, or give the node more memory");

  /** The estimated heap usage of waiting for a name, here and in the {@link Backlog}, without its characters. */
  private static final int NAME_BYTES = 320;

  private static final Refused TOO_MANY_LISTED = new Refused(
      Reason.LIMIT,
      "",
      "the script or transaction lists more keys than this node's heap can hold at once; nothing was applied. Call SCAN from the client instead");

  private record Name(ObjectCore object, String name) {}

  private final Shard shard;

  /** The value is true if the name was admitted for a blind write only. */
  private final Map<Name, Boolean> admitted = new HashMap<>();

  /** The names that the latest run waits for. A run may ask for one of them many times. */
  private final Set<Name> awaited = new HashSet<>();

  private final Map<Object, Object> results = new HashMap<>();
  private final List<Runnable> unpins = new ArrayList<>();
  private @Nullable Runnable retry;
  private @Nullable Refused refused;
  private final long beganMs;
  private final Deque<Runnable> queuedLoads = new ArrayDeque<>(0);
  private boolean isStartingLoads;
  private int loads;
  private long loadedBytes;
  private long waitingBytes;
  private long resultBytes;
  private int retries;
  private int pending;
  private boolean hasPrepared;
  private boolean isClosed;

  TransactionWaits(Shard shard) {
    this.shard = shard;
    this.beganMs = shard.clock.steadyMillis();
  }

  /** Returns true if the name can be used now. Otherwise starts to wait for it. */
  boolean admit(ObjectCore object, String name, boolean writes, boolean isBlind) {
    Boolean onlyBlind = admitted.isEmpty() ? null : admitted.get(new Name(object, name));
    if (onlyBlind != null && (isBlind || !onlyBlind) && object.backlog().damaged(name) == null) {
      return true;
    }
    if (!awaited.isEmpty() && awaited.contains(new Name(object, name))) {
      return false;
    }
    if (waitingBytes > 0 && !shard.scope.heap().hasRoomToPin(waitingBytes)) {
      refused = TOO_LARGE;
      return false;
    }
    Admission admission = new Admission(name, writes, isBlind);
    pending++;
    if (Backlog.needsWorker(object, name)) {
      pin(object, name);
      queuedLoads.add(() -> admission.load(object));
      startLoads();
    } else if (object.backlog().admit(name, admission, writes)) {
      pending--;
      return true;
    }
    awaited.add(new Name(object, name));
    waitingBytes += NAME_BYTES + name.length();
    return false;
  }

  /** See {@link DatabaseTransaction#waitingBytes}. */
  long waitingBytes() {
    return waitingBytes + resultBytes;
  }

  private void startLoads() {
    if (!isStartingLoads) {
      isStartingLoads = true;
      while (loads < MAX_LOADS && !queuedLoads.isEmpty()) {
        queuedLoads.remove().run();
      }
      isStartingLoads = false;
    }
  }

  private void countLoaded(ObjectCore object, String name) {
    for (CrdtHandle each : object.ofName(name)) {
      loadedBytes += each.published().weight();
    }
  }

  private final class Admission implements Request {
    private final String name;
    private final boolean writes;
    private final boolean isBlind;
    private boolean isLoad;

    private Admission(String name, boolean writes, boolean isBlind) {
      this.name = name;
      this.writes = writes;
      this.isBlind = isBlind;
    }

    private void load(ObjectCore object) {
      if (refused == null && !shard.scope.heap().hasRoomToPin(loadedBytes)) {
        refused = TOO_LARGE;
      }
      if (refused == null) {
        isLoad = true;
        loads++;
        run(object);
      } else {
        endWait();
      }
    }

    private void end() {
      loads -= isLoad ? 1 : 0;
      startLoads();
      endWait();
    }

    @Override
    public void run(ObjectCore object) {
      if (!isClosed && object.backlog().admit(name, this, writes)) {
        admitted.merge(new Name(object, name), isBlind, Boolean::logicalAnd);
        if (isLoad) {
          countLoaded(object, name);
        } else {
          pin(object, name);
        }
        end();
      }
    }

    @Override
    public void refuse(Refused reason) {
      refused = reason;
      end();
    }

    @Override
    public RestoreMode restoreMode() {
      return FetchRules.ofDatabases(shard.scope.settings().restore().mode());
    }

    @Override
    public boolean isBlind() {
      return isBlind;
    }
  }

  boolean hasPrepared() {
    return hasPrepared;
  }

  /** Starts to wait for a worker that computes a removal from an admitted name. Returns false if the run has to compute it. */
  boolean prepare(ObjectCore object, String name, PreparedRemoval removal) {
    Request next = new Request() {
      @Override
      public void run(ObjectCore same) {
        // As a message, the retry would follow the name's other requests, which change its state.
        pending--;
        retryIfReady(Runnable::run);
      }

      @Override
      public void refuse(Refused reason) {
        refused = reason;
        endWait();
      }
    };
    hasPrepared = object.backlog().prepare(name, removal, next);
    if (hasPrepared) {
      pending++;
      pin(object, name);
      admitted.putIfAbsent(new Name(object, name), false);
    }
    return hasPrepared;
  }

  /** Starts to wait until this node has caught up on a function. */
  void awaitCatchUp(String function) {
    pending++;
    shard
        .scope
        .replication()
        .awaitCatchUp(
            function,
            isCaughtUp -> shard.tell(() -> {
              if (!isCaughtUp) {
                refused = Listing.CATCHING_UP;
              }
              endWait();
            }));
  }

  void pin(ObjectCore object, String name) {
    unpins.add(object.backlog().pin(name));
  }

  /** Returns the result of work with this key, or null if there is none yet. */
  @Nullable
  Object result(Object key) {
    return results.get(key);
  }

  /** Starts work that may read the disk. Its result stays on the heap until the transaction ends. */
  <T> void offload(Object key, Supplier<T> work, ToLongFunction<T> heapBytes) {
    if (!shard.scope.heap().hasRoomToPin(resultBytes)) {
      throw new TransactionRefusedException(TOO_MANY_LISTED);
    }
    pending++;
    shard.offload(shard.workers.scanner(), work, result -> {
      results.put(key, result);
      resultBytes += heapBytes.applyAsLong(result);
      endWait();
    });
  }

  /** Returns the reason why a wait has failed, or null. */
  @Nullable
  Refused refused() {
    return refused;
  }

  void retryWhenReady(Runnable action) {
    if (++retries > MAX_RETRIES && shard.clock.steadyMillis() - beganMs > MAX_WAIT_MS) {
      refused = ENDLESS;
    }
    retry = action;
    retryIfReady();
  }

  private void endWait() {
    pending--;
    retryIfReady();
  }

  /** The retry is a message of its own, because a wait ends in the middle of the backlog's work. */
  private void retryIfReady() {
    retryIfReady(shard::tell);
  }

  private void retryIfReady(Consumer<Runnable> executor) {
    Runnable action = retry;
    if (pending == 0 && action != null) {
      retry = null;
      awaited.clear();
      executor.accept(() -> {
        if (!isClosed) {
          action.run();
        }
      });
    }
  }

  void close() {
    isClosed = true;
    // Pending loads and fetches still refer to this object.
    retry = null;
    admitted.clear();
    awaited.clear();
    results.clear();
    queuedLoads.clear();
    unpins.forEach(Runnable::run);
    unpins.clear();
  }
}
