package io.miso.node.trigger;

import io.miso.grpc.replication.v1.TriggerReport.Role;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The salt of the receipts whose value the receiver is known to have. A write of that value is no event.
 *
 * <p>A request without a receipt may have given the receiver another value, so any doubt renews the salt. Otherwise the nodes follow the salt of the delivering node, and
 * keep it across an orderly stop. A peer that arrives with another salt has had a doubt.
 */
final class ContentSalt {
  static final long NONE = 0;

  private final RandomGenerator random;
  private long shared;

  /** Applies while a peer has yet to report its salt, and while several nodes deliver. */
  private long provisional;

  /** The reachable peers whose salt has been compared. */
  private final Set<Member> compared = new HashSet<>();

  private List<Member> reachable = List.of();
  private List<Member> delivering = List.of();
  private boolean isContested;

  ContentSalt(RandomGenerator random, long initial) {
    this.random = random;
    adopt(initial);
  }

  /** Returns the salt for reading and writing receipts. */
  long current() {
    return compared.size() == reachable.size() && !isContested ? shared : shared ^ provisional;
  }

  /** Returns the salt for the peers and for the next start. */
  long shared() {
    return shared;
  }

  /** Makes each key's next write an event. */
  void renew() {
    shared = random.nextLong();
  }

  void adopt(long salt) {
    shared = salt == NONE ? random.nextLong() : salt;
  }

  /** Reads the peers' reports. The caller then sends its own, so a peer learns of a doubt before this node follows it. */
  void observe(List<Member> peers, boolean deliversHere) {
    List<Member> deliveringNow =
        peers.stream().filter(member -> member.is(Role.DELIVERING)).toList();
    boolean follows = !deliversHere && delivering.size() == 1 && peers.containsAll(delivering);
    boolean hasDoubt = !follows && !delivering.isEmpty();
    boolean lasts = hasDoubt && deliveringNow.equals(delivering);
    if (follows) {
      adopt(delivering.get(0).report().getContentSalt());
    } else if (hasDoubt && !(isContested && lasts)) {
      // Only at the start and the end: each new salt is a report, which the rival would answer.
      renew();
    }
    isContested = lasts;
    if (isContested || !reachable.containsAll(peers)) {
      provisional = random.nextLong();
    }
    reachable = peers;
    compared.retainAll(peers);
    for (Member member : peers) {
      if (member.hasReported() && compared.add(member) && member.takeFirstSalt() != shared) {
        renew();
      }
    }
    delivering = deliveringNow;
  }
}
