package io.miso.node.replication.broadcast;

import io.miso.grpc.replication.v1.ChannelMessage;

/** A message with what the nodes on its way need; see {@code ChannelMessage} in replication.proto. */
record Envelope(
    Message message, long origin, long number, String fromSite, int hops, boolean followsWrites) {

  /** Decodes a received message, for the next hop. */
  static Envelope of(ChannelMessage encoded, long origin, String fromSite) {
    return new Envelope(
        new Message(
            new Topic(encoded.getFunction(), encoded.getKind(), encoded.getChannel()),
            encoded.getPayload()),
        origin,
        encoded.getNumber(),
        fromSite,
        (int) Math.min(Integer.MAX_VALUE, Integer.toUnsignedLong(encoded.getHops()) + 1),
        encoded.getFollowsWrites());
  }

  Topic channel() {
    return message.channel();
  }

  /** Returns this message for an uplink, whose other end must not learn the names of other sites. */
  Envelope withoutSite() {
    return new Envelope(message, origin, number, "", hops, followsWrites);
  }

  ChannelMessage encode() {
    return ChannelMessage.newBuilder()
        .setFunction(channel().function())
        .setKind(channel().kind())
        .setChannel(channel().name())
        .setPayload(message.payload())
        .setOrigin(origin)
        .setNumber(number)
        .setFromSite(fromSite)
        .setHops(hops)
        .setFollowsWrites(followsWrites)
        .build();
  }
}
