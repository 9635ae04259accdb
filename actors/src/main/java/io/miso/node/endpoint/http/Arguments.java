package io.miso.node.endpoint.http;

import akka.http.javadsl.model.Query;
import akka.japi.Pair;
import io.miso.crdt.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The validated values of a list of parameters. An unknown name is an error, so that a misspelled TTL or amount is not ignored. */
final class Arguments {
  private static final Pattern DIGITS = Pattern.compile("-?[0-9]{1,18}");

  private final Map<String, Object> values = new HashMap<>();

  /**
   * Decodes the members of an object.
   *
   * @param field the object's position in the request; empty for the body or the query
   * @throws Problem if a member is unknown, missing or invalid
   */
  Arguments(List<Parameter<?>> parameters, Map<?, ?> given, String field) {
    String prefix = field.isEmpty() ? "" : field + ".";
    for (Parameter<?> parameter : parameters) {
      Object tree = given.get(parameter.name());
      if (tree != null) {
        values.put(
            parameter.name(), parameter.type().decoder().decode(tree, prefix + parameter.name()));
      }
    }
    for (Object name : given.keySet()) {
      if (!values.containsKey(name)) {
        throw Problem.invalid(
            field, "unknown argument " + Problem.quote((String) name) + "; " + known(parameters));
      }
    }
    for (Parameter<?> parameter : parameters) {
      if (parameter.isRequired() && !values.containsKey(parameter.name())) {
        throw Problem.invalid(prefix + parameter.name(), "is required");
      }
    }
  }

  /** Decodes a query string. */
  static Arguments of(List<Parameter<?>> parameters, Query query) {
    Map<String, Object> given = new HashMap<>();
    for (Pair<String, String> pair : query.toList()) {
      String name = pair.first();
      Value value = parameters.stream()
          .filter(each -> each.name().equals(name))
          .findFirst()
          .map(each -> typed(each.type(), pair.second()))
          .orElseGet(() -> Value.of(pair.second()));
      if (given.put(name, value) != null) {
        throw Problem.invalid("query", "has the parameter " + Problem.quote(name) + " twice");
      }
    }
    return new Arguments(parameters, given, "");
  }

  /** Decodes one more argument, and returns this. */
  Arguments with(Parameter<?> parameter, Object tree, String field) {
    values.put(parameter.name(), parameter.type().decoder().decode(tree, field));
    return this;
  }

  /** Text that does not fit the type stays text, which the type's decoder then rejects. */
  private static Value typed(JsonType<?> type, String text) {
    if (type.equals(JsonType.BOOLEAN) && (text.equals("true") || text.equals("false"))) {
      return Value.of(Boolean.parseBoolean(text));
    }
    return type.isInteger() && DIGITS.matcher(text).matches() ? Value.number(text) : Value.of(text);
  }

  private static String known(List<Parameter<?>> parameters) {
    return parameters.isEmpty()
        ? "there are none here"
        : "the arguments are "
            + String.join(", ", parameters.stream().map(Parameter::name).toList());
  }

  /** Returns the value of a required parameter. */
  <T> T get(Parameter<T> parameter) {
    return Objects.requireNonNull(find(parameter), parameter.name());
  }

  <T> T get(Parameter<T> parameter, T otherwise) {
    return Objects.requireNonNullElse(find(parameter), otherwise);
  }

  @SuppressWarnings("unchecked") // the parameter's own decoder produced the value
  <T> @Nullable T find(Parameter<T> parameter) {
    return (T) values.get(parameter.name());
  }
}
