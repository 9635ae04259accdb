package io.miso.sdk.jackson;

import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.module.SimpleModule;

/** {@link AbsentPrimitives} for Jackson 3. */
final class AbsentPrimitives3 extends ValueDeserializerModifier {
  private static final long serialVersionUID = 1;

  static SimpleModule module() {
    return new SimpleModule("miso-absent-primitives")
        .setDeserializerModifier(new AbsentPrimitives3());
  }

  @Override
  public ValueDeserializer<?> modifyDeserializer(
      DeserializationConfig config,
      BeanDescription.Supplier bean,
      ValueDeserializer<?> deserializer) {
    return bean.getBeanClass().isPrimitive() ? new Defaulting(deserializer) : deserializer;
  }

  private static final class Defaulting extends DelegatingDeserializer {

    Defaulting(ValueDeserializer<?> primitive) {
      super(primitive);
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> primitive) {
      return new Defaulting(primitive);
    }

    @Override
    public Object getAbsentValue(DeserializationContext context) {
      return getEmptyValue(context);
    }
  }
}
