package io.miso.sdk;

/**
 * An active subscription to changes. It lasts until it is closed, its {@link Miso} is closed, or
 * {@link Watcher#ended} is called.
 */
public interface Watch extends AutoCloseable {

  /**
   * Cancels the watch. A notification that is already in progress may still complete, but no
   * further one starts. Has no effect if the watch is already closed or has ended.
   */
  @Override
  void close();
}
