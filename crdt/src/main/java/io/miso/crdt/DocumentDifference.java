package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.DocumentEditor.Place;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the difference between two values into a {@link Document}. The old value is a program's view of the stored one: it may lack members that the
 * program does not know, have members that are only defaults, and list the elements of a set in another order.
 */
final class DocumentDifference {
  private final DocumentEditor editor;
  private final Set<JsonPointer> whole;
  private final Map<JsonPointer, ArrayShape> shapes;

  /** The paths are those of a {@link DocumentPatch.Edit}. */
  DocumentDifference(
      DocumentEditor editor, Set<JsonPointer> whole, Map<JsonPointer, ArrayShape> shapes) {
    this.editor = editor;
    this.whole = whole;
    this.shapes = shapes;
  }

  /** @param at the path of the new value within that of the edit */
  void write(Place place, JsonPointer at, Value old, Value next) {
    if (old.equals(next)) {
      return;
    }
    if (whole.contains(at) || areDates(at, old, next)) {
      editor.assign(place, next, false);
      return;
    }
    DocumentNode node = place.node();
    boolean areContainers =
        old.kind() == next.kind() && (old instanceof ObjectValue || old instanceof ArrayValue);
    if (areContainers && (node == null || node.kind() == Value.Kind.NULL)) {
      // The program saw its own default, which other nodes may be changing too.
      write(editor.assignDefault(place, old), at, old, next);
      return;
    }
    if (node != null && node.kind() == old.kind() && node.kind() == next.kind()) {
      if (old instanceof ObjectValue object) {
        writeMembers(node, at, object.members(), ((ObjectValue) next).members());
        return;
      }
      if (old instanceof ArrayValue array
          && tryWriteElements(node, at, array.elements(), ((ArrayValue) next).elements())) {
        return;
      }
    }
    writeNew(place, at, next);
  }

  /** Assigns a value that has no earlier parts. Its lists are filled by insertions, because other nodes may be adding their first elements too. */
  private void writeNew(Place place, JsonPointer at, Value value) {
    DocumentNode node = place.node();
    boolean isVacant = node == null || node.kind() == Value.Kind.NULL;
    if (whole.contains(at)) {
      editor.assign(place, value, false);
    } else if (value instanceof ObjectValue object && isVacant) {
      DocumentNode created = editor.assignEmpty(place, value);
      object.members().forEach((name, member) -> {
        if (member instanceof Value.Null) {
          // The program has not filled this field, but another node may.
          editor.assign(Place.ofMember(created, name), member, true);
        } else {
          writeNew(Place.ofMember(created, name), at.child(name), member);
        }
      });
    } else if (value instanceof ArrayValue list
        && (isSet(at) || (shapeAt(at) == ArrayShape.LIST && isList(list)))
        && (isVacant || isEmptyArray(node))) {
      DocumentNode array = isVacant ? editor.assignEmpty(place, value) : requireNonNull(node);
      ByteValue last = null;
      for (Value element : list.elements()) {
        last = editor.insert(array, last, null, false, element);
      }
    } else {
      editor.assign(place, value, false);
    }
  }

  private ArrayShape shapeAt(JsonPointer at) {
    return shapes.getOrDefault(at, ArrayShape.LIST);
  }

  private boolean isSet(JsonPointer at) {
    return shapeAt(at) == ArrayShape.SET || shapeAt(at) == ArrayShape.ORDERED_SET;
  }

  /** A program that has no type for dates declares them as tuples, or not at all. */
  private boolean areDates(JsonPointer at, Value old, Value next) {
    return shapes.getOrDefault(at, ArrayShape.TUPLE) == ArrayShape.TUPLE
        && LocalDates.isDate(old)
        && LocalDates.isDate(next);
  }

  /** Any other array may be an undeclared tuple, such as coordinates, and two of those must not be concatenated. */
  private static boolean isList(ArrayValue array) {
    List<Value> elements = array.elements();
    return elements.size() <= 1
        || elements.stream().allMatch(each -> each.kind() == Value.Kind.TEXT)
        || elements.stream().allMatch(each -> each.kind() == Value.Kind.OBJECT);
  }

  private boolean isEmptyArray(@Nullable DocumentNode node) {
    return node != null
        && node.kind() == Value.Kind.ARRAY
        && editor.elements(node).isEmpty();
  }

  private void writeMembers(
      DocumentNode object, JsonPointer at, Map<String, Value> old, Map<String, Value> next) {
    for (String name : old.keySet()) {
      DocumentNode removed = next.containsKey(name) ? null : object.child(name);
      if (removed != null) {
        editor.remove(removed);
      }
    }
    next.forEach((name, member) -> {
      Value before = old.get(name);
      if (before == null) {
        writeNew(Place.ofMember(object, name), at.child(name), member);
      } else if (!before.equals(member)) {
        write(Place.ofMember(object, name), at.child(name), before, member);
      }
    });
  }

