package io.miso.node.replication.digest;

import io.miso.crdt.Crdt;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import org.jspecify.annotations.Nullable;

/**
 * One copy as it is compared with that of a peer. It does not hold the state, so that old ones may stay in use for long.
 *
 * @param hash of the key: {@link io.miso.node.operation.KeyHash}
 * @param version of the state
 * @param digest of the state; never 0, which stands for nothing
 * @param live whether there is more than what a deletion left
 * @param quietAtMs from when on a peer without the last change lacks it
 * @param expires whether it is over at some time: then a peer whose clock is ahead has it no more, and lacks nothing
 */
public record CopyDigest(
    CrdtKey key,
    long hash,
    long version,
    long digest,
    boolean live,
    long quietAtMs,
    boolean expires) {

  /** Of a copy that stays. */
  public CopyDigest(
      CrdtKey key, long hash, long version, long digest, boolean live, long quietAtMs) {
    this(key, hash, version, digest, live, quietAtMs, false);
  }

  /** Null where nothing was written. */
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
        latest.expires() && !state.deadlines().isEmpty());
  }
}
