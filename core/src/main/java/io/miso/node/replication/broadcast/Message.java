package io.miso.node.replication.broadcast;

import com.google.protobuf.ByteString;

/** A published message. */
public record Message(Topic channel, ByteString payload) {
  long weight() {
    return channel.weight() + payload.size();
  }
}
