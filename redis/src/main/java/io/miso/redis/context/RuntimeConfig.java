package io.miso.redis.context;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** The parameters of {@code CONFIG GET} and {@code CONFIG SET}. Each part of the server defines its own. Only the event loop may use this. */
public final class RuntimeConfig {

  private final Map<String, String> values = new TreeMap<>();
  private final Map<String, UnaryOperator<String>> parsers = new HashMap<>();
  private final Map<String, List<Consumer<String>>> observers = new HashMap<>();

  /**
   * Defines a parameter.
   *
   * @param parser returns the canonical form of a value without side effects, or throws a {@link RedisException}
   */
  public void define(String name, String initial, UnaryOperator<String> parser) {
    if (parsers.putIfAbsent(name, parser) != null) {
      throw new IllegalArgumentException("the parameter " + name + " is defined twice");
    }
    set(name, initial);
  }

  /** Passes a parameter's current value and all later values to an observer. The parameter may be defined later. */
  public void observe(String name, Consumer<String> observer) {
    observers.computeIfAbsent(name, absent -> new ArrayList<>()).add(observer);
    String value = values.get(name);
    if (value != null) {
      observer.accept(value);
    }
  }

  /** Returns all parameters, sorted by name. */
  public Map<String, String> values() {
    return Collections.unmodifiableMap(values);
  }

  /** Returns the canonical form of a value for a defined parameter, or throws a {@link RedisException}. */
  public String parse(String name, String value) {
    return Objects.requireNonNull(parsers.get(name), name).apply(value);
  }

  /** Sets a parameter to a canonical value. */
  public void set(String name, String value) {
    values.put(name, value);
    observers.getOrDefault(name, List.of()).forEach(observer -> observer.accept(value));
  }
}
