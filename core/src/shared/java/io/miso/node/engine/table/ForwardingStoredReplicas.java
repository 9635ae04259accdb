package io.miso.node.engine.table;

import io.miso.node.engine.table.StoredReplicas.Digest;
import io.miso.node.engine.table.StoredReplicas.StoredObject;
import io.miso.node.engine.table.StoredReplicas.Totals;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Passes every call on, so that a test can observe or break one of them. */
public class ForwardingStoredReplicas implements StoredReplicas {
  private final StoredReplicas target;

  public ForwardingStoredReplicas(StoredReplicas target) {
    this.target = target;
  }

  @Override
  public Map<String, Totals> totals() {
    return target.totals();
  }

  @Override
  public boolean mayContain(ObjectKey object) {
    return target.mayContain(object);
  }

  @Override
  public boolean mayContain(ObjectKey object, String name) {
    return target.mayContain(object, name);
  }

  @Override
  public int count(ObjectKey object) {
    return target.count(object);
  }

  @Override
  public List<SavedCrdt> read(ObjectKey object, String name) {
    return target.read(object, name);
  }

  @Override
  public List<String> names(ObjectKey object, String from, int limit) {
    return target.names(object, from, limit);
  }

  @Override
  public List<StoredObject> objects(String function, String from, int limit) {
    return target.objects(function, from, limit);
  }

  @Override
  public void scanDigests(
      String function, long firstHash, long lastHash, Predicate<Digest> visitor) {
    target.scanDigests(function, firstHash, lastHash, visitor);
  }

  @Override
  public void scanDue(long fromMs, Predicate<Due> visitor) {
    target.scanDue(fromMs, visitor);
  }

  @Override
  public void checkpoint(List<? extends CrdtHandle> replicas, Runnable done) {
    target.checkpoint(replicas, done);
  }

  @Override
  public boolean release(CrdtHandle replica) {
    return target.release(replica);
  }

  @Override
  public List<CrdtKey> damaged(@Nullable CrdtKey after, int limit) {
    return target.damaged(after, limit);
  }

  @Override
  public void discard(CrdtKey key) {
    target.discard(key);
  }

  @Override
  public List<Numbered> numbers(ObjectKey object, String from, int limit) {
    return target.numbers(object, from, limit);
  }

  @Override
  public List<Numbered> tombstones(String function, @Nullable CrdtKey after, int limit) {
    return target.tombstones(function, after, limit);
  }

  @Override
  public Optional<CrdtKey> liveKey(ObjectKey object, String name, long timeMs) {
    return target.liveKey(object, name, timeMs);
  }

  @Override
  public LostPages lostPages() {
    return target.lostPages();
  }
}
