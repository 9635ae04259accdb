package io.miso.node.query;

import io.miso.crdt.ArrayValue;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ORSet;
import io.miso.crdt.Value;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.SortField;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** An index on the documents of one name. A function's definitions are the elements of an ordinary set, so they replicate, and are exported, like its data. */
record IndexDefinition(String name, List<SortField> fields) {
  /** The maximum number of indexes of a function. */
  static final int MAX_COUNT = 16;

  static CrdtKey keyOf(String function) {
    return new CrdtKey(ObjectKey.indexes(function), "indexes", CrdtType.OR_SET);
  }

  /** Returns the definitions in a set. Nodes can add too many concurrently, and then all of them use the same first ones. */
  static List<IndexDefinition> allOf(Crdt<?> set) {
    return ((ORSet) set)
        .elements().stream()
            .flatMap(element -> of(element).stream())
            .limit(MAX_COUNT)
            .toList();
  }

  /** Returns nothing if the element is no definition. A function can write to the set directly. */
  static Optional<IndexDefinition> of(Value element) {
    if (!(element instanceof ArrayValue array)
        || array.elements().size() < 2
        || !array.elements().stream().allMatch(Value.Text.class::isInstance)) {
      return Optional.empty();
    }
    List<String> texts =
        array.elements().stream().map(text -> ((Value.Text) text).value()).toList();
    try {
      return Optional.of(
          new IndexDefinition(texts.get(0), SortField.parse(texts.subList(1, texts.size()))));
    } catch (IllegalArgumentException invalidField) {
      return Optional.empty();
    }
  }

  Value toElement() {
    return Value.array(texts().stream().map(Value::of).toList());
  }

  /** Returns the name, followed by the fields. */
  List<String> texts() {
    return Stream.concat(Stream.of(name), SortField.format(fields).stream()).toList();
  }
}
