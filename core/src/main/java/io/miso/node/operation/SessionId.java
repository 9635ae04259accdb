package io.miso.node.operation;

import java.nio.ByteBuffer;

/** 128 bits that name a session and are never used again by another. */
public record SessionId(long high, long low) {

  /**
   * The id of a session that belongs to somebody, which a node can tell that has forgotten the session.
   *
   * @param random each once
   */
  public static SessionId of(long random, String function, String owner) {
    // Of the names none has a line feed.
    String named = Long.toHexString(random) + "\n" + function + "\n" + owner;
    return new SessionId(random, ByteBuffer.wrap(ObjectKey.sha256(named)).getLong());
  }

  /** Whether it was made for them. */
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
