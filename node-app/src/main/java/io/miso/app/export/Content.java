package io.miso.app.export;

import io.miso.sdk.Element;
import io.miso.sdk.binding.CrdtKind;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What a CRDT shows, in the form that its type has. */
public sealed interface Content {

  /** Of a counter. */
  record Count(long value) implements Content {}

  /** Of a flag. */
  record Flag(boolean on) implements Content {}

  /** Of a set, and of a register that keeps several values; in the order of the node or file. */
  record Elements(Set<Element> all) implements Content {}

  /** Of any other register. */
  record One(Optional<Element> element) implements Content {}

  /** Of a map. */
  record Entries(Map<Field, Content> all) implements Content {}

  /** Where a map keeps a value. */
  record Field(Element key, CrdtKind kind) {}

  /**
   * One CRDT of a file.
   *
   * @param line where it begins, from 1
   * @param object its id
   */
  record ExportedCrdt(
      long line,
      String function,
      String object,
      String name,
      CrdtKind kind,
      Content content,
      Expiry expiry) {
    /** Returns this CRDT without the fields that have expired at a time; empty if all of it has expired. */
    public Optional<ExportedCrdt> unexpiredAt(Instant now) {
      if (expiry.crdt().filter(time -> !time.isAfter(now)).isPresent()) {
        return Optional.empty();
      }
      if (expiry.fields().isEmpty() || !(content instanceof Entries entries)) {
        return Optional.of(this);
      }
      Map<Field, Content> fields = new LinkedHashMap<>(entries.all());
      fields
          .keySet()
          .removeIf(field -> expiry.of(field).filter(time -> !time.isAfter(now)).isPresent());
      return fields.isEmpty()
          ? Optional.empty()
          : Optional.of(
              new ExportedCrdt(line, function, object, name, kind, new Entries(fields), expiry));
    }

    public boolean isOfObject(ExportedCrdt other) {
      return function.equals(other.function) && object.equals(other.object);
    }
  }
}
