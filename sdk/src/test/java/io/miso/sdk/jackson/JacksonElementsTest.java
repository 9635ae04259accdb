package io.miso.sdk.jackson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class JacksonElementsTest {

  enum Colour {
    RED
  }

  record Line(String sku, int count, double weight) {}

  record Order(
      String id,
      long total,
      boolean paid,
      @Nullable Colour colour,
      List<Line> lines,
      Map<String, Integer> tags) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({@JsonSubTypes.Type(Circle.class), @JsonSubTypes.Type(Square.class)})
  sealed interface Shape {}

  record Circle(double radius) implements Shape {}

  record Square(double side) implements Shape {}

  record Price(BigDecimal amount) {}

  private static final ElementType<Order> ORDER = JacksonElements.of(Order.class);

  @Test
  void records_areObjectsAndComeBackEqual() {
    Order order = new Order(
        "o-1",
        Long.MAX_VALUE,
        true,
        Colour.RED,
        List.of(new Line("a", 2, 1), new Line("b", 1, 0.5)),
        Map.of("x", 1));

    Element element = ORDER.encode(order);

    assertThat(element.kind()).isEqualTo(Element.Kind.OBJECT);
    assertThat(element.asObject())
        .containsEntry("total", Long.MAX_VALUE)
        .containsEntry("colour", "RED");
    assertThat(ORDER.decode(element)).isEqualTo(order);
    Order plain = new Order("o-2", 0, false, null, List.of(), Map.of());
    assertThat(ORDER.decode(ORDER.encode(plain))).isEqualTo(plain);
  }

  @Test
  void equalValues_areEqualElements() {
    Map<String, Integer> one = new LinkedHashMap<>();
    one.put("a", 1);
    one.put("b", 2);
    Map<String, Integer> other = new LinkedHashMap<>();
    other.put("b", 2);
    other.put("a", 1);

    assertThat(ORDER.encode(new Order("o", 1, true, null, List.of(), one)))
        .isEqualTo(ORDER.encode(new Order("o", 1, true, null, List.of(), other)));
  }

  @Test
  void eachKind_hasItsForm() {
    assertThat(JacksonElements.of(Colour.class).encode(Colour.RED)).isEqualTo(Element.of("RED"));
    assertThat(JacksonElements.of(Integer.class).encode(5)).isEqualTo(Element.of(5));
    assertThat(JacksonElements.of(Double.class).decode(Element.of(5))).isEqualTo(5.0);
    byte[] bytes = {1, 2};
    assertThat(JacksonElements.of(byte[].class).encode(bytes)).isEqualTo(Element.of(bytes));
    assertThat(JacksonElements.of(byte[].class).decode(Element.of(bytes))).isEqualTo(bytes);
    ElementType<List<Line>> lines =
        JacksonElements.of(new ObjectMapper(), new TypeReference<List<Line>>() {}.getType());
    List<Line> some = List.of(new Line("a", 1, 2));
    assertThat(lines.encode(some).kind()).isEqualTo(Element.Kind.ARRAY);
    assertThat(lines.decode(lines.encode(some))).isEqualTo(some);
  }

  @Test
  void sealedInterface_comesBackAsWhatItWas() {
    ElementType<Shape> shapes = JacksonElements.of(Shape.class);
    assertThat(shapes.decode(shapes.encode(new Circle(2)))).isEqualTo(new Circle(2));
    assertThat(shapes.decode(shapes.encode(new Square(0.5)))).isEqualTo(new Square(0.5));
  }

  @Test
  void bigNumbers_areTakenWhereTheyFit() {
    ElementType<Price> prices = JacksonElements.of(Price.class);
    Price tenth = new Price(new BigDecimal("0.1"));

    assertThat(prices.decode(prices.encode(tenth))).isEqualTo(tenth);
    assertThat(prices.encode(new Price(new BigDecimal("12.00"))).asObject())
        .containsEntry("amount", 12L);
    assertThatExceptionOfType(MisoException.InvalidRequest.class)
        .isThrownBy(() -> prices.encode(new Price(new BigDecimal("0.12345678901234567890"))))
        .withMessageContaining("string");
  }

  @Test
  void whatIsNoSuchClass_isWrongTypeAndNeverConverted() {
    ElementType<Line> lines = JacksonElements.of(Line.class);
    List<Element> others = List.of(
        Element.of("text"),
        Element.ofObject(Map.of("unrelated", 1)),
        Element.ofObject(Collections.singletonMap("count", null)),
        Element.ofObject(Map.of("sku", "a", "count", 1.5, "weight", 1)),
        Element.ofObject(Map.of("sku", "a", "count", "1", "weight", 1)),
        Element.ofObject(Map.of("sku", 1, "count", Long.MAX_VALUE, "weight", 1)));
    for (Element other : others) {
      assertThatExceptionOfType(MisoException.WrongType.class)
          .as("%s", other)
          .isThrownBy(() -> lines.decode(other))
          .withMessageContaining("Line");
    }
  }

  private record Unwritable(Object inside) {}

  @Test
  void whatJacksonCannotWrite_isInvalid() {
    ElementType<Unwritable> unwritable = JacksonElements.of(Unwritable.class);
    assertThatExceptionOfType(MisoException.InvalidRequest.class)
        .isThrownBy(() -> unwritable.encode(new Unwritable(new Object())))
        .returns("value", MisoException.InvalidRequest::field);
  }
}
