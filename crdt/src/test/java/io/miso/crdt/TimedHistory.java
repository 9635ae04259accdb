package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.spec.ExpirySpec;
import io.miso.crdt.spec.ExpirySpec.Kind;
import io.miso.crdt.spec.ExpirySpec.Operation;
import io.miso.crdt.spec.ExpirySpec.Verdict;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Three nodes with their own clocks that write, set deadlines and exchange states. {@link #check} compares what they read with {@link ExpirySpec}. */
final class TimedHistory<S extends Crdt<S>> {
  static final int NODES = 3;

  /** A data type, alone or as a map field. */
  record Place<S extends Crdt<S>>(Subject<S> subject, boolean inMap) {
    static List<Place<?>> all() {
      List<Place<?>> all = new ArrayList<>();
      for (Subject<?> subject : Subjects.all()) {
        if (subject.empty().type().isMapValue()) {
          all.add(new Place<>(subject, false));
          all.add(new Place<>(subject, true));
        }
      }
      all.add(new Place<>(new CellSubjects.HashWithoutIncrements(), false));
      return all;
    }

    @Override
    public String toString() {
      return subject + (inMap ? " in a map" : "");
    }
  }

  /**
   * One operation, as the expiry specification and as the data type's own specification see it.
   *
   * @param event null for a deadline
   * @param tombstone for a write, the delta that removes this write alone
   * @param discarded the expired writes that the operation removed for good
   */
  private record Step<S>(
      Operation operation,
      @Nullable Event<S> event,
      @Nullable Crdt<?> tombstone,
      Set<Integer> discarded,
      Crdt<?> delta) {}

  private final Subject<S> subject;
  private final List<Step<S>> steps;
  private final List<TimedReplica> replicas;
  private final List<Set<Integer>> known;
  private final long[] skewMs;
  private long nowMs = 100;

  TimedHistory(Place<S> place, boolean legacyRules, long... skewMs) {
    this(place.subject(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), skewMs);
    for (int node = 0; node < NODES; node++) {
      replicas.add(TimedReplica.of(node, subject.empty().type(), place.inMap())
          .withLegacyPeers(legacyRules));
      known.add(Set.of());
    }
  }

  private TimedHistory(
      Subject<S> subject,
      List<Step<S>> steps,
      List<TimedReplica> replicas,
      List<Set<Integer>> known,
      long[] skewMs) {
    this.subject = subject;
    this.steps = steps;
    this.replicas = replicas;
    this.known = known;
    this.skewMs = skewMs;
  }

  TimedHistory<S> copy() {
    TimedHistory<S> copy = new TimedHistory<>(
        subject, new ArrayList<>(steps), new ArrayList<>(replicas), new ArrayList<>(known), skewMs);
    copy.nowMs = nowMs;
    return copy;
  }

  /** Returns every delta so far, and the current states. */
  List<Crdt<?>> states() {
    List<Crdt<?>> states = new ArrayList<>();
    steps.forEach(step -> states.add(step.delta()));
    replicas.forEach(replica -> states.add(replica.state()));
    return states;
  }

  long clock(int node) {
    return nowMs + (node < skewMs.length ? skewMs[node] : 0);
  }

  void pass(long ms) {
    nowMs += ms;
  }

  /** Performs an action. Returns false if it changed nothing. */
  boolean perform(int node, Action action) {
    TimedReplica before = replicas.get(node);
    if (action.equals(Action.DELETE)) {
      return record(node, Kind.DELETION, 0, before.delete(clock(node)), action, before.id(), null);
    }
    List<Crdt<?>> written = new ArrayList<>();
    List<ReplicaId> writer = new ArrayList<>();
    TimedReplica after = before.change(clock(node), (value, id) -> {
      Mutation<S> mutation = subject.mutate(cast(value), id, action);
      writer.add(id);
      if (Crdt.exceeds(mutation.delta(), value, id)) {
        written.add(tombstone((CausalCrdt<?, ?>) mutation.delta(), value.context()));
      }
      return mutation;
    });
    return written.isEmpty()
        ? record(node, Kind.REMOVAL, 0, after, action, writer.get(0), null)
        : record(node, Kind.WRITE, 0, after, action, writer.get(0), written.get(0));
  }

  private static <S extends CausalCrdt<S, T>, T extends Store<T>> Crdt<?> tombstone(
      CausalCrdt<S, T> write, CausalContext before) {
    return write.create(write.store().deleted(), write.context().minus(before));
  }

  /** Sets a deadline. Returns false if the CRDT does not exist. */
  boolean expireAt(int node, long deadlineMs) {
    TimedReplica after = replicas.get(node).expireAt(clock(node), deadlineMs);
    return record(node, Kind.DEADLINE, deadlineMs, after, null, after.id(), null);
  }

  private boolean record(
      int node,
      Kind kind,
      long deadlineMs,
      TimedReplica after,
      @Nullable Action action,
      ReplicaId writer,
      @Nullable Crdt<?> tombstone) {
    if (after.delta().isEmpty()) {
      return false;
    }
    TimedReplica before = replicas.get(node);
    assertThat(after.state()).isEqualTo(Crdt.join(before.state(), after.delta()));
    Set<Integer> visible = writesIn(before.at(clock(node)), known.get(node));
    Set<Integer> hidden = writesIn(before.stored(), known.get(node));
    hidden.removeAll(visible);
    Set<Integer> discarded = new HashSet<>(hidden);
    discarded.removeAll(writesIn(after.stored(), hidden));
    // For the data type's specification, an operation has not seen the writes that had expired.
    Set<Integer> seen = new HashSet<>(visible);
    visible.forEach(write -> seen.addAll(eventOf(write).seen()));
    seen.removeAll(hidden);

    int id = steps.size();
    steps.add(new Step<>(
        new Operation(id, node, kind, clock(node), deadlineMs, known.get(node)),
        action == null ? null : new Event<>(id, writer, action, seen, subject.empty()),
        tombstone,
        discarded,
        after.delta()));
    replicas.set(node, after);
    learn(node, Set.of(id));
    return true;
  }

  /** Sends a node what it lacks of another's state. Returns false if that is nothing. */
  boolean receive(int to, int from) {
    if (known.get(to).containsAll(known.get(from))) {
      return false;
    }
    Crdt<?> lacking =
        replicas.get(from).state().difference(replicas.get(to).state().summary(1));
    lacking
        .chunks(100)
        .forEachRemaining(chunk -> replicas.set(to, replicas.get(to).join(chunk)));
    learn(to, known.get(from));
    return true;
  }

  private void learn(int node, Set<Integer> more) {
    Set<Integer> all = new TreeSet<>(known.get(node));
    all.addAll(more);
    known.set(node, all);
  }

  /** Takes a random step, and returns the node that took it. */
  int step(Random random) {
    int node = random.nextInt(NODES);
    switch (random.nextInt(12)) {
      case 0, 1 -> pass(1 + random.nextInt(8));
      case 2, 3 -> expireAt(node, clock(node) + random.nextInt(14) - 2);
      case 4 -> expireAt(node, random.nextInt(3) == 0 ? Deadlines.NEVER : clock(node) + 5);
      case 5, 6 -> receive(node, random.nextInt(NODES));
      case 7 -> {
        for (Step<S> step : steps) {
          if (random.nextBoolean()
              && known.get(node).containsAll(step.operation().seen())) {
            replicas.set(node, replicas.get(node).join(step.delta()));
            learn(node, Set.of(step.operation().id()));
          }
        }
      }
      default ->
        perform(node, subject.alphabet().get(random.nextInt(subject.alphabet().size())));
    }
    return node;
  }

  /** Checks what a node reads now. */
  void check(int node) {
    check(replicas.get(node), known.get(node), clock(node));
  }

  /** Checks what a node that has heard from all others reads now, and after each deadline. */
  void checkMerged() {
    TimedReplica merged = replicas.get(0).join(replicas.get(1)).join(replicas.get(2));
    Set<Integer> all = new TreeSet<>();
    known.forEach(all::addAll);
    Set<Long> times = new TreeSet<>(Set.of(nowMs));
    steps.forEach(step -> times.add(Math.max(nowMs, step.operation().deadlineMs())));
    times.remove(Deadlines.NEVER);
    times.forEach(timeMs -> check(merged, all, timeMs));
  }

  private void check(TimedReplica replica, Set<Integer> operations, long timeMs) {
    ExpirySpec spec = new ExpirySpec(
        operations.stream().map(id -> steps.get(id).operation()).toList(),
        2 * Arrays.stream(skewMs).max().orElse(0));
    Crdt<?> value = replica.at(timeMs);
    Set<Integer> visible = writesIn(value, operations);
    Set<Integer> gone = new HashSet<>();
    for (int write : writesIn(replica.stored(), operations)) {
      Verdict verdict = spec.verdict(steps.get(write).operation(), timeMs);
      if (verdict == (visible.contains(write) ? Verdict.EXPIRED : Verdict.KEPT)) {
        throw new AssertionError("write " + write + " must be " + verdict + " at " + timeMs
            + describe(replica, operations));
      }
      if (!visible.contains(write)) {
        gone.add(write);
      }
    }
    List<Event<S>> events = new ArrayList<>();
    for (int id : operations) {
      gone.addAll(steps.get(id).discarded());
      if (steps.get(id).event() != null) {
        events.add(eventOf(id));
      }
    }
    // Writing an element again replaces the earlier write, which then does not outlast it.
    for (Event<S> event : events) {
      if (events.stream()
              .anyMatch(later -> later.saw(event) && later.action().equals(event.action()))
          && !visible.contains(event.id())) {
        gone.add(event.id());
      }
    }
    events.add(new Event<>(-1, replica.id(), Action.DELETE, gone, subject.empty()));
    Object read = subject.read(cast(value));
    if (!read.equals(subject.expectedValue(events))) {
      throw new AssertionError("reads " + read + " instead of " + subject.expectedValue(events)
          + " at " + timeMs + describe(replica, operations));
    }
  }

  /** Returns those of the operations that are writes which a value contains, and has not removed. */
  private Set<Integer> writesIn(Crdt<?> value, Set<Integer> operations) {
    Set<Integer> writes = new HashSet<>();
    for (int id : operations) {
      Crdt<?> tombstone = steps.get(id).tombstone();
      if (tombstone != null
          && !Crdt.exceeds(tombstone, value, eventOf(id).replica())
          && !Crdt.join(value, tombstone).equals(value)) {
        writes.add(id);
      }
    }
    return writes;
  }

  private Event<S> eventOf(int id) {
    return Objects.requireNonNull(steps.get(id).event());
  }

  @SuppressWarnings("unchecked") // the value has the subject's type
  private S cast(Crdt<?> value) {
    return (S) value;
  }

  private String describe(TimedReplica replica, Set<Integer> operations) {
    StringBuilder text = new StringBuilder();
    for (int id : operations) {
      Event<S> event = steps.get(id).event();
      text.append('\n')
          .append(steps.get(id).operation())
          .append(event == null ? "" : " " + event.action());
    }
    return text + "\nstate: " + replica.stored();
  }
}
