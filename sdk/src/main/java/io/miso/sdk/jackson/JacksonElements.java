package io.miso.sdk.jackson;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.PlainValues;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Type;

/**
 * Makes {@link ElementType}s for records, enumerations, sealed interfaces and whatever else Jackson can write and read.
 *
 * <pre>{@code
 * record Order(String id, long total) {}
 *
 * ORSet<Order> orders = object.getORSet("orders", JacksonElements.of(Order.class));
 * }</pre>
 *
 * <p>A record is an object, a list an array, {@code byte[]} bytes, an enumeration its name. What an element is does not depend on the order of
 * members or of map entries, but it does on that of lists and sets: a component that is a {@code HashSet} makes equal values unequal
 * elements, a {@code TreeSet} does not. Times keep their nanoseconds, offsets and zones. Numbers are equal by value: a {@code BigDecimal} of 19.90 is read as
 * 19.9, and -0.0 as 0.
 *
 * <p><b>Errors.</b> A number that neither 64 bits nor a double can tell, such as a {@code BigDecimal} of twenty digits, is {@link
 * MisoException.InvalidRequest}, which names the component: have it written as a string. What is stored and cannot be read as the class is {@link
 * MisoException.WrongType}. The mapper that is used unless another one is given converts nothing: missing members, unknown members, null for a primitive, text
 * for a number and a fraction for an integer are all {@code WrongType}. It has the modules on the class path, such as that for {@code java.time}.
 *
 * <p>This class needs Jackson 2 ({@code com.fasterxml.jackson}); {@link Jackson3Elements} does the same with Jackson 3, and both make the same elements.
 */
public final class JacksonElements {

  private static final ObjectMapper STRICT = JsonMapper.builder()
      .findAndAddModules()
      .addModule(ExactTimes.module())
      .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
      .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
      .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
      .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
      .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
      .build();

  /** For what has no class. */
  private static final ObjectMapper PLAIN =
      JsonMapper.builder().addMixIn(Element.Bytes.class, Plain.Binary.class).build();

  private JacksonElements() {}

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
      try (TokenBuffer tokens = new TokenBuffer(mapper, false)) {
        writer.writeValue(tokens, value);
        return Plain.element(PLAIN.readValue(tokens.asParser(), Object.class));
      } catch (JacksonException e) {
        throw Plain.invalid(path(e), "Jackson cannot serialize it: " + e.getOriginalMessage(), e);
      } catch (IOException e) {
        throw new UncheckedIOException(e); // nothing here reads or writes but memory
      }
    }

    @Override
    public E decode(Element element) {
      try (TokenBuffer tokens = new TokenBuffer(mapper, false)) {
        PLAIN.writeValue(tokens, PlainValues.of(element));
        E value = reader.readValue(tokens.asParser());
        if (value != null) {
          return value;
        }
      } catch (JacksonException e) {
        String path = path(e);
        String where = path.isEmpty() ? "" : "value" + path + ": ";
        throw Plain.wrongType(element, type.toCanonical(), where + e.getOriginalMessage(), e);
      } catch (IOException e) {
        throw new UncheckedIOException(e); // nothing here reads or writes but memory
      }
      throw Plain.wrongType(element, type.toCanonical(), "Jackson deserialized it as null", null);
    }

    /** From the value to the part at fault. */
    private static String path(JacksonException failure) {
      StringBuilder path = new StringBuilder();
      if (failure instanceof JsonMappingException mapping) {
        mapping
            .getPath()
            .forEach(part -> path.append(Plain.part(part.getFieldName(), part.getIndex())));
      }
      return path.toString();
    }
  }
}
