package io.miso.node.engine.replica;

import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Steps;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Deduplicates the operations of sessions on one replica. For each session it records the number of
 * the last applied operation and the results that the client has not confirmed; the session bounds
 * those. Only the CRDT's actor, or the object's if there is none, records operations. Any thread
 * may read and remove records.
 *
 * <p>Each record has the replica version that includes its effect, so a state is saved with exactly
 * the records that led to it.
 */
public final class SessionRecords {

  /** Steps that must be recorded before their changes are published. */
  record Performed(Steps steps, List<StepResult> results) {}

  /**
   * The stored record of one session.
   *
   * @param last the number of the last operation applied
   * @param results the results of the last operations
   * @param requests the results of requests, by request number
   */
  public record Saved(
      SessionId session,
      long last,
      List<StepResult> results,
      Map<Long, List<StepResult>> requests) {}

  /**
   * The result of a skipped step. Reads need no record; other steps have none if their CRDT was
   * unavailable, so they were not applied.
   */
  private static final StepResult UNRECORDED = StepResult.of(
      new Refused(
          Reason.UNAVAILABLE,
          "",
          "operation not applied: later operations on this CRDT were applied first. Submit it again as a new operation."));

  /** Replaces the result of a read in a batch, because states are not recorded. */
  private static final StepResult READ_AGAIN = StepResult.of(
      new Refused(
          Reason.UNAVAILABLE,
          "",
          "the batch was applied, but this read result was lost when the connection broke; repeat only the read"));

  private record Noted<T>(T result, long version) {}

  private static final class Kept {
    private long last;
    private final Deque<Noted<StepResult>> results = new ArrayDeque<>(1);

    /** By number; most sessions have none. */
    private NavigableMap<Long, Noted<List<StepResult>>> requests = Collections.emptyNavigableMap();

    boolean isAwaited() {
      return !results.isEmpty() || !requests.isEmpty();
    }

    long firstResult() {
      return last - results.size() + 1;
    }

    StepResult result(long number) {
      long index = number - firstResult();
      return index < 0
          ? StepResult.of(new Refused(
              Reason.INVALID,
              "",
              "operation " + number + " was resent after its result had been confirmed"))
          : results.stream().skip(index).findFirst().orElseThrow().result();
    }

    void confirmed(long number) {
      for (long i = Math.min(results.size(), number - firstResult() + 1); i > 0; i--) {
        results.removeFirst();
      }
      last = Math.max(last, number);
    }

    void add(long number, StepResult result, long version) {
      while (last < number - 1) {
        results.addLast(new Noted<>(UNRECORDED, version));
        last++;
      }
      if (number > last) {
        // Do not retain a state: a resent read is executed again.
        results.addLast(
            new Noted<>(result instanceof StepResult.State ? StepResult.DONE : result, version));
        last = number;
      }
    }

    void add(SessionRequest request, List<StepResult> answer, long version) {
      requests = requests.isEmpty() ? new TreeMap<>() : requests;
      requests.headMap(request.confirmed(), true).clear();
      List<StepResult> small = answer.stream()
          .map(each -> each instanceof StepResult.State ? READ_AGAIN : each)
          .toList();
      requests.put(request.number(), new Noted<>(small, version));
    }

    Saved upTo(SessionId session, long version) {
      List<StepResult> told = new ArrayList<>(results.size());
      for (Noted<StepResult> each : results) {
        if (each.version() > version) {
          break;
        }
        told.add(each.result());
      }
      Map<Long, List<StepResult>> answers = new TreeMap<>();
      requests.forEach((number, answer) -> {
        if (answer.version() <= version) {
          answers.put(number, answer.result());
        }
      });
      return new Saved(session, firstResult() + told.size() - 1, told, answers);
    }
  }

  /** Allocated lazily, because most of the many replicas have no records. */
  private Map<SessionId, Kept> records = Map.of();

  private volatile boolean any;

  public boolean isEmpty() {
    return !any;
  }

  /** Loads the records that were stored with this replica's initial state. */
  public synchronized void load(Collection<Saved> saved) {
    for (Saved each : saved) {
      Kept record = kept(each.session());
      record.last = each.last();
      each.results().forEach(result -> record.results.add(new Noted<>(result, 0)));
      record.requests = new TreeMap<>();
      each.requests()
          .forEach((number, answer) -> record.requests.put(number, new Noted<>(answer, 0)));
    }
  }

