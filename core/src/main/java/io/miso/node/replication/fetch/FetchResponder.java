package io.miso.node.replication.fetch;

import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.replication.v1.FetchAnswer;
import io.miso.grpc.replication.v1.FetchRequest;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.RestoreRequest;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.log.OutgoingStates;
import java.util.ArrayList;
import java.util.List;

/** Answers a peer's {@link FetchRequest} at once. A name that needs a commit, a shipment or a transfer is deferred, so that it does not delay the others. */
record FetchResponder(Copies copies, PeerFetches.Link link) {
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
    OutgoingStates states = new OutgoingStates();
    long room = FetchReply.room(maxFrameBytes);
    for (int i = 0; i < addresses.size(); i++) {
      CrdtAddress address = addresses.get(i);
      if (!address.getName().isEmpty()
          && !request.containsDeletions(i)
          && copies.areOwnChangesSaved(address)
          && !link.mustRelay(Frames.object(address), address.getName())) {
        List<Copies.Copy> replicas = copies.asked(address);
        if (replicas.isEmpty()) {
          continue;
        }
        FetchReply reply = FetchReply.of(replicas, room);
        if (reply.left().isEmpty() && !link.mayOvertake(address, nowMs)) {
          room -= reply.weight();
          reply.addTo(states);
          if (reply.isComplete()) {
            answer.addComplete(i);
          }
          continue;
        }
      }
      answer.addDeferred(i);
      RestoreRequest.Builder later =
          RestoreRequest.newBuilder().setRequest(request.getFirst() + i).setAddress(address);
      if (request.containsDeletions(i) && !address.getName().isEmpty()) {
        later.setDeletions(request.getDeletionsOrThrow(i));
      }
      deferred.add(later.build());
    }
    link.send(PeerFrame.newBuilder()
        .setFetchAnswer(answer.addAllStates(states.encode()))
        .build());
    deferred.forEach(each -> link.answerLater(each, nowMs));
  }
}
