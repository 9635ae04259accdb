package io.miso.node.trigger;

import io.miso.crdt.AppendLog;
import io.miso.crdt.CausalContext;
import io.miso.crdt.Dot;
import io.miso.crdt.LogProgress;
import io.miso.grpc.node.v1.DeadLetter;
import io.miso.grpc.replication.v1.TriggerDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Compares one key with its receipt: the events that are due next, and what to record once the receiver has them. It keeps no reference to a log, which may be evicted during the request. Pure. */
final class Plan {

  /**
   * The circumstances of a plan.
   *
   * @param events the share of the request that is left for this key
   * @param isSelected false if only the key's dead letters are still of interest
   * @param timeMs the Unix time
   * @param contentSalt see {@link ContentSalt}
   * @param hasUnrecordedRequest see {@link Task#hasUnrecordedRequest}
   */
  record Limits(
      int events,
      long weight,
      Set<Dot> skippedGaps,
      boolean isSelected,
      long timeMs,
      long contentSalt,
      boolean hasUnrecordedRequest) {}

  final List<Event> events = new ArrayList<>();

  /** See {@link Snapshot}. */
  final boolean isLatest;

  /** True if the events are dead letters, which get one more attempt. */
  boolean isRetry;

  /** True if more may be due afterwards, even if the key does not change. */
  boolean hasMore;

  /** An estimate of the entries that wait behind the events. */
  long remaining;

  /** The weight of the value that this plan has compared with its receipt. */
  long hashedWeight;

  /** See {@link LogProgress.Step}. */
  Set<Dot> gaps = Set.of();

  /** All dots of the log. */
  final CausalContext dots;

  /** Those of them that are still unread after the events. */
  final CausalContext unread;

  private final TriggerDefinition definition;
  private final Key key;
  private final Receipt before;
  private final Limits limits;
  private final boolean isLog;
  private final boolean consumes;
  private final EventIds ids;
  private final List<Letter> resolved = new ArrayList<>();
  private final List<Letter> rejected = new ArrayList<>();
  private Receipt after;
  private long trimmed;

  Plan(
      TriggerDefinition definition,
      Key key,
      Snapshot snapshot,
      Receipt before,
      List<Letter> letters,
      Limits limits) {
    this.definition = definition;
    this.key = key;
    this.isLatest = snapshot.isLatest();
    this.before = before;
    this.after = before;
    this.limits = limits;
    this.isLog = snapshot.log() != null;
    AppendLog log = snapshot.entries();
    this.dots = log.context();
    this.ids = new EventIds(definition.getSpec().getFunction(), key);
    planState(
        KeyState.of(snapshot.values(), limits.timeMs()),
        letters.stream().filter(letter -> letter.dot() == null).toList());
    if (events.isEmpty()) {
      planLetters(log, letters);
    }
    if (events.isEmpty() && resolved.isEmpty()) {
      planEntries(log);
    } else {
      hasMore = isLog || !letters.isEmpty();
    }
    // Without any replica, this node may only be behind.
    if (!after.equals(Receipt.NONE) && snapshot.hasReplicas()) {
      after = after.expiring(!snapshot.isLive(limits.timeMs()));
    }
    this.unread = dots.minus(after.log().passedIn(log));
    this.consumes =
        definition.getSpec().getConsume() && after.log().canConsume(log.at(limits.timeMs()));
  }

  /** A later state takes the place of a key's dead letters. */
  private void planState(@Nullable KeyState state, List<Letter> letters) {
    if (state != null && isNews(state)) {
      after = after.with(state, limits.contentSalt());
      hashedWeight = state.contentWeight();
      if (after.content() == 0
          || after.content() != before.content()
          || limits.hasUnrecordedRequest()) {
        events.add(new Event.Changed(key, ids.ofState(state, before), state));
      }
      resolved.addAll(letters);
    } else if (letters.stream().anyMatch(letter -> letter.isDue(definition))) {
      resolved.addAll(letters);
      isRetry = !letters.stream().allMatch(letter -> letter.isDiscarded(definition));
      if (isRetry) {
        events.add(
            state == null || state.equals(KeyState.PURGED)
                ? new Event.Changed(
                    key,
                    letters.get(0).details().getEventId(),
                    new KeyState(null, state != null, before.fingerprint()))
                : new Event.Changed(key, ids.ofState(state, before), state));
      }
    }
  }

  private boolean isNews(KeyState state) {
    return state.equals(KeyState.PURGED)
        ? before.hasValue() || (before.fingerprint() == 0 && !isLog)
        : state.fingerprint() != before.fingerprint();
  }

  private void planLetters(AppendLog log, List<Letter> letters) {
    long weight = 0;
    for (Letter letter : letters) {
      Dot dot = letter.dot();
      if (dot == null || !letter.isDue(definition)) {
        continue;
      }
      AppendLog.Entry entry = log.entryOf(dot);
      if (letter.isDiscarded(definition)) {
        resolve(letter, dot);
      } else if (entry != null) {
        weight += entry.payload().weight();
        if (!events.isEmpty() && (events.size() == limits.events() || weight > limits.weight())) {
          return;
        }
        events.add(new Event.Added(key, ids.ofEntry(dot), new LogProgress.Item(dot, entry)));
        isRetry = true;
        resolve(letter, dot);
      } else if (log.context().contains(dot) || before.equals(Receipt.NONE)) {
        // Otherwise the entry may not have reached this node yet.
        trimmed++;
        resolve(letter, dot);
      }
    }
  }

  private void resolve(Letter letter, Dot dot) {
    resolved.add(letter);
    after = after.with(after.log().release(dot));
  }

  private void planEntries(AppendLog log) {
    if (!isLog || !limits.isSelected()) {
      return;
    }
    LogProgress.Step step =
        before.log().read(log, limits.events(), limits.weight(), limits.skippedGaps());
    step.items().forEach(item -> events.add(new Event.Added(key, ids.ofEntry(item.dot()), item)));
    after = after.with(step.next());
    trimmed = step.trimmed();
    remaining = step.remaining();
    hasMore = step.hasMore();
    gaps = step.gaps();
  }

  /** Returns true if {@link #reject} would not add to the number of dead letters. */
  boolean replacesLetter() {
    return !resolved.isEmpty();
  }

  /** Makes the only event a dead letter. Its entry stays in the log. */
  void reject(String error) {
    Event event = events.remove(0);
    DeadLetter.Builder details = DeadLetter.newBuilder()
        .setEventId(event.id())
        .setObjectId(key.objectId())
        .setName(key.name())
        .setError(error)
        .setFailedMs(limits.timeMs());
    Dot dot = null;
    if (event instanceof Event.Added added) {
      dot = added.item().dot();
      details.setEntry(added.item().entry().id().toString());
      after = after.with(after.log().keep(dot));
    }
    after = after.withoutContent();
    rejected.add(new Letter(details.build(), dot, definition.getVersion()));
  }

  /** Adds the result to a write, because the events were delivered. */
  void addTo(Ledger.Write write) {
    if (!after.equals(before)) {
      write.receipts.add(new Ledger.Entry(key, before, after));
    }
    write.resolved.addAll(resolved);
    write.rejected.addAll(rejected);
    write.delivered += events.size();
    write.trimmed += trimmed;
  }

  /** Returns the progress after the events, if the trigger then has entries to consume. */
  Optional<LogProgress> consumable() {
    return consumes ? Optional.of(after.log()) : Optional.empty();
  }
}
