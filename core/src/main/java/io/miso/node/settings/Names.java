package io.miso.node.settings;

import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Validates the names of functions, objects, CRDTs and instances.
 *
 * @param mostBytes the maximum length in UTF-8 bytes
 */
public record Names(int mostBytes, LimitCounts limits) {
  private static final int MOST_BYTES_PER_CHAR = 3;

  /** Returns why a name is invalid, for example "must not be empty", or empty if it is valid. */
  public Optional<String> faultOf(String name) {
    if (name.isEmpty()) {
      return Optional.of("must not be empty");
    }
    if (name.length() > mostBytes / MOST_BYTES_PER_CHAR
        && name.getBytes(StandardCharsets.UTF_8).length > mostBytes) {
      return Optional.of(
          "has more than " + mostBytes + " bytes of UTF-8 " + limits.refusedBy(Limit.NAME_BYTES));
    }
    return Optional.empty();
  }
}
