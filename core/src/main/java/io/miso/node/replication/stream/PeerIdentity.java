package io.miso.node.replication.stream;

import io.miso.crdt.CrdtType;
import io.miso.grpc.node.v1.NodeLabel;
import io.miso.node.function.RowExchange;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.SyncResult.NodeInfo;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.site.SiteLink;
import org.jspecify.annotations.Nullable;

/**
 * The identity and capabilities of a peer, from its Hello.
 *
 * @param address the address that it advertises
 * @param maxFrameBytes the largest frame it accepts
 * @param durable true if it keeps its id wherever it restarts
 * @param givesRights true if it distinguishes the generations of a bounded counter, and answers
 *     requests for rights
 * @param knowsExpiry true if it supports expiry
 * @param knowsFieldEnds true if it supports the expiry of map fields
 * @param readsShortAddresses true if a batch need not repeat the object in each update
 * @param knowsWriteTimes true if it records write times and supports open lifetimes
 * @param batchesFetches true if it answers a {@code FetchRequest}, and confirms that this node has
 *     caught up
 * @param readsLog true if it reads log entries, and therefore bulk transfers
 * @param readsCells true if it can decode the {@linkplain CrdtType#isCellBased cell-based} types
 * @param readsBroadcasts true if it exchanges pub/sub messages
 * @param spreadsRights true if it takes part in spreading the rights of a bounded counter
 * @param relays true if it forwards changes and waits
 * @param uplink null if the peer is a node of this site
 */
public record PeerIdentity(
    NodeId id,
    long incarnation,
    String name,
    Seed address,
    long maxFrameBytes,
    boolean durable,
    boolean givesRights,
    boolean knowsExpiry,
    boolean knowsFieldEnds,
    boolean readsShortAddresses,
    boolean knowsWriteTimes,
    boolean batchesFetches,
    boolean readsLog,
    boolean readsCells,
    boolean readsBroadcasts,
    boolean spreadsRights,
    boolean relays,
    @Nullable SiteLink uplink) {

  /** Creates the identity of a node of a release without sites. */
  public PeerIdentity(
      NodeId id,
      long incarnation,
      String name,
      Seed address,
      long maxFrameBytes,
      boolean durable,
      boolean givesRights,
      boolean knowsExpiry,
      boolean knowsFieldEnds,
      boolean readsShortAddresses,
      boolean knowsWriteTimes,
      boolean batchesFetches,
      boolean readsLog,
      boolean readsCells,
      boolean readsBroadcasts,
      boolean spreadsRights) {
    this(
        id,
        incarnation,
        name,
        address,
        maxFrameBytes,
        durable,
        givesRights,
        knowsExpiry,
        knowsFieldEnds,
        readsShortAddresses,
        knowsWriteTimes,
        batchesFetches,
        readsLog,
        readsCells,
        readsBroadcasts,
        spreadsRights,
        false,
        null);
  }

  /** Creates the identity of a node of release 0.3 or earlier. */
  public PeerIdentity(
      NodeId id,
      long incarnation,
      String name,
      Seed address,
      long maxFrameBytes,
      boolean durable,
      boolean givesRights,
      boolean knowsExpiry,
      boolean knowsFieldEnds,
      boolean readsShortAddresses,
      boolean knowsWriteTimes,
      boolean batchesFetches,
      boolean readsLog) {
    this(
        id,
        incarnation,
        name,
        address,
        maxFrameBytes,
        durable,
        givesRights,
        knowsExpiry,
        knowsFieldEnds,
        readsShortAddresses,
        knowsWriteTimes,
        batchesFetches,
        readsLog,
        false,
        false,
        false);
  }

  /** Creates the identity of a node of this release. */
  public PeerIdentity(
      NodeId id, long incarnation, String name, Seed address, long maxFrameBytes, boolean durable) {
    this(id, incarnation, name, address, maxFrameBytes, durable, true);
  }

  /** Creates the identity of a node of this release, or of a release without expiry. */
  public PeerIdentity(
      NodeId id,
      long incarnation,
      String name,
      Seed address,
      long maxFrameBytes,
      boolean durable,
      boolean givesRights) {
    this(
        id,
        incarnation,
        name,
        address,
        maxFrameBytes,
        durable,
        givesRights,
        givesRights,
        givesRights,
        givesRights,
        givesRights,
        givesRights,
        givesRights,
        givesRights,
        givesRights,
        givesRights,
        givesRights,
        null);
  }

  /**
   * Returns this identity for a node of a neighbouring site. Every release with uplinks has all these capabilities. A child that denied one could
   * otherwise turn off expiry on its parent, or exceed the parent's heap limit.
   */
  public PeerIdentity across(SiteLink link) {
    return new PeerIdentity(
        id,
        incarnation,
        name,
        address,
        maxFrameBytes,
        durable,
        true,
        true,
        true,
        true,
        true,
        true,
        true,
        true,
        true,
        true,
        true,
        link);
  }

  /** Returns true if the peer can decode states of the type. */
  public boolean reads(CrdtType type) {
    return readsCells || !type.isCellBased();
  }

  /**
   * Returns true if the peer is sent the tombstones of functions that it only holds. This was added
   * in the same release as {@link #givesRights}.
   */
  public boolean takesLeftovers() {
    return givesRights;
  }

  /**
   * Returns true if the peer understands the partial rejection of a batch. This was added in the
   * same release as {@link #givesRights}.
   */
  public boolean knowsRefusals() {
    return givesRights;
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
}
