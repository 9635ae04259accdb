package io.miso.node.relay;

import io.miso.grpc.node.v1.NodeLabel;
import io.miso.grpc.replication.v1.CallAnswer;
import io.miso.grpc.replication.v1.RelayedCall;
import io.miso.node.operation.DeadlinePassedException;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.UnconfirmedException;
import io.miso.node.primary.PeerLink;
import io.miso.node.primary.Route;
import io.miso.node.settings.Limit;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs a call on the primary. */
final class RemoteAttempt<T> extends Attempt<T> {
  private static final long ANSWER_MS = 30_000;

  /** Deleting or listing an object takes longer with its size. */
  private static final long OBJECT_ANSWER_MS = 600_000;

  /** A primary that has handed over still answers within this time. One that was replaced may never do so. */
  private static final long REPLACED_MS = 2_000;

  private final RelayPeer primary;
  private final Call.Wire<T> wire;

  /** Null once it is sent, because only the channel accounts for its memory. */
  private RelayedCall.@Nullable Builder request;

  private boolean isReady;

  private long number;
  private long deadlineMs;

  RemoteAttempt(Lane lane, RoutedCall<T> routed, Route route, PeerLink link) {
    super(lane, routed, route);
    this.primary = core.peer(link);
    this.wire = Objects.requireNonNull(routed.call.wire);
  }

  /** Prepares the call. The lane sends it once it {@link #isReady}. */
  @Override
  void start() {
    request = primary.newCall(wire.kind(), routed.call.object);
    try {
      wire.arguments().accept(request);
    } catch (IllegalArgumentException e) {
      refuse(new Refused(Reason.INVALID, "", String.valueOf(e.getMessage())));
      return;
    }
    deadlineMs = core.nowMs() + ANSWER_MS;
    if (primary.findsForms || !routed.writes()) {
      isReady = true;
    } else {
      proceed(new FormSearch(request));
    }
  }

  private void proceed(FormSearch search) {
    if (search.isDone()) {
      primary.findsForms |= search.isNeedless();
      isReady = true;
      lane.advance();
    } else {
      exchange(
          search.nextRound(primary.newCall(RelayedCall.Kind.PERFORM, routed.call.object)),
          answer -> search.accept(answer).ifPresentOrElse(this::refuse, () -> proceed(search)));
    }
  }

  boolean isReady() {
    return isReady;
  }

  void send() {
    RelayedCall.Builder call = Objects.requireNonNull(request);
    request = null;
    exchange(
        call,
        answer -> succeed(
            wire.result().decoder().apply(answer.hasSync() ? withOwnPeers(answer) : answer)));
  }

  private void exchange(RelayedCall.Builder builder, Consumer<CallAnswer> reader) {
    RelayedCall call = builder
        .setRestoreMode(routed.mode == null ? "" : routed.mode.name())
        .setWaitMs((int) Math.max(0, routed.waitsUntilMs - core.nowMs()))
        .build();
    if (call.getSerializedSize()
        > primary.link.identity().maxFrameBytes() - RelayPeer.ENVELOPE_BYTES) {
      refuse(new Refused(
          Reason.LIMIT,
          "",
          "the call is too large for the primary "
              + core.router.limits.refusedBy(Limit.FRAME_BYTES)));
    } else if (!core.router.memory.hasRoomFor(call.getSerializedSize())) {
      refuse(Router.NO_MEMORY);
    } else {
      boolean isOfObject = routed.call.name.isEmpty() && routed.call.access != Call.Access.SYNC;
      deadlineMs =
          core.nowMs() + (isOfObject ? OBJECT_ANSWER_MS : ANSWER_MS + call.getSyncTimeoutMs());
      number = primary.call(call, answer -> answered(answer, reader));
    }
  }

  @Override
  void check() {
    if (core.router.route(routed.function()).assignment().epoch()
        > route.assignment().epoch()) {
      deadlineMs = Math.min(deadlineMs, core.nowMs() + REPLACED_MS);
    }
    if (!primary.link.isReachable() || core.nowMs() >= deadlineMs || routed.result.isCancelled()) {
      primary.cancel(number);
      if (request == null) {
        lost("its primary '" + primary.link.identity().name() + "' did not answer");
      } else {
        fail(new MisdirectedException());
      }
    }
  }

  private void answered(CallAnswer answer, Consumer<CallAnswer> reader) {
    RuntimeException failure = CallFailures.decode(answer);
    if (failure != null) {
      // The primary's deadline is this node's limit for waiting, which the lane reports.
      fail(failure instanceof DeadlinePassedException ? new MisdirectedException() : failure);
      return;
    }
    try {
      reader.accept(answer);
    } catch (IllegalArgumentException e) {
      fail(new UnconfirmedException("cannot decode the primary's answer: " + e.getMessage()));
    }
  }

  /** The primary's report on a sync lists this node, but callers ask about this node's peers. */
  private CallAnswer withOwnPeers(CallAnswer answer) {
    String self = core.router.nodeId().hex();
    List<NodeLabel> peers = Stream.concat(
            Stream.of(primary.link.identity().label()),
            answer.getSync().getAcknowledgedList().stream()
                .filter(node -> !node.getNodeId().equals(self)))
        .sorted(Comparator.comparing(NodeLabel::getNodeId))
        .toList();
    return answer.toBuilder()
        .setSync(answer.getSync().toBuilder().clearAcknowledged().addAllAcknowledged(peers))
        .build();
  }
}
