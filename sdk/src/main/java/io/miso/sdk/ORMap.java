package io.miso.sdk;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * An observed-remove map from keys to CRDTs. A value can have any type except
 * {@link BoundedCounter}, including another map. Get and use the values like the CRDTs of an
 * object:
 *
 * <pre>{@code
 * ORMap<String> cart = object.getORMap("cart");
 * cart.getPNCounter("milk").add(2);
 * cart.getORMap("addresses").getLWWRegister("home").assign("Main Street 1");
 * }</pre>
 *
 * <p>A key is present while a value under it has content, so removing the last element of a set
 * also removes its key. Values of different types under the same key are independent. Removing a
 * key removes the writes that this node has seen. Concurrent writes on other nodes survive, as if
 * they had created the key.
 *
 * <p>Each method is one operation. To change several keys atomically, use a {@link Batch}.
 *
 * @param <K> the Java type of the keys
 */
public interface ORMap<K>
    extends Crdts<K>,
        Watchable<MapValue<K>>,
        Conditional<MapValue<K>>,
        Expiring,
        Renewable<MapValue<K>> {

  /** Removes the values of all types that this node has seen under the key, if there are any. */
  void remove(K key);

  /** Asynchronous version of {@link #remove}. */
  CompletionStage<@Nullable Void> removeAsync(K key);

  /** Returns true if a value under the key has content on this node. */
  boolean contains(K key);

  /** Asynchronous version of {@link #contains}. */
  CompletionStage<Boolean> containsAsync(K key);

  /**
   * Returns a view of this map in which every write also sets the TTL of the value that it changes.
   * The map and its other values are not affected. A key that is not written for the TTL expires
   * and is purged later.
   * Only the values of a top-level map can have a TTL.
   *
   * <pre>{@code
   * object.getORMap("visits").withTtl(Duration.ofMinutes(1)).getPNCounter(address).add(1);
   * }</pre>
   *
   * @param ttl at least 1 ms, counted from the time that the node applies the write
   */
  default Crdts<K> withTtl(Duration ttl) {
    // Delegates to the older name, which existing implementations override.
    return lasting(ttl);
  }

  /** Alias of {@link #withTtl}. */
  default Crdts<K> lasting(Duration time) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Returns the number of keys on this node, without transferring the keys. */
  int size();

  /** Asynchronous version of {@link #size}. */
  CompletionStage<Integer> sizeAsync();

  /** Returns true if the map is empty on this node. */
  default boolean isEmpty() {
    return size() == 0;
  }

  /**
   * Returns the keys on this node as an unmodifiable set, in element order. This method also reads
   * the values, so it costs as much as {@link #getValue}; {@link #scanKeys} does not.
   *
   * @throws MisoException.WrongType if the map has a key of another type than {@code K}
   */
  Set<K> keys();

  /** Asynchronous version of {@link #keys}. */
  CompletionStage<Set<K>> keysAsync();

  /**
   * Returns a scan that reads the keys on this node page by page, without their values. Use it for
   * a large map or for a range of keys.
   */
  default Scan<K> scanKeys() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Returns a consistent snapshot of the whole map on this node. */
  MapValue<K> getValue();

  /** Asynchronous version of {@link #getValue}. */
  CompletionStage<MapValue<K>> getValueAsync();

  /**
   * Watches the map and reports only the changed and removed keys, from local and remote writes.
   * Each changed key comes with its complete value. The first notification reports all current keys
   * as changed, even if there are none. For a large map this is cheaper than {@link #watch}, which builds the whole value
   * at each change.
   *
   * <p>If the watcher is slower than the changes, they are coalesced.
   */
  default Watch watchChanges(Watcher<? super MapChange<K>> watcher) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }
}
