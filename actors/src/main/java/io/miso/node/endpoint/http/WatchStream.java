package io.miso.node.endpoint.http;

import akka.stream.Attributes;
import akka.stream.Outlet;
import akka.stream.SourceShape;
import akka.stream.stage.AbstractOutHandler;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.TimerGraphStageLogic;
import akka.util.ByteString;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.node.engine.read.Reads;
import io.miso.node.engine.read.WatchEvent;
import io.miso.node.engine.watch.SentEntries;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Watched;
import io.miso.node.operation.WatchedNames;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The body of a watch's response. It reads a state only when the connection can take more bytes, so it holds at most one event, and a slow client
 * skips to the latest values.
 */
final class WatchStream extends GraphStage<SourceShape<ByteString>> {
  /** Later stages buffer a number of elements, so a large event is passed on in pieces. */
  private static final int PIECE_BYTES = 8 << 10;

  private static final String CHECK = "check";

  private final Outlet<ByteString> out = Outlet.create("watch.out");
  private final SourceShape<ByteString> shape = SourceShape.of(out);
  private final Watches watches;
  private final Request request;
  private final WatchedNames names;

  WatchStream(Watches watches, Request request, WatchedNames names) {
    this.watches = watches;
    this.request = request;
    this.names = names;
  }

  @Override
  public SourceShape<ByteString> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends TimerGraphStageLogic {
    private final AsyncCallback<Runnable> inStage = createAsyncCallback(Runnable::run);

    /** One instance, because it also identifies this watch in {@link Watches}. */
    private final Runnable wake = this::advanceLater;

    /** Null before the watch starts and after it ends. */
    private @Nullable Watched watched;

    private ByteString unsent = ByteString.emptyByteString();
    private final @Nullable SentEntries sent = watches.sentEntries(request);

    /** The objects whose documents are in the result of a live query, as far as the client knows. */
    private final Set<String> matching = new HashSet<>();

    private long chargedBytes;
    private boolean isEncoding;
    private boolean hasSentChange;
    private boolean hasSentReady;

    Logic() {
      super(shape);
      setHandler(out, new AbstractOutHandler() {
        @Override
        public void onPull() {
          advance();
        }
      });
    }

    @Override
    public void preStart() {
      try {
        watches.add(request, wake);
        watched = request.node().watch(request.object(), names, wake);
        scheduleWithFixedDelay(CHECK, watches.checkInterval(), watches.checkInterval());
      } catch (RuntimeException e) {
        end(e);
      }
    }

    /** Renews the function's lease, as an open session does. */
    @Override
    public void onTimer(Object timer) {
      advance();
      if (watched != null) {
        request.node().renew(request.function());
        if (isAvailable(out)) {
          push(out, WatchEvents.HEARTBEAT);
        }
      }
    }

    @Override
    public void postStop() {
      release();
      charge(0);
    }

    private void advanceLater() {
      inStage.invoke(this::advance);
    }

    private void advance() {
      Watched active = watched;
      if (active != null) {
        try {
          watches.checkStillAllowed(request);
          if (isAvailable(out) && unsent.isEmpty() && !isEncoding) {
            takeNext(active);
          }
        } catch (RuntimeException e) {
          end(e);
        }
      }
      if (isAvailable(out) && !unsent.isEmpty()) {
        pushPiece();
      }
      if (watched == null && unsent.isEmpty()) {
        completeStage();
      }
    }

    private void takeNext(Watched active) {
      WatchEvent seen =
          hasSentReady || !active.isComplete() ? WatchEvent.takeFinished(active) : null;
      Throwable failure = active.failure();
      if (seen != null) {
        hasSentChange = true;
        encode(seen);
      } else if (failure != null) {
        end(failure);
      } else if (!hasSentReady && active.isComplete()) {
        hasSentReady = true;
        unsent = !hasSentChange && names instanceof WatchedNames.One one
            ? WatchEvents.change(
                    WatchEvent.ofState(new CrdtKey(request.object(), one.name(), one.type()), null))
                .concat(WatchEvents.READY)
            : WatchEvents.READY;
      }
    }

    private void encode(WatchEvent seen) {
      Crdt<?> state = seen.state();
      CrdtType type = seen.key().type();
      if (sent != null && type == CrdtType.LOG) {
        hold(WatchEvents.newEntries(seen, sent));
        return;
      }
      Supplier<ByteString> event = names instanceof WatchedNames.Matching
          ? matchEvent(seen)
          : () -> WatchEvents.change(seen);
      if (state == null || !Reads.isLarge(state, List.of())) {
        hold(event.get());
        return;
      }
      isEncoding = true;
      var unused = CompletableFuture.supplyAsync(event)
          .whenComplete((bytes, failure) -> inStage.invoke(() -> {
            isEncoding = false;
            if (watched != null && failure != null) {
              end(failure);
            } else if (watched != null) {
              hold(bytes);
            }
            advance();
          }));
    }

    private Supplier<ByteString> matchEvent(WatchEvent seen) {
      String objectId = seen.key().object().objectId();
      boolean wasInResult = seen.exists() ? !matching.add(objectId) : matching.remove(objectId);
      return () -> WatchEvents.match(seen, wasInResult);
    }

    private void hold(ByteString event) {
      unsent = event;
      charge(event.length() > PIECE_BYTES ? event.length() : 0);
    }

    /** Copies the piece, because a slice would keep the whole event in memory. */
    private void pushPiece() {
      ByteString piece = unsent.take(PIECE_BYTES).compact();
      unsent = unsent.drop(PIECE_BYTES);
      if (unsent.isEmpty()) {
        charge(0);
      }
      push(out, piece);
    }

    /** Sets the heap for which the connection is charged. The node closes the connections that hold the most if they exceed their budget. */
    private void charge(long bytes) {
      if (bytes != chargedBytes) {
        watches.charge(request, bytes - chargedBytes);
        chargedBytes = bytes;
      }
    }

    private void end(Throwable failure) {
      release();
      unsent = unsent.concat(WatchEvents.error(failure));
    }

    private void release() {
      watches.remove(request, wake);
      if (sent != null) {
        sent.clear();
      }
      if (watched != null) {
        watched.close();
        watched = null;
      }
    }
  }
}
