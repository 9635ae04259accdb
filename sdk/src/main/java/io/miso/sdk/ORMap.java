package io.miso.sdk;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A map from keys to CRDTs of any type but {@link BoundedCounter}, maps among them. What is under a key is got as from an object, and used in
 * the same way:
 *
 * <pre>{@code
 * ORMap<String> cart = object.getORMap("cart");
 * cart.getPNCounter("milk").add(2);
 * cart.getORMap("addresses").getLWWRegister("home").assign("Main Street 1");
 * }</pre>
 *
 * <p>A key is in the map while something under it has content; an emptied set takes its key with it. Values of two types under one key are two
 * values that do not touch each other. Removing a key takes away what this node has seen under it; what others write there at the same time
 * survives, as if just created.
 *
 * <p>Each method is one operation. There is none that changes several keys.
 *
 * @param <K> what the keys are in Java
 */
public interface ORMap<K> extends Crdts<K>, Watchable<MapValue<K>>, Expiring {

  /** Removes what this node has seen under a key, of whatever type; changes nothing if there is nothing. */
  void remove(K key);

  /** {@link #remove} without waiting. */
  CompletionStage<@Nullable Void> removeAsync(K key);

  /** Whether something under the key has content on this node. */
  boolean contains(K key);

  /** {@link #contains} without waiting. */
  CompletionStage<Boolean> containsAsync(K key);

  /**
   * What is in this map, to be used in the same way; each change of it sets when it is over, and of that alone. So a key that nobody changes for that time is gone, and leaves nothing behind:
   *
   * <pre>{@code
   * object.getORMap("visits").lasting(Duration.ofMinutes(1)).getPNCounter(address).add(1);
   * }</pre>
   *
   * @param time from 1 ms on, from when the node applies the change
   */
  default Crdts<K> lasting(Duration time) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** How many keys the map has on this node; the keys are not sent. */
  int size();

  /** {@link #size} without waiting. */
  CompletionStage<Integer> sizeAsync();

  /** Whether the map has no key on this node. */
  default boolean isEmpty() {
    return size() == 0;
  }

  /**
   * The keys on this node, in the order of elements; unmodifiable. The values are read as well: this costs as much as {@link #getValue}.
   *
   * @throws MisoException.WrongType if it holds a key of another type than {@code K}
   */
  Set<K> keys();

  /** {@link #keys} without waiting. */
  CompletionStage<Set<K>> keysAsync();

  /** The keys on this node, read in parts and without the values: for large maps, and for some of their keys. */
  default Scan<K> scanKeys() {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** All that is in the map on this node, of one moment. */
  MapValue<K> getValue();

  /** {@link #getValue} without waiting. */
  CompletionStage<MapValue<K>> getValueAsync();

  /**
   * Tells what is in the map on this node, as changed, and from then on which keys change, each with all that is under it, and which are gone, whoever does it. For
   * large maps, of which {@link #watch} makes a value at each change. What follows faster than the watcher takes it is told as one change.
   */
  default Watch watchChanges(Watcher<? super MapChange<K>> watcher) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }
}
