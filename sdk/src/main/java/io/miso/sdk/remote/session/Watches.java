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

/** The watches of a session, which are registered again on each stream. */
final class Watches {

  private final Endings endings;
  private final Queue<ClientFrame> frames;
  private final Map<Long, WatchFeed> byNumber = new LinkedHashMap<>();

  /** The stream's limits; null while there is no stream. */
  private @Nullable Limits limits;

  /** The number of watches registered on this stream. */
  private int begun;

  /** @param frames the queue of frames to send */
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

  /** Ends a watch. It receives no further changes. */
  void remove(long number) {
    WatchFeed removed = byNumber.remove(number);
    if (removed != null && limits != null) {
      begun--;
      frames.add(ClientFrame.newBuilder()
          .setUnwatch(Unwatch.newBuilder().setWatch(number))
          .build());
    }
  }

  /** Ends the watches that need a later protocol revision. Called before {@link #begin}. */
  void refuseBeyond(int revision) {
    for (WatchFeed feed : List.copyOf(byNumber.values())) {
      if (feed.revision() > revision) {
        end(feed, endings.nodeTooOld());
      }
    }
  }

  /** Registers all watches on a new stream. */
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

  /**
   * Passes changes to their watch. Late changes for a watch that the user has ended are ignored.
   */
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

  /** Ends all watches, because the session is closed permanently. */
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
