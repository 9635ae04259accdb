package io.miso.node.engine.table;

/** The condition of the stored pages of a replica in memory. */
public enum Damage {
  NONE,

  /** A page may be lost. Requests are refused until the repair. Peers may still get the state, as far as it can be read. */
  SUSPECTED,

  /** Dots are lost. As for a damaged checkpoint, only a peer's full state or a deletion ends this. */
  LOST
}
