package io.miso.sdk.jackson;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsonFormatVisitors.JsonFormatVisitorWrapper;
import com.fasterxml.jackson.databind.jsonFormatVisitors.JsonObjectFormatVisitor;
import com.fasterxml.jackson.databind.ser.AnyGetterWriter;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import com.fasterxml.jackson.databind.util.NameTransformer;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.PlainValues;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Creates {@link ElementType}s for records, enums, sealed interfaces and any other type that
 * Jackson can serialize.
 *
 * <pre>{@code
 * record Order(String id, long total) {}
 *
 * ORSet<Order> orders = object.getORSet("orders", JacksonElements.of(Order.class));
 * }</pre>
 *
 * <p>A record is stored as an object, a list as an array, a {@code byte[]} as bytes, and an enum
 * constant as its name. The order of members and map entries does not affect equality. A set of the JDK is
 * sorted, unless it has an order of its own, like a {@code LinkedHashSet}. Times keep their nanoseconds,
 * offsets and zones. Numbers are compared by value: the {@code BigDecimal} 19.90 is read as 19.9,
 * and -0.0 as 0.
 *
 * <p><b>Errors.</b> Writing a number that neither a long nor a double represents exactly, such as a
 * {@code BigDecimal} with twenty digits, throws {@link MisoException.InvalidRequest}, which names
 * the component. Serialize such a number as a string. Reading a stored value that does not match
 * the class throws {@link MisoException.WrongType}.
 *
 * <p>The default mapper lets a record gain and lose fields: it ignores an unknown member, and reads a
 * missing one as null, 0 or false. An object without any known member, null for a primitive, a string
 * for a number and a fraction for an integer all throw {@code WrongType}. It registers the Jackson
 * modules on the class path, such as the one for {@code java.time}.
 *
 * <p>This class requires Jackson 2 ({@code com.fasterxml.jackson}). {@link Jackson3Elements}
 * produces the same elements with Jackson 3.
 */
public final class JacksonElements {

  private static final ObjectMapper DEFAULT = JsonMapper.builder()
      .findAndAddModules()
      .addModule(ExactTimes.module())
      .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
      .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
      .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
      .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
      .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
      .addModule(AbsentPrimitives.module())
      .addModule(SortedSets.module())
      .build();

  /** The mapper for untyped values. */
  private static final ObjectMapper PLAIN =
      JsonMapper.builder().addMixIn(Element.Bytes.class, Plain.Binary.class).build();

  private static final SetOrder SET_ORDER =
      new SetOrder(sets -> codec(DEFAULT, Object.class, Times.Format.CURRENT, sets), List.of());

  private JacksonElements() {}

  /** Returns a codec for a class, using the default mapper. */
  public static <E> ElementType<E> of(Class<E> type) {
    return MappedType.ofDefaultMapper(type, times -> codec(DEFAULT, type, times));
  }

  /**
   * Returns a codec that uses your own mapper. The mapper must be fully configured and must
   * serialize equal values to equal JSON. Its settings decide the form of times, and whether fields
   * may be missing or unknown.
   *
   * @param type a class, or a generic type such as {@code new TypeReference<List<Order>>()
   *     {}.getType()}
   */
  public static <E> ElementType<E> of(ObjectMapper mapper, Type type) {
    return MappedType.ofOwnMapper(
        mapper.constructType(type).getRawClass(), times -> codec(mapper, type, times));
  }

  private static <E> MappedCodec<E> codec(ObjectMapper mapper, Type type, Times.Format times) {
    return codec(
        mapper, type, times, times == Times.Format.LEGACY ? SetOrder.ITERATION : SET_ORDER);
  }

