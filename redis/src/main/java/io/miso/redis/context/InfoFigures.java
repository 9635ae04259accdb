package io.miso.redis.context;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import java.util.function.ToLongFunction;

/** The figures that families of commands add to {@code INFO}. */
public final class InfoFigures {
  private final Map<String, Map<String, ToLongFunction<String>>> sections = new LinkedHashMap<>();

  /**
   * Adds a figure.
   *
   * @param section in lower case, such as {@code stats}
   * @param figure returns the value for the function of the client that asks
   */
  public void add(String section, String field, ToLongFunction<String> figure) {
    sections.computeIfAbsent(section, absent -> new LinkedHashMap<>()).put(field, figure);
  }

  /** Visits the fields of a section, with their values for a function. */
  public void forEach(String section, String function, ObjLongConsumer<String> visitor) {
    sections
        .getOrDefault(section, Map.of())
        .forEach((field, figure) -> visitor.accept(field, figure.applyAsLong(function)));
  }
}
