package io.miso.sdk.jackson;

import com.fasterxml.jackson.annotation.JsonFormat;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.type.WritableTypeId;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.jdk.JavaUtilDateDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.jdk.JavaUtilDateSerializer;

/** {@link ExactTimes} for Jackson 3. */
final class ExactTimes3 extends ValueSerializerModifier {
  private static final long serialVersionUID = 1;

  /** Only serializers in this package are wrapped. Custom serializers stay unchanged. */
  private static final String OURS = "tools.jackson.databind.ext.javatime.";

  static SimpleModule module() {
    return new SimpleModule("miso-exact-times")
        .setSerializerModifier(new ExactTimes3())
        .setDeserializerModifier(new Zones());
  }

  @Override
  @SuppressWarnings("unchecked") // a serializer of the class
  public ValueSerializer<?> modifySerializer(
      SerializationConfig config, BeanDescription.Supplier bean, ValueSerializer<?> serializer) {
    return Times.isNumbered(bean.getBeanClass())
            && (serializer instanceof JavaUtilDateSerializer
                || serializer.getClass().getName().startsWith(OURS))
        ? new Exact((ValueSerializer<Object>) serializer)
        : serializer;
  }

  private static final class Exact extends ValueSerializer<Object> {
    private final ValueSerializer<Object> number;

    Exact(ValueSerializer<Object> number) {
      this.number = number;
    }

    @Override
    @SuppressWarnings("unchecked") // a serializer of the same class
    public ValueSerializer<?> createContextual(
        SerializationContext context, @Nullable BeanProperty property) {
      ValueSerializer<?> known = context.handleSecondaryContextualization(number, property);
      boolean asked = property != null
          && !property
              .findPropertyFormat(context.getConfig(), number.handledType())
              .equals(JsonFormat.Value.empty());
      return asked ? known : new Exact((ValueSerializer<Object>) known);
    }

    @Override
    public void serialize(Object time, JsonGenerator json, SerializationContext context) {
      String text = Times.textOf(time, context.getAttribute(Times.Format.class));
      if (text == null) {
        number.serialize(time, json, context);
      } else {
        json.writeString(text);
      }
    }

    @Override
    public void serializeWithType(
        Object time, JsonGenerator json, SerializationContext context, TypeSerializer type) {
      WritableTypeId id =
          type.writeTypePrefix(json, context, type.typeId(time, JsonToken.VALUE_STRING));
      serialize(time, json, context);
      type.writeTypeSuffix(json, context, id);
    }
  }

  private static final class Zones extends ValueDeserializerModifier {
    private static final long serialVersionUID = 1;

    @Override
    public ValueDeserializer<?> modifyDeserializer(
        DeserializationConfig config,
        BeanDescription.Supplier bean,
        ValueDeserializer<?> deserializer) {
      return Times.isRead(bean.getBeanClass())
              && (deserializer instanceof JavaUtilDateDeserializer
                  || deserializer.getClass().getName().startsWith(OURS))
          ? new Zoned(deserializer)
          : deserializer;
    }
  }

  /** Keeps fixed-offset zones such as UTC, which Jackson would replace with their offset, and reads any zoned time as an instant. */
  private static final class Zoned extends DelegatingDeserializer {

    Zoned(ValueDeserializer<?> jacksons) {
      super(jacksons);
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> jacksons) {
      return new Zoned(jacksons);
    }

    @Override
    public Object deserialize(JsonParser json, DeserializationContext context) {
      Object time = json.hasToken(JsonToken.VALUE_STRING)
          ? Times.read(json.getString(), handledType())
          : null;
      return time == null ? super.deserialize(json, context) : time;
    }
  }
}
