package io.miso.node.session;

import io.miso.grpc.session.v1.Confirmation;
import io.miso.grpc.session.v1.CrdtName;
import io.miso.grpc.session.v1.Group;
import io.miso.grpc.session.v1.Limits;
import io.miso.grpc.session.v1.Operations;
import io.miso.grpc.session.v1.Reference;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.PopLimit;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Steps;
import io.miso.node.session.frame.Failures;
import io.miso.node.session.frame.SessionFault;
import io.miso.node.session.frame.SessionFault.FieldFault;
import io.miso.node.session.frame.SessionFault.Kind;
import io.miso.node.session.frame.StepCodec;
import io.miso.node.session.frame.StepCodec.KeyCodec;
import io.miso.node.settings.ClientMemory;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The operations of one stream whose session numbers them per CRDT, as clients of release 0.2 do. See {@link Sequence} for the others. */
final class References implements OperationIntake {

  /**
   * The unconfirmed results allowed per CRDT, as a multiple of the limit on unanswered operations.
   * Both sides need some time to confirm.
   */
  static final int UNCONFIRMED = 2;

  /** The estimated heap usage of a reference, without the characters of its names. */
  private static final int REFERENCE_BYTES = 256;

  private final Session.Stream by;
  private final Session session;
  private final KeyCodec keys;
  private final Limits limits;
  private final NodeOperations node;
  private final Consumer<Runnable> inStream;
  private final Answers answers;
  private final Deliveries deliveries;
  private final PopLimit popLimit;
  private final LimitCounts refusals;
  private final ClientMemory.Account budget;
  private final Map<Integer, BoundCrdt> references = new HashMap<>();
  private boolean isClosed;

  /**
   * Creates an instance without references.
   *
   * @param by the stream
   * @param inStream runs a task in the stream's context; callable from any thread
   */
  References(
      Session.Stream by,
      Session session,
      Sessions sessions,
      KeyCodec keys,
      NodeOperations node,
      Consumer<Runnable> inStream,
      Answers answers,
      Deliveries deliveries) {
    this.by = by;
    this.session = session;
    this.keys = keys;
    this.limits = sessions.limits();
    this.node = node;
    this.inStream = inStream;
    this.answers = answers;
    this.deliveries = deliveries;
    this.popLimit = PopLimit.ofEach(limits.getFrameBytes());
    this.refusals = sessions.refusals();
    this.budget = sessions.referenceBudget();
  }

  @Override
  public void take(Operations operations) {
    if (isClosed) {
      return; // Nothing would release the references of a late frame.
    }
    operations.getReferencesList().forEach(this::bind);
    operations.getGroupsList().forEach(this::perform);
    for (Confirmation confirmation : operations.getConfirmationsList()) {
      BoundCrdt bound = bound(confirmation.getCrdt());
      bound.confirmed(confirmation.getConfirmed());
      if (bound.key != null) {
        node.confirmed(bound.key, session.id(), confirmation.getConfirmed());
      }
    }
  }

  private void bind(Reference reference) {
    int crdt = reference.getCrdt();
    if (crdt < 0 || crdt >= limits.getReferences()) {
      throw new SessionFault(
          Kind.INVALID,
          "references.crdt: must be below " + limits.getReferences() + ", not "
              + Integer.toUnsignedString(crdt) + " " + refusals.refusedBy(Limit.REFERENCES));
    }
    // One caller's invalid name must not fail the other callers.
    BoundCrdt bound = bound(reference.getName());
    release(references.remove(crdt));
    if (budget.take(session.owner(), bound.heapBytes()) != ClientMemory.Outcome.TAKEN) {
      throw new SessionFault(
          Kind.LIMIT,
          "references: the references of all sessions take too much of this node's heap. Upgrade the SDK, give the node more memory, or allow fewer per session "
              + refusals.refusedBy(Limit.REFERENCES));
    }
    references.put(crdt, bound);
  }

  private void release(@Nullable BoundCrdt bound) {
    if (bound != null) {
      budget.give(session.owner(), bound.heapBytes());
    }
  }

  @Override
  public void close() {
    isClosed = true;
    references.values().forEach(this::release);
    references.clear();
  }

  private BoundCrdt bound(CrdtName name) {
    try {
      return new BoundCrdt(keys.key(name), null);
    } catch (FieldFault fault) {
      return new BoundCrdt(null, fault.refused());
    }
  }

  private BoundCrdt bound(int crdt) {
    BoundCrdt bound = references.get(crdt);
    if (bound == null) {
      throw new SessionFault(
          Kind.INVALID, "crdt: reference " + Integer.toUnsignedString(crdt) + " is not bound");
    }
    return bound;
  }

