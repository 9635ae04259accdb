package io.miso.node.simulation.core;

import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.SavedCrdt;
import io.miso.node.operation.Outcome.Refused;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Durability as it is, for one in which a part is watched or wrong. */
class ForwardingDurability implements Durability {
  private final Durability sound;

  ForwardingDurability(Durability sound) {
    this.sound = sound;
  }

  /** Counts the copies that leave memory, and those of them that come back. */
  static Durability counting(Durability sound, RunReport report) {
    Set<Long> aside = new HashSet<>();
    return new ForwardingDurability(sound) {
      @Override
      public long leave(CrdtHandle handle) {
        long place = super.leave(handle);
        if (place != 0) {
          aside.add(place);
          report.putAside++;
        }
        return place;
      }

      @Override
      public @Nullable SavedCrdt read(long place) {
        SavedCrdt saved = super.read(place);
        return saved == null
            ? null
            : new SavedCrdt(saved.key(), saved.state(), saved.replica(), saved.sessions(), copy -> {
              report.cameBack += aside.remove(place) ? 1 : 0;
              saved.loaded().accept(copy);
            });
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
  public void changed(CrdtHandle handle) {
    sound.changed(handle);
  }

  @Override
  public int unsaved() {
    return sound.unsaved();
  }

  @Override
  public void dropped(CrdtHandle handle) {
    sound.dropped(handle);
  }

  @Override
  public long leave(CrdtHandle handle) {
    return sound.leave(handle);
  }

  @Override
  public @Nullable SavedCrdt read(long place) {
    return sound.read(place);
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
  public long lastStamp() {
    return sound.lastStamp();
  }

  @Override
  public long reserve(long stamp) {
    return sound.reserve(stamp);
  }
}
