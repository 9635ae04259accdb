package io.miso.node.function;

import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.GoneNode;
import io.miso.grpc.replication.v1.SiteRecord;
import io.miso.node.identity.NodeId;

/**
 * Transports membership records (function rows) between nodes. Records merge in any order, so a
 * strategy may lose, duplicate and reorder them, provided that every node eventually gets the
 * latest. Implementations are thread-safe.
 */
public interface FunctionDiscoveryStrategy {

  /** Receives the announcements of other nodes. Thread-safe. */
  interface Receiver {
    /**
     * Receives the membership records and removal marks of any nodes.
     *
     * @param counted runs once they are merged; must only send a message
     */
    void heard(FunctionTable table, Runnable counted);

    /**
     * Receives what an uplink has shown of a neighbouring site.
     *
     * @param counted runs once that is in the view; must only send a message
     */
    default void neighbour(SiteRecord site, Runnable counted) {
      counted.run();
    }

    /** Records that this node has stored the tombstones that its site keeps for child sites. */
    default void siteTombstonesReceived() {}

    /** Records that a node is alive. */
    void alive(NodeId node);
  }

  /** Sets the receiver. Called once, before anything is published. */
  void deliverTo(Receiver receiver);

  /** Announces this node's changed membership record. */
  void publish(FunctionRow own);

  /**
   * Announces that another node has left permanently. Without this announcement, peers learn it
   * from the next table that they receive.
   */
  default void publish(GoneNode gone) {}

  /** Announces the changed record of a neighbouring site. Without this announcement, peers learn it from the next table that they receive. */
  default void publish(SiteRecord site) {}
}
