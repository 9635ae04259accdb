package io.miso.node.engine.debounce;

import io.miso.node.engine.debounce.Debounce.Delta;
import io.miso.node.operation.CrdtKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The CRDTs of one object that batches changed since the last bundle: what is pending of them leaves in one go. Once one of them has to send, all
 * do.
 */
public final class Together {
  private final Consumer<Map<CrdtKey, Delta>> publish;
  private final BiConsumer<CrdtKey, Bundle> ask;
  private final Set<CrdtKey> changed = new LinkedHashSet<>();
  private @Nullable Bundle last;

  /**
   * Nothing is pending.
   *
   * @param publish hands deltas to the peers that run the function
   * @param ask has a copy hand over what is pending of it: {@link Debounce#joinIn}
   */
  public Together(Consumer<Map<CrdtKey, Delta>> publish, BiConsumer<CrdtKey, Bundle> ask) {
    this.publish = publish;
    this.ask = ask;
  }

  /** They are asked for their votes on one batch. */
  public void add(Collection<CrdtKey> voting) {
    changed.addAll(voting);
  }

  /** The copy is no more, and had nothing pending. */
  public void remove(CrdtKey copy) {
    changed.remove(copy);
  }

  /**
   * One of them has to send.
   *
   * @param left run once its changes, and those before them, have left
   */
  public void leave(CrdtKey asking, Runnable left) {
    changed.add(asking);
    List<CrdtKey> leaving = new ArrayList<>(changed);
    changed.clear();
    Bundle bundle = new Bundle(leaving, last, publish);
    last = bundle;
    bundle.whenLeft(left);
    leaving.forEach(copy -> ask.accept(copy, bundle));
  }
}
