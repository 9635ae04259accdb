package io.miso.node.replication.antientropy;

import io.miso.crdt.Trie;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.digest.CopyDigest;
import io.miso.node.replication.digest.DigestEntry;
import io.miso.node.replication.digest.FunctionDigests;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.outbox.Known;
import io.miso.node.replication.outbox.Outbox;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What deletions left, as one peer sees it: it is not compared any more once the peer is known to have it, since either side drops it when it
 * can, and must not get it back. Pure.
 */
public final class Leftovers {
  private final Outbox outbox;
  private final Known known;
  private final Copies copies;
  private final AntiEntropy.Acknowledgements acknowledged;

  /** What the peer is not known to have. */
  private final Unsettled open = new Unsettled();

  /**
   * @param acknowledged told which versions the peer has
   */
  Leftovers(Outbox outbox, Copies copies, AntiEntropy.Acknowledgements acknowledged) {
    this.outbox = outbox;
    this.known = outbox.known();
    this.copies = copies;
    this.acknowledged = acknowledged;
  }

  /** The copies of a function that are compared. */
  FunctionDigests compared(String function, FunctionDigests digests) {
    open.settle(function, digests.leftovers(), 0, -1, this::isKnown);
    return new FunctionDigests(digests.live(), unknown(open.open(function)), digests.evicted());
  }

  /** Has the peer sent what it is not known to have of functions that it only holds: what it has of them is not compared. */
  void bring(Set<String> functions) {
    if (functions.isEmpty()) {
      return;
    }
    Set<CrdtKey> queued = outbox.unacknowledgedKeys();
    for (String function : functions) {
      open.settle(function, copies.digests(function).leftovers(), 0, -1, this::isKnown);
      for (DigestEntry entry : open.open(function)) {
        entry.copies().stream()
            .map(CopyDigest::key)
            .filter(key -> !queued.contains(key))
            .forEach(outbox::addFull);
      }
    }
  }

  /** Returns the digests of those joined states whose local replicas are tombstones. */
  public Map<CrdtKey, Long> received(Collection<Incoming> joined) {
    Map<CrdtKey, Long> left = new HashMap<>();
    for (Incoming theirs : joined) {
      if (copies.isTombstone(theirs.key())) {
        // The peer lacks the tombstone, or does not know that this node has it. Compare it again.
        known.remove(theirs.key());
        left.put(theirs.key(), theirs.state().digest());
      }
    }
    return left;
  }

  /** What was received is as safe here as it gets: where the peer sent just what is left here, it has all of it. */
  public void compare(Map<CrdtKey, Long> received) {
    received.forEach((key, digest) -> {
      Copies.Copy copy = copies.of(key);
      if (copy != null && !copy.latest().isLive() && copy.latest().state().digest() == digest) {
        long version = copy.latest().version();
        known.same(key, version);
        acknowledged.acknowledged(key, version, Known.SOMETIME);
      }
    });
  }

  /** Tells the copies that the peer has them. */
  void acknowledge(Set<String> functions) {
    for (String function : functions) {
      for (DigestEntry entry : copies.digests(function).leftovers()) {
        entry.copies().stream()
            .filter(this::isKnown)
            .forEach(copy -> acknowledged.acknowledged(copy.key(), copy.version(), Known.SOMETIME));
      }
    }
  }

  /** It is no longer known what the peer has of a CRDT. */
  void reopen(CrdtKey key) {
    open.reopen(key);
  }

  /** Other functions are not compared any more. */
  void retain(Set<String> functions) {
    open.retain(functions);
  }

  /** Without what the peer is known to have under the hash of something else. */
  private Trie<DigestEntry> unknown(Trie<DigestEntry> entries) {
    List<DigestEntry> unknown = new ArrayList<>();
    for (DigestEntry entry : entries) {
      unknown.add(
          DigestEntry.of(entry.copies().stream().filter(copy -> !isKnown(copy)).toList()));
    }
    return Trie.ofAscending(unknown);
  }

  private boolean isKnown(DigestEntry entry) {
    return entry.copies().stream().allMatch(this::isKnown);
  }

  /** An expired replica keeps its version. Comparisons forget it when it stops being live, so it needs an entry by key. */
  private boolean isKnown(CopyDigest copy) {
    boolean isKnown = known.has(copy.key(), copy.version());
    if (isKnown) {
      known.same(copy.key(), copy.version());
    }
    return isKnown;
  }
}
