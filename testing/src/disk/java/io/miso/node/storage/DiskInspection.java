package io.miso.node.storage;

import io.miso.crdt.Crdt;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.storage.checkpoint.Checkpoint;
import io.miso.node.storage.checkpoint.Checkpoints;
import io.miso.node.storage.checkpoint.FunctionTotals;
import io.miso.node.storage.checkpoint.ObjectCount;
import io.miso.node.storage.checkpoint.TotalsLog;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.Metadata;
import io.miso.node.storage.format.Scans;
import io.miso.node.storage.format.StoredState;
import io.miso.node.storage.recovery.JournalReplay;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads what a node has stored on a disk, without changing it. */
final class DiskInspection {
  private final KeyValueStore store;
  private final Metadata metadata;
  private final Checkpoints checkpoints;

  DiskInspection(Disk disk) throws IOException {
    this(Migration.open(disk));
  }

  DiskInspection(KeyValueStore store) throws IOException {
    this.store = store;
    this.metadata = Metadata.read(store);
    this.checkpoints = new Checkpoints(store, metadata.node().getLife());
  }

  /** Returns the states of the present life, after the replay of the journal. */
  Map<CrdtKey, Crdt<?>> states() throws IOException {
    long life = metadata.node().getLife();
    Map<CrdtKey, Crdt<?>> states = checkpoints.loadAll();
    JournalReplay journal = JournalReplay.read(store, metadata.head());
    for (CrdtKey key : journal.keys(life)) {
      JournalReplay.Outcome outcome = journal.apply(life, key, checkpoints, checkpoints.find(key));
      if (outcome != null) {
        StoredState replayed = outcome.state();
        states.compute(key, (same, before) -> replayed == null ? null : replayed.state());
      }
    }
    return states;
  }

  /** Returns the replicas about which the index is wrong. If a count or a sum is wrong, these are all replicas of the function. */
  List<CrdtKey> notAsIndexed() throws IOException {
    List<Checkpoint> all = new ArrayList<>();
    checkpoints.forEach(all::add);
    Set<CrdtKey> wrong = new LinkedHashSet<>();
    Map<ByteBuffer, CrdtKey> listed = listedKeys();
    for (Checkpoint each : all) {
      byte[] catalogKey = checkpoints.catalogKey(each);
      byte[] listKey = checkpoints.listKey(each);
      if (listed.remove(ByteBuffer.wrap(catalogKey)) == null
          || !Arrays.equals(store.get(catalogKey), each.entry().encode())
          || (listKey != null && listed.remove(ByteBuffer.wrap(listKey)) == null)
          || !hasItsDigest(each)) {
        wrong.add(each.key());
      }
    }
    wrong.addAll(listed.values());
    Set<String> miscounted = miscountedFunctions(all);
    all.stream()
        .map(Checkpoint::key)
        .filter(key -> miscounted.contains(key.object().function()))
        .forEach(wrong::add);
    return List.copyOf(wrong);
  }

  private boolean hasItsDigest(Checkpoint checkpoint) throws IOException {
    return checkpoint.isDamaged()
        || StoredReplicas.digestOf(checkpoints.load(checkpoint).state())
            == checkpoint.entry().digest();
  }

  private Map<ByteBuffer, CrdtKey> listedKeys() throws IOException {
    Map<ByteBuffer, CrdtKey> listed = new LinkedHashMap<>();
    for (Keys.Family family : List.of(
        Keys.Family.DIGEST,
        Keys.Family.RESIDENT,
        Keys.Family.TOMBSTONE,
        Keys.Family.DAMAGED,
        Keys.Family.DUE)) {
      Scans.forEach(
          store,
          checkpoints.keys.all(family),
          (key, value) -> listed.put(
              ByteBuffer.wrap(key),
              family == Keys.Family.DUE ? Keys.dueOf(key).key() : Keys.replicaOf(key)));
    }
    return listed;
  }

  private Set<String> miscountedFunctions(List<Checkpoint> all) throws IOException {
    Map<String, FunctionTotals> expected = new HashMap<>();
    Map<ObjectKey, ObjectCount> counts = new HashMap<>();
    for (Checkpoint each : all) {
      ObjectKey object = each.key().object();
      FunctionTotals totals =
          expected.computeIfAbsent(object.function(), function -> new FunctionTotals());
      counts.putIfAbsent(object, ObjectCount.NONE);
      if (each.isIndexed()) {
        totals.addReplica(each, 1);
        int live =
            counts.merge(object, ObjectCount.of(each, 1), ObjectCount::plus).live();
        totals.addObjects(!each.isTombstone() && live == 1 ? 1 : 0);
      }
    }
    Set<String> wrong = new HashSet<>();
    for (Map.Entry<ObjectKey, ObjectCount> count : counts.entrySet()) {
      if (!checkpoints.count(count.getKey()).equals(count.getValue())) {
        wrong.add(count.getKey().function());
      }
    }
    Map<String, FunctionTotals> stored = TotalsLog.read(store, checkpoints.keys);
    expected.forEach((function, totals) -> {
      if (!totals
          .toTotals()
          .equals(stored.getOrDefault(function, new FunctionTotals()).toTotals())) {
        wrong.add(function);
      }
    });
    return wrong;
  }
}
