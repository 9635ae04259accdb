package io.miso.sdk.jackson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.EvolvingType;
import io.miso.sdk.binding.Forms;
import io.miso.sdk.binding.PartEncoder;
import io.miso.sdk.jackson.RecordsOfEitherJacksonTest.Jackson;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** "Aa" and "BB" have the same hash code, so a HashSet has them in the order of their insertion. */
final class SetOrderTest {
  record Tagged(@JsonInclude(JsonInclude.Include.NON_EMPTY) Set<String> tags) {}

  record Schedule(
      Set<DayOfWeek> days, EnumSet<DayOfWeek> closed, Map<String, Set<LocalDate>> dates) {}

  record Group(Set<Tagged> members) {}

  record Amounts(Set<BigInteger> amounts) {}

  interface Shape {}

  record Circle(int size) implements Shape {}

  record Square(int size) implements Shape {}

  record Event(Set<String> tags, Instant at) {}

  record Drawing(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Set<Shape> shapes) {}

  @JsonIdentityInfo(generator = ObjectIdGenerators.PropertyGenerator.class, property = "name")
  static final class Person {
    public String name = "";
    public Set<Person> friends = new HashSet<>();
  }

  private static Tagged tagged(@Nullable String... tags) {
    return new Tagged(new HashSet<>(Arrays.asList(tags)));
  }

  private static Element tags(@Nullable String... tags) {
    return Element.ofObject(Map.of("tags", Arrays.asList(tags)));
  }

  @ParameterizedTest
  @EnumSource
  void equalSets_areEqualElements(Jackson jackson) {
    ElementType<Tagged> type = jackson.of(Tagged.class);

    assertThat(List.of(
            tagged("Aa", "BB", "c"), tagged("c", "BB", "Aa"), new Tagged(Set.of("BB", "c", "Aa"))))
        .extracting(type::encode)
        .containsOnly(tags("Aa", "BB", "c"));
    assertThat(type.encode(tagged("a", null))).isEqualTo(tags(null, "a"));
    assertThat(type.encode(tagged())).isEqualTo(Element.ofObject(Map.of()));
  }

  @ParameterizedTest
  @EnumSource
  void setWithAnOrder_keepsIt(Jackson jackson) {
    List<String> items = List.of("b", "a");

    assertThat(List.of(
            new Tagged(new LinkedHashSet<>(items)), new Tagged(new CopyOnWriteArraySet<>(items))))
        .extracting(jackson.of(Tagged.class)::encode)
        .containsOnly(tags("b", "a"));
  }

  @ParameterizedTest
  @EnumSource
  void items_areSortedByTheirStoredForms_andConstantsAsInAnEnumSet(Jackson jackson) {
    ElementType<Schedule> type = jackson.of(Schedule.class);
    EnumSet<DayOfWeek> days = EnumSet.of(DayOfWeek.MONDAY, DayOfWeek.FRIDAY);
    Map<String, Set<LocalDate>> dates =
        Map.of("x", Set.of(LocalDate.of(2027, 10, 1), LocalDate.of(2027, 9, 2)));
    List<String> names = List.of("MONDAY", "FRIDAY");
    Element stored = Element.ofObject(Map.of(
        "days",
        names,
        "closed",
        names,
        "dates",
        Map.of("x", List.of(List.of(2027, 9, 2), List.of(2027, 10, 1)))));

    assertThat(type.encode(new Schedule(days, days, dates))).isEqualTo(stored);
    assertThat(type.encode(new Schedule(Set.copyOf(days), days, dates))).isEqualTo(stored);
    assertThat(type.decode(stored)).isEqualTo(new Schedule(days, days, dates));
  }

