package io.miso.node.runtime;

/**
 * Runs the actors of one dispatcher, one at a time. While the loop is idle, another thread may
 * borrow it and use the state of those actors directly, which saves two thread hand-offs.
 */
public interface EventLoop {
  /** A loop that cannot be borrowed. */
  EventLoop EXCLUSIVE = new EventLoop() {
    @Override
    public boolean tryEnter() {
      return false;
    }

    @Override
    public void exit() {
      throw new IllegalStateException("the loop was not entered");
    }
  };

  /**
   * Borrows the loop without blocking. Returns false if it is busy, or if the calling thread is
   * already inside it. After true, none of the loop's actors runs until {@link #exit}.
   */
  boolean tryEnter();

  void exit();
}
