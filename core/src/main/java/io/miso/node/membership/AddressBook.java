package io.miso.node.membership;

import io.miso.node.identity.NodeId;
import io.miso.node.settings.NodeSettings.Peers;
import io.miso.node.settings.NodeSettings.Seed;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the addresses of possible peers and decides when to dial each. Performs no I/O. An address
 * that is configured or has ever answered is retried indefinitely. Any other address is dropped
 * after a few failures, until it is discovered again.
 */
public final class AddressBook {
  private static final int GIVEN_UP_AFTER = 5;

  /** The state of one address. */
  static final class Entry {
    private final Seed address;
    private @Nullable NodeId id;
    private boolean lasting;
    private boolean configured;
    private boolean dialling;
    private boolean redialDue;
    private boolean self;
    private boolean reported;
    private int failures;

    private Entry(Seed address) {
      this.address = address;
    }

    Seed address() {
      return address;
    }

    Optional<NodeId> id() {
      return Optional.ofNullable(id);
    }

    /** Suppresses the log message for this failure, which is reported elsewhere. */
    void reported() {
      reported = true;
    }

    private boolean idle() {
      return !dialling && !redialDue && !self;
    }

    /** Whether the last dial or its stream failed. */
    boolean failing() {
      return failures > 0 && !self;
    }

    /**
     * Returns true for a configured address's first failure since it last answered, and marks it as
     * reported.
     */
    boolean reportable() {
      boolean worth = configured && !reported;
      reported = true;
      return worth;
    }
  }

  private final Map<Seed, Entry> entries = new LinkedHashMap<>();
  private final Peers settings;
  private final RandomGenerator random;

  public AddressBook(Peers settings, RandomGenerator random) {
    this.settings = settings;
    this.random = random;
  }

  /**
   * Records a discovered address. Returns its entry if it should be dialled: it is new, or it is
   * idle, for example because another address of the node was tried first. Returns empty if a dial
   * is in progress or scheduled, or if the book is full.
   */
  Optional<Entry> note(Seed address, Optional<NodeId> id, boolean configured) {
    Entry known = entries.get(address);
    if (known != null) {
      known.configured |= configured;
      known.lasting |= configured;
      id.ifPresent(found -> known.id = found);
      return known.idle() ? Optional.of(known) : Optional.empty();
    }
    if (entries.size() >= settings.maxKnown() && !configured) {
      return Optional.empty();
    }
    Entry entry = new Entry(address);
    entry.id = id.orElse(null);
    entry.configured = configured;
    entry.lasting = configured;
    entries.put(address, entry);
    return Optional.of(entry);
  }

  @Nullable
  Entry get(Seed address) {
    return entries.get(address);
  }

  /** Marks an address as being dialled. Returns false if it must not be dialled now. */
  boolean startDialling(Entry entry) {
    if (entry.dialling || entry.self || diallingElsewhere(entry)) {
      return false;
    }
    entry.dialling = true;
    entry.redialDue = false;
    return true;
  }

  /** Marks an address as scheduled for a later dial; see {@link #due}. */
  void dialLater(Entry entry) {
    entry.redialDue = true;
  }

  /** Records that the dial reached a node that keeps another stream to this one. */
  void duplicate(Seed address, NodeId id) {
    Entry entry = entries.get(address);
    if (entry != null) {
      entry.dialling = false;
      entry.id = id;
    }
  }

  /** Records that the delay of {@link #failed} or {@link #dialLater} has elapsed. */
  @Nullable
  Entry due(Seed address) {
    Entry entry = entries.get(address);
    if (entry != null) {
      entry.redialDue = false;
    }
    return entry;
  }

  List<Seed> addressesOf(NodeId id) {
    return entries.values().stream()
        .filter(e -> id.equals(e.id))
        .map(Entry::address)
        .toList();
  }

  List<Seed> beingDialled() {
    return entries.values().stream()
        .filter(entry -> entry.dialling)
        .map(Entry::address)
        .toList();
  }

  List<Seed> configuredAddressesOf(NodeId id) {
    return addressesOf(id).stream().filter(address -> configured(address)).toList();
  }

  /**
   * Records the address that a connected peer advertises. If the book is full, the address replaces
   * a discovered one that has never answered.
   */
  void told(Seed address, NodeId id) {
    if (!entries.containsKey(address) && entries.size() >= settings.maxKnown()) {
      entries.values().stream()
          .filter(entry -> !entry.lasting && !entry.dialling)
          .findFirst()
          .ifPresent(entry -> entries.remove(entry.address));
    }
    note(address, Optional.of(id), false);
    answered(address, id);
  }

  /** Records that the dial reached a node. */
  void answered(Seed address, NodeId id) {
    Entry entry = entries.get(address);
    if (entry != null) {
      entry.dialling = false;
      entry.id = id;
      entry.lasting = true;
      entry.reported = false;
    }
  }

  /**
   * Resets the backoff of a node's addresses. Called once a stream has stayed open for a while, so
   * that a flapping stream is not redialled immediately.
   */
  void lasted(NodeId id) {
    entries.values().stream()
        .filter(entry -> id.equals(entry.id))
        .forEach(entry -> entry.failures = 0);
  }

  /** Marks an address as this node's own. */
  void isSelf(Seed address) {
    Entry entry = entries.get(address);
    if (entry != null) {
      entry.dialling = false;
      entry.self = true;
    }
  }

  /**
   * Records a failed dial or stream. Returns the delay before the next dial, or empty if the
   * address is dropped.
   */
  Optional<Duration> failed(Seed address) {
    Entry entry = entries.get(address);
    if (entry == null) {
      return Optional.empty();
    }
    entry.dialling = false;
    entry.redialDue = false;
    entry.failures++;
    if (!entry.lasting && entry.failures >= GIVEN_UP_AFTER) {
      entries.remove(address);
      return Optional.empty();
    }
    entry.redialDue = true;
    return Optional.of(backoff(entry.failures));
  }

  /** Drops the addresses of a removed node, except those that are configured or being dialled. */
  void forget(NodeId id) {
    entries.values().removeIf(entry -> id.equals(entry.id) && !entry.configured && !entry.dialling);
    entries.values().stream()
        .filter(entry -> id.equals(entry.id))
        .forEach(entry -> entry.id = null);
  }

  /** Returns true if an address is configured that is not known to be this node's own. */
  boolean hasConfiguredPeers() {
    return entries.values().stream().anyMatch(entry -> entry.configured && !entry.self);
  }

  /** Returns the configured addresses at which no node is known. */
  List<Seed> unidentifiedSeeds() {
    return entries.values().stream()
        .filter(entry -> entry.configured && entry.id == null && !entry.self)
        .map(Entry::address)
        .toList();
  }

  private boolean configured(Seed address) {
    Entry entry = entries.get(address);
    return entry != null && entry.configured;
  }

  private boolean diallingElsewhere(Entry entry) {
    return entry.id != null
        && entries.values().stream().anyMatch(e -> e.dialling && entry.id.equals(e.id));
  }

  private Duration backoff(int failures) {
    long minMs = settings.redialMin().toMillis();
    long maxMs = settings.redialMax().toMillis();
    long delayMs = Math.min(maxMs, minMs << Math.min(failures - 1, 20));
    double jitter = 1 + settings.redialJitter() * (2 * random.nextDouble() - 1);
    return Duration.ofMillis(Math.min(maxMs, Math.round(delayMs * jitter)));
  }
}
