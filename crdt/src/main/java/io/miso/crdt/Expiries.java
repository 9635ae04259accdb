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
 * When what replicas wrote is over; immutable. Each {@link Expiry} is about the writes of some replicas. A replica that is in several of them is over when the
 * last one is, and one that is in none never is. So what is written after the end, under another replica id, is not over with what was there before.
 *
 * <p>They are joined as all else is. What is over is not deleted: each reader leaves it out by its own clock ({@link Crdt#at}), and a later moment shows it again.
 */
public final class Expiries {
  /** The moment that does not come. */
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
   * One moment, and whose writes it is about.
   *
   * @param id the replica that set it first
   * @param replicas ascending
   * @param moment in milliseconds since the epoch. Who sets another one replaces all that it has seen; of those set at the same time the latest counts
   * @param untilMs after that time no copy of these writes is left that is not over, on whatever node it is; {@link #NEVER} where one was written before it had a moment,
   *     and somebody may have that alone
   */
  public record Expiry(ReplicaId id, List<ReplicaId> replicas, MVRegister moment, long untilMs) {

    /** Copies the replicas. */
    public Expiry {
      replicas = List.copyOf(replicas);
    }

    /** When it is over. */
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
   * Rebuilds them from {@link #all()}, in any order.
   *
   * @throws IllegalArgumentException if two have one id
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

  /** In the order of their ids. */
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

  /** Whether the replica is in one of them. */
  public boolean isAbout(ReplicaId replica) {
    return all.stream().anyMatch(each -> each.replicas().contains(replica));
  }

  /** Whether what the replica wrote is over at a time. */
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

  /** The next moment after a time; {@link #NEVER} where there is none. */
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
   * The delta of setting a moment for all that is not over.
   *
   * @param by under which id the copy writes from then on; none that is over
   * @param atMs from when on it is over; {@link #NEVER} takes the moment away
   * @param written all replicas that wrote something of it
   * @param isElsewhere whether anybody else may have some of it, or have it without its moment
   * @param nowMs the time now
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
   * The delta by which a replica that writes to what has an end is over with it; {@link #isEmpty} where it is so already.
   *
   * @param endMs when the rest is over
   * @param isElsewhere whether anybody else may have something that it wrote before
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
   * The delta by which a replica is over with what others wrote at the same time; {@link #isEmpty} where it is so already. Who wrote beside an end that he knew of began anew,
   * and is not over with that, whoever sets another moment for it.
   *
   * @param known what its copy knew before
   * @param writers of whose writes something is left
   * @param isElsewhere whether anybody else may have something that it wrote before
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

  /** Those that whoever hears of a change has to hear of: about its writers, and those that it changes itself. */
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
