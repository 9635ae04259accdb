package io.miso.sdk.remote.session;

import io.miso.grpc.session.v1.Change;
import io.miso.grpc.session.v1.CrdtName;
import io.miso.grpc.session.v1.CrdtType;
import io.miso.grpc.session.v1.Done;
import io.miso.grpc.session.v1.Everything;
import io.miso.grpc.session.v1.Result;
import io.miso.grpc.session.v1.Watch;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.Binding.Scope;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.Feed;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One watch, across all streams of its session. Each stream sends every value again, and a CRDT
 * that it omits was deleted. The feed keeps the latest unread value of each CRDT, in arrival order.
 * The session's thread adds values, and the reader's thread decodes them.
 */
public final class WatchFeed implements Feed {

  private record Key(String name, int type) {}

  /** Differences of a set or map that wait for the reader. */
  private record Untaken(Key crdt) {}

  private final OpResultCodec codec;
  private final Watch watch;
  private final Runnable ready;
  private final LongConsumer unwatch;

  /** The CRDTs that were last reported to have content. */
  private final Set<Key> told = new HashSet<>();

  /** The CRDTs that the new stream has reported; null once it has reported all. */
  private @Nullable Set<Key> seen = new HashSet<>();

  private final Parts parts = new Parts();
  private final LogPages logs = new LogPages();

  /**
   * The differences of large sets and maps, collected until they add up to a consistent snapshot.
   */
  private final Map<Key, Differences> unfinished = new HashMap<>();

  private boolean isComplete;

  // Guarded by this.
  private final Map<Object, Supplier<Event>> waiting = new LinkedHashMap<>();

  /** The documents of a live query that the reader has taken a value of, and not yet their removal. */
  private final Set<Key> given = new HashSet<>();

  private boolean isReaderTold;

  /** @param unwatch ends the watch of a number, or does nothing once its session is closed */
  public WatchFeed(
      OpResultCodec codec, long number, Scope scope, Runnable ready, LongConsumer unwatch) {
    this.codec = codec;
    this.watch = watch(number, scope);
    this.ready = ready;
    this.unwatch = unwatch;
  }

  private static Watch watch(long number, Scope scope) {
    Watch.Builder watch = Watch.newBuilder().setWatch(number);
    if (scope instanceof Scope.One one) {
      CrdtRef crdt = one.crdt();
      return watch
          .setObjectId(crdt.objectId())
          .setCrdt(
              CrdtName.newBuilder().setName(crdt.name()).setType(OperationCodec.type(crdt.kind())))
          .build();
    }
    if (scope instanceof Scope.Matching matching) {
      return watch.setQuery(QueryCodec.encode(matching.query())).build();
    }
    Scope.Prefix names = (Scope.Prefix) scope;
    watch.setObjectId(names.objectId());
    return names.prefix().isEmpty()
        ? watch.setEverything(Everything.getDefaultInstance()).build()
        : watch.setPrefix(names.prefix()).build();
  }

  Watch watch() {
    return watch;
  }

  /** Returns the protocol revision that the node must support. */
  int revision() {
    if (watch.hasQuery()) {
      return QueryCodec.REVISION;
    }
    return watch.hasCrdt() ? Revisions.of(OperationCodec.kind(watch.getCrdt().getType())) : 0;
  }

  /** Handles the loss of the stream. The next stream sends all values again. */
  void lost() {
    parts.clear();
    logs.clear();
    unfinished.clear();
    seen = new HashSet<>();
  }

  void changes(List<Change> changes, boolean complete) {
    for (Change next : changes) {
      if (next.hasDifference()) {
        differs(next);
        continue;
      }
      if (next.getUnfinished()) {
        parts.add(next.getValue());
        continue;
      }
      Change change = parts.isEmpty()
          ? logs.completed(next)
          : next.toBuilder().setValue(parts.joined(next.getValue())).build();
      Key key = new Key(change.getName(), change.getTypeValue());
      if (seen != null) {
        seen.add(key);
      }
      if (!change.getValue().hasDone()) {
        told.add(key);
        changed(change);
      } else if (told.remove(key)) {
        changed(change);
      }
    }
    if (complete && seen != null) {
      tellWhatIsGone(seen);
      seen = null;
    }
    if (complete && !isComplete) {
      isComplete = true;
      complete();
    }
  }

