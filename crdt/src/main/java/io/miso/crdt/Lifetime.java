package io.miso.crdt;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One use of a name, from its first deadline until its last deadline passes. Every component only grows, so lifetimes with the same id are joined component by
 * component. Times are Unix time in milliseconds.
 */
public final class Lifetime {
  private final ReplicaId id;
  private final List<ReplicaId> members;
  private final DeadlineRegister deadline;
  private final long keepUntilMs;
  private final long startMs;
  private final long deletions;

  /**
   * Creates a lifetime.
   *
   * @param id the replica that set the first deadline
   * @param members the replicas whose writes expire with this lifetime, in ascending order
   * @param deadline the deadline. Setting it replaces the observed values, and the latest of concurrent values wins.
   * @param keepUntilMs until when this record is needed as a tombstone, because a peer may show the members' writes until then. It is the latest deadline that
   *     was ever set, or {@link Deadlines#NEVER} if a peer may have the writes without any deadline.
   * @param startMs when the lifetime was opened, or 0 for a {@linkplain #isLegacy() legacy} lifetime
   * @param deletions incremented when the CRDT is deleted and again when the lifetime is reopened, so it is odd after a deletion
   */
  public Lifetime(
      ReplicaId id,
      List<ReplicaId> members,
      MVRegister deadline,
      long keepUntilMs,
      long startMs,
      long deletions) {
    this(id, List.copyOf(members), DeadlineRegister.of(deadline), keepUntilMs, startMs, deletions);
  }

  private Lifetime(
      ReplicaId id,
      List<ReplicaId> members,
      DeadlineRegister deadline,
      long keepUntilMs,
      long startMs,
      long deletions) {
    this.id = id;
    this.members = members;
    this.deadline = deadline;
    this.keepUntilMs = keepUntilMs;
    this.startMs = startMs;
    this.deletions = deletions;
  }

  public ReplicaId id() {
    return id;
  }

  public List<ReplicaId> members() {
    return members;
  }

  public MVRegister deadline() {
    return deadline.toRegister();
  }

  public long keepUntilMs() {
    return keepUntilMs;
  }

  public long startMs() {
    return startMs;
  }

  public long deletions() {
    return deletions;
  }

  /**
   * Returns a lifetime whose creator is its only member and the only replica that has set its deadline.
   *
   * @param assignments how often the deadline was set
   * @throws IllegalArgumentException if a number is out of range
   */
  public static Lifetime ofOneReplica(
      ReplicaId id,
      long assignments,
      long deadlineMs,
      long keepUntilMs,
      long startMs,
      long deletions) {
    if (assignments < 1 || startMs < 0 || deletions < 0) {
      throw new IllegalArgumentException("a lifetime has a number that is out of range");
    }
    DeadlineRegister deadline = new DeadlineRegister(id, assignments, deadlineMs, null);
    return new Lifetime(id, List.of(id), deadline, keepUntilMs, startMs, deletions);
  }

  /** Returns how often the deadline was set if this has the form of {@link #ofOneReplica}, and otherwise 0. */
  public long assignmentsIfOnlyOf(ReplicaId replica) {
    return id.equals(replica)
            && replica.equals(deadline.setter())
            && members.size() == 1
            && hasMember(replica)
            && deadline.latestMs() != Long.MIN_VALUE
        ? deadline.assignments()
        : 0;
  }

  /** Returns a lifetime that has no members and no deadline yet. */
  static Lifetime create(ReplicaId id) {
    return new Lifetime(id, List.of(), DeadlineRegister.EMPTY, 0, 0, 0);
  }

  /** Returns the latest of the current deadlines. */
  public long deadlineMs() {
    return deadline.deadlineMs();
  }

  /** Returns true if this follows the rules of release 0.2: all writes of its members expire, whenever they were made, and no others. */
  boolean isLegacy() {
    return startMs == 0;
  }

  /** Returns true if the deadline applies to the whole name, and not only to the members. */
  boolean isOpen() {
    return !isLegacy() && !isDeleted();
  }

  boolean isDeleted() {
    return deletions % 2 == 1;
  }

