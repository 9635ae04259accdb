package io.miso.crdt;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A view of the dotless data in a map's fields: counters, and maps that contain counters. A
 * traversal costs O(fields).
 */
record FieldCounters(Fields all) {

  /** Returns the fields that have dotless data. */
  List<Field> fields() {
    List<Field> fields = new ArrayList<>();
    if (all.hasCounters()) {
      all.forEach((field, store) -> {
        if (store.hasCounters()) {
          fields.add(field);
        }
      });
    }
    return fields;
  }

  /** Returns the counters in the hash ranges for which the peer's digest differs or is missing. */
  Fields beyond(Summary peer) {
    Map<Summary.FieldRange, Boolean> same = new HashMap<>();
    Fields beyond = Fields.empty();
    for (Field field : fields()) {
      Summary.FieldRange range = peer.counters().rangeOf(field.hash());
      boolean known = range != null
          && same.computeIfAbsent(
              range, r -> all.countersDigest(r.first(), r.last()) == r.digest());
      if (!known) {
        beyond = beyond.with(field, alone(all.get(field)));
      }
    }
    return beyond;
  }

  /** Returns only the dotless data of a store. */
  private static Store<?> alone(Store<?> store) {
    if (store instanceof ExpiringField field) {
      Store<?> shared = ExpiringField.sharedPart(field);
      return field.withShared(shared.hasCounters() ? alone(shared) : shared.deleted());
    }
    if (!(store instanceof Fields inner)) {
      return store;
    }
    Fields counters = Fields.empty();
    for (Field field : new FieldCounters(inner).fields()) {
      counters = counters.with(field, alone(inner.get(field)));
    }
    return counters;
  }

  /** Splits the counters into valid stores of about the given weight. */
  List<Fields> parts(long partWeight) {
    List<Fields> parts = new ArrayList<>();
    Fields part = Fields.empty();
    for (Field field : fields()) {
      for (Store<?> piece : all.get(field).counterParts(partWeight)) {
        if (part.breadth() > 0
            && (part.weight() + field.weight() + piece.weight() > partWeight
                || part.find(field) != null)) {
          parts.add(part);
          part = Fields.empty();
        }
        part = part.with(field, piece);
      }
    }
    if (part.breadth() > 0) {
      parts.add(part);
    }
    return parts;
  }
}
