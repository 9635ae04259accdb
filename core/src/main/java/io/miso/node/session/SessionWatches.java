package io.miso.node.session;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.grpc.session.v1.Change;
import io.miso.grpc.session.v1.Changes;
import io.miso.grpc.session.v1.Done;
import io.miso.grpc.session.v1.Result;
import io.miso.grpc.session.v1.Watch;
import io.miso.node.engine.read.DifferencePart;
import io.miso.node.engine.read.WatchEvent;
import io.miso.node.engine.watch.SentEntries;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Watched;
import io.miso.node.operation.WatchedNames;
import io.miso.node.security.NotAllowedException;
import io.miso.node.session.frame.Failures;
import io.miso.node.session.frame.FrameRoom;
import io.miso.node.session.frame.ResultCodec;
import io.miso.node.session.frame.SessionFault.FieldFault;
import io.miso.node.session.frame.StepCodec;
import io.miso.node.session.frame.StepCodec.KeyCodec;
import io.miso.node.session.frame.Tellings;
import io.miso.node.session.frame.Tellings.Telling;
import io.miso.node.settings.ClientMemory;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.Shares;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The watches of one stream. Values are read and encoded only when their frame is written. Not
 * thread-safe: confined like its stream.
 */
final class SessionWatches {
  private static final Result DONE =
      Result.newBuilder().setDone(Done.getDefaultInstance()).build();

  private static final class Open {
    private final long number;
    private final Watched watched;

    /** A change that did not fit into the previous frame. */
    private @Nullable Change left;

    /** The change whose value is being sent in parts, without that value. */
    private @Nullable Change begun;

    /** Null until the value is read. */
    private @Nullable Telling telling;

    private boolean complete;

    /** The large sets and maps that are sent as differences. */
    private final Map<CrdtKey, Following> followed = new HashMap<>();

    private final SentEntries sent;
    private final boolean isQuery;

    Open(long number, Watched watched, SentEntries sent, boolean isQuery) {
      this.isQuery = isQuery;
      this.sent = sent;
      this.number = number;
      this.watched = watched;
    }
  }

  private final NodeOperations node;
  private final KeyCodec keys;
  private final FrameRoom room;
  private final Tellings tellings;
  private final int most;
  private final Consumer<Runnable> inStream;
  private final LimitCounts limits;
  private final ClientMemory.Account sentEntriesBudget;
  private final Shares ofFunction;
  private final String function;
  private final Map<Long, Open> open = new HashMap<>();

  /** The watches with something to send, longest waiting first. */
  private final Set<Long> ready = new LinkedHashSet<>();

  private final Followings followings;

  private final Deque<Changes> refusals = new ArrayDeque<>();

  /**
   * Creates an instance without watches.
   *
   * @param most the maximum number of concurrent watches
   * @param inStream runs a task in the stream's context; callable from any thread
   * @param ofFunction counts the watches of each function across all sessions
   * @param function the function that the watches count against; empty if callers need not
   *     authenticate
   */
  SessionWatches(
      NodeOperations node,
      KeyCodec keys,
      FrameRoom room,
      Tellings tellings,
      int most,
      Consumer<Runnable> inStream,
      LimitCounts refusals,
      ClientMemory.Account sentEntriesBudget,
      Shares ofFunction,
      String function) {
    this.node = node;
    this.keys = keys;
    this.room = room;
    this.tellings = tellings;
    this.most = most;
    this.inStream = inStream;
    this.limits = refusals;
    this.sentEntriesBudget = sentEntriesBudget;
    this.ofFunction = ofFunction;
    this.function = function;
    this.followings = new Followings(tellings, ready::add);
  }