  private void perform(Group group) {
    BoundCrdt bound = bound(group.getCrdt());
    List<Step> steps = StepCodec.steps(group, popLimit);
    if (steps.isEmpty()) {
      throw new SessionFault(Kind.INVALID, "groups: a group has no operations");
    }
    bound.count(group, steps.size(), (long) UNCONFIRMED * limits.getUnanswered(), refusals);
    answers.taken(steps.size());
    CrdtKey key = bound.key;
    if (key == null) {
      answers.refuse(group, Objects.requireNonNull(bound.refused), group.getCrdt());
      return;
    }
    Steps asked = new Steps(session.id(), group.getFirst(), group.getConfirmed(), steps);
    Optional<Outcome> read =
        bound.underWay.isEmpty() && asked.askForTheState() ? node.readNow(key) : Optional.empty();
    if (read.isPresent()) {
      // The client has no operation in flight that this read would have to see.
      answers.add(group, key.type(), all(steps, looked(read.get())), group.getCrdt());
    } else {
      send(bound, key, new BoundCrdt.Asked(group, asked));
    }
  }

  private void send(BoundCrdt bound, CrdtKey key, BoundCrdt.Asked asked) {
    bound.underWay.add(asked);
    int writes = asked.steps.areLooks() ? 0 : 1;
    session.act(by, () -> {
      session.unfinishedGroups.addAndGet(writes);
      node.perform(key, asked.steps).whenComplete((results, failure) -> {
        session.unfinishedGroups.addAndGet(-writes);
        inStream.accept(() -> {
          asked.results = failure == null ? results : all(asked.steps.steps(), failed(failure));
          answerFirst(bound, key);
        });
      });
    });
  }

  private void answerFirst(BoundCrdt bound, CrdtKey key) {
    while (!bound.underWay.isEmpty()) {
      BoundCrdt.Asked first = bound.underWay.element();
      List<StepResult> results = first.results;
      if (results == null) {
        return;
      }
      bound.underWay.remove();
      answers.add(first.group, key.type(), results, first.group.getCrdt());
      if (first.group.getOperationsCount() > 0) { // Additions cannot request a delivery report.
        deliveries.begin(key, first.group, results, first.group.getCrdt());
      }
    }
  }

  static StepResult looked(Outcome outcome) {
    return outcome instanceof Outcome.Done done
        ? new StepResult.State(done.state())
        : StepResult.of((Outcome.Refused) outcome);
  }

  private static StepResult failed(Throwable failure) {
    return StepResult.of(Failures.refused(failure));
  }

  private static List<StepResult> all(List<Step> steps, StepResult result) {
    return Collections.nCopies(steps.size(), result);
  }

  /**
   * The CRDT that a client's reference is bound to, with its operation numbers and pending groups.
   */
  static final class BoundCrdt {

    /** One group of operations. */
    static final class Asked {
      final Group group;
      final Steps steps;

      /** Null until the operations are complete. */
      @Nullable
      List<StepResult> results;

      Asked(Group group, Steps steps) {
        this.group = group;
        this.steps = steps;
      }
    }

    /** Null if the name is invalid. */
    final @Nullable CrdtKey key;

    /** Why the name is invalid. */
    final @Nullable Refused refused;

    /** In response order: a group that is rejected at once may wait behind a slow one. */
    final Deque<Asked> underWay = new ArrayDeque<>(1);

    private long next;
    private long confirmed;

    BoundCrdt(@Nullable CrdtKey key, @Nullable Refused refused) {
      this.key = key;
      this.refused = refused;
    }

    long heapBytes() {
      int characters = key == null
          ? Objects.requireNonNull(refused).message().length()
          : key.object().objectId().length() + key.name().length();
      return REFERENCE_BYTES + (long) Character.BYTES * characters;
    }

    void confirmed(long number) {
      confirmed = Math.max(confirmed, number);
    }

    /**
     * Counts the operations of a group. Numbers must be consecutive, but the client chooses the
     * first.
     *
     * @param most the maximum number of unconfirmed results
     * @throws SessionFault if the numbers are not consecutive, or too many results are unconfirmed
     */
    void count(Group group, int operations, long most, LimitCounts refusals) {
      long first = group.getFirst();
      if (first < 1 || (next != 0 && first != next)) {
        throw new SessionFault(
            SessionFault.Kind.INVALID,
            "groups.first: " + (next == 0 ? "must be at least 1" : "must be " + next) + ", not "
                + first);
      }
      next = first + operations;
      confirmed(group.getConfirmed());
      if (next - 1 - confirmed > most) {
        throw new SessionFault(
            SessionFault.Kind.LIMIT,
            "groups.confirmed: more than " + most + " results of a CRDT are not confirmed "
                + refusals.refusedBy(Limit.UNANSWERED));
      }
    }
  }
}
