package io.miso.sdk.remote.session;

import com.google.protobuf.UnsafeByteOperations;
import io.miso.grpc.session.v1.ArrayValue;
import io.miso.grpc.session.v1.NullValue;
import io.miso.grpc.session.v1.ObjectValue;
import io.miso.grpc.session.v1.Value;
import io.miso.sdk.Element;
import io.miso.sdk.binding.PlainValues;
import io.miso.sdk.remote.session.Endings.ProtocolFault;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts elements to and from protocol values, without loss in either direction. */
public final class ElementCodec {

  private ElementCodec() {}

  public static Value encode(Element element) {
    return value(PlainValues.of(element));
  }

  /**
   * Decodes an element.
   *
   * @throws ProtocolFault if the value is not valid at the top level
   */
  public static Element decode(Value value) {
    Object plain = plain(value);
    if (plain == null) {
      throw new ProtocolFault("the node returned null as a top-level value");
    }
    return PlainValues.element(plain);
  }

  static Value value(@Nullable Object item) {
    Value.Builder value = Value.newBuilder();
    if (item == null) {
      value.setNull(NullValue.getDefaultInstance());
    } else if (item instanceof String text) {
      value.setText(text);
    } else if (item instanceof Boolean truth) {
      value.setBoolean(truth);
    } else if (item instanceof Long whole) {
      value.setWhole(whole);
    } else if (item instanceof Number real) {
      value.setReal(real.doubleValue());
    } else if (item instanceof Element.Bytes bytes) {
      value.setBytes(UnsafeByteOperations.unsafeWrap(bytes.toArray()));
    } else if (item instanceof List<?> items) {
      ArrayValue.Builder array = ArrayValue.newBuilder();
      items.forEach(each -> array.addElements(value(each)));
      value.setArray(array);
    } else {
      ObjectValue.Builder object = ObjectValue.newBuilder();
      ((Map<?, ?>) item).forEach((name, member) -> object.putMembers((String) name, value(member)));
      value.setObject(object);
    }
    return value.build();
  }

  private static @Nullable Object plain(Value value) {
    return switch (value.getKindCase()) {
      case BOOLEAN -> value.getBoolean();
      case WHOLE -> value.getWhole();
      case REAL -> value.getReal();
      case TEXT -> value.getText();
      case BYTES -> Element.of(value.getBytes().toByteArray());
      case ARRAY -> {
        List<@Nullable Object> items = new ArrayList<>(value.getArray().getElementsCount());
        value.getArray().getElementsList().forEach(item -> items.add(plain(item)));
        yield items;
      }
      case OBJECT -> {
        Map<String, @Nullable Object> members = new HashMap<>();
        value.getObject().getMembersMap().forEach((name, item) -> members.put(name, plain(item)));
        yield members;
      }
      case NULL -> null;
      case KIND_NOT_SET -> throw new ProtocolFault("unknown kind of value; upgrade the SDK");
    };
  }
}
