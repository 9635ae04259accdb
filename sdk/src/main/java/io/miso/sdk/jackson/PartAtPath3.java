package io.miso.sdk.jackson;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.util.NameTransformer;

/** {@link PartAtPath} for Jackson 3. */
record PartAtPath3(JavaType document, String path, Object part) implements JacksonSerializable {

  @Override
  public void serialize(JsonGenerator json, SerializationContext context) {
    DeclaredFields.Match<BeanPropertyWriter> match =
        new Fields(context).at(dereferenced(document), path);
    if (match != null && isWrittenByOwnSerializer(match, json, context)) {
      return;
    }
    ValueSerializer<Object> serializer = context.findPrimaryPropertySerializer(
        part.getClass(), match != null && match.form().needsField() ? match.field() : null);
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

  /** Writes the part if the field declares a serializer for its class. */
  private boolean isWrittenByOwnSerializer(
      DeclaredFields.Match<BeanPropertyWriter> match,
      JsonGenerator json,
      SerializationContext context) {
    BeanPropertyWriter field = match.field();
    DeclaredFields.Form form = match.form();
    JavaType type = field.getType();
    Object whole = form.hasOwnSerializer() ? Plain.asInstanceOf(type.getRawClass(), part) : null;
    if (whole != null) {
      field.getSerializer().serialize(whole, json, context);
      return true;
    }
    Object item =
        form.contentSerializer() != null && match.isItem(part) && type.getContentType() != null
            ? Plain.asInstanceOf(type.getContentType().getRawClass(), part)
            : null;
    if (item != null) {
      ValueSerializer<Object> serializer = context.handleSecondaryContextualization(
          context.serializerInstance(field.getMember(), form.contentSerializer()), field);
      serializer.serialize(item, json, context);
    }
    return item != null;
  }

  private static JavaType dereferenced(JavaType type) {
    return type.isReferenceType() ? type.getReferencedType() : type;
  }

  private static final class Fields
      extends DeclaredFields<JavaType, BeanPropertyWriter, RuntimeException> {
    private final SerializationContext context;
    private final AnnotationIntrospector annotations;

    Fields(SerializationContext context) {
      this.context = context;
      this.annotations = context.getAnnotationIntrospector();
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
    List<BeanPropertyWriter> fieldsOf(JavaType type) {
      return instances(
          BeanPropertyWriter.class, context.findValueSerializer(type).properties());
    }

    @Override
    List<JavaType> subtypesOf(JavaType type, @Nullable BeanPropertyWriter holder) {
      var declared = context
          .getConfig()
          .getSubtypeResolver()
          .collectAndResolveSubtypesByClass(
              context.getConfig(), holder == null ? null : holder.getMember(), type);
      return subclasses(type.getRawClass(), declared.stream().map(NamedType::getType))
          .map(context::constructType)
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
          annotations.findSerializer(context.getConfig(), member),
          annotations.findSerializationConverter(context.getConfig(), member),
          annotations.findContentSerializer(context.getConfig(), member));
    }

    @Override
    boolean isNamed(BeanPropertyWriter field, String name) {
      return !field.isUnwrapping() && field.getName().equals(name);
    }

    @Override
    @Nullable
    String unwrappedName(BeanPropertyWriter field, String name) {
      NameTransformer renaming = field.isUnwrapping()
          ? annotations.findUnwrappingNameTransformer(context.getConfig(), field.getMember())
          : null;
      return renaming == null ? null : renaming.reverse(name);
    }
  }
}