  Lifetime opened(long nowMs) {
    long openedMs = Math.max(startMs, Math.max(1, nowMs));
    return isOpen()
        ? this
        : new Lifetime(id, members, deadline, keepUntilMs, openedMs, deletions + deletions % 2);
  }

  Lifetime deleted() {
    return isOpen()
        ? new Lifetime(id, members, deadline, keepUntilMs, startMs, deletions + 1)
        : this;
  }

  Lifetime withDeadline(ReplicaId setter, long deadlineMs) {
    DeadlineRegister assigned = deadline.assign(setter, deadlineMs);
    return new Lifetime(
        id, members, assigned, Math.max(keepUntilMs, deadlineMs), startMs, deletions);
  }

  Lifetime withMembers(List<ReplicaId> more) {
    return new Lifetime(id, union(more), deadline, keepUntilMs, startMs, deletions);
  }

  Lifetime withoutMembers(Set<ReplicaId> gone) {
    List<ReplicaId> rest =
        members.stream().filter(member -> !gone.contains(member)).toList();
    return new Lifetime(id, rest, deadline, keepUntilMs, startMs, deletions);
  }

  Lifetime keptUntil(long timeMs) {
    return timeMs <= keepUntilMs
        ? this
        : new Lifetime(id, members, deadline, timeMs, startMs, deletions);
  }

  boolean hasMembers(List<ReplicaId> replicas) {
    for (int i = 0; i < replicas.size(); i++) {
      if (!hasMember(replicas.get(i))) {
        return false;
      }
    }
    return true;
  }

  boolean hasMember(ReplicaId replica) {
    return members.size() == 1
        ? members.get(0).equals(replica)
        : Collections.binarySearch(members, replica) >= 0;
  }

  /** Returns this instance if the other adds nothing, and the other if it is a later version of this one. */
  @SuppressWarnings("ReferenceEquality") // saves the comparison
  Lifetime join(Lifetime other) {
    if (other == this) {
      return this;
    }
    DeadlineRegister both = deadline.join(other.deadline);
    if (both.equals(deadline) && covers(other)) {
      return this;
    }
    if (both.equals(other.deadline) && other.covers(this)) {
      return other;
    }
    return new Lifetime(
        id,
        union(other.members),
        both,
        Math.max(keepUntilMs, other.keepUntilMs),
        Math.max(startMs, other.startMs),
        Math.max(deletions, other.deletions));
  }

  /** Returns true if the other version adds nothing, apart from its deadline. */
  private boolean covers(Lifetime other) {
    return keepUntilMs >= other.keepUntilMs
        && startMs >= other.startMs
        && deletions >= other.deletions
        && hasMembers(other.members);
  }

  @SuppressWarnings("ReferenceEquality") // versions of a lifetime share their list
  private List<ReplicaId> union(List<ReplicaId> more) {
    if (more == members || hasMembers(more)) {
      return members;
    }
    if (members.isEmpty() && more.size() == 1) {
      return List.copyOf(more);
    }
    Set<ReplicaId> union = new TreeSet<>(members);
    union.addAll(more);
    return List.copyOf(union);
  }

  /** A legacy lifetime has the same digest as in release 0.2, so that the two releases can compare states. */
  long digest() {
    long sum = Hash.of(Hash.of(id), deadline.digest(), keepUntilMs);
    for (ReplicaId member : members) {
      sum += Hash.of(Hash.of(id), Hash.of(member));
    }
    return startMs == 0 && deletions == 0 ? sum : Hash.of(sum, startMs, deletions);
  }

  long weight() {
    return 20 + 2L * members.size() + deadline.weight();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || (other instanceof Lifetime that
            && keepUntilMs == that.keepUntilMs
            && startMs == that.startMs
            && deletions == that.deletions
            && deadline.equals(that.deadline)
            && id.equals(that.id)
            && members.equals(that.members));
  }

  @Override
  public int hashCode() {
    return Objects.hash(id, members, deadline, keepUntilMs, startMs, deletions);
  }

  @Override
  public String toString() {
    return "Lifetime[id=" + id + ", members=" + members + ", deadline=" + deadline()
        + ", keepUntilMs=" + keepUntilMs + ", startMs=" + startMs + ", deletions=" + deletions
        + "]";
  }
}
