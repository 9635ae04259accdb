package io.miso.node.relay;

import io.miso.crdt.TooLargeException;
import io.miso.grpc.replication.v1.CallAnswer;
import io.miso.grpc.replication.v1.CallMessage;
import io.miso.grpc.replication.v1.RelayedCall;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.RestoreMode;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.UnsavedException;
import io.miso.node.primary.Route;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Serves the calls and watches of one peer. That node has checked its clients' permissions. */
final class GuestCalls {
  /** An answer of this size is sent even while memory is short. */
  private static final long SMALL_ANSWER_BYTES = 1 << 10;

  private record GuestWatch(LocalPages pages, PageEncoder encoder) {
    void next(boolean peerHasLogs) {
      if (!peerHasLogs) {
        encoder.forgetLogs();
      }
      pages.next(encoder.isBehind());
    }

    void close() {
      pages.close();
      encoder.close();
    }
  }

  private final RouterCore core;
  private final RelayPeer peer;
  private final Map<Long, CompletableFuture<?>> calls = new HashMap<>();
  private final Map<Long, GuestWatch> watches = new HashMap<>();

  GuestCalls(RouterCore core, RelayPeer peer) {
    this.core = core;
    this.peer = peer;
  }

  void received(CallMessage message) {
    long number = message.getNumber();
    if (message.hasCall()) {
      start(number, message.getCall());
    } else if (message.hasNextPage()) {
      Optional.ofNullable(watches.get(number)).ifPresent(watch -> watch.next(message.getHasLogs()));
    } else if (message.hasCancel()) {
      Optional.ofNullable(calls.remove(number)).ifPresent(call -> call.cancel(false));
      endWatch(number);
    }
  }

  private void start(long number, RelayedCall call) {
    if (calls.containsKey(number) || watches.containsKey(number)) {
      peer.link.fail("relayed two calls with one number");
      return;
    }
    if (!core.router.hasOperations() || peer.link.isClosed()) {
      send(number, CallFailures.encode(new MisdirectedException()));
      return;
    }
    try {
      if (call.getKind() == RelayedCall.Kind.WATCH
          || call.getKind() == RelayedCall.Kind.LIVE_QUERY) {
        watch(number, call);
      } else {
        run(
            number,
            call,
            Call.decode(call, Math.min(call.getMaxAnswerBytes(), peer.maxAnswerBytes())));
      }
    } catch (IllegalArgumentException e) {
      send(
          number,
          CallFailures.encode(new UnavailableException("the primary cannot decode the call ("
              + e.getMessage() + "); run the same release on both nodes")));
    }
  }

  private <T> void run(long number, RelayedCall encoded, Call<T> call) {
    RestoreMode mode =
        encoded.getRestoreMode().isEmpty() ? null : RestoreMode.valueOf(encoded.getRestoreMode());
    RoutedCall<T> routed = new RoutedCall<>(
        core.router, call, mode, Deadline.after(encoded.getWaitMs(), core.router.clock), peer.link);
    long maxBytes = encoded.getMaxAnswerBytes();
    ResultType<T> type = Objects.requireNonNull(call.wire).result();
    calls.put(number, routed.result);
    var unused = routed.result.whenComplete((result, failure) -> core.execute(() -> {
      if (calls.remove(number) != null) {
        send(
            number,
            failure == null
                ? encode(maxBytes, routed.writes(), out -> type.encoder().accept(result, out))
                : CallFailures.encode(failure));
      }
    }));
    if (routed.admit(encoded.getSerializedSize())) {
      core.add(routed, peer.link);
    }
  }

  private void watch(long number, RelayedCall call) {
    ObjectKey object = new ObjectKey(call.getFunction(), call.getObjectId());
    Route route = core.router.route(object.function());
    if (route.gate() == null) {
      send(number, CallFailures.encode(new MisdirectedException()));
      return;
    }
    long maxBytes = call.getMaxAnswerBytes();
    boolean isQuery = call.getKind() == RelayedCall.Kind.LIVE_QUERY;
    PageEncoder encoder = new PageEncoder(core.router.memory, call.getAcceptsExcerpts());
    LocalPages pages = new LocalPages(
        core, route, object, RemotePages.names(object, call), null, new Pages.Reader() {
          @Override
          public void page(Pages.Page page) {
            send(number, encode(maxBytes, false, out -> {
              encoder.encode(page, out);
              if (isQuery) {
                page.events()
                    .forEach(
                        event -> out.answer.addObjectIds(event.key().object().objectId()));
              }
            }));
          }

          @Override
          public void failed(Throwable cause) {
            endWatch(number);
            send(number, CallFailures.encode(cause));
          }
        });
    watches.put(number, new GuestWatch(pages, encoder));
  }

  private CallAnswer encode(long maxBytes, boolean hasWritten, Consumer<AnswerWriter> content) {
    // The answer to a pop is the only copy of its element.
    long ownLimit =
        !hasWritten && core.router.memory.isExceeded() ? SMALL_ANSWER_BYTES : peer.maxAnswerBytes();
    AnswerWriter out = new AnswerWriter(
        core.router.clock.millis(), Math.min(maxBytes, ownLimit), peer.link.identity()::knows);
    try {
      content.accept(out);
      return out.build();
    } catch (LimitException | TooLargeException e) {
      return CallFailures.encode(
          hasWritten ? new UnsavedException("the change was applied, but " + e.getMessage()) : e);
    } catch (RuntimeException bug) {
      return CallFailures.encode(bug);
    }
  }

  private void send(long number, CallAnswer answer) {
    peer.send(CallMessage.newBuilder().setNumber(number).setAnswer(answer));
  }

  private void endWatch(long number) {
    Optional.ofNullable(watches.remove(number)).ifPresent(GuestWatch::close);
  }

  void routesChanged() {
    List.copyOf(watches.values()).forEach(watch -> watch.pages().poll());
  }

  void close() {
    calls.values().forEach(call -> call.cancel(false));
    calls.clear();
    watches.values().forEach(GuestWatch::close);
    watches.clear();
  }
}
