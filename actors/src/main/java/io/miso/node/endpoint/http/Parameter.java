package io.miso.node.endpoint.http;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A member of a request body, or a query parameter. */
record Parameter<T>(String name, JsonType<T> type, boolean isRequired, String description) {

  static <T> Parameter<T> required(String name, JsonType<T> type, String description) {
    return new Parameter<>(name, type, true, description);
  }

  static <T> Parameter<T> optional(String name, JsonType<T> type, String description) {
    return new Parameter<>(name, type, false, description);
  }

  /** Returns the schemas of parameters by name, each with its description. */
  static Map<String, Object> schemas(List<Parameter<?>> parameters) {
    Map<String, Object> schemas = new LinkedHashMap<>();
    for (Parameter<?> parameter : parameters) {
      Map<Object, Object> schema = new LinkedHashMap<>((Map<?, ?>) parameter.type.schema());
      schema.put("description", parameter.description);
      schemas.put(parameter.name, schema);
    }
    return schemas;
  }
}
