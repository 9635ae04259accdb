package io.miso.crdt;

import io.miso.crdt.DocumentEditor.Place;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Writes the difference between two values into a {@link Document}. The old value is a program's view of the stored one: it may lack members that the
 * program does not know, have members that are only defaults, and list the elements of a set in another order.
 */
final class DocumentDifference {
  private final DocumentEditor editor;

  DocumentDifference(DocumentEditor editor) {
    this.editor = editor;
  }

  void write(Place place, Value old, Value next) {
    if (old.equals(next)) {
      return;
    }
    if (old instanceof ArrayValue before
        && next instanceof ArrayValue after
        && LocalTimes.isReplacement(before.elements(), after.elements())) {
      editor.assign(place, next, false);
      return;
    }
    DocumentNode node = place.node();
    boolean areContainers =
        old.kind() == next.kind() && (old instanceof ObjectValue || old instanceof ArrayValue);
    if (areContainers && (node == null || node.kind() == Value.Kind.NULL)) {
      // The program saw its own default, which other nodes may be changing too.
      write(editor.assignDefault(place, old), old, next);
      return;
    }
    if (node != null && node.kind() == old.kind() && node.kind() == next.kind()) {
      if (old instanceof ObjectValue object) {
        writeMembers(node, object.members(), ((ObjectValue) next).members());
        return;
      }
      if (old instanceof ArrayValue array
          && tryWriteElements(node, array.elements(), ((ArrayValue) next).elements())) {
        return;
      }
    }
    editor.assign(place, next, false);
  }

  private void writeMembers(DocumentNode object, Map<String, Value> old, Map<String, Value> next) {
    for (String name : old.keySet()) {
      DocumentNode removed = next.containsKey(name) ? null : object.child(name);
      if (removed != null) {
        editor.remove(removed);
      }
    }
    next.forEach((name, member) -> {
      Value before = old.get(name);
      if (before == null) {
        editor.assign(Place.ofMember(object, name), member, false);
      } else if (!before.equals(member)) {
        write(Place.ofMember(object, name), before, member);
      }
    });
  }

  /** Returns false, and writes nothing, if it cannot tell which stored elements the old ones are. */
  private boolean tryWriteElements(DocumentNode array, List<Value> old, List<Value> next) {
    List<DocumentNode> nodes = List.copyOf(editor.elements(array));
    List<Value> stored = nodes.stream().map(editor::read).toList();
    int[] origins = ElementMatching.origins(stored, old);
    if (origins == null) {
      return false;
    }
    boolean isInOrder = origins.length == stored.size();
    for (int i = 0; i < origins.length; i++) {
      isInOrder &= origins[i] == i;
    }
    if (isInOrder) {
      writeList(array, nodes, stored, old, next);
    } else {
      writeSet(array, nodes, stored, origins, old, next);
    }
    return true;
  }

  private void writeList(
      DocumentNode array,
      List<DocumentNode> nodes,
      List<Value> stored,
      List<Value> old,
      List<Value> next) {
    int[] sources = ElementMatching.align(old, next);
    boolean[] stays = new boolean[old.size()];
    ByteValue[] following = new ByteValue[next.size() + 1];
    for (int i = next.size() - 1; i >= 0; i--) {
      following[i] = sources[i] < 0 ? following[i + 1] : nodes.get(sources[i]).path();
      if (sources[i] >= 0) {
        stays[sources[i]] = true;
      }
    }
    // An element that moves takes its unknown members along.
    Map<Value, List<Value>> moved = new TreeMap<>();
    for (int i = old.size() - 1; i >= 0; i--) {
      if (!stays[i]) {
        editor.remove(nodes.get(i));
        moved.computeIfAbsent(old.get(i), same -> new ArrayList<>(1)).add(stored.get(i));
      }
    }
    ByteValue previous = null;
    for (int i = 0; i < next.size(); i++) {
      if (sources[i] >= 0) {
        write(Place.of(array, nodes.get(sources[i])), old.get(sources[i]), next.get(i));
        previous = following[i];
      } else {
        List<Value> same = moved.getOrDefault(next.get(i), List.of());
        Value element = same.isEmpty() ? next.get(i) : same.remove(same.size() - 1);
        previous = editor.insert(array, previous, following[i], false, element);
      }
    }
  }

  private void writeSet(
      DocumentNode array,
      List<DocumentNode> nodes,
      List<Value> stored,
      int[] origins,
      List<Value> old,
      List<Value> next) {
    Set<Value> remaining = new TreeSet<>(next);
    Set<Value> known = new TreeSet<>(old);
    int[] gone = IntStream.range(0, old.size())
        .filter(i -> !remaining.contains(old.get(i)))
        .toArray();
    List<Value> added =
        next.stream().filter(element -> !known.contains(element)).toList();
    int[] sources =
        ElementMatching.pairUnordered(Arrays.stream(gone).mapToObj(old::get).toList(), added);
    boolean[] isEdited = new boolean[stored.size()];
    ByteValue last = nodes.isEmpty() ? null : nodes.get(nodes.size() - 1).path();
    for (int i = 0; i < added.size(); i++) {
      if (sources[i] < 0) {
        last = editor.insert(array, last, null, false, added.get(i));
      } else {
        int view = gone[sources[i]];
        isEdited[origins[view]] = true;
        write(Place.of(array, nodes.get(origins[view])), old.get(view), added.get(i));
      }
    }
    // By value, because concurrent additions may have stored an element twice.
    Set<Value> removed = new TreeSet<>();
    Arrays.stream(gone).forEach(view -> removed.add(stored.get(origins[view])));
    for (int i = 0; i < stored.size(); i++) {
      if (!isEdited[i] && removed.contains(stored.get(i))) {
        editor.remove(nodes.get(i));
      }
    }
  }
}
