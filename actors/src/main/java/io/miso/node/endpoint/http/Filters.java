package io.miso.node.endpoint.http;

import static io.miso.node.endpoint.http.JsonWriter.object;
import static io.miso.node.endpoint.http.Parameter.optional;

import io.miso.crdt.JsonPointer;
import io.miso.crdt.Value;
import io.miso.node.operation.Filter;
import io.miso.node.operation.Filter.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The JSON form of a filter: an object whose members must all be true, such as {@code {"field":"/n","atLeast":1,"lessThan":5}} or {@code {"or":[...]}}. */
final class Filters {
  static final String SCHEMA_NAME = "Filter";
  static final JsonType<Filter> TYPE = new JsonType<>(Schemas.ref(SCHEMA_NAME), Filters::decode);

  private static final JsonType<Value> OPERAND = new JsonType<>(
      Schemas.orNull(Schemas.ELEMENT),
      (tree, field) -> Problem.checked(field, () -> Elements.decode(tree)));
  private static final Object COMPARABLE =
      Schemas.anyOf(Schemas.MEMBER, Schemas.SCORE, Schemas.BOOLEAN);
  private static final JsonType<List<Filter>> PARTS = TYPE.array(0, Filter.MAX_TERMS);

  private static final Parameter<String> FIELD = optional(
      "field",
      new JsonType<>(Schemas.POINTER, JsonType.STRING.decoder()),
      "The JSON pointer of the field that the tests apply to.");
  private static final Parameter<Value> IS_NOT =
      optional("isNot", OPERAND, "The field is missing, or differs from this value.");
  private static final Parameter<List<Value>> IN = optional(
      "in", OPERAND.array(0, Filter.MAX_OPERANDS), "The field equals one of these values.");
  private static final Parameter<Boolean> EXISTS =
      optional("exists", JsonType.BOOLEAN, "Whether the document has the field.");
  private static final Parameter<List<Filter>> AND = optional("and", PARTS, "All are true.");
  private static final Parameter<List<Filter>> OR = optional("or", PARTS, "At least one is true.");
  private static final Parameter<Filter> NOT = optional("not", TYPE, "This filter is false.");

  /** The tests with one operand. */
  private static final List<Map.Entry<Kind, Parameter<Value>>> TESTS = List.of(
      test(Kind.IN, "is", "The field equals this value."),
      test(Kind.LESS, "lessThan", "The field is less, and has the same type."),
      test(Kind.AT_MOST, "atMost", "The field is less or equal, and has the same type."),
      test(Kind.GREATER, "greaterThan", "The field is greater, and has the same type."),
      test(Kind.AT_LEAST, "atLeast", "The field is greater or equal, and has the same type."),
      test(Kind.PREFIX, "startsWith", "The field is a string with this prefix."),
      test(Kind.CONTAINS, "contains", "The field is an array with this element."));

  private static final JsonType<Arguments> MEMBERS = JsonType.objectOf(members());

  private Filters() {}

  static Object schema() {
    Object[] tests = fieldTests().stream()
        .map(test -> object("required", List.of(test.name())))
        .toArray();
    return Schemas.anyOf(
        JsonType.objectOf(List.of(AND, OR, NOT)).schema(),
        MEMBERS
            .describedBy("required", List.of(FIELD.name()), "anyOf", List.of(tests))
            .schema());
  }

  /** Like {@link Problem#checked}, for the rules that a schema cannot state. The request is then well-formed. */
  static <T> T accepted(String field, Supplier<T> convert) {
    try {
      return convert.get();
    } catch (IllegalArgumentException e) {
      throw new Problem(
          ProblemType.REJECTED, field, String.valueOf(e.getMessage()), Problem.Effect.NONE);
    }
  }

  private static Filter decode(Object tree, String field) {
    Arguments given = MEMBERS.decoder().decode(tree, field);
    String path = given.find(FIELD);
    List<Filter> all = Problem.checked(
        field, () -> tests(given, path == null ? JsonPointer.ROOT : JsonPointer.parse(path)));
    if (all.isEmpty() != (path == null)) {
      throw Problem.invalid(
          field, "needs both a field and a test, as in {\"field\":\"/online\",\"is\":true}");
    }
    return accepted(field, () -> {
      all.addAll(given.get(AND, List.of()));
      List<Filter> alternatives = given.find(OR);
      if (alternatives != null) {
        all.add(Filter.of(Kind.OR, alternatives));
      }
      Filter negated = given.find(NOT);
      if (negated != null) {
        all.add(not(negated));
      }
      return all.size() == 1 ? all.get(0) : Filter.of(Kind.AND, all);
    });
  }

  private static List<Filter> tests(Arguments given, JsonPointer path) {
    List<Filter> tests = new ArrayList<>();
    for (Map.Entry<Kind, Parameter<Value>> test : TESTS) {
      Value operand = given.find(test.getValue());
      if (operand != null) {
        tests.add(Filter.of(test.getKey(), path, List.of(operand)));
      }
    }
    Value excluded = given.find(IS_NOT);
    if (excluded != null) {
      tests.add(not(Filter.of(Kind.IN, path, List.of(excluded))));
    }
    List<Value> allowed = given.find(IN);
    if (allowed != null) {
      tests.add(Filter.of(Kind.IN, path, allowed));
    }
    Boolean exists = given.find(EXISTS);
    if (exists != null) {
      Filter present = Filter.of(Kind.EXISTS, path, List.of());
      tests.add(exists ? present : not(present));
    }
    return tests;
  }

  private static Filter not(Filter filter) {
    return Filter.of(Kind.NOT, List.of(filter));
  }

  private static Map.Entry<Kind, Parameter<Value>> test(
      Kind kind, String name, String description) {
    Object schema = switch (kind) {
      case LESS, AT_MOST, GREATER, AT_LEAST -> COMPARABLE;
      case PREFIX -> Schemas.STRING;
      default -> OPERAND.schema();
    };
    return Map.entry(kind, optional(name, new JsonType<>(schema, OPERAND.decoder()), description));
  }

  private static List<Parameter<?>> fieldTests() {
    List<Parameter<?>> all = new ArrayList<>();
    TESTS.forEach(test -> all.add(test.getValue()));
    all.addAll(List.of(IS_NOT, IN, EXISTS));
    return all;
  }

  private static List<Parameter<?>> members() {
    List<Parameter<?>> all = new ArrayList<>(List.of(FIELD));
    all.addAll(fieldTests());
    all.addAll(List.of(AND, OR, NOT));
    return all;
  }
}
