package io.miso.node.replication.fetch;

import io.miso.grpc.replication.v1.PeerFrame;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Spares the initial fetches from a peer that creates no names (docs/adr/0043-passive-peers.md). A node
 * that asks a peer often requests its promise to be passive. The peer ends the promise by a fetch of its
 * own, before it creates a name. One instance handles both directions, on the peer's actor.
 */
final class Passivity {

  /** With fewer questions per heartbeat, fetches cost too little to justify a promise. */
  static final int MIN_QUESTIONS = 50;

  private final PeerFetches.Link link;
  private final FetchTarget target;

  /** The questions to the peer since the last heartbeat, by function. */
  private final Map<String, int[]> questions = new TreeMap<>();

  /** The functions that had questions before the last heartbeat. */
  private Set<String> lastAsked = Set.of();

  Passivity(PeerFetches.Link link, FetchTarget target) {
    this.link = link;
    this.target = target;
  }

  /** Counts a question to the peer. */
  void asked(String function) {
    questions.computeIfAbsent(function, same -> new int[1])[0]++;
  }

  /** Requests promises for the functions with many questions. Runs at each heartbeat. */
  void tick() {
    target.promises.keySet().removeIf(function -> !link.replicates(function));
    questions.forEach((function, count) -> {
      if (count[0] >= MIN_QUESTIONS
          && target.isCaughtUp(function)
          && !target.passive.contains(function)) {
        link.send(PeerFrame.newBuilder().setPassiveRequest(function).build());
      }
    });
    lastAsked = Set.copyOf(questions.keySet());
    questions.clear();
  }

  /** Forgets the peer's promises in the functions on which this node is no longer caught up. */
  void retainCaughtUp() {
    target.passive.retainAll(target.caughtUp);
  }

  /** Takes the peer's promise. */
  void promised(String function) {
    if (target.isCaughtUp(function)) {
      target.passive.add(function);
    }
  }

  /** Notes a question of the peer, which ends its promise. Call this before the answer. */
  void peerAsked(String function) {
    target.passive.remove(function);
  }

  /** Takes the peer's request for a promise. */
  void requested(String function) {
    // Ending the promise takes a round trip, which a caller should not have to make to a distant
    // peer.
    if (!target.isNearAndResponsive() || !link.replicates(function)) {
      return;
    }
    if (questions.containsKey(function) || lastAsked.contains(function)) {
      return;
    }
    Promise promise = new Promise();
    // First, so that a name is either created before the check, or ends the promise.
    Promise earlier = target.promises.putIfAbsent(function, promise);
    if (earlier != null) {
      sendIfValid(function, earlier);
      return;
    }
    link.checkDelivered(function, isDelivered -> {
      if (isDelivered) {
        promise.isConfirmed = true;
        sendIfValid(function, promise);
      } else {
        target.promises.remove(function, promise);
      }
    });
  }

  /** A question that is queued after this check is sent after the promise, because both need the peer's actor. */
  private void sendIfValid(String function, Promise promise) {
    if (promise.isConfirmed && !promise.isEnding) {
      link.send(PeerFrame.newBuilder().setPassive(function).build());
    }
  }

  void streamEnded() {
    target.passive.clear();
    target.promises.values().forEach(promise -> promise.isEnding = true);
    target.promises.clear();
    questions.clear();
  }
}
