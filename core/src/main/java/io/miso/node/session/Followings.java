package io.miso.node.session;

import io.miso.grpc.session.v1.Change;
import io.miso.node.session.frame.Tellings;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The large sets and maps that the watches of one stream follow. Differences are computed and sent
 * for one CRDT at a time, so little is buffered for a slow client, however much it watches. Not
 * thread-safe: confined like its stream.
 */
final class Followings {

  private final Tellings tellings;
  private final LongConsumer ready;

  /** The CRDTs with unsent changes, longest waiting first. */
  private final Set<Following> behind = new LinkedHashSet<>();

  /** The CRDT whose differences are being computed or sent. */
  private @Nullable Following active;

  /** @param ready receives the number of a watch for which {@link #take} has a change */
  Followings(Tellings tellings, LongConsumer ready) {
    this.tellings = tellings;
    this.ready = ready;
  }

  void changed(Following large) {
    behind.add(large);
    goOn();
  }

  /** Stops sending changes of the CRDT. */
  void end(Following large) {
    large.end();
    behind.remove(large);
    if (large == active && !large.isMaking()) {
      active = null;
      goOn();
    }
  }

  /** Returns the next difference for a watch, or null if none is ready. */
  @Nullable
  Change take(long watch) {
    Following large = active;
    if (large == null || large.watch() != watch || !large.hasMore()) {
      return null;
    }
    Change next = large.take();
    if (!large.hasMore()) {
      if (next.getUnfinished()) {
        behind.add(large);
      }
      active = null;
      goOn();
    }
    return next;
  }

  private void goOn() {
    if (active == null && !behind.isEmpty()) {
      Iterator<Following> first = behind.iterator();
      Following next = first.next();
      first.remove();
      active = next;
      next.make(tellings, () -> made(next));
    }
  }

  private void made(Following large) {
    if (large.hasMore()) {
      ready.accept(large.watch());
    } else {
      active = null;
      goOn();
    }
  }
}
