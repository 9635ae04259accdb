package io.miso.redis.context;

import io.miso.grpc.replication.v1.FunctionState;
import io.miso.redis.resp.RedisException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * The parameters of {@code CONFIG GET} and {@code CONFIG SET}. Each part of the server defines its own, and each function has its own values. Only the
 * event loop may use this.
 */
public final class RuntimeConfig implements MovableState {

  private record Definition(String initial, UnaryOperator<String> parser) {}

  private final Map<String, Definition> definitions = new TreeMap<>();
  private final Map<String, List<BiConsumer<String, String>>> observers = new HashMap<>();

  /** The values that differ from the initial ones, by function and parameter. */
  private final Map<String, Map<String, String>> changed = new HashMap<>();

  /**
   * Defines a parameter.
   *
   * @param parser returns the canonical form of a value without side effects, or throws a {@link RedisException} with the reason
   */
  public void define(String name, String initial, UnaryOperator<String> parser) {
    if (definitions.putIfAbsent(name, new Definition(initial, parser)) != null) {
      throw new IllegalArgumentException("the parameter " + name + " is defined twice");
    }
  }

  /** Passes the function and the value to an observer whenever a function sets a parameter. The parameter may be defined later. */
  public void observe(String name, BiConsumer<String, String> observer) {
    observers.computeIfAbsent(name, absent -> new ArrayList<>()).add(observer);
  }

  /** Returns the names of all parameters, sorted. */
  public Set<String> names() {
    return Collections.unmodifiableSet(definitions.keySet());
  }

  /** Returns the functions that have changed a parameter. */
  public Set<String> functions() {
    return Collections.unmodifiableSet(changed.keySet());
  }

  /** Returns a function's value of a defined parameter. */
  public String get(String function, String name) {
    return changed.getOrDefault(function, Map.of()).getOrDefault(name, definition(name).initial);
  }

  /** Returns the canonical form of a value for a defined parameter, or throws a {@link RedisException}. */
  public String parse(String name, String value) {
    return definition(name).parser.apply(value);
  }

  /** Sets a function's parameter to a canonical value. */
  public void set(String function, String name, String value) {
    Map<String, String> values = changed.computeIfAbsent(function, absent -> new HashMap<>());
    if (value.equals(definition(name).initial)) {
      values.remove(name);
    } else {
      values.put(name, value);
    }
    if (values.isEmpty()) {
      changed.remove(function);
    }
    observers.getOrDefault(name, List.of()).forEach(observer -> observer.accept(function, value));
  }

  /** Gives all parameters of a function their initial values. */
  public void reset(String function) {
    restore(FunctionState.newBuilder().setFunction(function).build());
  }

  @Override
  public void export(FunctionState.Builder state) {
    state.putAllParameters(changed.getOrDefault(state.getFunction(), Map.of()));
  }

  @Override
  public void restore(FunctionState state) {
    definitions.forEach((name, definition) -> {
      String value = state.getParametersOrDefault(name, definition.initial);
      if (!value.equals(get(state.getFunction(), name))) {
        set(state.getFunction(), name, value);
      }
    });
  }

  private Definition definition(String name) {
    return Objects.requireNonNull(definitions.get(name), name);
  }
}
