package io.miso.sdk.jackson;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.binding.PlainValues;
import java.lang.reflect.Type;
import java.time.DateTimeException;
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
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonPointer;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.core.TreeNode;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsonFormatVisitors.JsonFormatVisitorWrapper;
import tools.jackson.databind.jsonFormatVisitors.JsonObjectFormatVisitor;
import tools.jackson.databind.ser.AnyGetterWriter;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.PropertyWriter;
import tools.jackson.databind.util.NameTransformer;
import tools.jackson.databind.util.TokenBuffer;

/**
 * The equivalent of {@link JacksonElements} for Jackson 3 ({@code tools.jackson}), which Spring
 * Boot 4 uses. It supports records, enums, sealed interfaces and any other type that Jackson can
 * serialize, and does not need Jackson 2.
 *
 * <pre>{@code
 * record Order(String id, Instant at) {}
 *
 * ORSet<Order> orders = object.getORSet("orders", Jackson3Elements.of(Order.class));
 * }</pre>
 *
 * <p>It produces the same elements and errors as {@link JacksonElements}, so functions with either
 * Jackson version can share a set.
 */
public final class Jackson3Elements {

  private static final ObjectMapper DEFAULT = JsonMapper.builderWithJackson2Defaults()
      .findAndAddModules()
      .addModule(ExactTimes3.module())
      .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
      .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
      .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
      .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
      .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
      .addModule(AbsentPrimitives3.module())
      .addModule(SortedSets3.module())
      .build();

  /** The mapper for untyped values. */
  private static final ObjectMapper PLAIN =
      JsonMapper.builder().addMixIn(Element.Bytes.class, Plain.Binary.class).build();

  private static final SetOrder SET_ORDER =
      new SetOrder(sets -> codec(DEFAULT, Object.class, Times.Format.CURRENT, sets), List.of());

