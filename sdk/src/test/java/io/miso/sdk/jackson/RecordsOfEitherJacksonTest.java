package io.miso.sdk.jackson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.EvolvingType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Records come back as they were, and both versions of Jackson make the same elements of them. */
final class RecordsOfEitherJacksonTest {

  enum Jackson {
    TWO,
    THREE;

    <E> ElementType<E> of(Class<E> type) {
      return this == TWO ? JacksonElements.of(type) : Jackson3Elements.of(type);
    }
  }

  record Order(String id, Instant at) {}

  record Times(
      Instant instant,
      Duration duration,
      OffsetDateTime offset,
      ZonedDateTime zoned,
      LocalDate date,
      LocalTime time,
      LocalDateTime local,
      OffsetTime offsetTime,
      Period period,
      Year year,
      YearMonth month,
      MonthDay day,
      ZoneId zone) {}

  record Others(
      long large,
      float single,
      double twice,
      BigDecimal big,
      BigInteger whole,
      Optional<String> there,
      Optional<Order> absent,
      Map<DayOfWeek, Order> byDay,
      List<Order> orders,
      UUID id,
      char letter) {}

  record Asked(@JsonFormat(shape = JsonFormat.Shape.STRING) Instant at) {}

  record Price(BigDecimal amount) {}

  record Bill(List<Price> prices) {}

  record Count(BigInteger number) {}

  @ParameterizedTest
  @EnumSource
  void instantsOfAnyPrecision_comeBackEqual(Jackson jackson) {
    ElementType<Order> orders = jackson.of(Order.class);
    Random random = new Random(1);
    for (int step : new int[] {1, 1_000, 1_000_000, 1_000_000_000}) {
      for (int i = 0; i < 200; i++) {
        long nanos = random.nextInt(1_000_000_000 / step) * (long) step;
        Order order = new Order("1", Instant.ofEpochSecond(1_797_607_945L + i, nanos));
        assertThat(orders.decode(orders.encode(order))).isEqualTo(order);
      }
    }
    for (Instant edge : List.of(Instant.MIN, Instant.MAX, Instant.EPOCH.minusNanos(1))) {
      assertThat(orders.decode(orders.encode(new Order("", edge))).at()).isEqualTo(edge);
    }
  }

  @ParameterizedTest
  @EnumSource
  void timesOfEveryKind_keepNanosecondsOffsetAndZone(Jackson jackson) {
    for (int nano : new int[] {0, 500_000_000, 123_456_789}) {
      for (ZoneId zone : List.of(
          ZoneOffset.UTC, ZoneOffset.ofHours(2), ZoneId.of("UTC"), ZoneId.of("Europe/Berlin"))) {
        LocalDateTime local = LocalDateTime.of(2026, 10, 25, 2, 30, 5, nano);
        ZonedDateTime zoned = local.atZone(zone);
        same(
            jackson,
            Times.class,
            new Times(
                zoned.toInstant(),
                Duration.ofSeconds(-5, nano),
                zoned.toOffsetDateTime(),
                zoned,
                local.toLocalDate(),
                local.toLocalTime(),
                local,
                local.toLocalTime().atOffset(zoned.getOffset()),
                Period.of(1, 2, 3),
                Year.of(2026),
                YearMonth.of(2026, 10),
                MonthDay.of(2, 29),
                zone));
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void componentsOfOtherKinds_comeBackEqual(Jackson jackson) {
    Order order = new Order("o", Instant.ofEpochSecond(5, 123_456_789));
    same(
        jackson,
        Others.class,
        new Others(
            (1L << 53) + 1,
            0.1f,
            1e300,
            new BigDecimal("0.1"),
            BigInteger.valueOf(Long.MIN_VALUE),
            Optional.of("x"),
            Optional.empty(),
            Map.of(DayOfWeek.MONDAY, order),
            List.of(order),
            new UUID(1, 2),
            'x'));
  }

  private static <E> void same(Jackson jackson, Class<E> type, E value) {
    Element element = jackson.of(type).encode(value);

    assertThat(jackson.of(type).decode(element)).isEqualTo(value);
    for (Jackson other : Jackson.values()) {
      assertThat(other.of(type).encode(value)).as("by %s", other).isEqualTo(element);
    }
  }

  /** What is stored in this form must be found and removed by its value. */
  @ParameterizedTest
  @EnumSource
  void timeThatWasStoredAsANumber_isAFormOfItsValue(Jackson jackson) {
    ElementType<Order> orders = jackson.of(Order.class);
    Order order = new Order("1", Instant.ofEpochSecond(1_797_607_945L, 250_000_000));
    Element stored = Element.ofObject(Map.of("id", "1", "at", 1_797_607_945.25));

    assertThat(EvolvingType.formsOf(orders, order).likely()).contains(stored);
    assertThat(orders.decode(stored)).isEqualTo(order);
  }

  @ParameterizedTest
  @EnumSource
  void formThatAClassAsksFor_isItsForm(Jackson jackson) {
    assertThat(jackson.of(Asked.class).encode(new Asked(Instant.EPOCH)).asObject())
        .containsEntry("at", "1970-01-01T00:00:00Z");
  }

  @ParameterizedTest
  @EnumSource
  void whatCannotBeToldExactly_isRefusedByItsPlace(Jackson jackson) {
    Price small = new Price(BigDecimal.ONE);
    Price exact = new Price(new BigDecimal("0.12345678901234567890"));
    assertThatExceptionOfType(MisoException.InvalidRequest.class)
        .isThrownBy(() -> jackson.of(Bill.class).encode(new Bill(List.of(small, exact))))
        .withMessageContaining("value.prices[1].amount: ")
        .withMessageContaining("string");
    assertThatExceptionOfType(MisoException.InvalidRequest.class)
        .as("a double, which is read as no BigInteger")
        .isThrownBy(() -> jackson.of(Count.class).encode(new Count(BigInteger.TEN.pow(20))))
        .withMessageContaining("value.number: ");
    assertThatExceptionOfType(MisoException.WrongType.class)
        .isThrownBy(() -> jackson
            .of(Bill.class)
            .decode(Element.ofObject(Map.of("prices", List.of(Map.of("amount", "x"))))))
        .withMessageContaining("value.prices[0].amount: ");
  }
}
