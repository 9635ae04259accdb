package io.miso.crdt;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The immutable expiry records of a CRDT. Each {@link Expiry} covers the writes of some replicas.
 * If several records cover a replica, the latest time applies; if none does, its writes never
 * expire. A write after the expiry time uses a new replica id, so it does not expire with the
 * earlier writes.
 *
 * <p>Expiry records are joined like any other state. Expiry does not delete data: each reader omits
 * expired writes according to its own clock ({@link Crdt#at}), and a later expiry time makes them
 * visible again.
 */
public final class Expiries {
  /** The expiry time of data that never expires. */
  public static final long NEVER = Long.MAX_VALUE;

  /** The one that is empty. */
  static final Expiries NONE = new Expiries(List.of());

  /**
   * So many ends that somebody may not have heard of are remembered of one CRDT. A node that was away while its name was used more often than that, and has it from before without
   * an end, brings that back.
   */
  private static final int MOST_OVER = 32;

  /** In the order of their ids, each once. */
  private final List<Expiry> all;

  private Expiries(List<Expiry> all) {
    this.all = all;
  }

  /**
   * An expiry time and the replicas whose writes it covers.
   *
   * @param id the replica that first set it
   * @param replicas the covered replicas, in ascending order
   * @param moment the expiry time as Unix time in milliseconds. Setting it replaces all observed
   *     values; among concurrent values, the latest wins.
   * @param untilMs the time after which no node has an unexpired replica of these writes;
   *     {@link #NEVER} if a write preceded the expiry time and a peer may have that write without
   *     it
   */
  public record Expiry(ReplicaId id, List<ReplicaId> replicas, MVRegister moment, long untilMs) {

    /** Copies the replicas. */
    public Expiry {
      replicas = List.copyOf(replicas);
    }

    /** Returns the effective expiry time. */
    public long atMs() {
      long latest = Long.MIN_VALUE;
      for (Value value : moment.values()) {
        latest = Math.max(latest, value instanceof Value.Whole whole ? whole.value() : NEVER);
      }
      return latest == Long.MIN_VALUE ? NEVER : latest;
    }

    private Expiry join(Expiry other) {
      List<ReplicaId> both = replicas;
      if (!replicas.containsAll(other.replicas)) {
        Set<ReplicaId> union = new TreeSet<>(replicas);
        union.addAll(other.replicas);
        both = List.copyOf(union);
      }
      return new Expiry(id, both, moment.join(other.moment), Math.max(untilMs, other.untilMs));
    }

    private Expiries with(ReplicaId writer, boolean isElsewhere) {
      return new Expiries(List.of(
          new Expiry(id, List.of(writer), MVRegister.empty(), isElsewhere ? NEVER : untilMs)));
    }

    private long digest() {
      long sum = Hash.of(Hash.of(id), moment.digest(), untilMs);
      for (ReplicaId replica : replicas) {
        sum += Hash.of(Hash.of(id), Hash.of(replica));
      }
      return sum;
    }
  }

  /**
   * Rebuilds the records from {@link #all()}, in any order.
   *
   * @throws IllegalArgumentException if two records have the same id
   */
  public static Expiries of(Collection<Expiry> all) {
    TreeMap<ReplicaId, Expiry> sorted = new TreeMap<>();
    for (Expiry each : all) {
      if (sorted.put(each.id(), each) != null) {
        throw new IllegalArgumentException("duplicate expiry record " + each.id());
      }
    }
    return sorted.isEmpty() ? NONE : new Expiries(List.copyOf(sorted.values()));
  }

  /** Returns all records, sorted by id. */
  public List<Expiry> all() {
    return all;
  }

  public boolean isEmpty() {
    return all.isEmpty();
  }

  /** This very one where the other adds nothing. */
  Expiries join(Expiries other) {
    if (other.isEmpty() || equals(other)) {
      return this;
    }
    TreeMap<ReplicaId, Expiry> joined = new TreeMap<>();
    all.forEach(each -> joined.put(each.id(), each));
    other.all.forEach(each -> joined.merge(each.id(), each, Expiry::join));
    Expiries both = new Expiries(List.copyOf(joined.values()));
    return both.equals(this) ? this : both;
  }

  /** The replicas whose writes are over at a time. */
  Set<ReplicaId> overAt(long timeMs) {
    Set<ReplicaId> over = new TreeSet<>();
    for (Expiry each : all) {
      if (each.atMs() <= timeMs) {
        over.addAll(each.replicas());
      }
    }
    if (!over.isEmpty()) {
      for (Expiry each : all) {
        if (each.atMs() > timeMs) {
          each.replicas().forEach(over::remove);
        }
      }
    }
    return over;
  }

  /** When the last writes of some replicas are over. */
  long endOf(Collection<ReplicaId> writers) {
    long end = Long.MIN_VALUE;
    for (ReplicaId writer : writers) {
      long own = Long.MIN_VALUE;
      for (Expiry each : all) {
        own = each.replicas().contains(writer) ? Math.max(own, each.atMs()) : own;
      }
      end = Math.max(end, own == Long.MIN_VALUE ? NEVER : own);
    }
    return end;
  }

  /** Returns true if a record covers the replica. */
  public boolean isAbout(ReplicaId replica) {
    return all.stream().anyMatch(each -> each.replicas().contains(replica));
  }

  /** Returns true if the replica's writes have expired at the given time. */
  public boolean isOver(ReplicaId replica, long timeMs) {
    return !all.isEmpty() && overAt(timeMs).contains(replica);
  }

  /** From when on some of what these replicas wrote, or of what is said here, need not be kept; {@link #NEVER} where all is. */
  long clearsAt(Collection<ReplicaId> replicas) {
    long first = NEVER;
    Map<ReplicaId, Long> ends = new HashMap<>();
    for (Expiry each : all) {
      long atMs = each.atMs();
      each.replicas().forEach(replica -> ends.merge(replica, atMs, Math::max));
      first = Math.min(first, each.untilMs());
    }
    for (ReplicaId replica : replicas) {
      first = Math.min(first, ends.getOrDefault(replica, NEVER));
    }
    return first;
  }

  /** Returns the first expiry time after the given time, or {@link #NEVER} if there is none. */
  public long nextAfter(long timeMs) {
    long next = NEVER;
    for (Expiry each : all) {
      long atMs = each.atMs();
      if (atMs > timeMs && atMs < next) {
        next = atMs;
      }
    }
    return next;
  }

  /**
   * Returns the delta that sets the expiry time of all unexpired writes.
   *
   * @param by the id under which the local replica writes from now on; must not have expired
   * @param atMs the new expiry time; {@link #NEVER} removes it
   * @param written all replicas that have writes in the CRDT
   * @param isElsewhere true if a peer may have some of the writes, or have them without their
   *     expiry time
   * @param nowMs the current time
   */
  public Expiries set(
      ReplicaId by, long atMs, Collection<ReplicaId> written, boolean isElsewhere, long nowMs) {
    Set<ReplicaId> open = new TreeSet<>(written);
    open.add(by);
    open.removeAll(overAt(nowMs));
    List<Expiry> changed = new ArrayList<>();
    for (Expiry each : all) {
      if (each.atMs() > nowMs) {
        each.replicas().forEach(open::remove);
        changed.add(new Expiry(
            each.id(),
            each.replicas(),
            each.moment().assign(by, Value.of(atMs)).delta(),
            Math.max(each.untilMs(), atMs)));
      }
    }
    if (changed.isEmpty() || !open.isEmpty()) {
      boolean isNew = changed.isEmpty();
      Expiry one = isNew
          ? new Expiry(
              by, List.of(), MVRegister.empty().assign(by, Value.of(atMs)).delta(), atMs)
          : changed.remove(0);
      boolean isLate = isElsewhere && open.stream().anyMatch(written::contains);
      changed.add(new Expiry(
          one.id(), union(one.replicas(), open), one.moment(), isLate ? NEVER : one.untilMs()));
    }
    return of(changed);
  }

  /**
   * Returns the delta that makes a new writer's writes expire with the rest of the CRDT. The delta
   * {@link #isEmpty} if they already do.
   *
   * @param endMs the expiry time of the rest of the CRDT
   * @param isElsewhere true if a peer may have earlier writes of this writer
   */
  public Expiries with(ReplicaId writer, long endMs, boolean isElsewhere) {
    for (Expiry each : all) {
      if (each.atMs() == endMs) {
        return isAbout(writer) ? NONE : each.with(writer, isElsewhere);
      }
    }
    return NONE;
  }

  /**
   * Returns the delta that makes a replica's writes expire with concurrent writes of other
   * replicas. The delta {@link #isEmpty} if they already do. A replica that wrote after an expiry
   * time that it knew had started a new value, so it does not expire with that record, even if the
   * record's time is changed.
   *
   * @param known the records that the writer's replica had before
   * @param writers the replicas that still have writes in the CRDT
   * @param isElsewhere true if a peer may have earlier writes of this writer
   */
  public Expiries withOthers(
      ReplicaId writer, Expiries known, Set<ReplicaId> writers, boolean isElsewhere, long nowMs) {
    Expiry latest = null;
    for (Expiry each : all) {
      if (each.atMs() > nowMs
          && (latest == null || each.atMs() > latest.atMs())
          && known.all.stream().noneMatch(before -> before.id().equals(each.id()))
          && !Collections.disjoint(each.replicas(), writers)) {
        latest = each;
      }
    }
    return latest == null || isAbout(writer) ? NONE : latest.with(writer, isElsewhere);
  }

  /** Those that somebody has to know of after a time. Of a name that is used again and again these are the latest ones, the same on all nodes. */
  Expiries neededAfter(long timeMs) {
    List<Expiry> needed = all.stream().filter(each -> each.untilMs() > timeMs).toList();
    List<Expiry> over = needed.stream()
        .filter(each -> each.atMs() <= timeMs)
        .sorted(Comparator.comparingLong(Expiry::atMs).thenComparing(Expiry::id))
        .toList();
    if (over.size() > MOST_OVER) {
      Set<Expiry> forgotten = new HashSet<>(over.subList(0, over.size() - MOST_OVER));
      needed = needed.stream().filter(each -> !forgotten.contains(each)).toList();
    }
    return needed.size() == all.size() ? this : needed.isEmpty() ? NONE : new Expiries(needed);
  }

  /**
   * Returns the records to send with a change: those that cover its writers, and those that it
   * modifies.
   */
  public Expiries about(Crdt<?> change) {
    Set<ReplicaId> writers = change.replicas();
    Set<ReplicaId> changed =
        change.expiries().all().stream().map(Expiry::id).collect(Collectors.toSet());
    List<Expiry> about = all.stream()
        .filter(
            each -> changed.contains(each.id()) || !Collections.disjoint(each.replicas(), writers))
        .toList();
    return about.size() == all.size() ? this : about.isEmpty() ? NONE : new Expiries(about);
  }

  private static List<ReplicaId> union(Collection<ReplicaId> some, Collection<ReplicaId> more) {
    Set<ReplicaId> union = new TreeSet<>(some);
    union.addAll(more);
    return List.copyOf(union);
  }

  long digest() {
    long sum = 0;
    for (Expiry each : all) {
      sum += each.digest();
    }
    return sum;
  }

  long weight() {
    long weight = 0;
    for (Expiry each : all) {
      weight += 12 + 2L * each.replicas().size() + each.moment().weight();
    }
    return weight;
  }

  @Override
  public boolean equals(Object other) {
    return this == other || (other instanceof Expiries that && all.equals(that.all));
  }

  @Override
  public int hashCode() {
    return all.hashCode();
  }

  @Override
  public String toString() {
    return all.toString();
  }
}
