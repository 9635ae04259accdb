package io.miso.sdk.embedded;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.TooLargeException;
import io.miso.node.engine.read.DifferenceCursor;
import io.miso.node.engine.read.DifferencePart;
import io.miso.node.engine.read.WatchEvent;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.Watched;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.Feed;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The feed of a watch on an embedded node. It reads each state when the event is taken. */
final class NodeFeed implements Feed {

  private record Followed(CrdtType type, DifferenceCursor<?> cursor) {}

  private final Watched watched;

  /** The large sets and maps whose content the reader already has. */
  private final Map<CrdtKey, Followed> followed = new HashMap<>();

  /** The differences of which the primary has sent only some parts. */
  private final Map<CrdtKey, FeedDifference> unfinished = new HashMap<>();

  private @Nullable Ended ended;

  private boolean isComplete;

  NodeFeed(Watched watched) {
    this.watched = watched;
  }

  /** Returns the feed of a refused watch. A session reports a refusal in the same way. */
  static Feed refused(MisoException why) {
    return new Feed() {
      @Override
      public Event next() {
        return new Ended(why);
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public @Nullable Event next() {
    if (ended != null) {
      return ended;
    }
    if (becameComplete()) {
      return Complete.COMPLETE;
    }
    for (WatchEvent taken = WatchEvent.take(watched);
        taken != null;
        taken = WatchEvent.take(watched)) {
      Event event = changed(taken);
      if (event != null) {
        return event;
      }
    }
    if (becameComplete()) { // completed while take() skipped entries with no event
      return Complete.COMPLETE;
    }
    Throwable failure = watched.failure();
    return failure == null ? null : new Ended(NodeCall.READ.told(failure));
  }

  @Override
  public void close() {
    watched.close();
  }

  private boolean becameComplete() {
    boolean before = isComplete;
    isComplete = watched.isComplete();
    return isComplete && !before;
  }

  /** Returns null if the change has further parts. */
  private @Nullable Event changed(WatchEvent event) {
    CrdtKey key = event.key();
    CrdtRef crdt = new CrdtRef(key.object().objectId(), key.name(), NodeUpdates.kind(key.type()));
    Followed known = followed.remove(key);
    FeedDifference begun = unfinished.remove(key);
    DifferencePart part = event.part();
    if (part != null) {
      return collect(key, crdt, part, begun == null ? new FeedDifference() : begun);
    }
    Crdt<?> state = event.state();
    if (state != null && known != null && known.type() == state.type()) {
      return follow(event, crdt, known);
    }
    if (state != null && event.needsDifferences()) {
      return follow(event, crdt, new Followed(state.type(), DifferenceCursor.of(state.type())));
    }
    return new Changed(crdt, event.exists() ? Outcomes.value(event.value()) : null);
  }

  private Event follow(WatchEvent event, CrdtRef crdt, Followed large) {
    FeedDifference difference = new FeedDifference();
    try {
      large.cursor().next(event.seen().since().get(), difference);
    } catch (TooLargeException e) {
      return end(e);
    } catch (UnavailableException lostPage) {
      return end(Outcomes.damaged(lostPage));
    }
    followed.put(event.key(), large);
    return difference.toEvent(crdt);
  }

  private @Nullable Event collect(
      CrdtKey key, CrdtRef crdt, DifferencePart part, FeedDifference difference) {
    try {
      part.writeTo(difference);
    } catch (TooLargeException e) {
      return end(e);
    }
    if (part.isUnfinished()) {
      unfinished.put(key, difference);
      return null;
    }
    return difference.toEvent(crdt);
  }

  /** The reader's copy is in this heap too, and each further change would fill the heap again. */
  private Event end(TooLargeException cause) {
    return end(Outcomes.tooLarge(cause));
  }

  private Event end(MisoException cause) {
    watched.close();
    unfinished.clear();
    ended = new Ended(cause);
    return ended;
  }
}