  /** Starts a watch, or queues a refusal if it cannot be started. */
  void begin(Watch watch) {
    long number = watch.getWatch();
    if (open.containsKey(number)) {
      refuse(
          number,
          new Refused(
              Reason.INVALID,
              "watch",
              "this number is already in use; the existing watch continues"));
    } else if (open.size() >= most) {
      refuse(
          number,
          new Refused(
              Reason.LIMIT,
              "",
              "watch limit reached: the session has " + most + " watches "
                  + limits.refusedBy(Limit.WATCHES)));
    } else if (!ofFunction.take(function, 1)) {
      refuse(
          number,
          new Refused(
              Reason.LIMIT,
              "",
              "watch limit reached: this function has " + ofFunction.most()
                  + " watches on this node " + limits.refusedBy(Limit.WATCHES_PER_FUNCTION)));
    } else {
      try {
        ObjectKey object = keys.object(watch.getObjectId());
        WatchedNames names = names(watch);
        // A late signal from an earlier watch with this number is harmless: it finds no change.
        Watched watched = node.watch(object, names, () -> inStream.accept(() -> ready.add(number)));
        open.put(
            number,
            new Open(number, watched, new SentEntries(sentEntriesBudget), watch.hasQuery()));
      } catch (FieldFault fault) {
        ofFunction.give(function, 1);
        refuse(number, fault.refused());
      } catch (NotAllowedException e) {
        ofFunction.give(function, 1);
        refuse(number, Failures.refused(e));
      }
    }
  }

  /** Ends a watch, unless the node has already ended it. */
  void end(long number) {
    ready.remove(number);
    @Nullable Open ended = open.remove(number);
    if (ended != null) {
      ofFunction.give(function, 1);
      ended.watched.close();
      ended.sent.clear();
      ended.followed.values().forEach(followings::end);
    }
  }

  /** Closes all watches, because the stream has closed. */
  void close() {
    open.values().forEach(each -> {
      each.watched.close();
      each.sent.clear();
    });
    ofFunction.give(function, open.size());
    open.clear();
    ready.clear();
  }

  /**
   * Returns the number of unwritten refusals. Backpressure must also apply to a client whose
   * watches are all rejected.
   */
  int refusals() {
    return refusals.size();
  }

  /** Returns the next changes to send, or null if there are none. */
  @Nullable
  Changes next() {
    if (!refusals.isEmpty()) {
      return refusals.remove();
    }
    while (!ready.isEmpty()) {
      Iterator<Long> first = ready.iterator();
      @Nullable Open next = open.get(first.next());
      first.remove();
      @Nullable Changes changes = next == null ? null : changes(next);
      if (changes != null) {
        return changes;
      }
    }
    return null;
  }

  /**
   * Builds a frame for one watch. If the watch has more changes, it is queued behind the others.
   */
  private @Nullable Changes changes(Open from) {
    Changes.Builder frame = Changes.newBuilder().setWatch(from.number);
    boolean more = fill(frame, from);
    boolean completed = !from.complete
        && from.left == null
        && from.begun == null
        && from.watched.isComplete()
        && from.followed.values().stream().allMatch(Following::isToldOnce);
    from.complete |= completed;
    frame.setComplete(from.complete);
    @Nullable Throwable failure = null;
    if (more) {
      ready.add(from.number);
    } else if (from.begun == null) {
      failure = from.watched.failure();
    }
    if (failure != null) {
      open.remove(from.number);
      from.sent.clear();
      ofFunction.give(function, 1);
      from.followed.values().forEach(followings::end);
      frame.setRefusal(ResultCodec.refusal(Failures.refused(failure)));
    }
    return frame.getChangesCount() > 0 || completed || failure != null ? frame.build() : null;
  }

  /** Fills the frame, and returns true if there may be more changes. */
  private boolean fill(Changes.Builder frame, Open from) {
    int bytes = 0;
    while (bytes < FrameRoom.FULL_BYTES) {
      @Nullable Change change = from.left == null ? take(from) : from.left;
      from.left = null;
      if (change == null) {
        return false;
      }
      int size = change.getSerializedSize() + FrameRoom.FRAMING_BYTES;
      if (bytes > 0 && bytes + size > room.mostBytes()) {
        from.left = change;
        return true;
      }
      frame.addChanges(change);
      bytes += size;
    }
    return true;
  }

