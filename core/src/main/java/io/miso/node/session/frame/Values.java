package io.miso.node.session.frame;

import io.miso.crdt.ArrayValue;
import io.miso.crdt.ByteValue;
import io.miso.crdt.ObjectValue;
import io.miso.crdt.Value;
import io.miso.grpc.session.v1.NullValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Converts values from and to the session protocol. Any representation is accepted and converted to
 * the canonical one.
 */
public final class Values {
  private Values() {}

  /**
   * Decodes a value from a client.
   *
   * @throws IllegalArgumentException if the value is invalid, with a message written by MISO
   */
  public static Value decode(io.miso.grpc.session.v1.Value value) {
    return switch (value.getKindCase()) {
      case BOOLEAN -> Value.of(value.getBoolean());
      case WHOLE -> Value.of(value.getWhole());
      case REAL -> Value.of(value.getReal());
      case TEXT -> Value.of(value.getText());
      case BYTES -> Value.of(value.getBytes().toByteArray());
      case ARRAY ->
        Value.array(
            value.getArray().getElementsList().stream().map(Values::member).toList());
      case OBJECT -> {
        Map<String, Value> members = new LinkedHashMap<>();
        value
            .getObject()
            .getMembersMap()
            .forEach((name, member) -> members.put(name, member(member)));
        yield Value.object(members);
      }
      case NULL ->
        throw new IllegalArgumentException("null is allowed only inside an array or an object");
      case KIND_NOT_SET -> throw new IllegalArgumentException("unknown kind of value");
    };
  }

  private static Value member(io.miso.grpc.session.v1.Value value) {
    return value.hasNull() ? Value.nullValue() : decode(value);
  }

  public static io.miso.grpc.session.v1.ArrayValue encode(List<Value> values) {
    io.miso.grpc.session.v1.ArrayValue.Builder encoded =
        io.miso.grpc.session.v1.ArrayValue.newBuilder();
    values.forEach(value -> encoded.addElements(encode(value)));
    return encoded.build();
  }

  public static io.miso.grpc.session.v1.Value encode(Value value) {
    io.miso.grpc.session.v1.Value.Builder encoded = io.miso.grpc.session.v1.Value.newBuilder();
    if (value instanceof Value.Text text) {
      encoded.setText(text.value());
    } else if (value instanceof Value.Whole whole) {
      encoded.setWhole(whole.value());
    } else if (value instanceof Value.Real real) {
      encoded.setReal(real.value());
    } else if (value instanceof Value.Bool bool) {
      encoded.setBoolean(bool.value());
    } else if (value instanceof ByteValue bytes) {
      encoded.setBytes(com.google.protobuf.UnsafeByteOperations.unsafeWrap(bytes.bytes()));
    } else if (value instanceof ArrayValue array) {
      encoded.setArray(encode(array.elements()));
    } else if (value instanceof ObjectValue object) {
      io.miso.grpc.session.v1.ObjectValue.Builder members =
          io.miso.grpc.session.v1.ObjectValue.newBuilder();
      object.members().forEach((name, member) -> members.putMembers(name, encode(member)));
      encoded.setObject(members);
    } else if (value instanceof Value.Null) {
      encoded.setNull(NullValue.getDefaultInstance());
    } else {
      throw new IllegalArgumentException("unknown kind of value: " + value.kind());
    }
    return encoded.build();
  }
}
