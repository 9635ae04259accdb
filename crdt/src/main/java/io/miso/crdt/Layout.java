package io.miso.crdt;

import java.util.List;

/** Defines the indexes of a type's {@link LiveTable}. The methods receive the live dots of one key, in dot order; there is at least one. */
interface Layout<W extends Write<W>> {
  /** Returns true if readers see the key at a time. */
  boolean isVisible(List<Live<W>> lives, long timeMs);

  /** Returns the key's rows in the secondary index. No other key has them, and none is a prefix of any other row. */
  List<byte[]> secondaryKeys(List<Live<W>> lives);

  /** Returns true if the type has a scan with a cursor, which needs a {@link HashOrder}. */
  boolean isScanned();
}