  /**
   * Returns the next change or part of one; null if there is none, or its value has not been read
   * yet.
   */
  private @Nullable Change take(Open from) {
    if (from.begun != null) {
      return from.telling == null ? null : part(from, from.begun, from.telling);
    }
    @Nullable Change difference = followings.take(from.number);
    if (difference != null) {
      return difference;
    }
    @Nullable WatchEvent seen = WatchEvent.take(from.watched);
    while (seen != null
        && (!room.mayList(seen.key().type())
            || isFollowed(from, seen)
            || (seen.isUnfinished() && !takesDifferences(seen.key())))) {
      seen = WatchEvent.take(from.watched);
    }
    if (seen == null) {
      return null;
    }
    Change change = from.isQuery
        ? change(seen.key()).toBuilder().setName(seen.key().object().objectId()).build()
        : change(seen.key());
    CrdtType type = seen.key().type();
    DifferencePart part = seen.part();
    if (part != null && takesDifferences(seen.key())) {
      return change.toBuilder()
          .setDifference(DifferenceEncoder.encode(part))
          .setUnfinished(part.isUnfinished())
          .build();
    }
    if (type == CrdtType.LOG && room.takesParts() && room.keepsEntries()) {
      return newEntries(from.sent, change, seen);
    }
    if (seen.exists() && room.takesParts()) {
      return begin(from, change, seen);
    }
    int besides = change.getSerializedSize() + FrameRoom.FRAMING_BYTES;
    return change.toBuilder()
        .setValue(
            room.fitting(seen.exists() ? room.encode(seen.value(), seen.isSlow()) : DONE, besides))
        .build();
  }

  private static Change newEntries(SentEntries sent, Change change, WatchEvent seen) {
    Change.Builder news = change.toBuilder();
    if (!seen.exists()) {
      sent.forget(change.getName());
      return news.setValue(DONE).build();
    }
    SentEntries.News next = sent.next(change.getName(), (OperationResult.Items) seen.value());
    next.known()
        .forEach(run ->
            news.addKnownBuilder().setStart(run.start()).setAt(run.at()).setCount(run.count()));
    return news.setValue(ResultCodec.encode(next.page())).build();
  }

  private static Change change(CrdtKey key) {
    return Change.newBuilder()
        .setName(key.name())
        .setType(StepCodec.type(key.type()))
        .build();
  }

  /**
   * Returns true if the CRDT is sent as differences instead of values. Differences are computed
   * asynchronously.
   */
  private boolean isFollowed(Open from, WatchEvent seen) {
    CrdtKey key = seen.key();
    @Nullable Crdt<?> state = seen.state();
    @Nullable Following large = from.followed.get(key);
    // Another type with the same view can replace a CRDT without a deletion in between.
    if (large != null && (state == null || state.type() != large.type())) {
      from.followed.remove(key);
      followings.end(large);
      large = null;
    }
    if (large == null) {
      if (state == null || !seen.needsDifferences() || !takesDifferences(key)) {
        return false;
      }
      large = new Following(from.number, state.type(), change(key), seen.seen().since());
      from.followed.put(key, large);
    }
    followings.changed(large);
    return true;
  }

  private boolean takesDifferences(CrdtKey key) {
    return key.type() == CrdtType.OR_MAP ? room.takesMapDifferences() : room.takesDifferences();
  }

  private @Nullable Change begin(Open from, Change change, WatchEvent seen) {
    from.begun = change;
    if (seen.isSlow()) {
      tellings.read(seen::value, telling -> {
        from.telling = telling;
        ready.add(from.number); // harmless if the watch has ended meanwhile
      });
      return null;
    }
    Telling telling = new Telling(seen.value());
    from.telling = telling;
    return part(from, change, telling);
  }

  private static Change part(Open from, Change change, Telling telling) {
    Result value = telling.next(FrameRoom.FULL_BYTES);
    boolean isOver = telling.isOver();
    if (isOver) {
      from.begun = null;
      from.telling = null;
    }
    return change.toBuilder().setValue(value).setUnfinished(!isOver).build();
  }

  private WatchedNames names(Watch watch) {
    return switch (watch.getWhatCase()) {
      case CRDT -> {
        CrdtKey key = keys.key(
            watch.getCrdt().toBuilder().setObjectId(watch.getObjectId()).build());
        yield new WatchedNames.One(key.name(), key.type());
      }
      case PREFIX ->
        new WatchedNames.Prefix(keys.checked("prefix", watch.getPrefix()), room.knowsCollections());
      case QUERY -> QueryRequests.live(watch.getQuery(), keys);
      case EVERYTHING, WHAT_NOT_SET -> new WatchedNames.Everything(room.knowsCollections());
    };
  }

  private void refuse(long number, Refused refused) {
    refusals.add(Changes.newBuilder()
        .setWatch(number)
        .setRefusal(ResultCodec.refusal(refused))
        .build());
  }
}