  private static <E> MappedCodec<E> codec(
      ObjectMapper mapper, Type type, Times.Format times, SetOrder sets) {
    JavaType known = mapper.constructType(type);
    ObjectWriter writer = mapper
        .writerFor(known)
        .withAttribute(Times.Format.class, times)
        .withAttribute(SetOrder.class, sets);
    return new Codec<>(
        mapper,
        known,
        times == Times.Format.LOCAL_AS_TEXT
            ? writer.without(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            : writer,
        mapper.readerFor(known),
        new ConcurrentHashMap<>());
  }

  /** The base of the generators that watch a serialization. */
  private static class Observer extends JsonGeneratorDelegate {
    Observer(ObjectMapper mapper) {
      super(new TokenBuffer(mapper, false), false);
    }

    /** Bytes bypass the mapper, as in an encoding, because their serializer may be the caller. */
    @Override
    public void writeObject(@Nullable Object value) throws IOException {
      if (value instanceof byte[]) {
        delegate.writeObject(value);
      } else {
        super.writeObject(value);
      }
    }
  }

  private record Codec<E>(
      ObjectMapper mapper,
      JavaType type,
      ObjectWriter writer,
      ObjectReader reader,
      Map<Class<?>, List<String>> names)
      implements MappedCodec<E> {

    @Override
    public Element encode(E value) {
      return encode(writer, value);
    }

    @Override
    public Element encodeUnsorted(E value) {
      return encode(writer.withAttribute(SetOrder.class, SetOrder.ITERATION), value);
    }

    @Override
    public Element encodePart(String path, Object part) {
      return encode(writer.forType(PartAtPath.class), new PartAtPath(type, path, part));
    }

    private Element encode(ObjectWriter using, Object value) {
      try (TokenBuffer tokens = new TokenBuffer(mapper, false)) {
        using.writeValue(tokens, value);
        return Plain.element(PLAIN.readValue(tokens.asParser(), Object.class));
      } catch (JacksonException e) {
        throw Plain.invalid(path(e), "Jackson cannot serialize it: " + e.getOriginalMessage(), e);
      } catch (IOException e) {
        throw new UncheckedIOException(e); // unexpected: all I/O is in memory
      }
    }

    @Override
    public Map<String, String> shapesOf(E value) {
      Map<String, String> shapes = new HashMap<>();
      try (JsonGenerator observer = new Observer(mapper) {
        @Override
        public void writeEndArray() throws IOException {
          JsonStreamContext array = getOutputContext();
          String shape =
              MappedCodec.shapeOf(array.getCurrentValue(), array.getParent().getCurrentValue());
          if (shape != null && array.getEntryCount() > 0) {
            shapes.put(array.pathAsPointer().head().toString(), shape);
          }
          super.writeEndArray();
        }

        @Override
        public void writeArray(int[] numbers, int offset, int length) throws IOException {
          writeStandIn(numbers);
        }

        @Override
        public void writeArray(long[] numbers, int offset, int length) throws IOException {
          writeStandIn(numbers);
        }

        /** The delegate would write a primitive array without calling writeEndArray. */
        private void writeStandIn(Object numbers) throws IOException {
          writeStartArray(numbers);
          writeNumber(0);
          writeEndArray();
        }
      }) {
        writer.writeValue(observer, value);
      } catch (IOException e) {
        throw new UncheckedIOException(e); // unexpected: the value has been encoded before
      }
      return shapes;
    }

    @Override
    public Layout layoutOf(E value) {
      Set<String> sets = new HashSet<>();
      Map<String, List<String>> properties = new HashMap<>();
      try (JsonGenerator observer = new Observer(mapper) {
        @Override
        public void assignCurrentValue(Object unwrapped) {
          observe();
          super.assignCurrentValue(unwrapped);
        }

        @Override
        public void writeEndObject() throws IOException {
          observe();
          super.writeEndObject();
        }

        @Override
        public void writeEndArray() throws IOException {
          JsonStreamContext array = getOutputContext();
          if (array.getCurrentValue() instanceof Set<?> && array.getEntryCount() > 1) {
            sets.add(array.getParent().pathAsPointer().toString());
          }
          super.writeEndArray();
        }

        /** Keeps the first source of an object, because each unwrapped bean replaces it. */
        private void observe() {
          JsonStreamContext object = getOutputContext();
          Object source = object.getCurrentValue();
          if (object.inObject() && source != null && !(source instanceof Map<?, ?>)) {
            properties.putIfAbsent(
                object.getParent().pathAsPointer().toString(),
                names.computeIfAbsent(source.getClass(), Codec.this::namesOf));
          }
        }
      }) {
        writer.writeValue(observer, value);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return new Layout(properties, sets);
    }

    private List<String> namesOf(Class<?> bean) {
      List<String> found = new ArrayList<>();
      try {
        mapper.acceptJsonFormatVisitor(bean, new JsonFormatVisitorWrapper.Base() {
          @Override
          public @Nullable JsonObjectFormatVisitor expectObjectFormat(JavaType object)
              throws JsonMappingException {
            found.addAll(namesOf(object, getProvider(), new HashSet<>()));
            return null; // a visit of the properties never ends if a class unwraps itself
          }
        });
      } catch (JacksonException notABean) {
        return List.of(); // only the custom serializer of a property can write this class
      }
      return found;
    }

    /** Includes the properties of each unwrapped bean, unless its class is an enclosing one. */
    private List<String> namesOf(JavaType bean, SerializerProvider context, Set<Class<?>> enclosing)
        throws JsonMappingException {
      if (!enclosing.add(bean.getRawClass())) {
        return List.of();
      }
      List<String> found = new ArrayList<>();
      Iterator<PropertyWriter> properties = context.findValueSerializer(bean).properties();
      while (properties.hasNext()) {
        PropertyWriter property = properties.next();
        if (property instanceof BeanPropertyWriter member && member.isUnwrapping()) {
          NameTransformer renaming = Objects.requireNonNullElse(
              context.getAnnotationIntrospector().findUnwrappingNameTransformer(member.getMember()),
              NameTransformer.NOP);
          JavaType inner = member.getType();
          namesOf(inner.isReferenceType() ? inner.getReferencedType() : inner, context, enclosing)
              .forEach(name -> found.add(renaming.transform(name)));
        } else if (!(property instanceof AnyGetterWriter)) {
          found.add(property.getName());
        }
      }
      enclosing.remove(bean.getRawClass());
      return found;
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
        throw new UncheckedIOException(e); // unexpected: all I/O is in memory
      }
      throw Plain.wrongType(element, type.toCanonical(), "Jackson deserialized it as null", null);
    }

    /** Returns the path from the value to the component that failed. */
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
