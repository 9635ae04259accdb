package io.miso.sdk;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A JSON value, usually a record, whose fields merge.
 *
 * <pre>{@code
 * Document<Device> device = object.getDocument("state", JacksonElements.of(Device.class));
 * device.update(d -> new Device(d.site(), false, d.restarts(), d.alarms())); // writes only /online
 * device.increment("/restarts", 1);
 * device.append("/alarms", new Alarm("overheated"));
 * }</pre>
 *
 * <p>Concurrent writes of different fields both stay, and of the same field the later one. Increments add up, and all insertions into an array stay. An
 * edit is dropped if another node concurrently deletes or replaces a value around it, so a reader never gets a part of a record.
 *
 * <p>A <em>path</em> is a JSON pointer (RFC 6901), such as {@code /alarms/0/text}. A write to a path fails with {@link MisoException.InvalidRequest} if
 * the document or the value around the path is missing, or has another kind. A <em>part</em> is null, a string, a number, a boolean, a list, a map or an
 * {@link Element}. If the document's type comes from Jackson, it can be any object that the same mapper can write.
 *
 * @param <T> the type of the whole value
 */
public interface Document<T>
    extends Watchable<Optional<T>>, Expiring, Renewable<Optional<T>>, Conditional<Optional<T>> {

  /** An update calls its function at most this many times. */
  int MAX_UPDATE_ATTEMPTS = 100;

  /** Returns the value on this node; empty if the document was never written, was deleted or has expired. */
  Optional<T> get();

  /** Asynchronous version of {@link #get()}. */
  CompletionStage<Optional<T>> getAsync();

  /** Returns the part at a path; empty if it is missing or null. */
  <V> Optional<V> get(String path, ElementType<V> type);

  /** Asynchronous version of {@link #get(String, ElementType)}. */
  <V> CompletionStage<Optional<V>> getAsync(String path, ElementType<V> type);

  /**
   * Creates or replaces the document. That removes the fields that the value lacks, and drops concurrent edits; {@link #update} does neither.
   *
   * @throws MisoException.LimitExceeded if the document would be too large or too deep
   */
  void set(T value);

  /** Asynchronous version of {@link #set(Object)}. */
  CompletionStage<@Nullable Void> setAsync(T value);

  /** Creates the document if this node does not have it. The fields lose against every concurrent assignment, even an earlier one. */
  void setDefault(T value);

  /** Asynchronous version of {@link #setDefault(Object)}. */
  CompletionStage<@Nullable Void> setDefaultAsync(T value);

  /**
   * Reads the document, and writes the fields that a function changes. Fields that {@code T} lacks stay. A changed number is an assignment, so use
   * {@link #increment} to count on several nodes.
   *
   * <p>If the document changes on this node in between, the function runs again, so it must have no side effects. Without a primary, another node can
   * change the document concurrently, and the changes merge. A batch cannot contain an update.
   *
   * @return the function's result; empty if the document does not exist, in which case nothing is written
   * @throws MisoException.ConditionFailed after {@link #MAX_UPDATE_ATTEMPTS}; nothing was written
   */
  Optional<T> update(UnaryOperator<T> change);

  /** Asynchronous version of {@link #update(UnaryOperator)}. The function may run on a thread of the SDK, and must not block. */
  CompletionStage<Optional<T>> updateAsync(UnaryOperator<T> change);

  /** Like {@link #update(UnaryOperator)}, but creates a missing document from an initial value, as {@link #setDefault(Object)} does. */
  T update(T initial, UnaryOperator<T> change);

  /** Asynchronous version of {@link #update(Object, UnaryOperator)}. The function may run on a thread of the SDK, and must not block. */
  CompletionStage<T> updateAsync(T initial, UnaryOperator<T> change);

  /** Creates or replaces a field, or replaces an element of an array. */
  void set(String path, @Nullable Object part);

  /** Asynchronous version of {@link #set(String, Object)}. */
  CompletionStage<@Nullable Void> setAsync(String path, @Nullable Object part);

  /** Creates a field if this node does not have it, not even as null. It loses against every concurrent assignment, even an earlier one. */
  default void setDefault(String path, @Nullable Object part) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Asynchronous version of {@link #setDefault(String, Object)}. */
  default CompletionStage<@Nullable Void> setDefaultAsync(String path, @Nullable Object part) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Removes a field or an element of an array, if it exists. */
  void remove(String path);

  /** Asynchronous version of {@link #remove}. */
  CompletionStage<@Nullable Void> removeAsync(String path);

  /**
   * Adds to a number. A missing or null field counts as 0.
   *
   * @return the new number on this node, as {@link ElementType#NUMBER} reads it
   * @throws MisoException.OutOfRange if the sum does not fit into 64 bits
   */
  Number increment(String path, Number amount);

  /** Asynchronous version of {@link #increment}. */
  CompletionStage<Number> incrementAsync(String path, Number amount);

  /** Adds an element at the end of the array at a path. A missing or null field counts as an empty array. */
  void append(String path, @Nullable Object part);

  /** Asynchronous version of {@link #append}. */
  CompletionStage<@Nullable Void> appendAsync(String path, @Nullable Object part);

  /**
   * Inserts an element into the array at a path.
   *
   * @param index from 0 to the length of the array
   */
  void insert(String path, int index, @Nullable Object part);

  /** Asynchronous version of {@link #insert}. */
  CompletionStage<@Nullable Void> insertAsync(String path, int index, @Nullable Object part);
}