  /** Returns the results that a client may request again, up to a version of the replica. */
  public synchronized List<Saved> upTo(long version) {
    List<Saved> saved = new ArrayList<>();
    records.forEach((session, record) -> {
      if (record.isAwaited()) {
        Saved each = record.upTo(session, version);
        if (!each.results().isEmpty() || !each.requests().isEmpty()) {
          saved.add(each);
        }
      }
    });
    return saved;
  }

  /**
   * Performs steps, taking the results of already applied ones from the record. Reads are always
   * performed. The caller must call {@link #note} before the changes become visible.
   */
  Performed perform(Steps steps, Function<Step, StepResult> performer) {
    Kept record = known(steps.session());
    List<StepResult> results = new ArrayList<>(steps.steps().size());
    long number = steps.first();
    for (Step step : steps.steps()) {
      StepResult result = record != null && number <= record.last && !step.isRead()
          ? record.result(number)
          : performer.apply(step);
      // A renewal is applied once, but its read is repeated.
      boolean lacksState = step instanceof Step.Renew && result instanceof StepResult.Done;
      results.add(lacksState ? performer.apply(Step.Look.LOOK) : result);
      number++;
    }
    return new Performed(steps, results);
  }

  /** Records applied steps with the replica version that will include their changes. */
  synchronized void note(Performed performed, long version) {
    Steps steps = performed.steps();
    Kept record = kept(steps.session());
    record.confirmed(steps.confirmed());
    long number = steps.first();
    for (StepResult result : performed.results()) {
      record.add(number++, result, version);
    }
  }

  /** Records a completed request with the replica version that will include its changes. */
  synchronized void note(SessionRequest request, List<StepResult> answer, long version) {
    kept(request.session()).add(request, answer, version);
  }

  /** Returns the results of a request that changed this replica, or null if it did not. */
  public synchronized @Nullable List<StepResult> answerTo(SessionRequest request) {
    Kept record = records.get(request.session());
    Noted<List<StepResult>> answer = record == null ? null : record.requests.get(request.number());
    return answer == null ? null : answer.result();
  }

  /**
   * Returns the results of a resent group of a sequence; null if the group has to be applied. A group
   * that later ones have overtaken is refused, because it would be applied out of order.
   */
  synchronized @Nullable List<StepResult> resultsInSequence(SessionRequest request, int count) {
    Kept record = records.get(request.session());
    var found = record == null ? null : record.requests.ceilingEntry(request.number());
    if (found == null) {
      return null;
    }
    return found.getKey() == request.number() && found.getValue().result().size() == count
        ? found.getValue().result()
        : Collections.nCopies(count, UNRECORDED);
  }

  /** Returns true if the recorded results of a group are those of a renewal, whose read has to be repeated. */
  static boolean isLostRead(List<StepResult> recorded) {
    return recorded.size() == 1 && recorded.get(0).equals(READ_AGAIN);
  }

  /** Returns true if some of these steps were already applied. */
  public boolean haveSomeOf(Steps steps) {
    Kept record = known(steps.session());
    return record != null && steps.first() <= record.last;
  }

  /** Returns true if a client has unconfirmed results, which it may request again. */
  public synchronized boolean areAwaited() {
    return any && records.values().stream().anyMatch(Kept::isAwaited);
  }

  /** Discards the results that the client has confirmed, up to a number. */
  public synchronized void confirmed(SessionId session, long number) {
    Kept record = records.get(session);
    if (record != null) {
      record.confirmed(number);
    }
  }

  /** Discards the response to a request that the client has confirmed. */
  public synchronized void confirmed(SessionRequest request) {
    Kept record = records.get(request.session());
    if (record != null && !record.requests.isEmpty()) {
      record.requests.remove(request.number());
    }
  }

  /** Removes the record of a closed session. */
  public synchronized void remove(SessionId session) {
    if (any) {
      records.remove(session);
      any = !records.isEmpty();
    }
  }

  /** Returns the sessions that have a record. */
  public synchronized List<SessionId> sessions() {
    return List.copyOf(records.keySet());
  }

  public synchronized boolean has(SessionId session) {
    return records.containsKey(session);
  }

  private synchronized @Nullable Kept known(SessionId session) {
    return records.get(session);
  }

  private Kept kept(SessionId session) {
    records = records.isEmpty() ? new HashMap<>(2) : records;
    any = true;
    return records.computeIfAbsent(session, each -> new Kept());
  }
}
