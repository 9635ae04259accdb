package io.miso.node.relay;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ORMap;
import io.miso.node.engine.read.DifferenceCursor;
import io.miso.node.engine.read.WatchEvent;
import io.miso.node.engine.watch.LargeSets;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.Watched;
import io.miso.node.settings.ClientMemory;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The sets and hashes that a relayed watch gets as differences, because their states exceed an answer. They take turns, one part per answer. */
final class RelayedDifferences {
  /** The estimated heap of a cursor, and of the pages that only its earlier state needs. */
  private static final long FOLLOWED_BYTES = 128 << 10;

  private static final class Followed {
    private final DifferenceCursor<?> cursor;
    private Crdt<?> latest;
    private @Nullable Crdt<?> compared;
    private boolean wasFinished;

    private Followed(Crdt<?> first) {
      this.cursor = DifferenceCursor.of(first.type());
      this.latest = first;
    }
  }

  private final ClientMemory.Account memory;
  private final Map<CrdtKey, Followed> followed = new HashMap<>();

  /** Those with unsent differences, longest waiting first. */
  private final Set<CrdtKey> behind = new LinkedHashSet<>();

  RelayedDifferences(ClientMemory.Account memory) {
    this.memory = memory;
  }

  /** Returns false for an ORMap, whose fields can exceed a part, and for the types without differences. */
  static boolean appliesTo(WatchEvent event) {
    Crdt<?> state = event.state();
    return state != null
        && !(state instanceof ORMap)
        && (event.key().type() == CrdtType.OR_MAP || LargeSets.isSet(state));
  }

  void start(CrdtKey key, Crdt<?> state) {
    if (!memory.hasRoomFor(FOLLOWED_BYTES)) {
      throw new LimitException(
          "the primary has no memory for another watch of a large collection; watch less, or raise its -Xmx");
    }
    memory.add(FOLLOWED_BYTES);
    followed.put(key, new Followed(state));
    behind.add(key);
  }

  /** Takes the new state of a followed CRDT. Returns false if it is not followed, or no longer because it is gone or lighter than a weight. */
  boolean update(WatchEvent event, long minWeight) {
    Followed known = followed.get(event.key());
    if (known == null) {
      return false;
    }
    Crdt<?> state = event.state();
    if (state == null || state.type() != known.latest.type() || state.weight() < minWeight) {
      forget(event.key());
      return false;
    }
    known.latest = state;
    behind.add(event.key());
    return true;
  }

  boolean isBehind() {
    return !behind.isEmpty();
  }

  /** Returns true if the whole content of each CRDT has been sent once. */
  boolean isComplete() {
    return followed.isEmpty() || followed.values().stream().allMatch(each -> each.wasFinished);
  }

  /** Adds the next part to an answer. A CRDT must be behind. */
  void addPart(AnswerWriter out) {
    CrdtKey key = behind.iterator().next();
    Followed next = Objects.requireNonNull(followed.get(key));
    DifferenceWriter part = new DifferenceWriter();
    next.cursor.next(new Watched.Since(next.compared, next.latest), part);
    next.compared = next.latest;
    behind.remove(key);
    if (next.cursor.isUnfinished()) {
      behind.add(key);
    } else {
      next.wasFinished = true;
    }
    out.answer.addAllKeys(PartCodec.encode(List.of(key)));
    out.addDifference(part.finish(next.cursor.isUnfinished()));
  }

  void clear() {
    List.copyOf(followed.keySet()).forEach(this::forget);
  }

  private void forget(CrdtKey key) {
    followed.remove(key);
    behind.remove(key);
    memory.add(-FOLLOWED_BYTES);
  }
}
