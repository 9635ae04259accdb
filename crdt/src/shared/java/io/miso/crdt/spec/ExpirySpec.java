package io.miso.crdt.spec;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The specification of expiry, over the history of writes, deadlines and deletions. It knows nothing of the model that implements it.
 *
 * <ol>
 *   <li>A deadline is replaced by one that was set with knowledge of it, before it passed.
 *   <li>A write is kept unless a deadline has passed that was not replaced, and that is later than the write or was set with knowledge of it.
 *   <li>Of concurrent deadlines the latest wins. It keeps every write that its setter saw, even if they have expired elsewhere.
 *   <li>Otherwise, a passed deadline expires all writes that were made before it, on any node. If a node also wrote after a deadline that it did not know, only
 *       the writes that were seen when the deadline was first set or brought forward have to expire.
 *   <li>A deletion cancels the deadlines that it has seen: they do not apply to the writes that create the CRDT again.
 * </ol>
 *
 * <p>Each time is read from the clock of the node on which the operation ran. An operation that is closer to a deadline than the clock skew may count as after it.
 *
 * @param history the operations that the reader knows
 * @param skewMs the largest difference between two clocks
 */
public record ExpirySpec(List<Operation> history, long skewMs) {

  /** The kinds of operation that matter to expiry. */
  public enum Kind {
    WRITE,
    REMOVAL,
    DEADLINE,
    DELETION
  }

  /** What a reader must see of a write that nobody has removed. */
  public enum Verdict {
    KEPT,
    EXPIRED,
    EITHER
  }

  /**
   * An operation that changed something.
   *
   * @param deadlineMs only for {@link Kind#DEADLINE}
   * @param seen the ids of the operations that the node knew
   */
  public record Operation(
      int id, int node, Kind kind, long timeMs, long deadlineMs, Set<Integer> seen) {

    boolean saw(Operation other) {
      return seen.contains(other.id);
    }

    boolean sawPending(Operation deadline) {
      return saw(deadline) && timeMs < deadline.deadlineMs;
    }

    boolean sawPassed(Operation deadline) {
      return saw(deadline) && timeMs >= deadline.deadlineMs;
    }
  }

  /** Returns the verdict on a write for a reader whose clock shows the given time. */
  public Verdict verdict(Operation write, long nowMs) {
    List<Operation> passed = standing().filter(each -> each.deadlineMs <= nowMs).toList();
    if (passed.stream().noneMatch(deadline -> mayExpire(deadline, write, nowMs))) {
      return Verdict.KEPT;
    }
    return passed.stream().anyMatch(deadline -> wins(deadline, nowMs) && covers(deadline, write))
        ? Verdict.EXPIRED
        : Verdict.EITHER;
  }

  private Stream<Operation> all(Kind kind) {
    return history.stream().filter(each -> each.kind == kind);
  }

  /** Sentence 1. */
  private Stream<Operation> standing() {
    return all(Kind.DEADLINE)
        .filter(deadline -> all(Kind.DEADLINE).noneMatch(other -> other.sawPending(deadline)));
  }

  /** Sentences 2, 3 and 5. */
  private boolean mayExpire(Operation deadline, Operation write, long nowMs) {
    return (write.timeMs < deadline.deadlineMs || deadline.saw(write))
        && standing().noneMatch(later -> later.deadlineMs > nowMs && saves(later, deadline, write))
        && all(Kind.WRITE)
            .noneMatch(
                first -> (first.equals(write) || write.saw(first)) && recreates(first, deadline));
  }

  private boolean saves(Operation later, Operation deadline, Operation write) {
    if (deadline.saw(later) || later.saw(deadline)) {
      return false;
    }
    return (later.timeMs + skewMs < deadline.deadlineMs
            && cancellations().findAny().isEmpty())
        || sawUnexpired(later, write);
  }

  /** Returns true if a write directly follows a deletion that cancelled the deadline. */
  private boolean recreates(Operation write, Operation deadline) {
    return write.sawPending(deadline)
        && all(Kind.DELETION)
            .anyMatch(deletion -> deletion.sawPending(deadline)
                && write.saw(deletion)
                && write.seen.size() == deletion.seen.size() + 1);
  }

  private Stream<Operation> cancellations() {
    return all(Kind.DELETION).filter(deletion -> all(Kind.DEADLINE).anyMatch(deletion::sawPending));
  }

  /** Returns true if no concurrent deadline is later, and no deletion interferes. */
  private boolean wins(Operation deadline, long nowMs) {
    return all(Kind.DEADLINE)
            .allMatch(other -> other.deadlineMs <= deadline.deadlineMs
                || deadline.sawPending(other)
                || (deadline.saw(other) && other.deadlineMs <= nowMs)
                || other.sawPassed(deadline))
        && cancellations()
            .allMatch(deletion -> deletion.sawPassed(deadline)
                || (deadline.saw(deletion)
                    && all(Kind.WRITE)
                        .filter(write -> write.saw(deletion))
                        .allMatch(write -> deadline.saw(write) || write.saw(deadline))));
  }

  /** Sentence 4. */
  private boolean covers(Operation deadline, Operation write) {
    boolean nodeWroteLate = all(Kind.WRITE)
        .anyMatch(each ->
            each.node == write.node && each.timeMs >= deadline.deadlineMs && !each.saw(deadline));
    return nodeWroteLate
        ? all(Kind.DEADLINE)
            .filter(each -> each.equals(deadline) || deadline.sawPending(each))
            .anyMatch(each -> isFirstOrEarlier(each) && sawUnexpired(each, write))
        : write.timeMs + skewMs < deadline.deadlineMs;
  }

  private boolean isFirstOrEarlier(Operation deadline) {
    return deadline.deadlineMs != Long.MAX_VALUE
        && seenBy(deadline)
            .standing()
            .filter(deadline::sawPending)
            .allMatch(before -> before.deadlineMs > deadline.deadlineMs);
  }

  private boolean sawUnexpired(Operation operation, Operation write) {
    return operation.saw(write)
        && seenBy(operation).verdict(write, operation.timeMs) == Verdict.KEPT;
  }

  private ExpirySpec seenBy(Operation operation) {
    return new ExpirySpec(history.stream().filter(operation::saw).toList(), skewMs);
  }
}
