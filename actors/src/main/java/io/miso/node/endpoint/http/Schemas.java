package io.miso.node.endpoint.http;

import static io.miso.node.endpoint.http.JsonWriter.object;

import io.miso.crdt.ArrayShape;
import io.miso.crdt.DocumentPatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The JSON Schemas that several requests and responses share, and methods that build others. */
final class Schemas {
  static final Object BOOLEAN = object("type", "boolean");
  static final Object STRING = object("type", "string");
  static final Object INTEGER = object("type", "integer", "format", "int64");

  /** A JSON pointer (RFC 6901). */
  static final String POINTER_PATTERN = "(/([^~]|~[01])*)?";

  static final Object POINTER = object("type", "string", "pattern", "^" + POINTER_PATTERN + "$");

  static final Object ELEMENT = ref("Element");
  static final Object MEMBER = ref("Member");
  static final Object SCORE = ref("Score");
  static final Object TYPE = ref("Type");
  static final Object SCORED_MEMBER = ref("ScoredMember");
  static final Object LOG_ENTRY = ref("LogEntry");
  static final Object CRDT_VALUE = ref("CrdtValue");
  static final Object PATCH_OPERATION = ref("PatchOperation");
  static final Object REPORT = ref("Report");
  static final Object PROBLEM = ref("Problem");

  private static final String BASE64_PATTERN =
      "^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}(==)?|[A-Za-z0-9+/]{3}=?)?$";

  private Schemas() {}

  static Map<String, Object> ref(String name) {
    return object("$ref", "#/components/schemas/" + name);
  }

  static Map<String, Object> arrayOf(Object items) {
    return object("type", "array", "items", items);
  }

  static Object anyOf(Object... alternatives) {
    return object("anyOf", List.of(alternatives));
  }

  static Object orNull(Object schema) {
    return anyOf(schema, object("type", "null"));
  }

  /** Returns the schema of a response object. It allows further members, because later releases may add some. */
  static Map<String, Object> record(Map<String, Object> members, String... optional) {
    List<String> required = members.keySet().stream()
        .filter(name -> !List.of(optional).contains(name))
        .toList();
    return object("type", "object", "properties", members, "required", required);
  }

  /** Returns the named schemas that the references above point to. */
  static Map<String, Object> components() {
    Object nodes = arrayOf(record(object("id", STRING, "name", STRING, "address", STRING)));
    return object(
        "Element",
        element(),
        "Member",
        anyOf(STRING, specialForm(Elements.BASE64, "pattern", BASE64_PATTERN)),
        "Score",
        score(),
        "Type",
        object("type", "string", "enum", Types.labels(Types.ALL)),
        "ScoredMember",
        record(object("member", ELEMENT, "score", SCORE, "rank", INTEGER)),
        "LogEntry",
        record(object("id", STRING, "element", ELEMENT)),
        "CrdtValue",
        crdtValue(),
        "PatchOperation",
        patchOperation(),
        Filters.SCHEMA_NAME,
        Filters.schema(),
        "Report",
        record(
            object(
                "enough", BOOLEAN,
                "complete", BOOLEAN,
                "acknowledged", nodes,
                "missing", nodes,
                "unreachable", nodes,
                "problem", PROBLEM),
            "problem"),
        "Problem",
        problem());
  }

  private static Object element() {
    return object(
        "description",
        "Any JSON value except null. Integers of up to 64 bits are exact. Special forms: {\"base64\":\"AAEC\"} is bytes, {\"number\":\"NaN\"} is a"
            + " number in a string, and {\"object\":{...}} is an object that looks like a special form.",
        "type",
        List.of("string", "number", "boolean", "array", "object"));
  }

  private static Object score() {
    return anyOf(
        object("type", "number", "format", "double"),
        specialForm(Elements.NUMBER, "enum", List.of("Infinity", "-Infinity")));
  }

  private static Object specialForm(String name, String keyword, Object constraint) {
    Map<String, Object> form = record(object(name, object("type", "string", keyword, constraint)));
    form.put("additionalProperties", false);
    return form;
  }

  private static Object patchOperation() {
    Object part = orNull(ELEMENT);
    Map<Map<String, Object>, List<String>> labelsByMembers = new LinkedHashMap<>();
    for (DocumentPatch.Op op : DocumentPatch.Op.values()) {
      Map<String, Object> members = switch (op) {
        case REMOVE, UNSET -> object();
        case MOVE, COPY -> object("from", POINTER);
        case CHANGE ->
          object(
              "old",
              part,
              "value",
              part,
              "whole",
              arrayOf(POINTER),
              "shapes",
              object(
                  "type",
                  "object",
                  "propertyNames",
                  POINTER,
                  "additionalProperties",
                  object(
                      "type",
                      "string",
                      "enum",
                      Stream.of(ArrayShape.values()).map(ArrayShape::label).toList())));
        case ADD, REPLACE, TEST, SET, DEFAULT, INCREMENT, APPEND, INSERT, MERGE ->
          object("value", part);
      };
      labelsByMembers.computeIfAbsent(members, same -> new ArrayList<>()).add(op.label());
    }
    List<Object> forms = new ArrayList<>();
    labelsByMembers.forEach((members, labels) -> {
      Map<String, Object> all =
          object("op", object("type", "string", "enum", labels), "path", POINTER);
      all.putAll(members);
      forms.add(record(all, "whole", "shapes"));
    });
    return anyOf(forms.toArray());
  }

  private static Object crdtValue() {
    return object(
        "description",
        "An integer for a counter or HyperLogLog, a boolean for a flag, an element or null for a register or Document, and an array of elements for a set,"
            + " MVRegister or List. An array of {key, type, value} for an ORMap, of ScoredMember for a SortedSet, and of LogEntry for a Log.");
  }

  private static Object problem() {
    List<String> types =
        Arrays.stream(ProblemType.values()).map(ProblemType::uri).toList();
    return record(
        object(
            "type",
            object("type", "string", "examples", types),
            "title",
            STRING,
            "status",
            object("type", "integer"),
            "detail",
            STRING,
            "field",
            STRING,
            "applied",
            object(
                "type",
                "boolean",
                "description",
                "Whether the write was applied despite the error. Absent if that is unknown.")),
        "field",
        "applied");
  }
}
