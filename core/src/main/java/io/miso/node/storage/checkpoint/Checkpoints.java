package io.miso.node.storage.checkpoint;

import io.miso.crdt.Crdt;
import io.miso.crdt.Deadlines;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.ReplicaCodec;
import io.miso.node.storage.format.Scans;
import io.miso.node.storage.format.StoredState;
import io.miso.node.storage.pages.PageRoot;
import io.miso.node.storage.pages.PageStore;
import io.miso.node.storage.space.Headroom;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.DamageException;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The checkpoints of one life. Any thread reads them; a {@link CheckpointBatch} changes them. */
public final class Checkpoints {

  /** Receives checkpoints. */
  public interface Visitor {
    void visit(Checkpoint checkpoint) throws IOException;
  }

  public final KeyValueStore store;
  public final Keys keys;
  public final TotalsLog totals;
  public final PageStore pages;
  public final Headroom headroom;

  public Checkpoints(KeyValueStore store, long life) {
    this(store, life, Headroom.UNLIMITED);
  }

  public Checkpoints(KeyValueStore store, long life, Headroom headroom) {
    this.headroom = headroom;
    this.store = store;
    this.keys = new Keys(life);
    this.totals = new TotalsLog(store, keys);
    this.pages = new PageStore(store, keys, this::rootOf, headroom);
  }

  private @Nullable PageRoot rootOf(CrdtKey key) throws IOException {
    Checkpoint checkpoint = find(key);
    return checkpoint == null ? null : checkpoint.parts().pages();
  }

  /** Returns the checkpoints of all types under a name. */
  public List<Checkpoint> ofName(Keys.Name name) throws IOException {
    byte[] value = store.get(keys.state(name.object(), name.name()));
    return value == null ? List.of() : Checkpoint.decode(name, value);
  }

  /** Is cheaper than {@link #ofName} for a name that is new. */
  boolean mayHave(Keys.Name name) {
    return store.mayContain(keys.state(name.object(), name.name()));
  }

  public @Nullable Checkpoint find(CrdtKey key) throws IOException {
    return Checkpoint.find(ofName(Keys.Name.of(key)), key.type());
  }

  /**
   * Decodes a checkpoint that is not damaged.
   *
   * @throws DamageException if a part is missing, which also happens if the checkpoint has just been replaced
   */
  public StoredState load(Checkpoint checkpoint) throws IOException {
    ReplicaCodec.Body body = new ReplicaCodec()
        .read(checkpoint.body().newCodedInput(), checkpoint.key().type());
    Crdt<?> state = body.state() == null ? null : body.state().get();
    for (long position : checkpoint.parts().positions()) {
      Crdt<?> part = part(checkpoint.key(), position);
      state = state == null ? part : Crdt.join(state, part);
    }
    PageRoot root = checkpoint.parts().pages();
    if (root != null) {
      state = pages.of(checkpoint.key()).open(Objects.requireNonNull(state), root);
    }
    return new StoredState(Objects.requireNonNull(state), body.writer(), body.sessions());
  }

  Crdt<?> part(CrdtKey key, long position) throws IOException {
    byte[] part = store.get(keys.part(key, position));
    if (part == null) {
      throw new DamageException("a part of " + key + " is missing", null);
    }
    return ReplicaCodec.decodePart(part, key.type());
  }

  public ObjectCount count(ObjectKey object) throws IOException {
    byte[] value = store.get(keys.object(object));
    return value == null ? ObjectCount.NONE : ObjectCount.decode(value);
  }

  public void putCount(ObjectKey object, ObjectCount count, Batch batch) {
    if (count.equals(ObjectCount.NONE)) {
      batch.delete(keys.object(object));
    } else {
      batch.put(keys.object(object), count.encode());
    }
  }

  /** Adds the checkpoints of a name to a batch, without their index entries. */
  public void putName(Keys.Name name, List<Checkpoint> ofName, Batch batch) {
    byte[] key = keys.state(name.object(), name.name());
    if (ofName.isEmpty()) {
      batch.delete(key);
    } else {
      batch.put(key, Checkpoint.encode(ofName));
    }
  }

  public byte[] catalogKey(Checkpoint checkpoint) {
    return switch (checkpoint.status()) {
      case INDEXED, DAMAGED -> keys.digest(checkpoint.key());
      case RESIDENT -> keys.resident(checkpoint.key());
      case TOMBSTONE -> keys.tombstone(checkpoint.key());
    };
  }

  /** Returns the key that lists a checkpoint as damaged or as expiring; null if it is neither. */
  public byte @Nullable [] listKey(Checkpoint checkpoint) {
    if (checkpoint.isDamaged()) {
      return keys.damaged(checkpoint.key());
    }
    long dueMs = checkpoint.entry().dueMs();
    return checkpoint.status() == Checkpoint.Status.INDEXED && dueMs != Deadlines.NEVER
        ? keys.due(checkpoint.key(), dueMs)
        : null;
  }

  /** Visits all checkpoints, grouped by function and object. */
  public void forEach(Visitor visitor) throws IOException {
    Scans.forEach(store, keys.all(Keys.Family.STATE), (key, value) -> {
      for (Checkpoint each : Checkpoint.decode(Keys.nameOf(key), value)) {
        visitor.visit(each);
      }
    });
  }

  /** Reads all states that are not damaged. */
  public Map<CrdtKey, Crdt<?>> loadAll() throws IOException {
    Map<CrdtKey, Crdt<?>> states = new LinkedHashMap<>();
    forEach(checkpoint -> {
      if (!checkpoint.isDamaged()) {
        states.put(checkpoint.key(), load(checkpoint).state());
      }
    });
    return states;
  }

  public void forEachResident(Visitor visitor) throws IOException {
    Scans.forEach(store, keys.all(Keys.Family.RESIDENT), (key, value) -> {
      Checkpoint checkpoint = find(Keys.replicaOf(key));
      if (checkpoint == null) {
        throw new DamageException("the state of " + Keys.replicaOf(key) + " is missing", null);
      }
      visitor.visit(checkpoint);
    });
  }

  /** Adds the removal of the whole life to a batch. */
  public void deleteAll(Batch batch) {
    for (Keys.Family family : Keys.Family.values()) {
      batch.deleteRange(keys.all(family));
    }
  }
}
