package io.miso.node.operation;

import java.nio.ByteBuffer;

/** A session's id: 128 bits that no other session ever reuses. */
public record SessionId(long high, long low) {

  /**
   * Returns an id that is bound to its owner, so a node can verify the owner even after it has
   * discarded the session.
   *
   * @param random a value that is never reused
   */
  public static SessionId of(long random, String function, String owner) {
    // The names contain no line feed.
    String named = Long.toHexString(random) + "\n" + function + "\n" + owner;
    return new SessionId(random, ByteBuffer.wrap(ObjectKey.sha256(named)).getLong());
  }

  /** Returns whether this id was created for the function and owner. */
  public boolean isOf(String function, String owner) {
    return equals(of(high, function, owner));
  }

  /**
   * Returns the id under which the operations of this session's sequence are recorded, because their numbers
   * overlap with those of its requests. The twin of the twin is this id.
   */
  public SessionId twin() {
    return new SessionId(high, ~low);
  }
}
