package io.miso.node.operation;

import java.util.List;
import java.util.Optional;

/**
 * One page of the ids of a function's objects.
 *
 * @param objectIds in the order of their code points; a page can be short, or empty, even if it is not the last
 * @param next the cursor for the next page, which may turn out to be empty; absent on the last page
 */
public record ObjectPage(List<String> objectIds, Optional<String> next) {
  public ObjectPage {
    objectIds = List.copyOf(objectIds);
  }
}
