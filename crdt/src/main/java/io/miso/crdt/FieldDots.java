package io.miso.crdt;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Groups the dots within a part of a context by field, so that each field receives only as much of
 * the part as it needs.
 */
final class FieldDots {

  private final CausalContext part;
  private final int runs;
  private final Map<Field, List<Dot>> fields = new LinkedHashMap<>();

  FieldDots(CausalContext part) {
    this.part = part;
    this.runs = part.rangeCount();
  }

  void add(Field field, Dot dot) {
    fields.computeIfAbsent(field, none -> new ArrayList<>()).add(dot);
  }

  /** Adds a field's dots. The field is visited even if there are none. */
  void addAll(Field field, Collection<Dot> dots) {
    fields.computeIfAbsent(field, none -> new ArrayList<>()).addAll(dots);
  }

  /**
   * Visits each field with either the whole part or only the field's dots, whichever is shorter.
   * Otherwise each field would cost as much as all runs of the part.
   */
  void forEach(BiConsumer<Field, CausalContext> action) {
    fields.forEach(
        (field, dots) -> action.accept(field, runs <= dots.size() ? part : CausalContext.of(dots)));
  }
}
