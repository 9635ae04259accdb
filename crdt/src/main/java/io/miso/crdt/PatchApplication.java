package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.DocumentEditor.Place;
import io.miso.crdt.DocumentException.Reason;
import io.miso.crdt.DocumentPatch.Edit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Translates the operations of a {@link DocumentPatch} into calls of a {@link DocumentEditor}. */
final class PatchApplication {
  private static final int MAX_QUOTED_CHARS = 200;

  private final DocumentEditor editor;

  PatchApplication(DocumentEditor editor) {
    this.editor = editor;
  }

  void apply(Edit edit) {
    JsonPointer path = edit.path();
    Value value = edit.value();
    switch (edit.op()) {
      case ADD -> add(path, value);
      case REMOVE -> remove(path, existing(path));
      case REPLACE -> editor.assign(occupied(path), value, false);
      case MOVE -> move(edit.from(), path);
      case COPY -> add(path, editor.read(existing(edit.from())));
      case TEST -> test(path, value);
      case SET -> editor.assign(place(path), value, false);
      case UNSET -> remove(path, find(path));
      case DEFAULT -> fill(place(path), value);
      case INCREMENT -> increment(path, value);
      case APPEND -> editor.append(orEmpty(path, DocumentEditor.EMPTY_ARRAY), value);
      case INSERT -> insert(arrayAround(path), path, value);
      case MERGE -> merge(place(path), value);
      case CHANGE ->
        new DocumentDifference(editor, edit.whole(), edit.shapes())
            .write(occupied(path), JsonPointer.ROOT, edit.old(), value);
    }
  }

  private @Nullable DocumentNode find(JsonPointer path) {
    DocumentNode node = editor.root().node();
    for (int i = 0; node != null && i < path.tokens().size(); i++) {
      node = child(node, path.tokens().get(i));
    }
    return node;
  }

  private @Nullable DocumentNode child(DocumentNode node, String token) {
    if (node.kind() != Value.Kind.ARRAY) {
      return node.child(token);
    }
    int index = JsonPointer.index(token);
    List<DocumentNode> elements = editor.elements(node);
    return index >= 0 && index < elements.size() ? elements.get(index) : null;
  }

  private DocumentNode existing(JsonPointer path) {
    DocumentNode node = find(path);
    if (node == null) {
      throw missing(path);
    }
    return node;
  }

  /** Returns the place of the document, of a member, or of an existing element. */
  private Place place(JsonPointer path) {
    return path.isRoot() ? editor.root() : place(existing(path.parent()), path);
  }

  private Place place(DocumentNode container, JsonPointer path) {
    if (container.kind() == Value.Kind.OBJECT) {
      return Place.ofMember(container, path.last());
    }
    if (container.kind() != Value.Kind.ARRAY) {
      throw wrongKind(path.parent(), container, "an object or array");
    }
    DocumentNode element = child(container, path.last());
    if (element == null) {
      throw missing(path);
    }
    return Place.of(container, element);
  }

  private Place occupied(JsonPointer path) {
    Place place = place(path);
    if (place.node() == null) {
      throw missing(path);
    }
    return place;
  }

  private void add(JsonPointer path, Value value) {
    DocumentNode container = path.isRoot() ? null : existing(path.parent());
    if (container == null || container.kind() != Value.Kind.ARRAY) {
      editor.assign(container == null ? editor.root() : place(container, path), value, false);
    } else {
      insert(container, path, value);
    }
  }

  private DocumentNode arrayAround(JsonPointer path) {
    if (path.isRoot()) {
      throw new DocumentException(Reason.INVALID, "the path of an insertion must end in an index");
    }
    return orEmpty(path.parent(), DocumentEditor.EMPTY_ARRAY);
  }

  private void insert(DocumentNode array, JsonPointer path, Value value) {
    if (path.last().equals(JsonPointer.END)) {
      editor.append(array, value);
      return;
    }
    List<DocumentNode> elements = editor.elements(array);
    int index = JsonPointer.index(path.last());
    if (index < 0 || index > elements.size()) {
      throw new DocumentException(
          Reason.MISMATCH,
          "cannot insert at " + quote(path) + ": the index must be from 0 to " + elements.size()
              + ", or \"-\"");
    }
    DocumentNode lower = index == 0 ? null : elements.get(index - 1);
    DocumentNode upper = index == elements.size() ? null : elements.get(index);
    editor.insert(
        array,
        lower == null ? null : lower.path(),
        upper == null ? null : upper.path(),
        lower != null
            && upper != null
            && DocumentNode.PRECEDENCE.compare(upper.winner(), lower.winner()) > 0,
        value);
  }

