package io.miso.node.session;

import io.miso.grpc.session.v1.Group;
import io.miso.grpc.session.v1.Operations;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.PopLimit;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.session.frame.Failures;
import io.miso.node.session.frame.SessionFault;
import io.miso.node.session.frame.SessionFault.FieldFault;
import io.miso.node.session.frame.SessionFault.Kind;
import io.miso.node.session.frame.StepCodec;
import io.miso.node.session.frame.StepCodec.KeyCodec;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The operations of one stream whose session has a sequence. It returns the results of each CRDT in order. */
final class Sequence implements OperationIntake {

  /** Bounds the results that a slot keeps. */
  static final int MAX_ADDITIONS = 64;

  private final Session.Stream stream;
  private final Session session;
  private final Sessions sessions;
  private final KeyCodec keys;
  private final NodeOperations node;
  private final Consumer<Runnable> inStream;
  private final Answers answers;
  private final Deliveries deliveries;
  private final PopLimit popLimit;
  private final SessionId recordId;
  private final BiConsumer<CrdtKey, SessionRequest> forgetRecord;

  /** The latest unanswered group of each CRDT. */
  private final Map<CrdtKey, InFlight> latest = new HashMap<>();

  Sequence(
      Session.Stream stream,
      Session session,
      Sessions sessions,
      KeyCodec keys,
      NodeOperations node,
      Consumer<Runnable> inStream,
      Answers answers,
      Deliveries deliveries) {
    this.stream = stream;
    this.session = session;
    this.sessions = sessions;
    this.keys = keys;
    this.node = node;
    this.inStream = inStream;
    this.answers = answers;
    this.deliveries = deliveries;
    this.popLimit = PopLimit.ofEach(sessions.limits().getFrameBytes());
    this.recordId = session.id().twin();
    this.forgetRecord = (key, record) -> node.confirmed(key.object(), key.name(), record);
  }

  @Override
  public void take(Operations operations) {
    if (operations.getReferencesCount() > 0 || operations.getConfirmationsCount() > 0) {
      throw new SessionFault(
          Kind.INVALID, "references, confirmations: not allowed in a session with a sequence");
    }
    boolean recordsOnDisk = sessions.recordsOnDisk(session);
    session.act(stream, () -> {
      if (operations.getGroupsCount() == 0) {
        session.slots().releaseUpTo(operations.getConfirmed(), forgetRecord);
      }
      for (int i = 0; i < operations.getGroupsCount(); i++) {
        Group group = operations.getGroups(i);
        take(
            group,
            recordsOnDisk
                ? new SessionRequest(recordId, group.getFirst(), operations.getConfirmed())
                : null);
      }
    });
  }

  private void take(Group group, @Nullable SessionRequest onDisk) {
    check(group);
    List<Step> steps = StepCodec.steps(group, popLimit);
    answers.taken(steps.size());
    CrdtKey key;
    try {
      key = keys.key(group.getObjectId(), group.getName(), group.getType());
    } catch (FieldFault fault) {
      answers.refuse(group, fault.refused(), group);
      return;
    }
    Slots slots = session.slots();
    Slots.Write known = slots.get(group.getCrdt());
    if (known != null && known.first() == group.getFirst() && known.count() == steps.size()) {
      await(key, group, known.results());
      return;
    }
    boolean isRead = steps.get(0).isRead();
    if (!isRead && group.getFirst() <= slots.last()) {
      throw new SessionFault(
          Kind.INVALID,
          "groups.first: must be above " + slots.last() + ", not " + group.getFirst()
              + ", unless the group is resent in its slot");
    }
    slots.release(group.getCrdt(), forgetRecord);
    if (isRead) {
      read(key, group, steps);
    } else {
      CompletionStage<List<StepResult>> results = node.perform(key, steps, onDisk);
      slots.put(
          group.getCrdt(), new Slots.Write(group.getFirst(), steps.size(), results, key, onDisk));
      await(key, group, results);
    }
  }

  private void check(Group group) {
    int slots = sessions.limits().getUnanswered();
    if (group.getCrdt() < 0 || group.getCrdt() >= slots) {
      throw new SessionFault(
          Kind.INVALID,
          "groups.crdt: a slot must be below " + slots + ", not "
              + Integer.toUnsignedString(group.getCrdt()));
    }
    int additions = group.getAdditionsCount();
    if (additions > MAX_ADDITIONS || group.getOperationsCount() != (additions == 0 ? 1 : 0)) {
      throw new SessionFault(
          Kind.INVALID,
          "groups: a group must have one operation, or 1 to " + MAX_ADDITIONS + " additions");
    }
    if (group.getFirst() < 1 || group.getFirst() > Long.MAX_VALUE - MAX_ADDITIONS) {
      throw new SessionFault(Kind.INVALID, "groups.first: must be at least 1 and below 2^63 - 64");
    }
  }

  private void read(CrdtKey key, Group group, List<Step> steps) {
    Optional<Outcome> now = steps.get(0).readsState() && !latest.containsKey(key)
        ? node.readNow(key)
        : Optional.empty();
    if (now.isPresent()) {
      answers.add(group, key.type(), List.of(References.looked(now.get())), key);
    } else {
      await(key, group, node.perform(key, steps, null));
    }
  }

  private void await(CrdtKey key, Group group, CompletionStage<List<StepResult>> results) {
    InFlight next = new InFlight(key, group);
    InFlight previous = latest.put(key, next);
    if (previous != null) {
      previous.successor = next;
      next.hasPredecessor = true;
    }
    results.whenComplete(next);
  }

  /** A group whose results are not passed to {@link Answers} yet. Those of one CRDT form a list. */
  private final class InFlight implements BiConsumer<List<StepResult>, Throwable>, Runnable {
    private final CrdtKey key;
    private final Group group;
    private List<StepResult> results = List.of();
    private boolean isDone;
    private boolean hasPredecessor;
    private @Nullable InFlight successor;

    private InFlight(CrdtKey key, Group group) {
      this.key = key;
      this.group = group;
    }

    /** Runs on any thread. */
    @Override
    public void accept(List<StepResult> done, @Nullable Throwable failure) {
      results = failure == null
          ? done
          : Collections.nCopies(StepCodec.count(group), StepResult.of(Failures.refused(failure)));
      inStream.accept(this);
    }

    @Override
    public void run() {
      isDone = true;
      for (InFlight each = this; each != null && each.isDone && !each.hasPredecessor; ) {
        each = each.answer();
      }
    }

    /** Returns the successor. */
    private @Nullable InFlight answer() {
      answers.add(group, key.type(), results, key);
      if (group.getOperationsCount() > 0 && group.getOperations(0).hasDelivery()) {
        deliveries.begin(key, group, results, key);
      }
      if (successor == null) {
        latest.remove(key);
      } else {
        successor.hasPredecessor = false;
      }
      return successor;
    }
  }
}
