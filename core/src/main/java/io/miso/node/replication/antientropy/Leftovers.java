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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks which tombstones one peer has. A tombstone that the peer is known to have is no longer
 * compared, because each node drops it when it can and must not get it back. Pure.
 */
public final class Leftovers {
  private final Outbox outbox;
  private final Known known;
  private final Copies copies;
  private final AntiEntropy.Acknowledgements acknowledged;

  /** The tombstones that the peer is not known to have. */
  private final Unsettled open = new Unsettled();

  /** @param acknowledged receives the versions that the peer has */
  Leftovers(Outbox outbox, Copies copies, AntiEntropy.Acknowledgements acknowledged) {
    this.outbox = outbox;
    this.known = outbox.known();
    this.copies = copies;
    this.acknowledged = acknowledged;
  }

  /** Returns a function's digests without the tombstones that the peer is known to have. */
  FunctionDigests compared(String function, FunctionDigests digests) {
    open.settle(function, digests.leftovers(), 0, -1, this::isKnown);
    return new FunctionDigests(digests.live(), unknown(open.open(function)), digests.evicted());
  }

  /**
   * Queues the tombstones that the peer is not known to have, for functions that it only holds.
   * Those functions are not compared.
   */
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

  /** Returns the versions of a function's tombstones that the peer may receive and is not known to have. */
  Map<CrdtKey, Long> unknown(String function) {
    open.settle(function, copies.digests(function).leftovers(), 0, -1, this::isKnown);
    Map<CrdtKey, Long> versions = new LinkedHashMap<>();
    for (DigestEntry entry : open.open(function)) {
      entry.copies().stream()
          .filter(copy -> copies.maySend(copy.key().object()))
          .forEach(copy -> versions.put(copy.key(), copy.version()));
    }
    return versions;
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

  /**
   * Records that the peer has each local tombstone that equals the state it sent. Called once the
   * received states are as durable as this node makes them.
   */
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

  /** Notifies the tombstones that the peer is known to have. */
  void acknowledge(Set<String> functions) {
    for (String function : functions) {
      for (DigestEntry entry : copies.digests(function).leftovers()) {
        entry.copies().stream()
            .filter(this::isKnown)
            .forEach(copy -> acknowledged.acknowledged(copy.key(), copy.version(), Known.SOMETIME));
      }
    }
  }

  /** Notes that the peer's version of a CRDT is no longer known. */
  void reopen(CrdtKey key) {
    open.reopen(key);
  }

  /** Forgets all other functions. */
  void retain(Set<String> functions) {
    open.retain(functions);
  }

  /** Removes the tombstones that the peer is known to have, but that share a hash with others. */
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
