package io.miso.sdk.jackson;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.binding.ElementOrder;
import io.miso.sdk.binding.EvolvingType;
import io.miso.sdk.binding.PlainValues;
import io.miso.sdk.jackson.RecordsOfEitherJacksonTest.Jackson;
import java.io.File;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class StoredFormsTest {

  record Vector(String type, String value, Object stored, List<Object> older) {}

  record Old(String id) {}

  record New(String id, int count, boolean paid, @Nullable String note) {}

  @ParameterizedTest
  @EnumSource
  void values_haveTheFormsThatAllSdksShare(Jackson jackson) throws IOException {
    Vector[] vectors =
        new ObjectMapper().readValue(new File("../conformance/stored-forms.json"), Vector[].class);
    assertThat(vectors).isNotEmpty();
    for (Vector vector : vectors) {
      String text = vector.value();
      switch (vector.type()) {
        case "time" -> check(vector, jackson.of(Instant.class), Instant.parse(text));
        case "decimal" -> check(vector, jackson.of(BigDecimal.class), new BigDecimal(text));
        case "uuid" -> check(vector, jackson.of(UUID.class), UUID.fromString(text));
        case "bytes" -> check(vector, jackson.of(byte[].class), HexFormat.of().parseHex(text));
        case "date" -> check(vector, jackson.of(LocalDate.class), LocalDate.parse(text));
        case "local time" -> check(vector, jackson.of(LocalTime.class), LocalTime.parse(text));
        case "local date and time" ->
          check(vector, jackson.of(LocalDateTime.class), LocalDateTime.parse(text));
        case "duration" ->
          check(vector, jackson.of(Duration.class), Duration.parse("PT" + text + "S"));
        default -> throw new AssertionError(vector);
      }
    }
  }

  private static <E> void check(Vector vector, ElementType<E> type, E value) {
    Element stored = vector.stored() instanceof Map<?, ?> bytes
        ? Element.of(HexFormat.of().parseHex(String.valueOf(bytes.get("hex"))))
        : PlainValues.element(vector.stored());
    List<Element> forms = EvolvingType.formsOf(type, value).likely();

    assertThat(forms).startsWith(stored);
    assertThat(vector.older()).allMatch(older -> forms.contains(PlainValues.element(older)));
    assertThat(forms).allMatch(form -> type.encode(type.decode(form)).equals(stored));
  }

  @ParameterizedTest
  @EnumSource
  void times_sortByTimeInAnyZone(Jackson jackson) {
    Random random = new Random(1);
    ElementType<ZonedDateTime> type = jackson.of(ZonedDateTime.class);
    List<Element> stored = new ArrayList<>();
    Instant time = Instant.EPOCH.minusSeconds(5);
    for (int digits = 9; digits >= 0; digits--) {
      for (int i = 0; i < 20; i++) {
        time = time.plusNanos((long) Math.pow(10, digits));
        stored.add(type.encode(time.atZone(ZoneOffset.ofHours(random.nextInt(5) - 2))));
      }
    }
    assertThat(stored).isSortedAccordingTo(ElementOrder.INSTANCE);
  }

  @ParameterizedTest
  @EnumSource
  void date_isStoredLikeAnInstant(Jackson jackson) {
    check(
        new Vector("time", "", "1970-01-01T00:00:01.500000000Z", List.of(1500)),
        jackson.of(Date.class),
        Date.from(Instant.ofEpochMilli(1500)));
  }

  @ParameterizedTest
  @EnumSource
  void textThatLooksLikeATime_hasOneForm(Jackson jackson) {
    assertThat(
            EvolvingType.formsOf(jackson.of(Old.class), new Old("2027-01-02T08:00:00.000000000Z"))
                .likely())
        .hasSize(1);
  }

  @ParameterizedTest
  @EnumSource
  void reachableValue_keepsTheFormThatItWasReadFrom(Jackson jackson) {
    ElementType<New> type = jackson.of(New.class);
    Element stored = jackson.of(Old.class).encode(new Old(jackson.name()));
    New first = type.decode(stored);
    for (int i = 0; i <= SeenForms.MAX_RECENT; i++) {
      type.decode(Element.ofObject(Map.of("id", "other " + i)));
    }
    System.gc();

    assertThat(first).isEqualTo(new New(jackson.name(), 0, false, null));
    assertThat(EvolvingType.formsOf(jackson.of(New.class), first).known()).contains(stored);
  }
}
