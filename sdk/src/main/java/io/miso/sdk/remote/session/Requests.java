package io.miso.sdk.remote.session;

import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.Limits;
import io.miso.grpc.session.v1.Request;
import io.miso.grpc.session.v1.Response;
import io.miso.grpc.session.v1.Unregister;
import io.miso.sdk.MisoException;
import io.miso.sdk.remote.session.Call.RequestCall;
import io.miso.sdk.remote.session.Endings.ProtocolFault;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests of a session. They are numbered across the whole session, and answered in any order.
 */
final class Requests implements Backlog {

  private final Endings endings;
  private final LongSupplier nextOperation;

  /** Sent at any time in this session, and not answered. */
  private final TreeMap<Long, RequestCall<?>> numbered = new TreeMap<>();

  /** The requests to send: first the numbered ones in order, then those without a number. */
  private final ArrayDeque<RequestCall<?>> queue = new ArrayDeque<>();

  /** The weights of the sent writes whose responses the node is assumed to store, by number. */
  private final TreeMap<Long, Integer> kept = new TreeMap<>();

  private int keptWeight;

  /**
   * The unanswered writes. Responses are confirmed up to the first of them. Reads can be repeated,
   * so they do not delay confirmation.
   */
  private final TreeSet<Long> changing = new TreeSet<>();

  private long highest;
  private int underWay;

  /** @param nextOperation returns {@link OperationBacklog#nextPosition} */
  Requests(Endings endings, LongSupplier nextOperation) {
    this.endings = endings;
    this.nextOperation = nextOperation;
  }

  /** @param call with its deadline */
  void add(RequestCall<?> call) {
    queue.add(call);
  }

  /** Fails the unsent requests that need a later protocol revision. */
  void refuseBeyond(int revision) {
    for (Iterator<RequestCall<?>> each = queue.iterator(); each.hasNext(); ) {
      RequestCall<?> call = each.next();
      if (call.number == 0 && call.revision() > revision) {
        each.remove();
        call.failed(endings.nodeTooOld());
      }
    }
  }

  /** Queues a request to unregister the instance, ahead of all others. */
  void unregister() {
    Request request =
        Request.newBuilder().setUnregister(Unregister.getDefaultInstance()).build();
    RequestCall<Response> call =
        new RequestCall<>(() -> null, request, true, Duration.ZERO, response -> response);
    call.take(); // no caller waits for it
    queue.addFirst(call);
  }

  @Override
  public boolean isBusy() {
    return !numbered.isEmpty() || !queue.isEmpty();
  }

  @Override
  public int waiting() {
    return queue.size();
  }

  @Override
  public int underWay() {
    return underWay;
  }

  @Override
  public void lost() {
    underWay = 0;
    queue.removeIf(each -> each.number > 0);
    numbered.descendingMap().values().forEach(queue::addFirst);
  }

  @Override
  public void restart(String reason) {
    List<RequestCall<?>> sent = List.copyOf(numbered.descendingMap().values());
    numbered.clear();
    kept.clear();
    keptWeight = 0;
    changing.clear();
    queue.removeIf(each -> each.number > 0);
    highest = 0;
    for (RequestCall<?> each : sent) {
      if (each.changes() || each.isForsaken()) {
        each.failed(endings.noAnswer(true, reason));
      } else {
        each.number = 0;
        queue.addFirst(each);
      }
    }
  }

  @Override
  public @Nullable ClientFrame nextFrame(int free, Limits limits) {
    while (!queue.isEmpty() && free > 0 && queue.element().position < nextOperation.getAsLong()) {
      long confirmed = changing.isEmpty() ? highest : changing.first() - 1;
      confirm(confirmed);
      if (queue.element().number == 0 && keptWeight >= limits.getUnanswered()) {
        return null; // the node stores later responses until the first write is answered
      }
      RequestCall<?> call = queue.remove();
      Request request = call.request();
      if (request.getSerializedSize() > limits.getFrameBytes()) {
        refuseTooLarge(call, limits);
        continue;
      }
      if (call.number == 0) {
        number(call);
      }
      underWay += call.weight();
      return ClientFrame.newBuilder()
          .setRequest(request.toBuilder()
              .setNumber(call.number)
              .setConfirmed(Math.min(confirmed, call.number - 1)))
          .build();
    }
    return null;
  }

  private void number(RequestCall<?> call) {
    call.number = ++highest;
    numbered.put(call.number, call);
    if (call.changes()) {
      changing.add(call.number);
      kept.put(call.number, call.weight());
      keptWeight += call.weight();
    }
  }

  private void confirm(long upTo) {
    Map<Long, Integer> confirmed = kept.headMap(upTo, true);
    confirmed.values().forEach(weight -> keptWeight -= weight);
    confirmed.clear();
  }

  private void refuseTooLarge(RequestCall<?> call, Limits limits) {
    if (call.number > 0) {
      throw new ProtocolFault(
          "the frame limit of the resumed session is too small for a request that was already sent");
    }
    call.failed(endings.tooLarge(call.request().getSerializedSize(), limits.getFrameBytes()));
  }

  void response(Response response) {
    RequestCall<?> call = numbered.remove(response.getNumber());
    if (call == null || queue.contains(call)) {
      throw new ProtocolFault(
          "a response to request " + response.getNumber() + ", which was not sent");
    }
    changing.remove(response.getNumber());
    underWay -= call.weight();
    if (response.hasRefusal()) {
      call.failed(endings.refused(response.getRefusal(), call.changes()));
    } else {
      call.response(response);
    }
  }

  @Override
  public void expire(long nowNanos, Supplier<MisoException> why) {
    for (RequestCall<?> sent : List.copyOf(numbered.values())) {
      if (!sent.isForsaken() && sent.deadlineNanos - nowNanos <= 0) {
        sent.failed(endings.noAnswer(sent.changes(), "the deadline passed"));
      }
    }
    for (Iterator<RequestCall<?>> each = queue.iterator(); each.hasNext(); ) {
      RequestCall<?> call = each.next();
      if (call.number == 0 && !call.isForsaken() && call.deadlineNanos - nowNanos <= 0) {
        each.remove();
        call.failed(why.get());
      }
    }
  }

  @Override
  public void newDeadline(long nowNanos, long withoutStreamNanos) {
    for (RequestCall<?> each : queue) {
      if (each.number == 0) {
        each.deadlineNanos = nowNanos
            + (withoutStreamNanos == CONNECTED
                ? each.timeoutNanos()
                : Math.min(withoutStreamNanos, each.timeoutNanos()));
      }
    }
  }
}
