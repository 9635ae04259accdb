package io.miso.sdk.remote.session;

import io.miso.grpc.session.v1.Entry;
import io.miso.grpc.session.v1.Field;
import io.miso.grpc.session.v1.MapContent;
import io.miso.grpc.session.v1.Result;
import java.util.ArrayList;
import java.util.List;

/** Reassembles a large value from its parts, between which other results may arrive. */
final class Parts {

  private final List<Result> parts = new ArrayList<>();

  void add(Result part) {
    parts.add(part);
  }

  void clear() {
    parts.clear();
  }

  boolean isEmpty() {
    return parts.isEmpty();
  }

  /** Adds the last part, returns the whole value, and clears the buffer. */
  Result joined(Result last) {
    parts.add(last);
    Result whole = join(parts);
    parts.clear();
    return whole;
  }

  private static Result join(List<Result> parts) {
    if (parts.size() == 1) {
      return parts.get(0);
    }
    Result.Builder whole = Result.newBuilder();
    // Concatenates elements and entries. A refusal replaces the other parts.
    parts.forEach(whole::mergeFrom);
    return whole.hasMap() ? whole.setMap(joined(whole.getMap())).build() : whole.build();
  }

  /** Merges consecutive entries of the same field. */
  private static MapContent joined(MapContent told) {
    MapContent.Builder all = MapContent.newBuilder();
    List<Result> values = new ArrayList<>();
    for (int i = 0; i < told.getEntriesCount(); i++) {
      Field field = told.getEntries(i).getField();
      values.add(told.getEntries(i).getValue());
      if (i + 1 == told.getEntriesCount() || !told.getEntries(i + 1).getField().equals(field)) {
        all.addEntries(Entry.newBuilder().setField(field).setValue(join(values)));
        values.clear();
      }
    }
    return all.build();
  }
}
