package io.miso.sdk;

import java.util.List;

/**
 * An index of {@link Documents}.
 *
 * @param fields as in {@link Documents#createIndex}
 * @param isReady false while this node builds the index, or catches up with a burst of changes; queries then do without it
 */
public record IndexInfo(List<String> fields, boolean isReady) {
  public IndexInfo {
    fields = List.copyOf(fields);
  }
}
