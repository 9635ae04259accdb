package io.miso.node.replication.rights;

import com.google.protobuf.ByteString;
import io.miso.crdt.BoundedCounter;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.RightsAnswer;
import io.miso.grpc.replication.v1.RightsInvitation;
import io.miso.grpc.replication.v1.RightsRequest;
import io.miso.grpc.replication.v1.RightsRoute;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.RightsCodec;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.rights.GiveRights;
import io.miso.node.engine.rights.Participants;
import io.miso.node.function.UplinkRows;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.PeerScope;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.RightsExchange;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.site.SiteLink;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves the rights of bounded counters between this node and one peer, also on behalf of other nodes. Runs on the peer's actor.
 *
 * <p>A node that passes a request on joins every state that arrives, and sends only its own saved state. Its tombstones and the grants of its uplinks therefore
 * apply as they do to any other state.
 */
public final class PeerRights {
  /** The stream to the peer. */
  public interface Link {
    public PeerIdentity identity();

    public boolean reachable(long nowMs);

    public boolean uses(StreamLink stream);

    public void send(PeerFrame frame);

    public RightsExchange rights();
  }

  /** The most requests of the peer that this node has passed on and not answered. Further ones get no rights. */
  static final int MAX_RELAYED = 1_024;

  /** A request counts once more for each multiple of this size, because it stays in memory until it is answered. */
  private static final int BYTES_PER_RELAYED = 4 * 1024;

  /**
   * A request or invitation of the peer.
   *
   * @param bytes its size without a state
   */
  private record Call(StreamLink stream, long number, CrdtKey key, int bytes) {
    /** Returns how much it counts towards {@link #MAX_RELAYED}. */
    private int weight() {
      return 1 + bytes / BYTES_PER_RELAYED;
    }
  }

  private final PeerScope scope;
  private final RemoteNodes remoteNodes;
  private final RightsRoutes routes;
  private final Link peer;
  private final Copies copies;
  private final Executor actor;
  private final UnreachableReports reports;
  private int relayed;

  public PeerRights(
      PeerScope scope, RightsRoutes.Peers table, Link peer, Copies copies, Executor actor) {
    this.scope = scope;
    this.remoteNodes = table.remoteNodes();
    this.routes = new RightsRoutes(scope.directory(), table);
    this.peer = peer;
    this.copies = copies;
    this.actor = actor;
    this.reports = new UnreachableReports(node -> routes.hasRoute(peer.identity(), node));
  }

  public static boolean handles(PeerFrame frame) {
    return frame.hasRightsRequest()
        || frame.hasRightsAnswer()
        || frame.hasRightsInvitation()
        || frame.hasRightsOffer();
  }

  /** Forgets what the two nodes have reported on the previous stream. */
  public void reset() {
    reports.clear();
    remoteNodes.forget(peer.identity().id());
  }

  public void tick() {
    peer.rights().expire(now());
    if (reports.isEmpty()) {
      return;
    }
    List<ByteString> returned = reports.takeReturned(List.of(
        scope.directory().view(),
        scope.directory().topology().connections(),
        remoteNodes.version()));
    if (!returned.isEmpty()) {
      send(RightsAnswer.newBuilder().addAllReachable(returned));
    }
  }

  /**
   * Requests rights from the peer, or from a node beyond it.
   *
   * @param hops the number of further nodes that may pass the request on; negative if this node may not
   * @param answered must only send a message; runs once the response is joined, or at once if the peer cannot be asked
   */
  public void ask(NodeId giver, int hops, RightsRequest request, Runnable answered) {
    CrdtKey key = RightsExchange.counter(request);
    PeerIdentity identity = peer.identity();
    if (!maySend(giver, hops, key)) {
      answered.run();
      return;
    }
    RightsRequest.Builder sent = request.toBuilder().clearRoute();
    if (!giver.equals(identity.id())) {
      sent.setRoute(route(giver, hops));
    }
    open(giver, key, PeerFrame.newBuilder().setRightsRequest(sent), answer -> answered.run());
  }

  /**
   * Sends the saved state of a counter to the peer or a node beyond it, and asks for the id under which that node receives rights.
   *
   * @param answered must only send a message; receives null if the node is unreachable or declines
   */
  public void invite(NodeId target, int hops, CrdtKey key, Consumer<@Nullable ReplicaId> answered) {
    if (!maySend(target, hops, key)) {
      answered.accept(null);
      return;
    }
    RightsInvitation.Builder sent = RightsExchange.invitation(key, copies);
    if (!target.equals(peer.identity().id())) {
      sent.setRoute(route(target, hops));
    }
    open(
        target,
        key,
        PeerFrame.newBuilder().setRightsInvitation(sent),
        answer -> answered.accept(answer.recipientOn(target)));
  }

  /** Invites the peer to request the rights of a local replica that is about to be dropped. */
  public void offer(CrdtKey key) {
    if (isGranted(key)) {
      peer.send(RightsExchange.offer(key));
    }
  }

  private boolean maySend(NodeId target, int hops, CrdtKey key) {
    return (target.equals(peer.identity().id()) ? hops >= 0 : hops > 0)
        && isGranted(key)
        && peer.reachable(now());
  }

  private boolean isGranted(CrdtKey key) {
    SiteLink uplink = peer.identity().uplink();
    return uplink == null || uplink.grant().mayWrite(key);
  }

  private static RightsRoute route(NodeId target, int hops) {
    return RightsRoute.newBuilder().setTarget(target.toBytes()).setHops(hops).build();
  }

  private void open(
      NodeId target,
      CrdtKey key,
      PeerFrame.Builder frame,
      Consumer<RightsExchange.Response> answered) {
    peer.send(peer.rights().open(frame, now(), response -> {
      if (response.isKeeper() != null) {
        remoteNodes.setKeeper(target, key.object().function(), response.isKeeper());
      }
      answered.accept(response);
    }));
  }

