package io.miso.node.membership.rejoin;

import io.miso.crdt.Crdt;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * Decides what happens to the states of a node that was removed from the cluster. Performs no I/O.
 * It asks the holders of each object. A CRDT that a holder has is joined. A CRDT that none has is
 * exported, because it may have been deleted. A tombstone that none has is dropped.
 */
public final class Return {

  /** The actions that the owner performs, called in order while an input is handled. */
  public interface Effects {

    /** Asks all holders of an object, then calls {@link #answered}. */
    void ask(ObjectKey object);

    /** Joins a state into the node's current state, then calls {@link #joined}. */
    void join(CrdtKey key, Crdt<?> state);

    /** Writes a file, then calls {@link #exported} or {@link #notExported}. */
    void export(Map<CrdtKey, Crdt<?>> states);

    /** Schedules a call of {@link #again}. */
    void tryLater();

    /** Reports that the recovery is complete. */
    void over(Outcome outcome);
  }

  /**
   * The result of a recovery.
   *
   * @param unreached the largest number of unreachable holders of any one object
   */
  public record Outcome(int joined, int exported, int unreached) {}

  /** The maximum number of concurrent fetches. More would delay the functions' own requests. */
  private static final int AT_ONCE = 8;

  private final Effects effects;
  private final Map<ObjectKey, Map<CrdtKey, Crdt<?>>> waiting = new LinkedHashMap<>();
  private final Map<ObjectKey, Map<CrdtKey, Crdt<?>>> asked = new LinkedHashMap<>();
  private final Map<CrdtKey, Crdt<?>> joining = new HashMap<>();
  private final Map<CrdtKey, Crdt<?>> alone = new LinkedHashMap<>();
  private int joined;
  private int unreached;
  private boolean exporting;
  private boolean over;

  public Return(Map<CrdtKey, Crdt<?>> held, Effects effects) {
    this.effects = effects;
    held.forEach((key, state) ->
        waiting.computeIfAbsent(key.object(), object -> new LinkedHashMap<>()).put(key, state));
  }

  /** Starts asking the holders. */
  public void begin() {
    next();
  }

  /**
   * Continues after the holders of an object have responded and their states are joined.
   *
   * @param notReached the number of unreachable holders
   * @param mayJoin whether joining a state cannot bring back deleted data
   */
  public void answered(ObjectKey object, int notReached, BiPredicate<CrdtKey, Crdt<?>> mayJoin) {
    Map<CrdtKey, Crdt<?>> states = asked.remove(object);
    if (states == null) {
      return;
    }
    unreached = Math.max(unreached, notReached);
    states.forEach((key, state) -> {
      if (mayJoin.test(key, state)) {
        joining.put(key, state);
        effects.join(key, state);
      } else {
        leave(key, state);
      }
    });
    next();
  }

  /** Records that a state was joined. */
  public void joined(CrdtKey key) {
    if (joining.remove(key) != null) {
      joined++;
      next();
    }
  }

  public void exported() {
    end();
  }

  /** Keeps the states and schedules a retry, because the file could not be written. */
  public void notExported() {
    exporting = false;
    effects.tryLater();
  }

  public void again() {
    next();
  }

  /** Exports every state that is not yet known to be joined, because the node is leaving. */
  public void leaving() {
    waiting.values().forEach(states -> states.forEach(this::leave));
    waiting.clear();
    asked.values().forEach(states -> states.forEach(this::leave));
    asked.clear();
    joining.forEach(this::leave);
    joining.clear();
    next();
  }

  private void leave(CrdtKey key, Crdt<?> state) {
    if (state.isLive()) {
      alone.put(key, state);
    }
  }

  private void next() {
    Iterator<Map.Entry<ObjectKey, Map<CrdtKey, Crdt<?>>>> objects =
        waiting.entrySet().iterator();
    while (objects.hasNext() && asked.size() < AT_ONCE) {
      Map.Entry<ObjectKey, Map<CrdtKey, Crdt<?>>> object = objects.next();
      objects.remove();
      asked.put(object.getKey(), object.getValue());
      effects.ask(object.getKey());
    }
    if (!waiting.isEmpty() || !asked.isEmpty() || !joining.isEmpty() || exporting || over) {
      return;
    }
    if (alone.isEmpty()) {
      end();
    } else {
      exporting = true;
      effects.export(alone);
    }
  }

  private void end() {
    over = true;
    effects.over(new Outcome(joined, alone.size(), unreached));
  }
}
