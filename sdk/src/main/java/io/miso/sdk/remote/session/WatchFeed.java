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
 * One watch, over all streams of its session: each tells every value anew, and what it does not tell is gone. What its reader has not taken is kept, of each
 * CRDT the latest value, in the order in which they came. The thread of the session puts, and values are decoded by the one that takes.
 */
public final class WatchFeed implements Feed {

  private record Key(String name, int type) {}

  /** Differences of a set or map that wait for the reader. */
  private record Untaken(Key crdt) {}

  private final OpResultCodec codec;
  private final Watch watch;
  private final Runnable ready;
  private final LongConsumer unwatch;

  /** What was told to have content. */
  private final Set<Key> told = new HashSet<>();

  /** What the new stream has told; null once it has told everything. */
  private @Nullable Set<Key> seen = new HashSet<>();

  private final Parts parts = new Parts();

  /** Of sets and maps of which it is told what changed, until they are those of one moment. */
  private final Map<Key, Differences> unfinished = new HashMap<>();

  private boolean isComplete;

  // Guarded by this.
  private final Map<Object, Supplier<Event>> waiting = new LinkedHashMap<>();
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
    Scope.Prefix names = (Scope.Prefix) scope;
    watch.setObjectId(names.objectId());
    return names.prefix().isEmpty()
        ? watch.setEverything(Everything.getDefaultInstance()).build()
        : watch.setPrefix(names.prefix()).build();
  }

  Watch watch() {
    return watch;
  }

  /** The stream is gone; the next one tells all values again. */
  void lost() {
    parts.clear();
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
          ? next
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

  /** Deleted while nobody could tell. */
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

  /** A value, which may have been told before; a done where it was deleted. */
  void changed(Change change) {
    Key key = new Key(change.getName(), change.getTypeValue());
    unfinished.remove(key);
    synchronized (this) {
      waiting.remove(new Untaken(key)); // from what was before this value
    }
    put(key, () -> event(change));
  }

  /** Everything that there was has been told; once. */
  void complete() {
    put(Complete.COMPLETE, () -> Complete.COMPLETE);
  }

  /** The watch is over; nothing comes after it. */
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
    CrdtRef crdt =
        new CrdtRef(watch.getObjectId(), change.getName(), OperationCodec.kind(change.getType()));
    return new Changed(crdt, change.getValue().hasDone() ? null : codec.value(change.getValue()));
  }
}
