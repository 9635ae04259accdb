package io.miso.sdk.binding.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.PlainValues;
import io.miso.sdk.jackson.Jackson3Elements;
import io.miso.sdk.jackson.JacksonElements;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class PatchesTest {
  record Shift(
      LocalDate day,
      LocalDateTime planned,
      Map<String, List<LocalTime>> breaks,
      List<Integer> desks) {}

  static Stream<ElementType<Shift>> types() {
    return Stream.of(
        JacksonElements.of(Shift.class),
        Jackson3Elements.of(Shift.class),
        JacksonElements.of(new ObjectMapper().findAndRegisterModules(), Shift.class));
  }

  private static Shift shift(int hour) {
    return new Shift(
        LocalDate.of(2027, 1, hour),
        LocalDateTime.of(2027, 1, 1, 0, 0),
        Map.of("a/b", List.of(LocalTime.of(hour, 0))),
        List.of(hour, 0));
  }

  @ParameterizedTest
  @MethodSource("types")
  void change_tellsTheChangedLocalTimesFromListsOfNumbers(ElementType<Shift> type) {
    Element old = type.encode(shift(8));

    Op.Patch patch = (Op.Patch) Patches.change(old, old, shift(9), type);

    Map<?, ?> operation = (Map<?, ?>) ((List<?>) PlainValues.of(patch.operations())).get(0);
    assertThat(operation.get("whole"))
        .asInstanceOf(LIST)
        .containsExactlyInAnyOrder("/day", "/breaks/a~1b/0");
    assertThat(operation.get("shapes")).isEqualTo(Map.of("/desks", "list"));
  }

  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Loose(Map<String, Object> extras, Object due, int[] codes) {}

  static Stream<ElementType<Loose>> looseTypes() {
    return Stream.of(JacksonElements.of(Loose.class), Jackson3Elements.of(Loose.class));
  }

  @ParameterizedTest
  @MethodSource("looseTypes")
  void change_declaresNoListThatMayBeAnUntypedDate(ElementType<Loose> type) {
    Element old = type.encode(new Loose(Map.of(), "soon", new int[0]));
    List<Integer> day = List.of(2027, 1, 31);
    Loose next = new Loose(Map.of("day", day), day, new int[] {2027, 1, 31});

    Op.Patch patch = (Op.Patch) Patches.change(old, old, next, type);

    Map<?, ?> operation = (Map<?, ?>) ((List<?>) PlainValues.of(patch.operations())).get(0);
    assertThat(operation.get("shapes")).isEqualTo(Map.of("/codes", "list"));
  }

  @JsonFormat(shape = JsonFormat.Shape.ARRAY)
  record Leg(String from, String to) {}

  record Trip(
      Leg same,
      Leg next,
      Map<String, List<Leg>> legs,
      Set<String> tags,
      Set<Long> seats,
      List<String> stops,
      LocalDate day) {}

  static Stream<ElementType<Trip>> tripTypes() {
    return Stream.of(JacksonElements.of(Trip.class), Jackson3Elements.of(Trip.class));
  }

  @ParameterizedTest
  @MethodSource("tripTypes")
  void change_marksTheChangedTuplesAndSets_butNoList(ElementType<Trip> type) {
    Leg leg = new Leg("a", "b");
    Element old = type.encode(
        new Trip(leg, new Leg("c", "d"), Map.of(), Set.of(), Set.of(), List.of(), LocalDate.EPOCH));
    Trip next = new Trip(
        leg,
        leg,
        Map.of("a/b", List.of(leg, leg)),
        Set.of("a"),
        new LinkedHashSet<>(List.of(2L, 1L)),
        List.of("a", "b"),
        LocalDate.of(2027, 1, 1));

    Op.Patch patch = (Op.Patch) Patches.change(old, old, next, type);

    Map<?, ?> operation = (Map<?, ?>) ((List<?>) PlainValues.of(patch.operations())).get(0);
    assertThat(operation.get("shapes"))
        .isEqualTo(Map.of(
            "/next",
            "tuple",
            "/legs/a~1b/0",
            "tuple",
            "/legs/a~1b/1",
            "tuple",
            "/tags",
            "set",
            "/seats",
            "orderedSet"));
  }
}
