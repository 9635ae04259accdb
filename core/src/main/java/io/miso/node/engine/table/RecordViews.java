package io.miso.node.engine.table;

import io.miso.node.engine.replica.Published;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Parses records for one shard. It caches the last result, because one operation looks at its replica many times. Thread-safe. */
public final class RecordViews {
  private final AtomicReference<@Nullable Published> last = new AtomicReference<>();

  Published of(byte[] record) {
    Published view = last.getAcquire();
    if (view == null || !view.isViewOf(record)) {
      view = ReplicaRecord.published(record);
      last.setRelease(view);
    }
    return view;
  }
}
