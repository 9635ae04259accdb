package io.miso.node.failover;

import io.miso.grpc.replication.v1.FailoverMessage;
import io.miso.grpc.replication.v1.FailoverNode;
import io.miso.grpc.replication.v1.FailoverRoles;
import io.miso.node.identity.NodeId;
import io.miso.node.primary.Assignment;
import io.miso.node.replication.stream.PeerIdentity;
import org.jspecify.annotations.Nullable;

/** One version of a function's roles. The methods that return roles build a proposal for the next version. */
record Roles(FailoverRoles value) {
  private static final int NODE_ID_BYTES = 16;

  static FailoverNode node(NodeId id, String name) {
    return FailoverNode.newBuilder().setId(id.toBytes()).setName(name).build();
  }

  static FailoverNode node(PeerIdentity peer) {
    return node(peer.id(), peer.name());
  }

  boolean isValid() {
    return !function().isEmpty()
        && epoch() > 0
        && !primaryName().isEmpty()
        && value.getPrimary().getId().size() == NODE_ID_BYTES
        && (!value.hasStandby() || value.getStandby().getId().size() == NODE_ID_BYTES);
  }

  String function() {
    return value.getFunction();
  }

  long epoch() {
    return value.getEpoch();
  }

  NodeId primary() {
    return NodeId.of(value.getPrimary().getId());
  }

  String primaryName() {
    return value.getPrimary().getName();
  }

  @Nullable
  NodeId standby() {
    return value.hasStandby() ? NodeId.of(value.getStandby().getId()) : null;
  }

  boolean supersedes(Roles other) {
    return value.getVersion() == other.value.getVersion()
        ? epoch() > other.epoch()
        : value.getVersion() > other.value.getVersion();
  }

  Assignment assignment() {
    return new Assignment(
        function(), epoch(), primaryName(), primary(), value.getIsTakeover(), true);
  }

  FailoverMessage.Builder message() {
    return FailoverMessage.newBuilder().setRoles(value);
  }

  Roles withStandby(PeerIdentity peer) {
    return new Roles(next().setStandby(node(peer)).clearIsConverting().build());
  }

  Roles withoutStandby() {
    return new Roles(next().clearStandby().build());
  }

  /** Changes nothing but the version, which voids all earlier proposals. */
  Roles renewed() {
    return new Roles(next().build());
  }

  /** The standby stays, because it still has every acknowledged write. */
  Roles restarted(FailoverNode self, long incarnation) {
    FailoverRoles.Builder next = nextEpoch(self, incarnation);
    return new Roles((value.hasStandby() ? next.setStandby(value.getStandby()) : next).build());
  }

  Roles promoted(FailoverNode self, long incarnation, long timeMs) {
    return new Roles(nextEpoch(self, incarnation)
        .setIsTakeover(true)
        .setLastFailoverMs(timeMs)
        .setLastFailoverFrom(primaryName())
        .build());
  }

  Roles forced(FailoverNode self, long incarnation) {
    return new Roles(nextEpoch(self, incarnation)
        .setIsTakeover(true)
        .setGeneration(epoch() + 1)
        .build());
  }

  Roles handedTo(PeerIdentity successor) {
    return new Roles(nextEpoch(node(successor), successor.incarnation())
        .setStandby(value.getPrimary())
        .build());
  }

  Roles removed() {
    return new Roles(nextEpoch(value.getPrimary(), 0).setIsRemoved(true).build());
  }

  private FailoverRoles.Builder nextEpoch(FailoverNode primary, long incarnation) {
    return next()
        .setEpoch(epoch() + 1)
        .setPrimary(primary)
        .setIncarnation(incarnation)
        .clearStandby()
        .clearIsTakeover();
  }

  private FailoverRoles.Builder next() {
    return value.toBuilder().setVersion(value.getVersion() + 1);
  }
}
