package io.miso.node.endpoint.http;

import static io.miso.node.endpoint.http.Parameter.optional;
import static io.miso.node.endpoint.http.Parameter.required;
import static io.miso.node.endpoint.http.ResultForm.NOTHING;

import akka.http.javadsl.model.HttpMethod;
import akka.http.javadsl.model.HttpMethods;
import io.miso.crdt.CrdtType;
import io.miso.crdt.DocumentPatch;
import io.miso.crdt.DocumentPatch.Op;
import io.miso.crdt.JsonPointer;
import io.miso.crdt.Value;
import io.miso.node.operation.Question;
import io.miso.node.operation.Update;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The rows of {@link CrdtOperations} for documents, and the operations of PUT and PATCH, whose body is one argument. */
final class DocumentOperations {
  private static final List<CrdtType> TYPES = List.of(CrdtType.DOCUMENT);

  private static final JsonType<JsonPointer> POINTER_TYPE = new JsonType<>(
      Schemas.POINTER,
      (tree, field) -> Problem.checked(
          field, () -> JsonPointer.parse(JsonType.STRING.decoder().decode(tree, field))));

  private static final JsonType<Value> PART = new JsonType<>(
      Schemas.orNull(Schemas.ELEMENT),
      (tree, field) -> Problem.checked(field, () -> Elements.decode(tree)));

  private static final JsonType<Value> NUMBER =
      new JsonType<>(Map.of("type", "number"), (tree, field) -> {
        if (tree instanceof Value number && number.kind() == Value.Kind.NUMBER) {
          return number;
        }
        throw Problem.invalid(field, "must be a number");
      });

  private static final JsonType<DocumentPatch> JSON_PATCH = new JsonType<>(
      Schemas.arrayOf(Schemas.PATCH_OPERATION),
      (tree, field) -> Problem.checked(field, () -> DocumentPatch.parse(Elements.decode(tree))));

  private static final JsonType<DocumentPatch> MERGE_PATCH = new JsonType<>(
      Schemas.ELEMENT,
      (tree, field) -> Problem.checked(
          field, () -> DocumentPatch.of(Op.MERGE, JsonPointer.ROOT, mergePatch(tree))));

  private static final Parameter<JsonPointer> POINTER =
      required("pointer", POINTER_TYPE, "A JSON pointer, such as /owner/name.");
  private static final Parameter<Value> VALUE = required("value", JsonType.ELEMENT, "The value.");
  private static final Parameter<Value> ELEMENT = required("element", PART, "The element.");
  private static final Parameter<DocumentPatch> PATCH_BODY =
      optional("patch", JSON_PATCH, "A JSON Patch (RFC 6902).");
  private static final Parameter<DocumentPatch> MERGE_BODY =
      optional("mergePatch", MERGE_PATCH, "A JSON Merge Patch (RFC 7396).");

  static final CrdtOperation PUT = operation("put", "Creates or replaces the document.", VALUE)
      .writes(NOTHING, given -> edit(Op.SET, JsonPointer.ROOT, given.get(VALUE)));

  static final CrdtOperation PATCH = operation(
          "patch", "Applies a JSON Patch or a JSON Merge Patch atomically.", PATCH_BODY, MERGE_BODY)
      .writes(
          NOTHING,
          given -> new Update.Patch(
              given.find(PATCH_BODY) == null ? given.get(MERGE_BODY) : given.get(PATCH_BODY)));

  private DocumentOperations() {}

  /** Returns the parameter that the body of a PUT or PATCH is, by its media type. Other methods have none. */
  static Map<String, Parameter<?>> bodies(HttpMethod method) {
    Map<String, Parameter<?>> bodies = new LinkedHashMap<>();
    if (method.equals(HttpMethods.PUT)) {
      bodies.put("application/json", VALUE);
    } else if (method.equals(HttpMethods.PATCH)) {
      bodies.put("application/json-patch+json", PATCH_BODY);
      bodies.put("application/merge-patch+json", MERGE_BODY);
    }
    return bodies;
  }

  static List<CrdtOperation> rows() {
    Parameter<JsonPointer> place =
        optional("pointer", POINTER_TYPE, "A JSON pointer; the whole document by default.");
    Parameter<Value> part = required("value", PART, "The value.");
    Parameter<Value> amount =
        optional("amount", NUMBER, "The amount, which can be negative; 1 by default.");
    Parameter<Integer> index = required(
        "index", JsonType.smallInteger(0, Integer.MAX_VALUE), "From 0 to the length of the array.");
    Parameter<DocumentPatch> patch = required("patch", JSON_PATCH, PATCH_BODY.description());
    Parameter<DocumentPatch> merge = required("patch", MERGE_PATCH, MERGE_BODY.description());
    return List.of(
        operation("getAt", "Returns a part of the document, or null.", POINTER)
            .reads(ResultForm.POPPED, given -> new Question.At(given.get(POINTER))),
        operation("set", "Creates or replaces the document or a part of it.", place, part)
            .writes(
                NOTHING,
                given -> edit(Op.SET, given.get(place, JsonPointer.ROOT), given.get(part))),
        operation("setDefault", "Creates the document if this node does not have it.", VALUE)
            .writes(NOTHING, given -> edit(Op.DEFAULT, JsonPointer.ROOT, given.get(VALUE))),
        operation("remove", "Removes a member or element, if it exists.", POINTER)
            .writes(NOTHING, given -> edit(Op.UNSET, given.get(POINTER), Value.nullValue())),
        operation("increment", "Adds to a number. Returns the new number.", POINTER, amount)
            .writes(
                ResultForm.NEW_SCORE,
                given -> edit(Op.INCREMENT, given.get(POINTER), given.get(amount, Value.of(1)))),
        operation("append", "Adds an element at the end of an array.", POINTER, ELEMENT)
            .writes(NOTHING, given -> edit(Op.APPEND, given.get(POINTER), given.get(ELEMENT))),
        operation("insert", "Inserts an element into an array.", POINTER, index, ELEMENT)
            .writes(
                NOTHING,
                given -> edit(
                    Op.INSERT,
                    Problem.checked(
                        "pointer",
                        () -> given.get(POINTER).child(given.get(index).toString())),
                    given.get(ELEMENT))),
        operation("patch", "Applies a JSON Patch atomically.", patch)
            .writes(NOTHING, given -> new Update.Patch(given.get(patch))),
        operation("merge", "Applies a JSON Merge Patch atomically.", merge)
            .writes(NOTHING, given -> new Update.Patch(given.get(merge))));
  }

  private static CrdtOperation.Builder operation(
      String name, String summary, Parameter<?>... parameters) {
    return CrdtOperation.of(name, TYPES, summary, parameters);
  }

  private static Update edit(Op op, JsonPointer path, Value value) {
    return new Update.Patch(Problem.checked("value", () -> DocumentPatch.of(op, path, value)));
  }

  /** An object that names one member to change must not be taken for a special form of {@link Elements}. */
  private static Value mergePatch(Object tree) {
    if (!(tree instanceof Map<?, ?> members)) {
      return Elements.decode(tree);
    }
    Map<String, Value> decoded = new LinkedHashMap<>();
    members.forEach((name, member) -> decoded.put((String) name, mergePatch(member)));
    return Value.object(decoded);
  }
}
