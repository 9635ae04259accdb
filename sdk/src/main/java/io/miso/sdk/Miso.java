package io.miso.sdk;

import java.time.Duration;

/**
 * The entry point of the SDK: a function's connection to its Stateful Objects.
 *
 * <pre>{@code
 * try (Miso miso = Miso.connect()) {
 *   PNCounter sum = miso.statefulObject().getPNCounter("sum");
 *   sum.add(5);
 *   long value = sum.getValue();
 * }
 * }</pre>
 *
 * <p><b>Consistency.</b> The local node applies each operation, and the operation sees every write
 * that this node acknowledged before. Nodes that run the same function replicate changes in the
 * background and are eventually consistent: nodes that have received the same changes hold the same
 * values. A call waits for other nodes only in these cases: {@link StatefulObject#sync}, a
 * {@link Delivery} report, a {@link BoundedCounter} that needs more rights, and the first use of a
 * CRDT on a node, which may fetch the state from peers.
 *
 * <p><b>Errors.</b> Blocking methods throw {@link MisoException}. The stages returned by
 * {@code ...Async} methods complete exceptionally with it.
 *
 * <p><b>Threads.</b> A {@code Miso} is thread-safe; open one per process and share it. A waiting
 * call holds no lock, so any number of virtual threads can wait. Stages complete on a thread of the
 * SDK or of the embedded node. With a daemon, that is the I/O thread that reads all responses. Run
 * callbacks that block or take long on your own executor, with {@code thenApplyAsync(...,
 * executor)}. Waiting for another response on the I/O thread throws {@link IllegalStateException}.
 *
 * <p>The interfaces in this package are not meant to be implemented by applications. Later releases
 * will add methods.
 */
public interface Miso extends AutoCloseable {

  /**
   * Connects to the daemon with the settings from the environment; see {@link MisoBuilder}.
   *
   * @throws MisoException.InvalidRequest if {@code MISO_FUNCTION_NAME} is missing or another
   *     variable is invalid
   * @throws MisoException.Unavailable if no node responds within the connect timeout
   */
  static Miso connect() {
    return builder().connect();
  }

  /** Returns a builder for settings that override the environment. */
  static MisoBuilder builder() {
    return new MisoBuilder();
  }

  /** Returns the name of the function that owns the objects. */
  String function();

  /**
   * Returns the function's default object, without sending a request. Its id is the SHA-256 hash of
   * the function name in lower-case hex.
   */
  StatefulObject statefulObject();

  /**
   * Returns the function's object with the given id, without sending a request. The first write to
   * one of its CRDTs creates the object.
   *
   * @param id any non-empty string
   * @throws MisoException.InvalidRequest if the id is empty or is not well-formed Unicode
   */
  StatefulObject statefulObject(String id);

  /**
   * Returns the ids of the function's objects that have content on this node, fetched page by page.
   *
   * @param prefix selects the ids that start with it; empty for all
   */
  default Paged<String> scanObjects(String prefix) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Returns the documents of one name in all objects of the function, for queries and indexes. Sends no request.
   *
   * @param type converts each document, as in {@link StatefulObject#getDocument}
   */
  default <T> Documents<T> documents(String name, ElementType<T> type) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Waits until the node has all data of this function that its reachable peers have, apart from the latest changes of a peer that has just restarted. A new instance can call this before it reports ready. Operations work
   * without it, but are slower while the node is catching up.
   *
   * @return false if the data has not arrived within the timeout
   * @throws MisoException.Unavailable if the embedded node stops, or the thread is interrupted
   */
  default boolean awaitData(Duration timeout) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /**
   * Closes the session with the daemon, which also ends this instance's registration. If this
   * instance started an embedded node, hands its data to a running peer and stops that node. Calls in flight have a short time to
   * complete.
   */
  @Override
  void close();
}
