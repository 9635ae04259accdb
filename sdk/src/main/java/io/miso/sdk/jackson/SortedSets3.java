package io.miso.sdk.jackson;

import java.util.Collection;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.std.StdContainerSerializer;
import tools.jackson.databind.type.CollectionType;

/** {@link SortedSets} for Jackson 3. */
final class SortedSets3 extends ValueSerializerModifier {
  private static final long serialVersionUID = 1;

  static SimpleModule module() {
    return new SimpleModule("miso-sorted-sets").setSerializerModifier(new SortedSets3());
  }

  @Override
  public ValueSerializer<?> modifyCollectionSerializer(
      SerializationConfig config,
      CollectionType type,
      BeanDescription.Supplier bean,
      ValueSerializer<?> serializer) {
    return SetOrder.appliesTo(type.getRawClass()) ? new Sorting(type, serializer) : serializer;
  }

  private static final class Sorting extends StdContainerSerializer<Collection<?>> {
    private final JavaType type;
    private final ValueSerializer<Collection<?>> unsorted;

    @SuppressWarnings("unchecked") // a serializer of collections
    Sorting(JavaType type, ValueSerializer<?> unsorted) {
      super(type, null);
      this.type = type;
      this.unsorted = (ValueSerializer<Collection<?>>) unsorted;
    }

    @Override
    public ValueSerializer<?> createContextual(
        SerializationContext context, @Nullable BeanProperty property) {
      return new Sorting(type, context.handleSecondaryContextualization(unsorted, property));
    }

    @Override
    public void serialize(Collection<?> items, JsonGenerator json, SerializationContext context) {
      unsorted.serialize(
          context.getAttribute(SetOrder.class) instanceof SetOrder order
              ? order.arrange(items)
              : items,
          json,
          context);
    }

    /** The type id names the class of the collection, so no other one can stand in. */
    @Override
    public void serializeWithType(
        Collection<?> items, JsonGenerator json, SerializationContext context, TypeSerializer id) {
      unsorted.serializeWithType(items, json, context, id);
    }

    @Override
    protected StdContainerSerializer<?> _withValueTypeSerializer(TypeSerializer ids) {
      return unsorted instanceof StdContainerSerializer<?> container
          ? new Sorting(type, container.withValueTypeSerializer(ids))
          : this;
    }

    @Override
    public JavaType getContentType() {
      return type.getContentType();
    }

    @Override
    public @Nullable ValueSerializer<?> getContentSerializer() {
      return unsorted instanceof StdContainerSerializer<?> container
          ? container.getContentSerializer()
          : null;
    }

    @Override
    public boolean isEmpty(SerializationContext context, Collection<?> items) {
      return unsorted.isEmpty(context, items);
    }

    @Override
    public boolean hasSingleElement(Collection<?> items) {
      return items.size() == 1;
    }
  }
}
