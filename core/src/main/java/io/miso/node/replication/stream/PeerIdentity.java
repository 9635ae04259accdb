package io.miso.node.replication.stream;

import io.miso.crdt.CrdtType;
import io.miso.grpc.node.v1.NodeLabel;
import io.miso.node.function.RowExchange;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.SyncResult.NodeInfo;
import io.miso.node.settings.NodeSettings.Seed;

/**
 * Who is at the other end, from its Hello.
 *
 * @param address where it says it can be dialled
 * @param maxFrameBytes the largest frame it accepts
 * @param durable whether it comes back under its id wherever it starts again
 * @param givesRights whether it tells the beginnings of a bounded counter apart, and answers who asks it for rights
 * @param knowsExpiry true if it supports expiry
 * @param knowsFieldEnds true if it supports the expiry of map fields
 * @param readsShortAddresses whether a batch need not spell out the object of each update
 * @param knowsWriteTimes true if it records write times and supports open lifetimes
 * @param batchesFetches true if it answers a {@code FetchRequest}, and confirms that this node has caught up
 * @param readsLog true if it reads log entries, and therefore bulk transfers
 * @param readsCells true if it can decode the {@linkplain CrdtType#isCellBased cell-based} types
 * @param readsBroadcasts true if it exchanges pub/sub messages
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
    boolean readsBroadcasts) {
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
        false);
  }

  /** A node of this release. */
  public PeerIdentity(
      NodeId id, long incarnation, String name, Seed address, long maxFrameBytes, boolean durable) {
    this(id, incarnation, name, address, maxFrameBytes, durable, true);
  }

  /** A node of this release, or of one in which nothing expires. */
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
        givesRights);
  }

  /** Returns true if the peer can decode states of the type. */
  public boolean reads(CrdtType type) {
    return readsCells || !type.isCellBased();
  }

  /** Whether it is to be told what deletions left of functions that it only holds, which came with the same release. */
  public boolean takesLeftovers() {
    return givesRights;
  }

  /** Whether it knows what it is told where not all of a batch is taken, which came with the same release. */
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
