package io.miso.sdk.jackson;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.type.WritableTypeId;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DateDeserializers.DateDeserializer;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.std.DateSerializer;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Makes Jackson 2 write a time in the form of {@link Times}, and read the zone from that
 * form. An explicit format on a property takes precedence.
 */
final class ExactTimes extends BeanSerializerModifier {
  private static final long serialVersionUID = 1;

  /**
   * Only serializers in this package are wrapped. Custom serializers stay unchanged, as does the
   * one that reports a missing module.
   */
  private static final String OURS = "com.fasterxml.jackson.datatype.jsr310.";

  static SimpleModule module() {
    return new SimpleModule("miso-exact-times")
        .setSerializerModifier(new ExactTimes())
        .setDeserializerModifier(new Zones());
  }

  @Override
  @SuppressWarnings("unchecked") // a serializer of the class
  public JsonSerializer<?> modifySerializer(
      SerializationConfig config, BeanDescription bean, JsonSerializer<?> serializer) {
    return Times.isNumbered(bean.getBeanClass())
            && (serializer instanceof DateSerializer
                || serializer.getClass().getName().startsWith(OURS))
        ? new Exact((JsonSerializer<Object>) serializer)
        : serializer;
  }

  private static final class Exact extends JsonSerializer<Object> implements ContextualSerializer {
    private final JsonSerializer<Object> number;

    Exact(JsonSerializer<Object> number) {
      this.number = number;
    }

    @Override
    @SuppressWarnings("unchecked") // a serializer of the same class
    public JsonSerializer<?> createContextual(
        SerializerProvider provider, @Nullable BeanProperty property) throws JsonMappingException {
      JsonSerializer<?> known = provider.handleSecondaryContextualization(number, property);
      boolean asked = property != null
          && !property
              .findPropertyFormat(provider.getConfig(), number.handledType())
              .equals(JsonFormat.Value.empty());
      return asked ? known : new Exact((JsonSerializer<Object>) known);
    }

    @Override
    public void serialize(Object time, JsonGenerator json, SerializerProvider provider)
        throws IOException {
      String text = Times.textOf(time, provider.getAttribute(Times.Format.class));
      if (text == null) {
        number.serialize(time, json, provider);
      } else {
        json.writeString(text);
      }
    }

    @Override
    public void serializeWithType(
        Object time, JsonGenerator json, SerializerProvider provider, TypeSerializer type)
        throws IOException {
      WritableTypeId id = type.writeTypePrefix(json, type.typeId(time, JsonToken.VALUE_STRING));
      serialize(time, json, provider);
      type.writeTypeSuffix(json, id);
    }
  }

  private static final class Zones extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1;

    @Override
    public JsonDeserializer<?> modifyDeserializer(
        DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> deserializer) {
      return Times.isRead(bean.getBeanClass())
              && (deserializer instanceof DateDeserializer
                  || deserializer.getClass().getName().startsWith(OURS))
          ? new Zoned(deserializer)
          : deserializer;
    }
  }

  /** Keeps fixed-offset zones such as UTC, which Jackson would replace with their offset, and reads any zoned time as an instant. */
  private static final class Zoned extends DelegatingDeserializer {
    private static final long serialVersionUID = 1;

    Zoned(JsonDeserializer<?> jacksons) {
      super(jacksons);
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> jacksons) {
      return new Zoned(jacksons);
    }

    @Override
    public Object deserialize(JsonParser json, DeserializationContext context) throws IOException {
      Object time =
          json.hasToken(JsonToken.VALUE_STRING) ? Times.read(json.getText(), handledType()) : null;
      return time == null ? super.deserialize(json, context) : time;
    }
  }
}
