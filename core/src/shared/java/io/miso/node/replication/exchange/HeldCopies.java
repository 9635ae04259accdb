package io.miso.node.replication.exchange;

import io.miso.crdt.Crdt;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.engine.table.LastNumbers;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Copies that a test makes up, in the order in which it put them. */
public final class HeldCopies implements Copies {
  private final Map<CrdtKey, Copy> copies = new LinkedHashMap<>();

  public void put(CrdtKey key, Crdt<?> state, boolean restored) {
    put(key, state, restored, 0);
  }

  public void put(CrdtKey key, Crdt<?> state, boolean restored, long quietAtMs) {
    Copy before = copies.get(key);
    long version = before == null ? 1 : before.latest().version() + 1;
    copies.put(
        key, new Copy(key, Published.of(state, restored, version, version, null, quietAtMs)));
  }

  /** Its first change, made here: nothing of it came from others. */
  public void written(CrdtKey key, Crdt<?> state) {
    copies.put(key, new Copy(key, Published.of(state, true, 1, 0, null, 0)));
  }

  public void remove(CrdtKey key) {
    copies.remove(key);
  }

  /** Makes a later local change. */
  public void changed(CrdtKey key, Crdt<?> state) {
    Published before = Objects.requireNonNull(copies.get(key)).latest();
    copies.put(
        key,
        new Copy(
            key, Published.of(state, true, before.version() + 1, before.joinedVersion(), null, 0)));
  }

  @Override
  public @Nullable Copy of(CrdtKey key) {
    return copies.get(key);
  }

  @Override
  public List<Copy> ofObject(ObjectKey object) {
    return copies.values().stream()
        .filter(copy -> copy.key().object().equals(object))
        .toList();
  }

  @Override
  public long count(String function) {
    return copies.keySet().stream()
        .filter(key -> key.object().function().equals(function))
        .count();
  }

  @Override
  public LastNumbers lastNumbers(String function) {
    return new LastNumbers();
  }

  @Override
  public boolean mayHaveChanged(CrdtKey key, long number) {
    return copies.containsKey(key);
  }

  @Override
  public ChangeCursor changes(String function, ChangeCursor.Selection selection, long nowMs) {
    throw new UnsupportedOperationException("a scan needs a table");
  }

  @Override
  public ChangeCursor changes(ObjectKey object, long above, long nowMs) {
    throw new UnsupportedOperationException("a scan needs a table");
  }

  @Override
  public Optional<ChangeCursor> evictedChanges(ObjectKey object, long above, long nowMs) {
    return Optional.empty();
  }
}
