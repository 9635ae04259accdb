package io.miso.node.engine.replica;

import io.miso.crdt.Crdt;
import io.miso.crdt.Deadlines;
import io.miso.crdt.PagedState;
import io.miso.crdt.ReplicaId;
import io.miso.node.codec.record.PackedState;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.codec.record.StateEncoder;
import io.miso.node.operation.UnavailableException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/** A version as objects. A large state that is idle can be {@linkplain #pack packed}, and stays decoded after the next read. */
final class DecodedVersion extends Published {
  private static final VarHandle STATE = stateHandle();

  private final byte flags;
  private final boolean isSmall;
  private final long weight;
  private final long heapBytes;
  private final long version;
  private final long joinedVersion;
  private final @Nullable ReplicaId replica;
  private final long quietAtMs;
  private final long asOfMs;
  private final long nextMs;

  /** The state or its encoding. Accessed through {@link #STATE}, because a volatile field would cost each write a fence. */
  @SuppressWarnings("UnusedVariable")
  private Object state;

  /** The visible part of a state with deadlines, or null until it is computed. Watches compare it by identity. */
  private @Nullable Crdt<?> shown;

  /** True if the state was read since {@link #endsUse}. A lost update only evicts the state too early. */
  private boolean used;

  DecodedVersion(
      Crdt<?> state,
      Crdt<?> visible,
      long asOfMs,
      int inheritedFlags,
      long version,
      long joinedVersion,
      @Nullable ReplicaId replica,
      long quietAtMs) {
    boolean expires = state.expires();
    boolean isLive = visible.isLive();
    this.flags = (byte) (inheritedFlags
        | (expires ? EXPIRES : 0)
        | (isLive ? LIVE : 0)
        | (!isLive && expires && visible.isEmptyWithDeadline() ? EMPTY_WITH_DEADLINE : 0));
    this.state = state;
    this.shown = expires ? visible : null;
    this.weight = state.weight();
    this.isSmall = isSmall(state, weight);
    this.heapBytes = isSmall
        ? 0
        : PagedState.heapBytes(state)
            + (visible.entryCount() == state.entryCount() ? 0 : PagedState.heapBytes(visible));
    if (expires && !isSmall) {
      PagedState.shareFile(state, visible);
    }
    this.asOfMs = asOfMs;
    this.nextMs = expires ? nextMs(state, asOfMs) : Deadlines.NEVER;
    this.version = version;
    this.joinedVersion = joinedVersion;
    this.replica = replica;
    this.quietAtMs = quietAtMs;
  }

  /** @param state the other version's state, or its encoding */
  DecodedVersion(Published other, Object state, int flags) {
    this.flags = (byte) flags;
    this.state = state;
    this.weight = other.weight();
    this.isSmall = other.isSmall();
    this.heapBytes = other.heapBytes();
    this.asOfMs = other.asOfMs();
    this.nextMs = other.nextMs();
    this.version = other.version();
    this.joinedVersion = other.joinedVersion();
    this.replica = other.replica();
    this.quietAtMs = other.quietAtMs();
  }

  /** A state that has lost a page is never {@linkplain #isCurrent current}, so its readers meet the loss themselves. */
  private static long nextMs(Crdt<?> state, long asOfMs) {
    try {
      return ExpiryTimer.nextMs(state, asOfMs);
    } catch (UnavailableException lostPage) {
      return asOfMs;
    }
  }

  private static VarHandle stateHandle() {
    try {
      return MethodHandles.lookup().findVarHandle(DecodedVersion.class, "state", Object.class);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("DecodedVersion has no field 'state'", e);
    }
  }

  private Object stateOrEncoding() {
    return STATE.getAcquire(this);
  }

  @Override
  public Published restored(boolean fetched) {
    DecodedVersion copy =
        new DecodedVersion(this, stateOrEncoding(), fetched ? flags | RESTORED : flags & ~RESTORED);
    copy.shown = shown;
    return copy;
  }

  @Override
  public Published decoded() {
    return this;
  }

  /** All threads get the same instance until the next {@link #pack}. */
  @Override
  public Crdt<?> state() {
    if (!used) {
      used = true;
    }
    if (stateOrEncoding() instanceof PackedState packed) {
      STATE.compareAndSet(this, packed, packed.decode());
    }
    return transientState();
  }

  @Override
  public Crdt<?> transientState() {
    Object now = stateOrEncoding();
    return now instanceof PackedState packed ? packed.decode() : (Crdt<?>) now;
  }

  @Override
  public Crdt<?> shown() {
    Crdt<?> all = state();
    Crdt<?> known = expires() ? shown : all;
    if (known == null) {
      known = all.at(asOfMs);
      if (!isPacked()) {
        shown = known;
      }
    }
    return known;
  }

  @Override
  public void writeTo(RecordBuffer out, StateEncoder encoder) {
    Object now = stateOrEncoding();
    if (now instanceof PackedState packed) {
      packed.writeTo(out, encoder);
    } else {
      encoder.write(out, (Crdt<?>) now);
    }
  }

  @Override
  public boolean isPacked() {
    return stateOrEncoding() instanceof PackedState;
  }

  @Override
  public void pack() {
    if (stateOrEncoding() instanceof Crdt<?> unpacked) {
      STATE.setRelease(this, PackedState.of(unpacked));
      shown = null;
    }
  }

  @Override
  public boolean endsUse() {
    boolean wasUsed = used;
    used = false;
    return !wasUsed;
  }

  boolean isUsed() {
    return used;
  }

  @Override
  public boolean isSmall() {
    return isSmall;
  }

  @Override
  public long heapBytes() {
    return heapBytes;
  }

  @Override
  public long weight() {
    return weight;
  }

  @Override
  long asOfMs() {
    return asOfMs;
  }

  @Override
  public long nextMs() {
    return nextMs;
  }

  @Override
  public long version() {
    return version;
  }

  @Override
  public long joinedVersion() {
    return joinedVersion;
  }

  @Override
  public @Nullable ReplicaId replica() {
    return replica;
  }

  @Override
  public long quietAtMs() {
    return quietAtMs;
  }

  @Override
  int flags() {
    return flags;
  }
}
