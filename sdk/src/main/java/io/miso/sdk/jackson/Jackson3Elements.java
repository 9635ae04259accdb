package io.miso.sdk.jackson;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.binding.PlainValues;
import java.lang.reflect.Type;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.util.TokenBuffer;

/**
 * {@link JacksonElements} for projects that have Jackson 3 ({@code tools.jackson}), as those with Spring Boot 4: records, enumerations, sealed interfaces
 * and whatever else it can write and read. Jackson 2 is not needed.
 *
 * <pre>{@code
 * record Order(String id, Instant at) {}
 *
 * ORSet<Order> orders = object.getORSet("orders", Jackson3Elements.of(Order.class));
 * }</pre>
 *
 * <p>The elements are those that {@link JacksonElements} makes of the same classes, so that functions with either work on the same sets. Errors are the same as well.
 */
public final class Jackson3Elements {

  private static final ObjectMapper STRICT = JsonMapper.builderWithJackson2Defaults()
      .findAndAddModules()
      .addModule(ExactTimes3.module())
      .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
      .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
      .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
      .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
      .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
      .build();

  /** For what has no class. */
  private static final ObjectMapper PLAIN =
      JsonMapper.builder().addMixIn(Element.Bytes.class, Plain.Binary.class).build();

  private Jackson3Elements() {}

  /** Elements of a class. */
  public static <E> ElementType<E> of(Class<E> type) {
    return of(STRICT, type);
  }

  /**
   * Elements of a class, by a mapper of your own. It must be set up before, and write equal values as equal JSON.
   *
   * @param type a class, or a generic type as {@code new TypeReference<List<Order>>() {}.getType()} tells it
   */
  public static <E> ElementType<E> of(ObjectMapper mapper, Type type) {
    JavaType known = mapper.constructType(type);
    return new Codec<>(mapper, known, mapper.writerFor(known), mapper.readerFor(known));
  }

  private record Codec<E>(
      ObjectMapper mapper, JavaType type, ObjectWriter writer, ObjectReader reader)
      implements ElementType<E> {

    @Override
    public Element encode(E value) {
      try (TokenBuffer tokens = TokenBuffer.forGeneration()) {
        writer.writeValue(tokens, value);
        return Plain.element(PLAIN.readValue(tokens.asParser(), Object.class));
      } catch (JacksonException e) {
        throw Plain.invalid(path(e), "Jackson cannot serialize it: " + e.getOriginalMessage(), e);
      }
    }

    @Override
    public E decode(Element element) {
      try (TokenBuffer tokens = TokenBuffer.forGeneration()) {
        PLAIN.writeValue(tokens, PlainValues.of(element));
        E value = reader.readValue(tokens.asParser());
        if (value != null) {
          return value;
        }
      } catch (JacksonException e) {
        String path = path(e);
        String where = path.isEmpty() ? "" : "value" + path + ": ";
        throw Plain.wrongType(element, type.toCanonical(), where + e.getOriginalMessage(), e);
      }
      throw Plain.wrongType(element, type.toCanonical(), "Jackson deserialized it as null", null);
    }

    /** From the value to the part at fault. */
    private static String path(JacksonException failure) {
      StringBuilder path = new StringBuilder();
      failure
          .getPath()
          .forEach(part -> path.append(Plain.part(part.getPropertyName(), part.getIndex())));
      return path.toString();
    }
  }
}
