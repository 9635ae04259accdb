package io.miso.node.replication.stream;

import io.miso.grpc.replication.v1.PeerFrame;

/** One open stream to a peer. Thread-safe. */
public interface PeerStream {

  /** Sends a frame after those sent before. A peer that does not read makes the bounded queue overflow, which closes the stream. */
  void send(PeerFrame frame);

  /** Sends what is queued, then closes. Harmless where it is closed already. */
  void close();

  /** Whether the other side proved who it is, and nobody else can read what it is sent. */
  default boolean isEncrypted() {
    return false;
  }

  /** Returns true if frames arrive on a thread of the transport, so that passing one to an actor wakes another thread. */
  default boolean hasOwnThread() {
    return false;
  }

  /** Whom the stream goes to, for logs. */
  String remote();
}
