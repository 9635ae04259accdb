package io.miso.node.replication.outbox;

import io.miso.node.engine.debounce.Versions;
import io.miso.node.operation.CrdtKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Which version of each copy here one peer is known to have, and as of when: pure. */
public final class Known {

  /** As of a time that nobody knows. */
  public static final long SOMETIME = Long.MIN_VALUE;

  /**
   * A version that the peer has.
   *
   * @param asOfMs it had it at that time or later
   */
  public record Has(CrdtKey key, long version, long asOfMs) {
    private Has and(Has other) {
      return version == other.version
          ? new Has(key, version, Math.max(asOfMs, other.asOfMs))
          : version > other.version ? this : other;
    }
  }

  private final Map<CrdtKey, Has> known = new HashMap<>();
  private List<Has> acknowledged = new ArrayList<>();
  private Consumer<CrdtKey> forgotten = key -> {};

  /** What the peer has; null where nothing is known of it. */
  @Nullable
  public Has get(CrdtKey key) {
    return known.get(key);
  }

  /** Whether the peer has the state of this version, or of a later one. */
  public boolean has(CrdtKey key, long version) {
    Has has = known.get(key);
    return has != null && has.version() >= version;
  }

  /** The version that the peer has; 0, before which there is nothing, where none is known. */
  long version(CrdtKey key) {
    Has has = known.get(key);
    return has == null ? 0 : has.version();
  }

  /** Of how many CRDTs something is known. */
  public int size() {
    return known.size();
  }

  /** The peer has the same as this node in a version. */
  public void same(CrdtKey key, long version) {
    if (version != Versions.EVICTED) {
      known.merge(key, new Has(key, version, SOMETIME), Has::and);
    }
  }

  /**
   * The peer acknowledged a state, or a delta: that tells what it has where it is known to have what was before. Of what was before it says
   * nothing new.
   *
   * @param sentAtMs when what it acknowledged was sent
   */
  void acknowledged(CrdtKey key, Versions versions, long sentAtMs) {
    Has before = versions.from() == 0 ? new Has(key, 0, sentAtMs) : known.get(key);
    if (versions.isKnown() && before != null && before.version() >= versions.from()) {
      Has has = new Has(key, versions.to(), Math.min(before.asOfMs(), sentAtMs));
      known.merge(key, has, Has::and);
      acknowledged.add(has);
    }
  }

  /** What the peer acknowledged since this was asked last. */
  public List<Has> takeAcknowledged() {
    List<Has> taken = acknowledged;
    acknowledged = new ArrayList<>();
    return taken;
  }

  /** Has somebody told of each CRDT of which it is no longer known what the peer has. */
  public void whenForgotten(Consumer<CrdtKey> told) {
    forgotten = told;
  }

  /** The peer turned out not to have what it was known to have. */
  public void forget(CrdtKey key) {
    if (known.remove(key) != null) {
      forgotten.accept(key);
    }
  }

  public void forgetIf(Predicate<CrdtKey> matches) {
    known.keySet().stream().filter(matches).toList().forEach(this::forget);
  }
}
