package io.miso.node.engine.object;

import io.miso.node.engine.table.CrdtHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Visits the replicas of some objects, a slice per message, so that operations continue. It visits
 * every replica that is in memory from its start to its end, and possibly later ones.
 */
final class ReplicaWalk {
  /** The names and objects visited per message. */
  static final int SLICE = 500;

  /** A visit may queue its replica for a commit, so the walk slows down while storage is behind. */
  private static final Duration PAUSE = Duration.ofMillis(5);

  private final Shard shard;
  private final Iterator<ObjectCore> objects;
  private final Predicate<ObjectCore> isWanted;
  private final Consumer<List<Replica>> visitor;
  private final Runnable done;
  private Iterator<CrdtHandle> names = Collections.emptyIterator();
  private @Nullable ObjectCore object;

  /**
   * @param isWanted returns false to skip an object, or the rest of it
   * @param visitor receives the replicas of one slice
   */
  ReplicaWalk(
      Shard shard,
      Iterator<ObjectCore> objects,
      Predicate<ObjectCore> isWanted,
      Consumer<List<Replica>> visitor,
      Runnable done) {
    this.shard = shard;
    this.objects = objects;
    this.isWanted = isWanted;
    this.visitor = visitor;
    this.done = done;
  }

  /** Visits one slice now, and the others in later messages. */
  void run() {
    List<Replica> slice = new ArrayList<>();
    boolean hasMore = true;
    for (int left = SLICE; hasMore && left > 0; left--) {
      ObjectCore current = object;
      if (current != null && isWanted.test(current) && names.hasNext()) {
        current
            .replicas
            .ofName(names.next().key().name())
            .forEach(each -> slice.add((Replica) each));
      } else if (objects.hasNext()) {
        object = objects.next();
        names = object.replicas.onePerName();
      } else {
        hasMore = false;
      }
    }
    visitor.accept(slice);
    if (hasMore) {
      shard.actor.tellAfter(
          this, shard.throttle.isStorageBehind() ? PAUSE : Duration.ZERO, this::run);
    } else {
      done.run();
    }
  }
}
