package io.miso.node.replication.digest;

import io.miso.crdt.Crdt;
import io.miso.crdt.Deadlines;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import org.jspecify.annotations.Nullable;

/**
 * The digest of one replica, for comparison with a peer. It does not reference the state, so old
 * digests can be retained cheaply.
 *
 * @param hash the key's {@link io.miso.node.operation.KeyHash}
 * @param version the state's version
 * @param digest the state's digest; never 0, which means no state
 * @param live false if the replica is only a tombstone
 * @param quietAtMs the time from which the last change counts as missing on a peer, instead of in
 *     flight
 * @param expires true if it has an expiry time; a peer whose clock is ahead may then have dropped
 *     it, and needs no repair
 */
public record CopyDigest(
    CrdtKey key,
    long hash,
    long version,
    long digest,
    boolean live,
    long quietAtMs,
    boolean expires) {

  /** Creates the digest of a replica that does not expire. */
  public CopyDigest(
      CrdtKey key, long hash, long version, long digest, boolean live, long quietAtMs) {
    this(key, hash, version, digest, live, quietAtMs, false);
  }

  /** Returns the digest of a state, or null if the state is empty. */
  public static @Nullable CopyDigest of(CrdtKey key, long hash, Published latest) {
    Crdt<?> state = latest.unretainedState();
    if (state.isEmpty()) {
      return null;
    }
    long digest = state.digest();
    return new CopyDigest(
        key,
        hash,
        latest.version(),
        digest == 0 ? 1 : digest,
        latest.isLive(),
        latest.quietAtMs(),
        latest.expires() && hasExpiryTime(state));
  }

  private static boolean hasExpiryTime(Crdt<?> state) {
    return state.deadlines().lifetimes().stream()
        .anyMatch(each -> each.deadlineMs() != Deadlines.NEVER);
  }
}