  @ParameterizedTest
  @EnumSource
  void innerSets_doNotDecideTheOrder_andStaySetsForAnUpdate(Jackson jackson) {
    ElementType<Group> type = jackson.of(Group.class);
    Group group = new Group(Set.of(tagged("BB", "Aa"), tagged("B")));

    assertThat(type.encode(group))
        .isEqualTo(Element.ofObject(
            Map.of("members", List.of(tags("Aa", "BB").asObject(), tags("B").asObject()))));
    assertThat(((PartEncoder<Group>) type).shapesOf(group))
        .isEqualTo(Map.of("/members", "set", "/members/0/tags", "set", "/members/1/tags", "set"));
  }

  @ParameterizedTest
  @EnumSource
  void formOfRelease05_isFound(Jackson jackson) {
    EvolvingType<Tagged> type = (EvolvingType<Tagged>) jackson.of(Tagged.class);

    assertThat(type.forms(tagged("BB", "Aa")).known()).containsExactly(tags("Aa", "BB"));
    assertThat(type.forms(tagged("BB", "Aa")).reordered())
        .extracting(Forms::current)
        .containsExactly(tags("BB", "Aa"));
    assertThat(type.forms(tagged("x", "y")).known()).containsExactly(tags("x", "y"));
    assertThat(type.forms(tagged("x", "y")).isDescribed()).isTrue();
    Event event = new Event(tagged("x", "y").tags(), Instant.ofEpochSecond(1_800_000_000));
    assertThat(((EvolvingType<Event>) jackson.of(Event.class)).forms(event).isDescribed())
        .isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void formOfPython_hasEverySetSorted_andNoList(Jackson jackson) {
    record Week(Map<String, EnumSet<DayOfWeek>> open, List<String> names) {}
    Week week =
        new Week(Map.of("a/b", EnumSet.of(DayOfWeek.MONDAY, DayOfWeek.FRIDAY)), List.of("z", "a"));

    assertThat(((EvolvingType<Week>) jackson.of(Week.class)).forms(week).reordered())
        .extracting(Forms::current)
        .containsExactly(Element.ofObject(
            Map.of("open", Map.of("a/b", List.of("FRIDAY", "MONDAY")), "names", week.names())));
  }

  static final class Counted {
    int serializations;

    public List<String> getNames() {
      serializations++;
      return List.of("z", "a");
    }

    public void setNames(List<String> ignored) {}
  }

  @ParameterizedTest
  @EnumSource
  void recordWithoutASet_isSerializedOnlyForItsEncodingAndItsLayout(Jackson jackson) {
    Counted value = new Counted();

    assertThat(EvolvingType.formsOf(jackson.of(Counted.class), value).reordered())
        .isEmpty();
    assertThat(value.serializations).isEqualTo(2);
  }

  @ParameterizedTest
  @EnumSource
  void typeIdsOfItems_andCycles_survive(Jackson jackson) {
    Drawing drawing = new Drawing(Set.of(new Circle(2), new Circle(1)));
    ElementType<Drawing> drawings = jackson.of(Drawing.class);
    assertThat(drawings.decode(drawings.encode(drawing))).isEqualTo(drawing);
    assertThat(drawings.encode(new Drawing(new HashSet<>(List.of(new Circle(1), new Square(1))))))
        .isEqualTo(
            drawings.encode(new Drawing(new HashSet<>(List.of(new Square(1), new Circle(1))))));

    Person centre = new Person();
    for (String name : List.of("a", "b")) {
      Person friend = new Person();
      friend.name = name;
      friend.friends.add(centre);
      centre.friends.add(friend);
    }
    ElementType<Person> people = jackson.of(Person.class);
    assertThat(people.decode(people.encode(centre)).friends)
        .extracting(friend -> friend.name)
        .containsExactlyInAnyOrder("a", "b");
  }

  @ParameterizedTest
  @EnumSource
  void invalidItem_isReportedWithItsPath(Jackson jackson) {
    Amounts invalid = new Amounts(Set.of(BigInteger.ONE, BigInteger.TEN.pow(30)));

    assertThatThrownBy(() -> jackson.of(Amounts.class).encode(invalid))
        .isInstanceOf(MisoException.InvalidRequest.class)
        .hasMessageStartingWith("value.amounts[");
  }
}
