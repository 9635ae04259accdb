package io.miso.node.replication.stream;

import io.miso.crdt.CrdtType;
import io.miso.grpc.node.v1.NodeLabel;
import io.miso.node.function.RowExchange;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.SyncResult.NodeInfo;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.site.SiteLink;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a peer, from its Hello.
 *
 * @param address the address that it advertises
 * @param maxFrameBytes the largest frame it accepts
 * @param durable true if it keeps its id wherever it restarts
 * @param uplink null if the peer is a node of this site
 * @param nonce that of its start, from the history check; 0 before that check
 * @param knowsDocuments false for release 0.5, which cannot decode a document or its key (docs/adr/0041-new-types-and-older-peers.md)
 */
public record PeerIdentity(
    NodeId id,
    long incarnation,
    String name,
    Seed address,
    long maxFrameBytes,
    boolean durable,
    boolean hasRedisPort,
    @Nullable SiteLink uplink,
    long nonce,
    boolean knowsDocuments) {

  /** Creates the identity of a node of this site. */
  public PeerIdentity(
      NodeId id, long incarnation, String name, Seed address, long maxFrameBytes, boolean durable) {
    this(id, incarnation, name, address, maxFrameBytes, durable, false, null, 0, true);
  }

  /** Returns this identity for a node of a neighbouring site. */
  public PeerIdentity across(SiteLink link) {
    return new PeerIdentity(
        id,
        incarnation,
        name,
        address,
        maxFrameBytes,
        durable,
        hasRedisPort,
        link,
        nonce,
        knowsDocuments);
  }

  public PeerIdentity withNonce(long ofStart) {
    return new PeerIdentity(
        id,
        incarnation,
        name,
        address,
        maxFrameBytes,
        durable,
        hasRedisPort,
        uplink,
        ofStart,
        knowsDocuments);
  }

  /** Returns true if a frame to this peer may name a key. */
  public boolean knows(CrdtKey key) {
    return knowsDocuments || key.type() != CrdtType.DOCUMENT;
  }

  public NodeInfo info() {
    return new NodeInfo(id.hex(), name, address.toString());
  }

  public RowExchange.Receiver rowReceiver() {
    return new RowExchange.Receiver(id, incarnation, maxFrameBytes);
  }

  public NodeLabel label() {
    return NodeLabel.newBuilder()
        .setNodeId(id.hex())
        .setName(name)
        .setAddress(address.toString())
        .build();
  }

  /** Name and address, for logs. */
  @Override
  public String toString() {
    return name + " (" + address + ")";
  }

  /** Returns true for an uplink on which changes wait so long that joining them pays. */
  public boolean hasLongInterval() {
    return uplink != null && uplink.terms().interval().compareTo(Duration.ofSeconds(1)) > 0;
  }
}
