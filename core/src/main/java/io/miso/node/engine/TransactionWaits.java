package io.miso.node.engine;

import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.RestoreMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link DatabaseTransaction} waits for, and what it has obtained for its next run. A name that it has waited for stays in memory until the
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

  private record Name(ObjectCore object, String name) {}

  private final Shard shard;

  /** The value is true if the name was admitted for a blind write only. */
  private final Map<Name, Boolean> admitted = new HashMap<>();

  private final Map<Object, Object> results = new HashMap<>();
  private final List<Runnable> unpins = new ArrayList<>();
  private @Nullable Runnable retry;
  private @Nullable Refused refused;
  private final long beganMs;
  private int retries;
  private int pending;
  private boolean isClosed;

  TransactionWaits(Shard shard) {
    this.shard = shard;
    this.beganMs = shard.clock.steadyMillis();
  }

  /** Returns true if the name can be used now. Otherwise starts to wait for it. */
  boolean admit(ObjectCore object, String name, boolean writes, boolean isBlind) {
    Boolean onlyBlind = admitted.isEmpty() ? null : admitted.get(new Name(object, name));
    if (onlyBlind != null && (isBlind || !onlyBlind)) {
      return true;
    }
    Admission admission = new Admission(name, writes, isBlind);
    pending++;
    if (object.backlog().admit(name, admission, writes)) {
      pending--;
      return true;
    }
    return false;
  }

  private final class Admission implements Request {
    private final String name;
    private final boolean writes;
    private final boolean isBlind;

    private Admission(String name, boolean writes, boolean isBlind) {
      this.name = name;
      this.writes = writes;
      this.isBlind = isBlind;
    }

    @Override
    public void run(ObjectCore object) {
      if (!isClosed && object.backlog().admit(name, this, writes)) {
        admitted.merge(new Name(object, name), isBlind, Boolean::logicalAnd);
        pin(object, name);
        endWait();
      }
    }

    @Override
    public void refuse(Refused reason) {
      refused = reason;
      endWait();
    }

    @Override
    public RestoreMode restoreMode() {
      return RestoreMode.READS;
    }

    @Override
    public boolean isBlind() {
      return isBlind;
    }
  }

  void pin(ObjectCore object, String name) {
    unpins.add(object.backlog().pin(name));
  }

  /** Returns the result of work with this key, or null if there is none yet. */
  @Nullable
  Object result(Object key) {
    return results.get(key);
  }

  /** Starts work that may read the disk. */
  void offload(Object key, Supplier<?> work) {
    pending++;
    shard.offload(shard.workers.scanner(), work, result -> {
      results.put(key, result);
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
    Runnable action = retry;
    if (pending == 0 && action != null) {
      retry = null;
      shard.tell(() -> {
        if (!isClosed) {
          action.run();
        }
      });
    }
  }

  void close() {
    isClosed = true;
    unpins.forEach(Runnable::run);
    unpins.clear();
  }
}