  private Jackson3Elements() {}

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
            ? writer.without(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
            : writer,
        mapper.readerFor(known),
        new ConcurrentHashMap<>());
  }

  /** The base of the generators that watch a serialization. */
  private static class Observer extends JsonGeneratorDelegate {

    /** Serves {@code writePOJO}. An encoding takes its argument as a plain value, without the mapper. */
    private static final ObjectWriteContext CONTEXT = new ObjectWriteContext.Base() {
      @Override
      public void writeValue(JsonGenerator generator, Object value) {
        PLAIN.writeValue(generator, value);
      }

      @Override
      public void writeTree(JsonGenerator generator, TreeNode tree) {
        PLAIN.writeValue(generator, tree);
      }
    };

    Observer() {
      super(new TokenBuffer(CONTEXT, false), false);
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
      return encode(writer.forType(PartAtPath3.class), new PartAtPath3(type, path, part));
    }

    private Element encode(ObjectWriter using, Object value) {
      try (TokenBuffer tokens = TokenBuffer.forGeneration()) {
        using.writeValue(tokens, value);
        return Plain.element(PLAIN.readValue(tokens.asParser(), Object.class));
      } catch (JacksonException e) {
        throw Plain.invalid(path(e), "Jackson cannot serialize it: " + e.getOriginalMessage(), e);
      } catch (DateTimeException e) { // Jackson 3 wraps it only within a record
        throw Plain.invalid("", "Jackson cannot serialize it: " + e.getMessage(), e);
      }
    }

    @Override
    public Map<String, String> shapesOf(E value) {
      Map<String, String> shapes = new HashMap<>();
      try (JsonGenerator observer = new Observer() {
        @Override
        public JsonGenerator writeEndArray() {
          TokenStreamContext array = streamWriteContext();
          String shape =
              MappedCodec.shapeOf(array.currentValue(), array.getParent().currentValue());
          if (shape != null && array.getEntryCount() > 0) {
            shapes.put(array.pathAsPointer().head().toString(), shape);
          }
          return super.writeEndArray();
        }

        @Override
        public JsonGenerator writeArray(int[] numbers, int offset, int length) {
          return writeStandIn(numbers);
        }

        @Override
        public JsonGenerator writeArray(long[] numbers, int offset, int length) {
          return writeStandIn(numbers);
        }

        /** The delegate would write a primitive array without calling writeEndArray. */
        private JsonGenerator writeStandIn(Object numbers) {
          writeStartArray(numbers);
          writeNumber(0);
          return writeEndArray();
        }
      }) {
        writer.writeValue(observer, value);
      }
      return shapes;
    }

    @Override
    public Layout layoutOf(E value) {
      Set<String> sets = new HashSet<>();
      Map<String, List<String>> properties = new HashMap<>();
      try (JsonGenerator observer = new Observer() {
        @Override
        public void assignCurrentValue(Object unwrapped) {
          observe();
          super.assignCurrentValue(unwrapped);
        }

        @Override
        public JsonGenerator writeEndObject() {
          observe();
          return super.writeEndObject();
        }

        @Override
        public JsonGenerator writeEndArray() {
          TokenStreamContext array = streamWriteContext();
          if (array.currentValue() instanceof Set<?> && array.getEntryCount() > 1) {
            sets.add(pointerOf(array).toString());
          }
          return super.writeEndArray();
        }

        /** Keeps the first source of an object, because each unwrapped bean replaces it. */
        private void observe() {
          TokenStreamContext object = streamWriteContext();
          Object source = object.currentValue();
          if (object.inObject() && source != null && !(source instanceof Map<?, ?>)) {
            properties.putIfAbsent(
                pointerOf(object).toString(),
                names.computeIfAbsent(source.getClass(), Codec.this::namesOf));
          }
        }
      }) {
        writer.writeValue(observer, value);
      }
      return new Layout(properties, sets);
    }

    /** The parent's {@code pathAsPointer} omits the name of a member whose value has begun. */
    private static JsonPointer pointerOf(TokenStreamContext container) {
      TokenStreamContext parent = container.getParent();
      if (parent.inRoot()) {
        return JsonPointer.empty();
      }
      return parent.inObject()
          ? pointerOf(parent).appendProperty(parent.currentName())
          : pointerOf(parent).appendIndex(parent.getCurrentIndex());
    }

    private List<String> namesOf(Class<?> bean) {
      List<String> found = new ArrayList<>();
      try {
        mapper.acceptJsonFormatVisitor(bean, new JsonFormatVisitorWrapper.Base() {
          @Override
          public @Nullable JsonObjectFormatVisitor expectObjectFormat(JavaType object) {
            found.addAll(namesOf(object, getContext(), new HashSet<>()));
            return null; // a visit of the properties never ends if a class unwraps itself
          }
        });
      } catch (JacksonException notABean) {
        return List.of(); // only the custom serializer of a property can write this class
      }
      return found;
    }

    /** Includes the properties of each unwrapped bean, unless its class is an enclosing one. */
    private List<String> namesOf(
        JavaType bean, SerializationContext context, Set<Class<?>> enclosing) {
      if (!enclosing.add(bean.getRawClass())) {
        return List.of();
      }
      List<String> found = new ArrayList<>();
      Iterator<PropertyWriter> properties = context.findValueSerializer(bean).properties();
      while (properties.hasNext()) {
        PropertyWriter property = properties.next();
        if (property instanceof BeanPropertyWriter member && member.isUnwrapping()) {
          NameTransformer renaming = Objects.requireNonNullElse(
              context
                  .getAnnotationIntrospector()
                  .findUnwrappingNameTransformer(context.getConfig(), member.getMember()),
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

    /** Returns the path from the value to the component that failed. */
    private static String path(JacksonException failure) {
      StringBuilder path = new StringBuilder();
      failure
          .getPath()
          .forEach(part -> path.append(Plain.part(part.getPropertyName(), part.getIndex())));
      return path.toString();
    }
  }
}
