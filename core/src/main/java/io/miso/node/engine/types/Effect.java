package io.miso.node.engine.types;

/** What an update does to a state, as far as the engine must know before it applies the update. */
enum Effect {
  /** Writes content. */
  WRITE(true, true),
  /** Removes content by writing a marker, as in an RWSet. */
  WRITE_REMOVAL(true, false),
  /** Removes observed writes and adds none. */
  REMOVE(false, false),
  /** Sets the expiry time of existing content. */
  SET_EXPIRY(false, true);

  private final boolean writes;
  private final boolean needsHeadroom;

  Effect(boolean writes, boolean needsHeadroom) {
    this.writes = writes;
    this.needsHeadroom = needsHeadroom;
  }

  /** Returns true if the update needs a replica id and can create the CRDT. */
  boolean writes() {
    return writes;
  }

  /** Returns true if a full heap refuses the update when it enlarges the state. Removals pass, or a full node could not be emptied. */
  boolean needsHeadroom() {
    return needsHeadroom;
  }
}
