package io.miso.crdt;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Edits of a {@link Document} that are applied in order, and all or none. As a value it is a JSON Patch (RFC 6902) with some further operations. */
public record DocumentPatch(List<Edit> edits) {
  /** The maximum number of edits. */
  public static final int MAX_EDITS = 10_000;

  /** The operations. Except for {@link #UNSET}, the value that encloses the path must exist. */
  public enum Op {
    /** Creates or replaces a member or the document, or inserts an element. */
    ADD,
    /** Removes a member or element, which must exist. */
    REMOVE,
    /** Replaces a value, which must exist. */
    REPLACE,
    /** Removes the value at {@link Edit#from}, and adds it. */
    MOVE,
    /** Adds the value at {@link Edit#from}. */
    COPY,
    /** Fails unless the path has the value. */
    TEST,
    /** Creates or replaces a member or the document, or replaces an element. */
    SET,
    /** Removes a member or element if it exists. */
    UNSET,
    /** Sets a missing member or document. The value loses against every concurrent assignment. */
    DEFAULT,
    /** Adds to a number. A missing or null member counts as 0. */
    INCREMENT,
    /** Adds an element at the end of an array. A missing or null member counts as an empty array. */
    APPEND,
    /** Like {@link #ADD}, but only into an array. */
    INSERT,
    /** Applies a JSON Merge Patch (RFC 7386). */
    MERGE,
    /** Writes the difference between {@link Edit#old} and the value. Members that neither has stay. */
    CHANGE;

    /** Returns the name in a JSON Patch. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    private boolean hasSource() {
      return this == MOVE || this == COPY;
    }

    private boolean hasValue() {
      return !hasSource() && this != REMOVE && this != UNSET;
    }
  }

  private static final Map<Value, Op> BY_LABEL = new HashMap<>();

  static {
    for (Op op : Op.values()) {
      BY_LABEL.put(Value.of(op.label()), op);
    }
  }

  /**
   * One operation. The parts that it does not use are the root and the JSON null.
   *
   * @param old what the writer read at the path before it computed the value
   * @param whole the paths within the value that a {@link Op#CHANGE} assigns as a whole, such as the array of a date
   * @param shapes the declared types of arrays within the value, for a {@link Op#CHANGE}
   */
  public record Edit(
      Op op,
      JsonPointer path,
      Value value,
      JsonPointer from,
      Value old,
      Set<JsonPointer> whole,
      Map<JsonPointer, ArrayShape> shapes) {
    public Edit(
        Op op, JsonPointer path, Value value, JsonPointer from, Value old, Set<JsonPointer> whole) {
      this(op, path, value, from, old, whole, Map.of());
    }

    public Edit(Op op, JsonPointer path, Value value, JsonPointer from, Value old) {
      this(op, path, value, from, old, Set.of());
    }

    public Edit(Op op, JsonPointer path, Value value) {
      this(op, path, value, JsonPointer.ROOT, Value.nullValue());
    }

    /** @throws IllegalArgumentException if a value is too deep for a patch, and so for any document */
    public Edit {
      if (Math.max(value.depth(), old.depth()) > Value.MAX_DEPTH - 2) {
        throw new IllegalArgumentException(
            "a document can be nested at most " + Document.MAX_DEPTH + " levels deep");
      }
      // Sorted, because clients can choose paths whose hashes collide.
      whole = whole.isEmpty() ? Set.of() : Collections.unmodifiableSet(new TreeSet<>(whole));
      shapes = shapes.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(shapes));
    }
  }

  /**
   * Copies the list.
   *
   * @throws IllegalArgumentException if it has more than {@link #MAX_EDITS}
   */
  public DocumentPatch {
    if (edits.size() > MAX_EDITS) {
      throw new IllegalArgumentException("a patch can have at most " + MAX_EDITS + " operations");
    }
    edits = List.copyOf(edits);
  }

  /** Returns the patch with one edit. */
  public static DocumentPatch of(Op op, JsonPointer path, Value value) {
    return new DocumentPatch(List.of(new Edit(op, path, value)));
  }

