package io.miso.node.storage;

import io.miso.node.storage.store.Batch;
import java.util.ArrayList;
import java.util.List;

/**
 * A batch, and the changes in memory that follow once it is on disk. A failed write may still have
 * taken effect, so the same batch is written again before any other.
 */
final class PendingWrite {
  final Batch batch = new Batch();

  private final List<Runnable> effects = new ArrayList<>();

  void whenWritten(Runnable effect) {
    effects.add(effect);
  }

  void written() {
    effects.forEach(Runnable::run);
  }
}