  private void remove(JsonPointer path, @Nullable DocumentNode node) {
    if (path.isRoot()) {
      throw new DocumentException(
          Reason.INVALID, "a patch cannot remove the whole document; delete it instead");
    }
    if (node != null) {
      editor.remove(node);
    }
  }

  private void move(JsonPointer from, JsonPointer to) {
    DocumentNode node = existing(from);
    if (from.equals(to)) {
      return;
    }
    if (to.startsWith(from)) {
      throw new DocumentException(Reason.INVALID, "cannot move " + quote(from) + " into itself");
    }
    Value value = editor.read(node);
    editor.remove(node);
    add(to, value);
  }

  private void test(JsonPointer path, Value expected) {
    DocumentNode node = find(path);
    if (node == null || !editor.read(node).equals(expected)) {
      throw new DocumentException(Reason.TEST_FAILED, "the test of " + quote(path) + " failed");
    }
  }

  private void fill(Place place, Value value) {
    if (place.node() == null) {
      editor.assign(place, value, true);
    }
  }

  /** Returns the value at a path, which must have the kind of an empty value. That replaces a missing or null one. */
  private DocumentNode orEmpty(JsonPointer path, Value empty) {
    Place place = place(path);
    DocumentNode node = place.node();
    if (node == null || node.kind() == Value.Kind.NULL) {
      editor.assign(place, empty, true);
      node = requireNonNull(find(path));
    }
    if (node.kind() != empty.kind()) {
      throw wrongKind(path, node, empty instanceof ArrayValue ? "an array" : "a number");
    }
    return node;
  }

  private void increment(JsonPointer path, Value amount) {
    if (amount.kind() != Value.Kind.NUMBER || !Amounts.isNumber(amount)) {
      throw new DocumentException(Reason.INVALID, "an increment must be a finite number");
    }
    DocumentNode number = orEmpty(path, Amounts.ZERO);
    if (!number.isFiniteNumber()) {
      throw new DocumentException(Reason.OUT_OF_RANGE, quote(path) + " is not finite");
    }
    editor.increment(number, amount);
  }

  private void merge(Place place, Value patch) {
    DocumentNode target = place.node();
    if (!(patch instanceof ObjectValue object)
        || target == null
        || target.kind() != Value.Kind.OBJECT) {
      editor.assign(place, withoutNullMembers(patch), false);
      return;
    }
    object.members().forEach((name, member) -> {
      Place inner = Place.ofMember(target, name);
      DocumentNode old = inner.node();
      if (!(member instanceof Value.Null)) {
        merge(inner, member);
      } else if (old != null) {
        editor.remove(old);
      }
    });
  }

  private static Value withoutNullMembers(Value patch) {
    if (!(patch instanceof ObjectValue object)) {
      return patch;
    }
    Map<String, Value> members = new HashMap<>();
    object.members().forEach((name, member) -> {
      if (!(member instanceof Value.Null)) {
        members.put(name, withoutNullMembers(member));
      }
    });
    return Value.object(members);
  }

  private DocumentException missing(JsonPointer path) {
    return new DocumentException(
        Reason.MISMATCH,
        editor.root().node() == null
            ? "the document does not exist; create it first"
            : "the document has no value at " + quote(path));
  }

  private static DocumentException wrongKind(JsonPointer path, DocumentNode node, String expected) {
    return new DocumentException(
        Reason.MISMATCH,
        "the value at " + quote(path) + " must be " + expected + ", but its kind is "
            + node.kind().label());
  }

  private static String quote(JsonPointer path) {
    String text = path.toString();
    return text.codePointCount(0, text.length()) <= MAX_QUOTED_CHARS
        ? '"' + text + '"'
        : '"' + text.substring(0, text.offsetByCodePoints(0, MAX_QUOTED_CHARS)) + "...\"";
  }
}
