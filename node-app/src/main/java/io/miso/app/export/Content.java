package io.miso.app.export;

import io.miso.sdk.Element;
import io.miso.sdk.LogEntry;
import io.miso.sdk.binding.CrdtKind;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The value of a CRDT, in the form of its type. */
public sealed interface Content {

  /**
   * The value of a counter.
   *
   * @param isSpreading true for a bounded counter that spreads its rights continuously
   */
  record Count(long value, boolean isSpreading) implements Content {
    public Count(long value) {
      this(value, false);
    }
  }

  /** The value of a flag. */
  record Flag(boolean on) implements Content {}

  /** The value of a set or a multi-value register, in the order of the node or file. */
  record Elements(Set<Element> all) implements Content {}

  /** The value of any other register, or of a document. */
  record One(Optional<Element> element) implements Content {}

  /** The value of a map. */
  record Entries(Map<Field, Content> all) implements Content {}

  /** The value of a sorted set. */
  record Scores(Map<Element, Double> all) implements Content {}

  /** The value of a list. */
  record Sequence(List<Element> all) implements Content {}

  /** The value of a log, ascending by id. */
  record Log(List<LogEntry<Element>> all) implements Content {}

  /** The value of a HyperLogLog: one byte per register. */
  record Sketch(Element.Bytes registers) implements Content {}

  /** Identifies a value in a map by key and type. */
  record Field(Element key, CrdtKind kind) {}

  /**
   * One CRDT of a file.
   *
   * @param line the number of its first line, from 1
   * @param object the object id
   */
  record ExportedCrdt(
      long line,
      String function,
      String object,
      String name,
      CrdtKind kind,
      Content content,
      Expiry expiry)
      implements ExportedValue {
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
  }
}