  /** Handles a frame about rights, whose states are joined. */
  public void take(StreamLink stream, PeerFrame frame) throws MalformedStateException {
    if (frame.hasRightsRequest()) {
      serve(stream, frame.getRightsRequest());
    } else if (frame.hasRightsInvitation()) {
      serve(stream, frame.getRightsInvitation());
    } else if (frame.hasRightsAnswer()) {
      RightsAnswer answer = frame.getRightsAnswer();
      remoteNodes.setUnreachable(
          ids(answer.getUnreachableList()), peer.identity().id());
      remoteNodes.setReachable(ids(answer.getReachableList()), peer.identity().id());
      peer.rights().answered(answer);
    } else if (!scope.directory().view().ownRow().getIsLeaving()) {
      scope
          .objects()
          .offered(
              RightsExchange.counter(frame.getRightsOffer()), peer.identity().id());
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // sending a message does not fail
  private void serve(StreamLink stream, RightsRequest request) throws MalformedStateException {
    Call call = new Call(
        stream, request.getRequest(), RightsExchange.counter(request), request.getSerializedSize());
    GiveRights gift = RightsExchange.gift(request);
    if (request.hasRoute()) {
      NodeId target = id(request.getRoute().getTarget());
      int hops = hopsAfter(request.getRoute());
      passOn(
          call,
          target,
          next -> next.ask(target, hops, request, () -> passBack(call, target, null)));
      return;
    }
    gift.reply().thenRun(() -> whenSafe(isSaved -> answer(call, null)));
    scope.objects().give(call.key(), gift);
  }

  private void serve(StreamLink stream, RightsInvitation invitation)
      throws MalformedStateException {
    Call call = new Call(
        stream,
        invitation.getRequest(),
        RightsExchange.counter(invitation),
        invitation.getAddress().getSerializedSize());
    if (invitation.hasRoute()) {
      NodeId target = id(invitation.getRoute().getTarget());
      int hops = hopsAfter(invitation.getRoute());
      whenSafe(isSaved -> passOn(
          call,
          target,
          next -> next.invite(target, hops, call.key(), id -> passBack(call, target, id))));
      return;
    }
    // The id is on disk before the peer learns it, because a crash would otherwise lose the rights
    // given to it.
    scope
        .objects()
        .claimId(call.key(), id -> whenSafe(isSaved -> answer(call, isSaved ? id : null)));
  }

  private static int hopsAfter(RightsRoute route) {
    return (int) Math.min(UplinkRows.MAX_HOPS, Integer.toUnsignedLong(route.getHops())) - 1;
  }

  private void passOn(Call call, NodeId target, Consumer<PeerRights> action) {
    // The response would create a replica, and a full node takes no new CRDT.
    boolean hasRoom = !scope.heap().functions().isFull(call.key().object().function())
        || copies.isHere(call.key());
    if (hasRoom
        && relayed + call.weight() <= MAX_RELAYED
        && routes.passOn(peer.identity(), target, call.key(), action)) {
      relayed += call.weight();
    } else {
      answerFor(target, call, null);
    }
  }

  /** Thread-safe. */
  private void passBack(Call call, NodeId target, @Nullable ReplicaId recipient) {
    whenSafe(isSaved -> {
      relayed -= call.weight();
      answerFor(target, call, recipient);
    });
  }

  /** Answers on behalf of another node. */
  private void answerFor(NodeId target, Call call, @Nullable ReplicaId recipient) {
    if (!peer.uses(call.stream())) {
      return;
    }
    RightsAnswer.Builder answer = response(call, recipient);
    if (routes.hasRoute(peer.identity(), target)) {
      answer.setIsKeeper(remoteNodes.isKeeper(target, call.key().object().function()));
    } else {
      List<NodeId> nodes = new ArrayList<>(List.of(target));
      Published replica = copies.peek(call.key());
      if (replica != null && replica.state() instanceof BoundedCounter counter) {
        nodes.addAll(Participants.nodesIn(counter));
      }
      answer.addAllUnreachable(reports.report(nodes));
    }
    send(answer);
  }

  /** Sends nothing on a later stream: after a restart, the peer uses the same numbers for other counters. */
  private void answer(Call call, @Nullable ReplicaId recipient) {
    if (peer.uses(call.stream())) {
      send(response(call, recipient)
          .setIsKeeper(!scope.directory().view().runsHere(call.key().object().function())));
    }
  }

  private RightsAnswer.Builder response(Call call, @Nullable ReplicaId recipient) {
    RightsAnswer.Builder answer = RightsExchange.answer(call.number(), call.key(), copies);
    return recipient == null ? answer : answer.setRecipient(RightsCodec.encode(recipient));
  }

  private void send(RightsAnswer.Builder answer) {
    peer.send(PeerFrame.newBuilder().setRightsAnswer(answer).build());
  }

  /** Runs the action on the actor after the next commit. Thread-safe. */
  private void whenSafe(Consumer<Boolean> action) {
    scope.durability().whenSafe(isSaved -> actor.execute(() -> action.accept(isSaved)));
  }

  private static List<NodeId> ids(List<ByteString> encoded) throws MalformedStateException {
    List<NodeId> ids = new ArrayList<>();
    for (ByteString each : encoded) {
      ids.add(id(each));
    }
    return ids;
  }

  private static NodeId id(ByteString encoded) throws MalformedStateException {
    try {
      return NodeId.of(encoded);
    } catch (IllegalArgumentException invalid) {
      throw new MalformedStateException(invalid);
    }
  }

  private long now() {
    return scope.clock().steadyMillis();
  }
}
