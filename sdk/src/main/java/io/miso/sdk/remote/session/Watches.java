package io.miso.sdk.remote.session;

import io.miso.grpc.session.v1.Changes;
import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.Limits;
import io.miso.grpc.session.v1.Unwatch;
import io.miso.sdk.MisoException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** The watches of a session, which each stream begins anew. */
final class Watches {

  private final Endings endings;
  private final Queue<ClientFrame> frames;
  private final Map<Long, WatchFeed> byNumber = new LinkedHashMap<>();

  /** Those of the stream; null while there is none. */
  private @Nullable Limits limits;

  /** Those that the stream was told of. */
  private int begun;

  /** @param frames takes what streams are told */
  Watches(Endings endings, Queue<ClientFrame> frames) {
    this.endings = endings;
    this.frames = frames;
  }

  void add(WatchFeed feed) {
    byNumber.put(feed.watch().getWatch(), feed);
    if (limits != null) {
      begin(feed, limits);
    }
  }

  /** Nothing is told of it any more. */
  void remove(long number) {
    WatchFeed removed = byNumber.remove(number);
    if (removed != null && limits != null) {
      begun--;
      frames.add(ClientFrame.newBuilder()
          .setUnwatch(Unwatch.newBuilder().setWatch(number))
          .build());
    }
  }

  /** Another stream, which has to be told of all of them. */
  void begin(Limits allowed) {
    limits = allowed;
    List.copyOf(byNumber.values()).forEach(each -> begin(each, allowed));
  }

  private void begin(WatchFeed feed, Limits allowed) {
    int bytes = feed.watch().getSerializedSize();
    if (begun >= allowed.getWatches()) {
      end(feed, endings.tooManyWatches(allowed.getWatches()));
    } else if (bytes > allowed.getFrameBytes()) {
      end(feed, endings.tooLarge(bytes, allowed.getFrameBytes()));
    } else {
      begun++;
      frames.add(ClientFrame.newBuilder().setWatch(feed.watch()).build());
    }
  }

  void lost() {
    limits = null;
    begun = 0;
    frames.clear();
    byNumber.values().forEach(WatchFeed::lost);
  }

  /** What is told of a watch that its user has ended came too late. */
  void changes(Changes changes) {
    WatchFeed feed = byNumber.get(changes.getWatch());
    if (feed == null) {
      return;
    }
    feed.changes(changes.getChangesList(), changes.getComplete());
    if (changes.hasRefusal()) {
      begun--;
      end(feed, endings.refused(changes.getRefusal(), false));
    }
  }

  /** The session is over for good. */
  void end(String reason) {
    List.copyOf(byNumber.values()).forEach(each -> end(each, endings.noAnswer(false, reason)));
  }

  private void end(WatchFeed feed, MisoException why) {
    byNumber.remove(feed.watch().getWatch());
    feed.ended(why);
  }

  boolean isEmpty() {
    return byNumber.isEmpty();
  }
}
