package io.miso.node.replication.fetch;

import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.replication.v1.CrdtUpdate;
import io.miso.grpc.replication.v1.FetchAnswer;
import io.miso.grpc.replication.v1.FetchRequest;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.RestoreRequest;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.outbox.PeerTraffic;
import java.util.ArrayList;
import java.util.List;

/** Answers a peer's {@link FetchRequest} at once. A name that needs a commit, a shipment or a transfer is deferred, so that it does not delay the others. */
record FetchResponder(Copies copies, PeerTraffic traffic, PeerFetches.Link link) {
  static final int MAX_NAMES = 1_024;

  void respond(FetchRequest request, long maxFrameBytes, long nowMs)
      throws MalformedStateException {
    if (request.getAddressesCount() > MAX_NAMES) {
      throw new MalformedStateException("a fetch request has " + request.getAddressesCount()
          + " names; the limit is " + MAX_NAMES);
    }
    FetchAnswer.Builder answer = FetchAnswer.newBuilder().setFirst(request.getFirst());
    List<RestoreRequest> deferred = new ArrayList<>(0);
    List<CrdtAddress> addresses = Frames.spelledOut(request.getAddressesList());
    long room = FetchReply.room(maxFrameBytes);
    for (int i = 0; i < addresses.size(); i++) {
      CrdtAddress address = addresses.get(i);
      if (!address.getName().isEmpty()
          && copies.areSaved(address)
          && !link.mustRelay(Frames.object(address))) {
        List<Copies.Copy> replicas = copies.asked(address);
        if (replicas.isEmpty()) {
          continue;
        }
        FetchReply reply = FetchReply.of(0, replicas, room);
        if (reply.left().isEmpty() && !link.mayOvertake(address, nowMs)) {
          room -= reply.answer().getSerializedSize();
          add(reply, i, answer);
          continue;
        }
      }
      answer.addDeferred(i);
      deferred.add(RestoreRequest.newBuilder()
          .setRequest(request.getFirst() + i)
          .setAddress(address)
          .build());
    }
    link.send(PeerFrame.newBuilder().setFetchAnswer(answer).build());
    deferred.forEach(each -> link.answerLater(each, nowMs));
  }

  private void add(FetchReply reply, int index, FetchAnswer.Builder answer) {
    for (CrdtUpdate update : reply.answer().getUpdatesList()) {
      answer.addUpdates(update);
      traffic.stateSent(
          update.getAddress().getFunction(),
          PeerTraffic.As.FULL,
          false,
          update.getSerializedSize());
    }
    if (reply.answer().getComplete()) {
      answer.addComplete(index);
    }
  }
}
