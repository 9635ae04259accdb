package io.miso.sdk.jackson;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.ContainerSerializer;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.type.CollectionType;
import java.io.IOException;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Makes Jackson 2 write sets in the writer's {@link SetOrder}. */
final class SortedSets extends BeanSerializerModifier {
  private static final long serialVersionUID = 1;

  static SimpleModule module() {
    return new SimpleModule("miso-sorted-sets").setSerializerModifier(new SortedSets());
  }

  @Override
  public JsonSerializer<?> modifyCollectionSerializer(
      SerializationConfig config,
      CollectionType type,
      BeanDescription bean,
      JsonSerializer<?> serializer) {
    return SetOrder.appliesTo(type.getRawClass()) ? new Sorting(type, serializer) : serializer;
  }

  @SuppressWarnings("serial") // never serialized
  private static final class Sorting extends ContainerSerializer<Collection<?>>
      implements ContextualSerializer {
    private final JavaType type;
    private final JsonSerializer<Collection<?>> unsorted;

    @SuppressWarnings("unchecked") // a serializer of collections
    Sorting(JavaType type, JsonSerializer<?> unsorted) {
      super(type);
      this.type = type;
      this.unsorted = (JsonSerializer<Collection<?>>) unsorted;
    }

    @Override
    public JsonSerializer<?> createContextual(
        SerializerProvider provider, @Nullable BeanProperty property) throws JsonMappingException {
      return new Sorting(type, provider.handleSecondaryContextualization(unsorted, property));
    }

    @Override
    public void serialize(Collection<?> items, JsonGenerator json, SerializerProvider provider)
        throws IOException {
      unsorted.serialize(
          provider.getAttribute(SetOrder.class) instanceof SetOrder order
              ? order.arrange(items)
              : items,
          json,
          provider);
    }

    /** The type id names the class of the collection, so no other one can stand in. */
    @Override
    public void serializeWithType(
        Collection<?> items, JsonGenerator json, SerializerProvider provider, TypeSerializer id)
        throws IOException {
      unsorted.serializeWithType(items, json, provider, id);
    }

    @Override
    protected ContainerSerializer<?> _withValueTypeSerializer(TypeSerializer ids) {
      return unsorted instanceof ContainerSerializer<?> container
          ? new Sorting(type, container.withValueTypeSerializer(ids))
          : this;
    }

    @Override
    public JavaType getContentType() {
      return type.getContentType();
    }

    @Override
    public @Nullable JsonSerializer<?> getContentSerializer() {
      return unsorted instanceof ContainerSerializer<?> container
          ? container.getContentSerializer()
          : null;
    }

    @Override
    public boolean isEmpty(SerializerProvider provider, Collection<?> items) {
      return unsorted.isEmpty(provider, items);
    }

    @Override
    public boolean hasSingleElement(Collection<?> items) {
      return items.size() == 1;
    }
  }
}
