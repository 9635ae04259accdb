package io.miso.sdk;

/**
 * A value whose changes can be watched.
 *
 * @param <V> the type of the value
 */
public interface Watchable<V> {

  /**
   * Notifies the watcher of the current value on this node, and then of every change, from local
   * and remote writes. If the watcher is slower than the changes, they are coalesced. A CRDT that
   * was never written or was deleted is reported with the value that a read returns.
   *
   * <p>There are no notifications while the SDK is disconnected. After a reconnect, the watcher is
   * notified if the value has changed.
   */
  Watch watch(Watcher<? super V> watcher);
}
