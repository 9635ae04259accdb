package io.miso.node.operation;

import java.util.List;

/**
 * An index on the documents of one name.
 *
 * @param isReady false while the node builds the index, or catches up with a burst of changes
 */
public record IndexStatus(List<SortField> fields, boolean isReady) {
  public IndexStatus {
    fields = List.copyOf(fields);
  }
}
