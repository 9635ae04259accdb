package io.miso.sdk.remote.session;

import io.miso.grpc.session.v1.Change;
import io.miso.grpc.session.v1.CrdtType;
import io.miso.grpc.session.v1.Item;
import io.miso.grpc.session.v1.KnownEntries;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The last page of each log in a watch. The node omits their entries from the next page. */
final class LogPages {
  private final Map<String, List<Item>> pages = new HashMap<>();

  /** Returns a change with its omitted entries. */
  Change completed(Change change) {
    if (change.getType() != CrdtType.APPEND_LOG) {
      return change;
    }
    if (!change.getValue().hasItems()) {
      pages.remove(change.getName());
      return change;
    }
    List<Item> before = pages.getOrDefault(change.getName(), List.of());
    List<Item> items = new ArrayList<>(change.getValue().getItems().getItemsList());
    for (KnownEntries run : change.getKnownList()) {
      items.addAll(run.getAt(), before.subList(run.getStart(), run.getStart() + run.getCount()));
    }
    pages.put(change.getName(), items);
    Change.Builder whole = change.toBuilder().clearKnown();
    whole.getValueBuilder().getItemsBuilder().clearItems().addAllItems(items);
    return whole.build();
  }

  void clear() {
    pages.clear();
  }
}
