package io.miso.node.engine.rights;

import io.miso.crdt.ReplicaId;
import io.miso.node.identity.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Sends one round of messages to several peers, and waits for all responses or a timeout. Late responses are ignored. */
final class Exchange {
  private final SpreadEffects effects;
  private final long timeoutMs;

  /** Identifies the current round. */
  private long round;

  private int unanswered;

  Exchange(SpreadEffects effects, long timeoutMs) {
    this.effects = effects;
    this.timeoutMs = timeoutMs;
  }

  boolean isOpen() {
    return unanswered > 0;
  }

  /** Invites at least one peer, and reports the ids of those that accept. */
  void invite(Collection<NodeId> peers, Consumer<Map<NodeId, ReplicaId>> ended) {
    Map<NodeId, ReplicaId> accepted = new TreeMap<>();
    Runnable answered = open(peers.size(), () -> ended.accept(Map.copyOf(accepted)));
    for (NodeId peer : peers) {
      effects.invite(peer, id -> {
        if (id != null) {
          accepted.put(peer, id);
        }
        answered.run();
      });
    }
  }

  /** Sends at least one request for rights. */
  void request(List<RightsQuestion> questions, Runnable ended) {
    Runnable answered = open(questions.size(), ended);
    questions.forEach(question -> effects.request(question, answered));
  }

  /** Starts a round, and returns the action that counts one of its responses. */
  private Runnable open(int messages, Runnable ended) {
    long own = ++round;
    unanswered = messages;
    Runnable end = () -> {
      if (own == round) {
        round++;
        unanswered = 0;
        ended.run();
      }
    };
    effects.schedule(this, timeoutMs, end);
    return () -> {
      if (own == round && --unanswered == 0) {
        end.run();
      }
    };
  }
}
