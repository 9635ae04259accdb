package io.miso.sdk.jackson;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import java.io.IOException;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Makes Jackson 2 write a part of a document with the format or the serializer that its field declares. */
record PartAtPath(JavaType document, JsonPointer path, Object part) implements JsonSerializable {

  @Override
  public void serialize(JsonGenerator json, SerializerProvider provider) throws IOException {
    BeanPropertyWriter field = field(provider);
    if (field != null && hasOwnSerializer(field, provider)) {
      Object value = Plain.asInstanceOf(field.getType().getRawClass(), part);
      if (value != null) {
        field.getSerializer().serialize(value, json, provider);
        return;
      }
    }
    boolean hasFormat = field != null && field.getAnnotation(JsonFormat.class) != null;
    JsonSerializer<Object> serializer =
        provider.findValueSerializer(part.getClass(), hasFormat ? field : null);
    TypeSerializer id = provider.findTypeSerializer(provider.constructType(part.getClass()));
    if (id == null) {
      serializer.serialize(part, json, provider);
    } else {
      serializer.serializeWithType(part, json, provider, id);
    }
  }

  @Override
  public void serializeWithType(JsonGenerator json, SerializerProvider provider, TypeSerializer id)
      throws IOException {
    serialize(json, provider);
  }

  /** Returns the last field on the path, or null if the classes do not declare the path. */
  private @Nullable BeanPropertyWriter field(SerializerProvider provider) throws IOException {
    BeanPropertyWriter field = null;
    JavaType type = document;
    for (JsonPointer rest = path; !rest.matches(); rest = rest.tail()) {
      type = type.isReferenceType() ? type.getReferencedType() : type;
      if (type.isContainerType()) {
        type = type.getContentType();
        continue;
      }
      if (field != null && hasOwnSerializer(field, provider)) {
        return null;
      }
      field =
          named(rest.getMatchingProperty(), provider.findValueSerializer(type).properties());
      if (field == null) {
        return null;
      }
      type = field.getType();
    }
    return field;
  }

  private static boolean hasOwnSerializer(BeanPropertyWriter field, SerializerProvider provider) {
    return provider.getAnnotationIntrospector().findSerializer(field.getMember()) != null;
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
