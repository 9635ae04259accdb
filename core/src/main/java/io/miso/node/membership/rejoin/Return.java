package io.miso.node.membership.rejoin;

import io.miso.crdt.Crdt;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * What becomes of the states that a forgotten node held: pure. The holders of each object are asked; what one of them has is joined, what
 * nobody has is exported, since it may have been deleted. What a deletion left and nobody has is of no use any more.
 */
public final class Return {

  /** What follows from an input; called while it is handled, in order. */
  public interface Effects {

    /** Asks all holders of an object; ends with {@link #answered}. */
    void ask(ObjectKey object);

    /** Joins a state to what the node has now; ends with {@link #joined}. */
    void join(CrdtKey key, Crdt<?> state);

    /** Writes a file; ends with {@link #exported} or {@link #notExported}. */
    void export(Map<CrdtKey, Crdt<?>> states);

    /** Has {@link #again} called later. */
    void tryLater();

    /** Nothing is left to do. */
    void over(Outcome outcome);
  }

  /**
   * What became of the states.
   *
   * @param unreached the most holders of one object that could not be asked
   */
  public record Outcome(int joined, int exported, int unreached) {}

  /** Objects that are asked for at the same time: more would hold up what functions wait for. */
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

  /** Holders can be asked from now on. */
  public void begin() {
    next();
  }

  /**
   * The holders of an object answered, and what they sent is joined.
   *
   * @param notReached how many of them could not be asked
   * @param othersHave whether there is something of a CRDT here that came from another node
   */
  public void answered(ObjectKey object, int notReached, Predicate<CrdtKey> othersHave) {
    Map<CrdtKey, Crdt<?>> states = asked.remove(object);
    if (states == null) {
      return;
    }
    unreached = Math.max(unreached, notReached);
    states.forEach((key, state) -> {
      if (othersHave.test(key)) {
        joining.put(key, state);
        effects.join(key, state);
      } else {
        leave(key, state);
      }
    });
    next();
  }

  /** A state is joined. */
  public void joined(CrdtKey key) {
    if (joining.remove(key) != null) {
      joined++;
      next();
    }
  }

  public void exported() {
    end();
  }

  /** The file could not be written. What it was to hold stays here. */
  public void notExported() {
    exporting = false;
    effects.tryLater();
  }

  public void again() {
    next();
  }

  /** The node leaves: what nobody was asked about, or is not known to be joined, is exported as well. */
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
