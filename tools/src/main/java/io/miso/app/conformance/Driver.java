package io.miso.app.conformance;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Runs commands with the SDK under test, as one instance of a function. */
interface Driver {
  /** Either the value, which may be null, or the error. */
  record Answer(@Nullable Object value, @Nullable Map<?, ?> error) {}

  /** The first line, with which a driver describes itself once it is ready. */
  record Greeting(
      String driver, Set<String> supports, @Nullable String node) {}

  default Answer ask(Map<String, Object> command) {
    tell(command);
    return answer();
  }

  void tell(Map<String, Object> command);

  /** Returns the response to the last command. */
  Answer answer();

  /**
   * Returns the last value that a watch reported for each name, or null until its initial values
   * are complete.
   */
  @Nullable
  Map<String, @Nullable Object> told(long watch);

  /** Thrown if a driver violates the protocol or has exited. Its scenario fails. */
  final class DriverFault extends RuntimeException {
    private static final long serialVersionUID = 1;

    DriverFault(String message) {
      super(message);
    }

    DriverFault(String message, Throwable cause) {
      super(message, cause);
    }
  }
}
