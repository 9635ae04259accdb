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
import tools.jackson.databind.util.ClassUtil;

/** {@link PartAtPath} for Jackson 3. */
record PartAtPath3(JavaType document, JsonPointer path, Object part)
    implements JacksonSerializable {

  @Override
  public void serialize(JsonGenerator json, SerializationContext context) {
    BeanPropertyWriter field = field(context);
    ValueSerializer<Object> declared = field == null ? null : declaredBy(field, context);
    if (declared == null) {
      context.findTypedValueSerializer(part.getClass(), true).serialize(part, json, context);
    } else {
      declared.serialize(part, json, context);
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

  private @Nullable ValueSerializer<Object> declaredBy(
      BeanPropertyWriter field, SerializationContext context) {
    if (hasOwnSerializer(field, context)) {
      Class<?> type = field.getType().getRawClass();
      return (type.isPrimitive() ? ClassUtil.wrapperType(type) : type).isInstance(part)
          ? field.getSerializer()
          : null;
    }
    return field.getAnnotation(JsonFormat.class) == null
        ? null
        : context.findPrimaryPropertySerializer(part.getClass(), field);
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
