package io.miso.crdt;

import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The view of {@link Deadlines} that release 0.2 offered. Its deltas create legacy lifetimes, which cover only their members.
 *
 * @deprecated read {@link Crdt#deadlines()}, and set deadlines with {@link TimedChange}
 */
@Deprecated
public final class Expiries {
  /** The expiry time of data that never expires. */
  public static final long NEVER = Deadlines.NEVER;

  final Deadlines deadlines;

  Expiries(Deadlines deadlines) {
    this.deadlines = deadlines;
  }

  /** The components of a {@link Lifetime} that release 0.2 knew. */
  public record Expiry(ReplicaId id, List<ReplicaId> replicas, MVRegister moment, long untilMs) {

    /** Copies the replicas. */
    public Expiry {
      replicas = List.copyOf(replicas);
    }

    /** Returns the expiry time. */
    public long atMs() {
      return lifetime().deadlineMs();
    }

    private Lifetime lifetime() {
      return new Lifetime(id, replicas, moment, untilMs, 0, 0);
    }
  }

  /**
   * Rebuilds the records from {@link #all()}, in any order.
   *
   * @throws IllegalArgumentException if two records have the same id
   */
  public static Expiries of(Collection<Expiry> all) {
    return ofLifetimes(all.stream().map(Expiry::lifetime).toList());
  }

  private static Expiries ofLifetimes(List<Lifetime> lifetimes) {
    return new Expiries(Deadlines.of(lifetimes, null));
  }

  /** Returns all records, sorted by id. */
  public List<Expiry> all() {
    return deadlines.lifetimes().stream()
        .map(each -> new Expiry(each.id(), each.members(), each.deadline(), each.keepUntilMs()))
        .toList();
  }

  public boolean isEmpty() {
    return deadlines.isEmpty();
  }

  /** Returns true if a record covers the replica. */
  public boolean isAbout(ReplicaId replica) {
    return deadlines.hasMember(replica);
  }

  /** Returns true if the records that cover the replica have expired at the given time. */
  public boolean isOver(ReplicaId replica, long timeMs) {
    Lifetime lifetime = deadlines.lifetimeOf(replica);
    return lifetime != null && deadlines.deadlineOf(lifetime) <= timeMs;
  }

  /** Returns the first expiry time after the given time, or {@link #NEVER} if there is none. */
  public long nextAfter(long timeMs) {
    return deadlines.firstAfter(timeMs);
  }

  /**
   * Returns the delta that sets the expiry time of all unexpired writes.
   *
   * @param by the id under which the local replica writes from now on; must not have expired
   * @param written all replicas that have writes in the CRDT
   * @param isElsewhere true if a peer may have some of the writes without an expiry time
   */
  public Expiries set(
      ReplicaId by, long atMs, Collection<ReplicaId> written, boolean isElsewhere, long nowMs) {
    Deadlines pending = deadlines.pendingAt(nowMs);
    Set<ReplicaId> added = new HashSet<>(written);
    added.add(by);
    added.removeIf(this::isAbout);
    Lifetime first =
        pending.isEmpty() ? Lifetime.create(by) : pending.lifetimes().get(0);
    boolean exposed = isElsewhere && !Collections.disjoint(added, written);
    return new Expiries(pending
        .join(enrolled(first, added, exposed).deadlines)
        .map(each -> each.withDeadline(by, atMs)));
  }

  /** Returns the delta that adds a writer to the record with the given expiry time. It is empty if a record already covers the writer. */
  public Expiries with(ReplicaId writer, long endMs, boolean isElsewhere) {
    return enrol(writer, each -> deadlines.deadlineOf(each) == endMs, isElsewhere);
  }

  /** Returns the delta that adds a writer to the latest pending record that is not among the known ones and covers one of the writers. */
  public Expiries withOthers(
      ReplicaId writer, Expiries known, Set<ReplicaId> writers, boolean isElsewhere, long nowMs) {
    return enrol(
        writer,
        each -> deadlines.deadlineOf(each) > nowMs
            && known.all().stream().noneMatch(before -> before.id().equals(each.id()))
            && !Collections.disjoint(each.members(), writers),
        isElsewhere);
  }

  private Expiries enrol(ReplicaId writer, Predicate<Lifetime> candidate, boolean exposed) {
    @Nullable Lifetime lifetime = deadlines.latest(candidate);
    return lifetime == null || isAbout(writer)
        ? ofLifetimes(List.of())
        : enrolled(lifetime, Set.of(writer), exposed);
  }

  private static Expiries enrolled(Lifetime lifetime, Set<ReplicaId> writers, boolean exposed) {
    return ofLifetimes(
        List.of(lifetime.withMembers(List.copyOf(writers)).keptUntil(exposed ? NEVER : 0)));
  }

  /** Returns the records to send with a change: those that cover its writers, and those that it modifies. */
  public Expiries about(Crdt<?> change) {
    return ofLifetimes(deadlines.lifetimes().stream()
        .filter(each -> !Collections.disjoint(each.members(), change.replicas())
            || change.deadlines().lifetimes().stream()
                .anyMatch(changed -> changed.id().equals(each.id())))
        .toList());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Expiries that && deadlines.equals(that.deadlines);
  }

  @Override
  public int hashCode() {
    return deadlines.hashCode();
  }

  @Override
  public String toString() {
    return deadlines.toString();
  }
}
