package io.miso.sdk.jackson;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.util.NameTransformer;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Makes Jackson 2 write a part of a document with the format or the serializer that its field declares. */
record PartAtPath(JavaType document, String path, Object part) implements JsonSerializable {

  @Override
  public void serialize(JsonGenerator json, SerializerProvider provider) throws IOException {
    DeclaredFields.Match<BeanPropertyWriter> match =
        new Fields(provider).at(dereferenced(document), path);
    if (match != null && isWrittenByOwnSerializer(match, json, provider)) {
      return;
    }
    JsonSerializer<Object> serializer = provider.findValueSerializer(
        part.getClass(), match != null && match.form().needsField() ? match.field() : null);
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

  /** Writes the part if the field declares a serializer for its class. */
  private boolean isWrittenByOwnSerializer(
      DeclaredFields.Match<BeanPropertyWriter> match,
      JsonGenerator json,
      SerializerProvider provider)
      throws IOException {
    BeanPropertyWriter field = match.field();
    DeclaredFields.Form form = match.form();
    JavaType type = field.getType();
    Object whole = form.hasOwnSerializer() ? Plain.asInstanceOf(type.getRawClass(), part) : null;
    if (whole != null) {
      field.getSerializer().serialize(whole, json, provider);
      return true;
    }
    Object item =
        form.contentSerializer() != null && match.isItem(part) && type.getContentType() != null
            ? Plain.asInstanceOf(type.getContentType().getRawClass(), part)
            : null;
    if (item != null) {
      @SuppressWarnings("unchecked") // it was declared for this class
      JsonSerializer<Object> serializer =
          (JsonSerializer<Object>) provider.handleSecondaryContextualization(
              provider.serializerInstance(field.getMember(), form.contentSerializer()), field);
      serializer.serialize(item, json, provider);
    }
    return item != null;
  }

  private static JavaType dereferenced(JavaType type) {
    return type.isReferenceType() ? type.getReferencedType() : type;
  }

  private static final class Fields
      extends DeclaredFields<JavaType, BeanPropertyWriter, IOException> {
    private final SerializerProvider provider;
    private final AnnotationIntrospector annotations;

    Fields(SerializerProvider provider) {
      this.provider = provider;
      this.annotations = provider.getAnnotationIntrospector();
    }

    @Override
    boolean isAbstract(JavaType type) {
      return type.isAbstract();
    }

    @Override
    @Nullable
    JavaType contentOf(JavaType type) {
      return type.isContainerType() ? dereferenced(type.getContentType()) : null;
    }

    @Override
    List<BeanPropertyWriter> fieldsOf(JavaType type) throws IOException {
      return instances(
          BeanPropertyWriter.class, provider.findValueSerializer(type).properties());
    }

    @Override
    List<JavaType> subtypesOf(JavaType type, @Nullable BeanPropertyWriter holder) {
      var declared = provider
          .getConfig()
          .getSubtypeResolver()
          .collectAndResolveSubtypesByClass(
              provider.getConfig(), holder == null ? null : holder.getMember(), type);
      return subclasses(type.getRawClass(), declared.stream().map(NamedType::getType))
          .map(provider::constructType)
          .toList();
    }

    @Override
    JavaType typeOf(BeanPropertyWriter field) {
      return dereferenced(field.getType());
    }

    @Override
    Form formOf(BeanPropertyWriter field) {
      AnnotatedMember member = field.getMember();
      return new Form(
          field.getAnnotation(JsonFormat.class),
          annotations.findSerializer(member),
          annotations.findSerializationConverter(member),
          annotations.findContentSerializer(member));
    }

    @Override
    boolean isNamed(BeanPropertyWriter field, String name) {
      return !field.isUnwrapping() && field.getName().equals(name);
    }

    @Override
    @Nullable
    String unwrappedName(BeanPropertyWriter field, String name) {
      NameTransformer renaming = field.isUnwrapping()
          ? annotations.findUnwrappingNameTransformer(field.getMember())
          : null;
      return renaming == null ? null : renaming.reverse(name);
    }
  }
}
