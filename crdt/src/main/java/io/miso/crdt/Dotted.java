package io.miso.crdt;

import java.util.function.BiConsumer;

/**
 * A type whose content is a payload for each live dot.
 *
 * @param <W> the payload
 */
public sealed interface Dotted<W> permits CellBased, WritesCrdt, Document {
  /** Calls the action for each live dot and its payload, in dot order. */
  void forEachLive(BiConsumer<Dot, W> action);

  /** Returns the index of the stored elements or keys. */
  default KeyIndex keyIndex() {
    return ((LiveStore<?, ?>) ((CausalCrdt<?, ?>) this).store()).indexed();
  }
}
