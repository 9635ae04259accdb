package io.miso.node.endpoint.http;

import static io.miso.node.endpoint.http.JsonWriter.object;

import io.miso.crdt.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A type of argument: its JSON Schema, and the decoder that enforces it. */
record JsonType<T>(Object schema, Decoder<T> decoder) {

  interface Decoder<T> {
    /**
     * Decodes a tree of {@link JsonReader}.
     *
     * @param field the tree's position in the request
     * @throws Problem if the tree does not match the schema
     */
    T decode(Object tree, String field);
  }

  static final JsonType<Boolean> BOOLEAN = new JsonType<>(Schemas.BOOLEAN, (tree, field) -> {
    if (tree instanceof Value.Bool bool) {
      return bool.value();
    }
    throw Problem.invalid(field, "must be true or false");
  });

  static final JsonType<String> STRING = new JsonType<>(Schemas.STRING, JsonType::text);

  static final JsonType<Value> ELEMENT = new JsonType<>(Schemas.ELEMENT, (tree, field) -> {
    if (tree instanceof Value.Null) {
      throw Problem.invalid(field, "must not be null");
    }
    return element(tree, field);
  });

  static final JsonType<Value> MEMBER = new JsonType<>(Schemas.MEMBER, (tree, field) -> {
    Value member = element(tree, field);
    if (member.kind() == Value.Kind.TEXT || member.kind() == Value.Kind.BYTES) {
      return member;
    }
    throw Problem.invalid(field, "must be a string, or bytes as {\"base64\":...}");
  });

  static final JsonType<Double> SCORE = new JsonType<>(Schemas.SCORE, (tree, field) -> {
    Value score = element(tree, field);
    if (tree instanceof Value.Whole whole) {
      return (double) whole.value();
    } else if (score instanceof Value.Real real
        && (tree instanceof Value || Double.isInfinite(real.value()))) {
      return real.value();
    }
    throw Problem.invalid(
        field, "must be a number, {\"number\":\"Infinity\"} or {\"number\":\"-Infinity\"}");
  });

  static JsonType<Long> integer(long min, long max) {
    return new JsonType<>(
        object("type", "integer", "format", "int64", "minimum", min, "maximum", max),
        (tree, field) -> {
          if (tree instanceof Value.Whole whole && whole.value() >= min && whole.value() <= max) {
            return whole.value();
          }
          throw Problem.invalid(field, "must be an integer from " + min + " to " + max);
        });
  }

  static JsonType<Integer> smallInteger(int min, int max) {
    return integer(min, max).map(Math::toIntExact);
  }

  /** Returns the type of the strings that match a pattern, which {@code expected} describes. */
  static JsonType<String> matching(String regex, String expected) {
    Pattern pattern = Pattern.compile(regex);
    return new JsonType<>(object("type", "string", "pattern", "^" + regex + "$"), (tree, field) -> {
      String text = text(tree, field);
      if (pattern.matcher(text).matches()) {
        return text;
      }
      throw Problem.invalid(field, "must be " + expected);
    });
  }

  /** Returns the type of an enum's constants, which are written in lower case. */
  static <E extends Enum<E>> JsonType<E> oneOf(Class<E> constants) {
    List<String> names = Stream.of(constants.getEnumConstants())
        .map(constant -> constant.name().toLowerCase(Locale.ROOT))
        .toList();
    return new JsonType<>(object("type", "string", "enum", names), (tree, field) -> {
      int index = names.indexOf(text(tree, field));
      if (index < 0) {
        throw Problem.invalid(field, "must be one of " + String.join(", ", names));
      }
      return constants.getEnumConstants()[index];
    });
  }

  static JsonType<String> nonEmptyString() {
    return new JsonType<>(object("type", "string", "minLength", 1), (tree, field) -> {
      String text = text(tree, field);
      if (text.isEmpty()) {
        throw Problem.invalid(field, "must not be empty");
      }
      return text;
    });
  }

  /** Returns the type of the objects that have these members and no others. */
  static JsonType<Arguments> objectOf(List<Parameter<?>> members) {
    Map<String, Object> schema = Schemas.record(
        Parameter.schemas(members),
        members.stream()
            .filter(member -> !member.isRequired())
            .map(Parameter::name)
            .toArray(String[]::new));
    schema.put("additionalProperties", false);
    return new JsonType<>(
        schema, (tree, field) -> new Arguments(members, members(tree, field), field));
  }

  static Map<?, ?> members(Object tree, String field) {
    if (tree instanceof Map<?, ?> members) {
      return members;
    }
    throw Problem.invalid(field.isEmpty() ? "body" : field, "must be a JSON object");
  }

  /** Returns the type of the arrays of this type. */
  JsonType<List<T>> array(int minItems, int maxItems) {
    Map<String, Object> array = Schemas.arrayOf(schema);
    array.putAll(object("minItems", minItems, "maxItems", maxItems));
    return new JsonType<>(array, (tree, field) -> {
      if (!(tree instanceof List<?> items) || items.size() < minItems || items.size() > maxItems) {
        throw Problem.invalid(
            field, "must be an array of " + minItems + " to " + maxItems + " items");
      }
      List<T> decoded = new ArrayList<>(items.size());
      for (Object item : items) {
        decoded.add(decoder.decode(item, field + "[" + decoded.size() + "]"));
      }
      return decoded;
    });
  }

  /** Adds keywords to the schema. The decoder must enforce them already. */
  JsonType<T> describedBy(Object... keywordsAndValues) {
    Map<Object, Object> extended = new LinkedHashMap<>((Map<?, ?>) schema);
    extended.putAll(object(keywordsAndValues));
    return new JsonType<>(extended, decoder);
  }

  <R> JsonType<R> map(Function<T, R> conversion) {
    return new JsonType<>(schema, (tree, field) -> conversion.apply(decoder.decode(tree, field)));
  }

  boolean isInteger() {
    return schema instanceof Map<?, ?> keywords && "integer".equals(keywords.get("type"));
  }

  private static String text(Object tree, String field) {
    if (tree instanceof Value.Text text) {
      return text.value();
    }
    throw Problem.invalid(field, "must be a string");
  }

  private static Value element(Object tree, String field) {
    try {
      return Elements.decode(tree);
    } catch (IllegalArgumentException e) {
      throw Problem.invalid(field, String.valueOf(e.getMessage()));
    }
  }
}