  /** Returns false, and writes nothing, if it cannot tell which stored elements the old ones are. */
  private boolean tryWriteElements(
      DocumentNode array, JsonPointer at, List<Value> old, List<Value> next) {
    List<DocumentNode> nodes = List.copyOf(editor.elements(array));
    List<Value> stored = nodes.stream().map(editor::read).toList();
    int size = stored.size();
    ArrayShape shape = shapeAt(at);
    if (shape == ArrayShape.TUPLE
        && old.size() > size
        && next.size() == old.size()
        && old.subList(size, old.size()).equals(next.subList(size, next.size()))) {
      // This version of the program has extended the tuple, but only with defaults.
      return tryWriteElements(array, at, old.subList(0, size), next.subList(0, size));
    }
    int[] origins = ElementMatching.origins(stored, old);
    if (origins == null) {
      return false;
    }
    boolean isPrefix = IntStream.range(0, origins.length).allMatch(i -> origins[i] == i);
    boolean isInOrder = isPrefix && origins.length == stored.size();
    // A later version of the program may have extended a declared tuple.
    boolean isTuple = shape == ArrayShape.LIST
        ? isInOrder && areNumbers(old) && areNumbers(next)
        : isPrefix && shape == ArrayShape.TUPLE;
    if (isTuple && old.size() == next.size()) {
      writeTuple(array, at, nodes, stored, old, next);
    } else if (isInOrder && shape != ArrayShape.SET) {
      writeList(array, at, nodes, stored, old, next);
    } else {
      writeSet(array, at, nodes, stored, origins, old, next);
    }
    return true;
  }

  private static boolean areNumbers(List<Value> values) {
    return values.stream().allMatch(value -> value.kind() == Value.Kind.NUMBER);
  }

  /** Writes by index, because concurrent changes of a pair must leave a pair. */
  private void writeTuple(
      DocumentNode array,
      JsonPointer at,
      List<DocumentNode> nodes,
      List<Value> stored,
      List<Value> old,
      List<Value> next) {
    // Numbers have no unknown members, and a long list of them is costly to align.
    ElementMatching.Pairs pairs = areNumbers(next) ? null : ElementMatching.align(old, next, false);
    for (int i = 0; i < next.size(); i++) {
      if (!old.get(i).equals(next.get(i))) {
        int partner = pairs == null ? -1 : pairs.partner(i);
        Place place = Place.of(array, nodes.get(i));
        if (partner != i) {
          // An element that moves takes its unknown members along.
          editor.assign(place, partner < 0 ? next.get(i) : stored.get(partner), false);
          place = editor.written(array, nodes.get(i).path());
        }
        if (partner >= 0) {
          write(place, at.child(Integer.toString(i)), old.get(partner), next.get(i));
        }
      }
    }
  }

  private void writeList(
      DocumentNode array,
      JsonPointer at,
      List<DocumentNode> nodes,
      List<Value> stored,
      List<Value> old,
      List<Value> next) {
    ElementMatching.Pairs pairs = ElementMatching.align(old, next, isSet(at));
    boolean[] stays = new boolean[old.size()];
    ByteValue[] following = new ByteValue[next.size() + 1];
    for (int i = next.size() - 1; i >= 0; i--) {
      following[i] = pairs.stays(i) ? nodes.get(pairs.partner(i)).path() : following[i + 1];
      if (pairs.stays(i)) {
        stays[pairs.partner(i)] = true;
      }
    }
    for (int i = old.size() - 1; i >= 0; i--) {
      if (!stays[i]) {
        editor.remove(nodes.get(i));
      }
    }
    ByteValue previous = null;
    for (int i = 0; i < next.size(); i++) {
      int partner = pairs.partner(i);
      boolean isChanged = partner >= 0 && !old.get(partner).equals(next.get(i));
      // An element that moves takes its unknown members along.
      previous = pairs.stays(i)
          ? following[i]
          : editor.insert(
              array,
              previous,
              following[i],
              false,
              partner < 0 ? next.get(i) : stored.get(partner));
      if (isChanged) {
        Place place =
            pairs.stays(i) ? Place.of(array, nodes.get(partner)) : editor.written(array, previous);
        write(place, at.child(Integer.toString(i)), old.get(partner), next.get(i));
      }
    }
  }

  private void writeSet(
      DocumentNode array,
      JsonPointer at,
      List<DocumentNode> nodes,
      List<Value> stored,
      int[] origins,
      List<Value> old,
      List<Value> next) {
    int[] gone = ElementMatching.surplus(old, next);
    int[] come = ElementMatching.surplus(next, old);
    List<Value> added = Arrays.stream(come).mapToObj(next::get).toList();
    ElementIdentity identity = new ElementIdentity(old, next, isSet(at));
    int[] sources = ElementMatching.pairUnordered(
        Arrays.stream(gone).mapToObj(old::get).toList(), added, identity);
    boolean[] isEdited = new boolean[stored.size()];
    ByteValue last = nodes.isEmpty() ? null : nodes.get(nodes.size() - 1).path();
    for (int i = 0; i < added.size(); i++) {
      if (sources[i] < 0) {
        last = editor.insert(array, last, null, false, added.get(i));
      } else {
        int view = gone[sources[i]];
        Place place = Place.of(array, nodes.get(origins[view]));
        if (isSet(at) && !identity.shareId(old.get(view), added.get(i))) {
          // A new element, which takes the unknown members along.
          last = editor.insert(array, last, null, false, stored.get(origins[view]));
          place = editor.written(array, last);
        } else {
          isEdited[origins[view]] = true;
        }
        write(place, at.child(Integer.toString(come[i])), old.get(view), added.get(i));
      }
    }
    // Also by value, because concurrent additions may have stored an element twice.
    Set<Value> remaining = new TreeSet<>(next);
    Set<Value> removed = new TreeSet<>();
    boolean[] isGone = new boolean[stored.size()];
    for (int view : gone) {
      isGone[origins[view]] = true;
      if (!remaining.contains(old.get(view))) {
        removed.add(stored.get(origins[view]));
      }
    }
    for (int i = 0; i < stored.size(); i++) {
      if (!isEdited[i] && (isGone[i] || removed.contains(stored.get(i)))) {
        editor.remove(nodes.get(i));
      }
    }
  }
}
