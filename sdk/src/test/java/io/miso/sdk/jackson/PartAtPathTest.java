package io.miso.sdk.jackson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.databind.util.StdConverter;
import io.miso.sdk.Element;
import io.miso.sdk.Filter;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.PartEncoder;
import io.miso.sdk.jackson.RecordsOfEitherJacksonTest.Jackson;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class PartAtPathTest {
  private static final LocalDate DAY = LocalDate.of(2027, 3, 1);

  record Step(
      @JsonProperty("a/b") @JsonFormat(pattern = "dd.MM.yyyy")
      LocalDate day) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
  @JsonTypeName("note")
  record Note(String text) {}

  record Plan(
      LocalDate plain,
      @JsonFormat(pattern = "dd.MM.yyyy") List<LocalDate> days,
      Map<String, List<Step>> steps,
      Optional<Step> next,
      Note note,

      @JsonFormat(with = JsonFormat.Feature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
      List<Note> notes,

      @JsonSerialize(using = ToStringSerializer.class)
      @tools.jackson.databind.annotation.JsonSerialize(
          using = tools.jackson.databind.ser.std.ToStringSerializer.class)
      long id) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({@JsonSubTypes.Type(Trip.class), @JsonSubTypes.Type(Stay.class)})
  interface Booking {}

  record Trip(
      @JsonFormat(pattern = "dd.MM.yyyy") LocalDate start,
      @JsonFormat(pattern = "dd.MM.yyyy") LocalDate end,
      @JsonFormat(pattern = "dd.MM.yyyy") LocalDate paid,
      Booking next)
      implements Booking {}

  record Stay(@JsonFormat(pattern = "dd.MM.yyyy") LocalDate end, LocalDate paid, Booking next)
      implements Booking {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
  sealed interface Payment {
    @JsonProperty
    LocalDate due();
  }

  record Invoice(@JsonFormat(pattern = "dd.MM.yyyy") LocalDate due) implements Payment {}

  record Journey(
      List<Booking> bookings,
      Payment payment,
      @JsonUnwrapped Step first,
      @JsonUnwrapped(prefix = "last_") Step last,

      @JsonSerialize(contentUsing = ToStringSerializer.class)
      @tools.jackson.databind.annotation.JsonSerialize(
          contentUsing = tools.jackson.databind.ser.std.ToStringSerializer.class)
      List<Long> ids,

      @JsonSerialize(contentUsing = ToStringSerializer.class)
      @tools.jackson.databind.annotation.JsonSerialize(
          contentUsing = tools.jackson.databind.ser.std.ToStringSerializer.class)
      Map<String, Object> extras,

      @JsonSerialize(converter = Year2.class)
      @tools.jackson.databind.annotation.JsonSerialize(converter = Year3.class)
      LocalDate year) {}

  static final class Year2 extends StdConverter<LocalDate, Integer> {
    @Override
    public Integer convert(LocalDate day) {
      return day.getYear();
    }
  }

  static final class Year3 extends tools.jackson.databind.util.StdConverter<LocalDate, Integer> {
    @Override
    public Integer convert(LocalDate day) {
      return day.getYear();
    }
  }

  private static Element encode(Jackson jackson, String path, Object part) {
    return encode(jackson, Plan.class, path, part);
  }

  private static Element encode(Jackson jackson, Class<?> document, String path, Object part) {
    return ((PartEncoder<?>) jackson.of(document)).encodePart(path, part);
  }

  @ParameterizedTest
  @EnumSource
  void fieldsOfSubtypesAndUnwrappedRecords_areFound(Jackson jackson) {
    assertThat(List.of(
            "/bookings/0/start",
            "/bookings/0/end",
            "/bookings/0" + "/next".repeat(28) + "/start",
            "/payment/due",
            "/a~1b",
            "/last_a~1b"))
        .extracting(path -> encode(jackson, Journey.class, path, DAY))
        .containsOnly(Element.of("01.03.2027"));
    assertThat(List.of("/bookings/0/paid", "/first/a~1b", "/other_a~1b"))
        .extracting(path -> encode(jackson, Journey.class, path, DAY))
        .containsOnly(Element.ofArray(List.of(2027, 3, 1)));
  }

  @ParameterizedTest
  @EnumSource
  void serializersOfItems_andConverters_apply(Jackson jackson) {
    assertThat(List.of("/ids", "/ids/0"))
        .extracting(path -> encode(jackson, Journey.class, path, 7))
        .containsOnly(Element.of("7"));
    assertThat(encode(jackson, Journey.class, "/ids", List.of(7L)))
        .isEqualTo(Element.ofArray(List.of("7")));
    assertThat(encode(jackson, Journey.class, "/extras", Map.of("a", 1)))
        .isEqualTo(Element.ofObject(Map.of("a", "1")));
    assertThat(encode(jackson, Journey.class, "/extras/a", List.of(1)))
        .isEqualTo(Element.of("[1]"));
    assertThat(encode(jackson, Journey.class, "/year", DAY)).isEqualTo(Element.of(2027));
  }

  @ParameterizedTest
  @EnumSource
  void part_getsTheFormOfItsField(Jackson jackson) {
    assertThat(List.of("/days", "/days/0", "/steps/x/2/a~1b", "/next/a~1b"))
        .extracting(path -> encode(jackson, path, DAY))
        .containsOnly(Element.of("01.03.2027"));
    assertThat(encode(jackson, "/days", List.of(DAY)))
        .isEqualTo(Element.ofArray(List.of("01.03.2027")));
    assertThat(List.of(encode(jackson, "/id", 7L), encode(jackson, "/id", 7)))
        .containsOnly(Element.of("7"));
    assertThatThrownBy(() -> encode(jackson, "/days", LocalTime.NOON))
        .isInstanceOf(MisoException.InvalidRequest.class);
  }

  @ParameterizedTest
  @EnumSource
  void otherParts_keepTheFormOfTheirClass(Jackson jackson) {
    assertThat(List.of("/plain", "/unknown", "/plain/0", "/id", "/id/x", "", "no pointer"))
        .extracting(path -> encode(jackson, path, DAY))
        .containsOnly(Element.ofArray(List.of(2027, 3, 1)));
    assertThat(encode(jackson, "/days/0", "text")).isEqualTo(Element.of("text"));
    assertThat(List.of("/note", "/notes"))
        .extracting(path -> encode(jackson, path, new Note("a")))
        .containsOnly(Element.ofObject(Map.of("kind", "note", "text", "a")));
  }

  @Test
  void prefix_isNotEncoded() {
    Filter both = Filter.field("/a").startsWith("x").and(Filter.field("/b").is("x"));

    assertThat(both.encoded((path, value) -> path + value).parts())
        .extracting(test -> test.operands().get(0).toString())
        .containsExactly("x", "/bx");
  }
}
