package io.miso.sdk.jackson;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.PropertyWriter;

/** {@link PartAtPath} for Jackson 3. */
record PartAtPath3(JavaType document, JsonPointer path, Object part)
    implements JacksonSerializable {

  @Override
  public void serialize(JsonGenerator json, SerializationContext context) {
    BeanPropertyWriter field = field(context);
    if (field != null && hasOwnSerializer(field, context)) {
      Object value = Plain.asInstanceOf(field.getType().getRawClass(), part);
      if (value != null) {
        field.getSerializer().serialize(value, json, context);
        return;
      }
    }
    boolean hasFormat = field != null && field.getAnnotation(JsonFormat.class) != null;
    ValueSerializer<Object> serializer =
        context.findPrimaryPropertySerializer(part.getClass(), hasFormat ? field : null);
    TypeSerializer id = context.findTypeSerializer(context.constructType(part.getClass()));
    if (id == null) {
      serializer.serialize(part, json, context);
    } else {
      serializer.serializeWithType(part, json, context, id);
    }
  }

  @Override
  public void serializeWithType(
      JsonGenerator json, SerializationContext context, TypeSerializer id) {
    serialize(json, context);
  }

  /** Returns the last field on the path, or null if the classes do not declare the path. */
  private @Nullable BeanPropertyWriter field(SerializationContext context) {
    BeanPropertyWriter field = null;
    JavaType type = document;
    for (JsonPointer rest = path; !rest.matches(); rest = rest.tail()) {
      type = type.isReferenceType() ? type.getReferencedType() : type;
      if (type.isContainerType()) {
        type = type.getContentType();
        continue;
      }
      if (field != null && hasOwnSerializer(field, context)) {
        return null;
      }
      field =
          named(rest.getMatchingProperty(), context.findValueSerializer(type).properties());
      if (field == null) {
        return null;
      }
      type = field.getType();
    }
    return field;
  }

  private static boolean hasOwnSerializer(BeanPropertyWriter field, SerializationContext context) {
    return context
            .getAnnotationIntrospector()
            .findSerializer(context.getConfig(), field.getMember())
        != null;
  }

  private static @Nullable BeanPropertyWriter named(
      String name, Iterator<PropertyWriter> properties) {
    while (properties.hasNext()) {
      if (properties.next() instanceof BeanPropertyWriter field
          && field.getName().equals(name)) {
        return field;
      }
    }
    return null;
  }
}
