package io.miso.node.voting;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Linearizable registers that the voters of a site store. Thread-safe, and available on every node of the site.
 *
 * <p>A callback runs on any thread and at most once. It never runs if the request or its response is lost, so callers repeat their requests. A request
 * without a response may still take effect later.
 */
public interface Arbiter {

  /** The content of a register. */
  record Entry(long version, ByteString value) {
    /** The content of a register that was never set. */
    public static final Entry ABSENT = new Entry(0, ByteString.EMPTY);
  }

  /**
   * Stores the value with the next version, if the register has the expected version.
   *
   * @param current receives the committed entry after the operation, whether or not the value was stored
   */
  void compareAndSet(String key, long expectedVersion, ByteString value, Consumer<Entry> current);

  /** Reads an entry that was current at some time after this call. */
  void read(String key, Consumer<Entry> current);

  /** Returns why no decision is possible now, or nothing. */
  Optional<String> fault();
}
