package io.miso.node.engine.types;

import io.miso.crdt.ArrayValue;
import io.miso.crdt.ObjectValue;
import io.miso.crdt.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Converts between the elements of a log and the entries of a Redis stream, which are arrays of alternating fields and values. An object's members
 * are the fields. Any other element is the one field {@code value}.
 */
public final class LogPayloads {

  private static final String VALUE = "value";
  private static final Value VALUE_FIELD = Value.of(VALUE);

  private LogPayloads() {}

  /** Returns the payload for which {@link #element} returns the element again. */
  static Value of(Value element) {
    if (!(element instanceof ObjectValue object) || !isUnambiguous(object.members())) {
      return Value.array(List.of(VALUE_FIELD, element));
    }
    List<Value> fields = new ArrayList<>(2 * object.members().size());
    object.members().forEach((name, value) -> {
      fields.add(Value.of(name));
      fields.add(value);
    });
    return Value.array(fields);
  }

  /** An entry needs a field, and one with only the field {@code value} stands for that value. */
  private static boolean isUnambiguous(Map<String, Value> members) {
    return members.size() > (members.containsKey(VALUE) ? 1 : 0);
  }

  /** Returns the element that SDKs see. An entry whose fields are not distinct strings stays an array. */
  public static Value element(Value payload) {
    if (!(payload instanceof ArrayValue array) || array.elements().size() % 2 != 0) {
      return payload;
    }
    List<Value> fields = array.elements();
    if (fields.size() == 2 && fields.get(0).equals(VALUE_FIELD)) {
      return fields.get(1);
    }
    Map<String, Value> members = new HashMap<>();
    for (int i = 0; i < fields.size(); i += 2) {
      if (!(fields.get(i) instanceof Value.Text name)
          || members.put(name.value(), fields.get(i + 1)) != null) {
        return payload;
      }
    }
    return Value.object(members);
  }
}