  private void differs(Change change) {
    Key key = new Key(change.getName(), change.getTypeValue());
    Differences differences = unfinished.computeIfAbsent(key, same -> new Differences(codec));
    differences.add(change.getDifference());
    if (change.getUnfinished()) {
      return;
    }
    unfinished.remove(key);
    told.add(key);
    if (seen != null) {
      seen.add(key);
    }
    synchronized (this) {
      if (waiting.get(new Untaken(key)) instanceof Differences before) {
        before.add(differences);
        return;
      }
    }
    CrdtRef crdt =
        new CrdtRef(watch.getObjectId(), change.getName(), OperationCodec.kind(change.getType()));
    put(new Untaken(key), differences.of(crdt));
  }

  /** Reports the CRDTs that were deleted while there was no stream. */
  private void tellWhatIsGone(Set<Key> there) {
    for (Key key : List.copyOf(told)) {
      if (!there.contains(key)) {
        told.remove(key);
        changed(Change.newBuilder()
            .setName(key.name())
            .setTypeValue(key.type())
            .setValue(Result.newBuilder().setDone(Done.getDefaultInstance()))
            .build());
      }
    }
  }

  /** Queues a value, which may repeat an earlier one. {@code Done} stands for a deletion. */
  void changed(Change change) {
    Key key = new Key(change.getName(), change.getTypeValue());
    unfinished.remove(key);
    synchronized (this) {
      waiting.remove(new Untaken(key)); // these differences predate the value
      // Otherwise a slow reader's queue would grow with each document that enters and leaves.
      if (watch.hasQuery() && change.getValue().hasDone() && !given.contains(key)) {
        waiting.remove(key);
        return;
      }
    }
    put(key, new Pending(key, change));
  }

  /** Signals, once, that all initial values have been reported. */
  void complete() {
    put(Complete.COMPLETE, () -> Complete.COMPLETE);
  }

  /** Queues the final event of the watch. */
  void ended(MisoException why) {
    put(Ended.class, () -> new Ended(why));
  }

  private void put(Object key, Supplier<Event> event) {
    boolean isToTell;
    synchronized (this) {
      waiting.put(key, event);
      isToTell = !isReaderTold;
      isReaderTold = true;
    }
    if (isToTell) {
      ready.run();
    }
  }

  @Override
  public @Nullable Event next() {
    Supplier<Event> first;
    synchronized (this) {
      Iterator<Supplier<Event>> all = waiting.values().iterator();
      if (!all.hasNext()) {
        isReaderTold = false;
        return null;
      }
      first = all.next();
      all.remove();
      if (watch.hasQuery() && first instanceof Pending pending) {
        pending.noteTaken();
      }
    }
    return first.get();
  }

  @Override
  public void close() {
    unwatch.accept(watch.getWatch());
  }

  private Event event(Change change) {
    if (change.getType() == CrdtType.UNRECOGNIZED) {
      return new Untold(new MisoException.WrongType("'" + change.getName()
          + "' has a CRDT type that this SDK does not support; upgrade the SDK"));
    }
    CrdtKind kind = OperationCodec.kind(change.getType());
    CrdtRef crdt = watch.hasQuery()
        ? new CrdtRef(change.getName(), watch.getQuery().getName(), kind)
        : new CrdtRef(watch.getObjectId(), change.getName(), kind);
    return new Changed(crdt, change.getValue().hasDone() ? null : codec.value(change.getValue()));
  }

  /** A value or a deletion that waits for the reader. */
  private final class Pending implements Supplier<Event> {
    private final Key key;
    private final Change change;

    private Pending(Key key, Change change) {
      this.key = key;
      this.change = change;
    }

    private void noteTaken() {
      if (change.getValue().hasDone()) {
        given.remove(key);
      } else {
        given.add(key);
      }
    }

    @Override
    public Event get() {
      return event(change);
    }
  }
}
