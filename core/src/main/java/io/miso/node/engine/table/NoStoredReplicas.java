package io.miso.node.engine.table;

import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The stored replicas of a node without storage: there are none, and nothing can be evicted. */
final class NoStoredReplicas implements StoredReplicas {
  @Override
  public Map<String, Totals> totals() {
    return Map.of();
  }

  @Override
  public boolean mayContain(ObjectKey object) {
    return false;
  }

  @Override
  public boolean mayContain(ObjectKey object, String name) {
    return false;
  }

  @Override
  public int count(ObjectKey object) {
    return 0;
  }

  @Override
  public List<SavedCrdt> read(ObjectKey object, String name) {
    return List.of();
  }

  @Override
  public List<String> names(ObjectKey object, String from, int limit) {
    return List.of();
  }

  @Override
  public List<Numbered> numbers(ObjectKey object, String from, int limit) {
    return List.of();
  }

  @Override
  public List<Numbered> tombstones(String function, @Nullable CrdtKey after, int limit) {
    return List.of();
  }

  @Override
  public List<StoredObject> objects(String function, String from, int limit) {
    return List.of();
  }

  @Override
  public void scanDigests(
      String function, long firstHash, long lastHash, Predicate<Digest> visitor) {}

  @Override
  public void scanDue(long fromMs, Predicate<Due> visitor) {}

  @Override
  public void checkpoint(List<? extends CrdtHandle> replicas, Runnable done) {
    done.run();
  }

  @Override
  public boolean release(CrdtHandle replica) {
    return false;
  }

  @Override
  public List<CrdtKey> damaged(@Nullable CrdtKey after, int limit) {
    return List.of();
  }

  @Override
  public void discard(CrdtKey key) {}

  @Override
  public Optional<CrdtKey> liveKey(ObjectKey object, String name, long timeMs) {
    return Optional.empty();
  }

  @Override
  public LostPages lostPages() {
    return LostPages.NONE;
  }
}
