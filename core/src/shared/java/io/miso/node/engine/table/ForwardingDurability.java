package io.miso.node.engine.table;

import io.miso.grpc.replication.v1.StoredVoter;
import io.miso.grpc.storage.v1.StoredPositions;
import io.miso.node.operation.Outcome.Refused;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Durability as it is, for one in which a part is watched or wrong. */
public class ForwardingDurability implements Durability {
  private final Durability sound;

  public ForwardingDurability(Durability sound) {
    this.sound = sound;
  }

  /** Returns the same storage with other checkpoints. */
  public static Durability withStored(Durability sound, StoredReplicas stored) {
    return new ForwardingDurability(sound) {
      @Override
      public StoredReplicas stored() {
        return stored;
      }
    };
  }

  @Override
  public boolean keeps() {
    return sound.keeps();
  }

  @Override
  public boolean isStrict() {
    return sound.isStrict();
  }

  @Override
  public void changed(QueuedChange change) {
    sound.changed(change);
  }

  @Override
  public int unsaved() {
    return sound.unsaved();
  }

  @Override
  public void addUnsavedBytes(long bytes) {
    sound.addUnsavedBytes(bytes);
  }

  @Override
  public long unsavedBytes() {
    return sound.unsavedBytes();
  }

  @Override
  public void dropped(CrdtHandle handle) {
    sound.dropped(handle);
  }

  @Override
  public StoredReplicas stored() {
    return sound.stored();
  }

  @Override
  public void whenSaved(Runnable action) {
    sound.whenSaved(action);
  }

  @Override
  public void whenSafe(Consumer<Boolean> action) {
    sound.whenSafe(action);
  }

  @Override
  public void atOnce(Runnable decision) {
    sound.atOnce(decision);
  }

  @Override
  public Optional<Refused> refusal() {
    return sound.refusal();
  }

  @Override
  public boolean isIncomplete() {
    return sound.isIncomplete();
  }

  @Override
  public void setComplete() {
    sound.setComplete();
  }

  @Override
  public long lastStamp() {
    return sound.lastStamp();
  }

  @Override
  public long reserve(long stamp) {
    return sound.reserve(stamp);
  }

  @Override
  public long lastNumber() {
    return sound.lastNumber();
  }

  @Override
  public StoredPositions positions() {
    return sound.positions();
  }

  @Override
  public void storePositions(Supplier<StoredPositions> source) {
    sound.storePositions(source);
  }

  @Override
  public StoredVoter voter() {
    return sound.voter();
  }

  @Override
  public void storeVoter(StoredVoter state) {
    sound.storeVoter(state);
  }

  @Override
  public OrderedCopies orderedCopies() {
    return sound.orderedCopies();
  }
}
