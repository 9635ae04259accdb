package io.miso.sdk.jackson;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;

/** Makes Jackson 2 read a missing primitive field as 0 or false, while it still refuses a stored null. */
final class AbsentPrimitives extends BeanDeserializerModifier {
  private static final long serialVersionUID = 1;

  static SimpleModule module() {
    return new SimpleModule("miso-absent-primitives")
        .setDeserializerModifier(new AbsentPrimitives());
  }

  @Override
  public JsonDeserializer<?> modifyDeserializer(
      DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> deserializer) {
    return bean.getBeanClass().isPrimitive() ? new Defaulting(deserializer) : deserializer;
  }

  private static final class Defaulting extends DelegatingDeserializer {
    private static final long serialVersionUID = 1;

    Defaulting(JsonDeserializer<?> primitive) {
      super(primitive);
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> primitive) {
      return new Defaulting(primitive);
    }

    @Override
    public Object getAbsentValue(DeserializationContext context) throws JsonMappingException {
      return getEmptyValue(context);
    }
  }
}
