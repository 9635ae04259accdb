package io.miso.node.relay;

import io.miso.crdt.AppendLog;
import io.miso.crdt.Crdt;
import io.miso.crdt.DecodedSize;
import io.miso.crdt.PagedState;
import io.miso.node.engine.read.WatchEvent;
import io.miso.node.operation.CrdtKey;
import io.miso.node.settings.ClientMemory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The logs as a relayed watch has last reported them. Both nodes keep them while they have the memory, so that the primary can send deltas. */
final class RelayedLogs {
  /** The rest of the account stays free for calls. */
  private static final int SHARE_OF_ACCOUNT = 4;

  /** The estimated heap usage of a log, without its name and entries. */
  private static final int LOG_BYTES = 400;

  private final ClientMemory.Account memory;
  private final Map<CrdtKey, AppendLog> logs = new HashMap<>();

  RelayedLogs(ClientMemory.Account memory) {
    this.memory = memory;
  }

  /** Returns the delta from the kept state, or null if only the whole state describes the change, as after an expiry. */
  @Nullable
  AppendLog deltaTo(WatchEvent seen) {
    AppendLog before = logs.get(seen.key());
    if (before == null || !(seen.state() instanceof AppendLog log) || !DecodedSize.fits(log)) {
      return null;
    }
    AppendLog delta = (AppendLog) PagedState.changes(before, log);
    if (delta.entryCount() == log.entryCount()) {
      // A state that was decoded again shares no cells with the kept one.
      delta = log.difference(before.summary(1));
    }
    return before.join(delta).digest() == log.digest() ? delta : null;
  }

  /** Reverses {@link #deltaTo}. */
  Crdt<?> join(CrdtKey key, Crdt<?> delta) {
    AppendLog before = logs.get(key);
    if (before == null) {
      throw new IllegalArgumentException("it has a delta of an unknown log");
    }
    return Crdt.join(before, delta);
  }

  /** Keeps the logs of a page. If there is no memory for them, forgets all logs and returns false. */
  boolean keep(Pages.Page page) {
    for (WatchEvent seen : page.events()) {
      forget(seen.key());
      if (seen.state() instanceof AppendLog log) {
        long bytes = bytes(seen.key(), log);
        if (memory.bytes() + bytes > memory.maxBytes() / SHARE_OF_ACCOUNT
            || !memory.hasRoomFor(bytes)) {
          clear();
          return false;
        }
        memory.add(bytes);
        logs.put(seen.key(), log);
      }
    }
    return true;
  }

  void clear() {
    List.copyOf(logs.keySet()).forEach(this::forget);
  }

  private void forget(CrdtKey key) {
    AppendLog log = logs.remove(key);
    if (log != null) {
      memory.add(-bytes(key, log));
    }
  }

  private static long bytes(CrdtKey key, AppendLog log) {
    return LOG_BYTES + key.name().length() + log.weight();
  }
}