  /**
   * Reads a JSON Patch. It ignores unknown members of an operation, as the RFC demands.
   *
   * @throws IllegalArgumentException if the value is not a patch
   */
  public static DocumentPatch parse(Value patch) {
    if (!(patch instanceof ArrayValue operations)) {
      throw new IllegalArgumentException("a patch must be an array of operations");
    }
    List<Edit> edits = new ArrayList<>(operations.elements().size());
    for (Value operation : operations.elements()) {
      try {
        edits.add(parseEdit(operation));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "operation " + edits.size() + " of the patch: " + e.getMessage(), e);
      }
    }
    return new DocumentPatch(edits);
  }

  private static Edit parseEdit(Value operation) {
    if (!(operation instanceof ObjectValue object)) {
      throw new IllegalArgumentException("it must be an object");
    }
    Op op = BY_LABEL.get(member(object, "op"));
    if (op == null) {
      throw new IllegalArgumentException("'op' is not the name of an operation, such as \"add\"");
    }
    return new Edit(
        op,
        pointer(object, "path"),
        op.hasValue() ? member(object, "value") : Value.nullValue(),
        op.hasSource() ? pointer(object, "from") : JsonPointer.ROOT,
        op == Op.CHANGE ? member(object, "old") : Value.nullValue(),
        op == Op.CHANGE ? wholePaths(object) : Set.of(),
        op == Op.CHANGE ? shapes(object) : Map.of());
  }

  private static Set<JsonPointer> wholePaths(ObjectValue operation) {
    Value paths = operation.members().getOrDefault("whole", DocumentEditor.EMPTY_ARRAY);
    if (!(paths instanceof ArrayValue array)
        || !array.elements().stream().allMatch(Value.Text.class::isInstance)) {
      throw new IllegalArgumentException("'whole' must be an array of strings");
    }
    return array.elements().stream()
        .map(path -> JsonPointer.parse(((Value.Text) path).value()))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Map<JsonPointer, ArrayShape> shapes(ObjectValue operation) {
    Map<JsonPointer, ArrayShape> shapes = new TreeMap<>();
    if (!(operation.members().getOrDefault("shapes", Value.object(Map.of()))
        instanceof ObjectValue given)) {
      throw new IllegalArgumentException("'shapes' must be an object");
    }
    given
        .members()
        .forEach((path, label) -> shapes.put(
            JsonPointer.parse(path),
            Arrays.stream(ArrayShape.values())
                .filter(shape -> Value.of(shape.label()).equals(label))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException(
                    "a shape must be \"list\", \"tuple\", \"set\" or \"orderedSet\""))));
    return shapes;
  }

  private static Value member(ObjectValue operation, String name) {
    Value member = operation.members().get(name);
    if (member == null) {
      throw new IllegalArgumentException("'" + name + "' is missing");
    }
    return member;
  }

  private static JsonPointer pointer(ObjectValue operation, String name) {
    if (!(member(operation, name) instanceof Value.Text text)) {
      throw new IllegalArgumentException("'" + name + "' must be a string");
    }
    return JsonPointer.parse(text.value());
  }

  /** Reverses {@link #parse}. */
  public Value toValue() {
    return Value.array(edits.stream().map(DocumentPatch::toValue).toList());
  }

  private static Value toValue(Edit edit) {
    Map<String, Value> members = new HashMap<>();
    members.put("op", Value.of(edit.op.label()));
    members.put("path", Value.of(edit.path.toString()));
    if (edit.op.hasValue()) {
      members.put("value", edit.value);
    }
    if (edit.op.hasSource()) {
      members.put("from", Value.of(edit.from.toString()));
    }
    if (edit.op == Op.CHANGE) {
      members.put("old", edit.old);
    }
    if (!edit.whole.isEmpty()) {
      members.put(
          "whole",
          Value.array(edit.whole.stream().map(path -> Value.of(path.toString())).toList()));
    }
    if (!edit.shapes.isEmpty()) {
      Map<String, Value> labels = new HashMap<>();
      edit.shapes.forEach((path, shape) -> labels.put(path.toString(), Value.of(shape.label())));
      members.put("shapes", Value.object(labels));
    }
    return Value.object(members);
  }

  /** Returns true if the patch can only remove values. */
  public boolean onlyRemoves() {
    return edits.stream()
        .allMatch(edit -> edit.op == Op.REMOVE || edit.op == Op.UNSET || edit.op == Op.TEST);
  }

  /** Returns the path of the last edit if that is an increment, and otherwise null. */
  public @Nullable JsonPointer lastIncrement() {
    Edit last = edits.isEmpty() ? null : edits.get(edits.size() - 1);
    return last != null && last.op == Op.INCREMENT ? last.path : null;
  }
}
