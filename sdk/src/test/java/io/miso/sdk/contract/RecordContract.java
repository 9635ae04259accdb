package io.miso.sdk.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.miso.sdk.Batch;
import io.miso.sdk.Delivery;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.GSet;
import io.miso.sdk.LWWRegister;
import io.miso.sdk.MapValue;
import io.miso.sdk.MaxRegister;
import io.miso.sdk.MinRegister;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.ORMap;
import io.miso.sdk.ORSet;
import io.miso.sdk.PNCounter;
import io.miso.sdk.Scan;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.Watch;
import io.miso.sdk.binding.EvolvingType;
import io.miso.sdk.binding.Forms;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.TimeField;
import io.miso.sdk.jackson.Jackson3Elements;
import io.miso.sdk.jackson.JacksonElements;
import java.io.IOException;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Elements that another version of a record, or release 0.5, has stored. */
interface RecordContract {

  record OldLine(String sku) {}

  record NewLine(String sku, int count) {}

  record OldOrder(String id, List<OldLine> lines) {}

  record NewOrder(String id, List<NewLine> lines, @Nullable String note) {}

  record Event(Instant at, int id) {}

  record Visit(int page, List<Instant> times) {}

  record Job(String id, int tries, boolean done, @Nullable String queue, List<NewLine> lines) {
    public Job {
      queue = queue == null ? "main" : queue;
    }
  }

  record Wide(int a, int b, int c, String id, int x, int y, int z) {}

  record Task(
      int id, int tries, @Nullable String queue, @Nullable Instant due) {
    public Task {
      queue = queue == null ? "main" : queue;
      due = due == null ? at(60) : due;
    }
  }

  /** A missing limit is 5, but a null stays null. */
  final class Quota {
    public int id = 1;
    public @Nullable Integer limit = 5;
  }

  record Response(MapValue<String> cart) {}

  ElementType<Instant> TIME = JacksonElements.of(Instant.class);

  Pair pair();

  private static Instant at(long seconds) {
    return Instant.ofEpochSecond(seconds);
  }

  @Test
  default void versionsOfARecord_findAndRemoveWhatTheyRead() {
    StatefulObject object = pair().objectHere();
    ORSet<OldOrder> older = object.getORSet("orders", JacksonElements.of(OldOrder.class));
    ORSet<NewOrder> newer = object.getORSet("orders", Jackson3Elements.of(NewOrder.class));
    older.add(new OldOrder("a", List.of(new OldLine("x"))));
    findAndRemove(newer);
    newer.add(new NewOrder("b", List.of(new NewLine("x", 2)), "one"));
    newer.add(new NewOrder("b", List.of(new NewLine("x", 2)), "two"));
    findAndRemove(older);

    older.add(new OldOrder("never read", List.of()));
    assertThat(newer.addIfAbsent(new NewOrder("never read", List.of(), null))).isFalse();
  }

  private static <E> void findAndRemove(ORSet<E> set) {
    E read = set.getValue().iterator().next();
    assertThat(set.contains(read)).isTrue();
    assertThat(set.addIfAbsent(read)).isFalse();
    set.remove(read);
    assertThat(set.size()).isZero();
  }

  @Test
  default void timesStoredAsNumbers_getNoDuplicatesAndScanInOrder() {
    List.of(10, 30, 50).forEach(pair().objectHere().getGSet("times", ElementType.NUMBER)::add);
    GSet<Instant> times = pair().objectHere().getGSet("times", TIME);
    List.of(at(20), at(30), at(40)).forEach(times::add);

    assertThat(times.scan().until(Instant.MAX))
        .containsExactly(at(10), at(20), at(30), at(40), at(50));
    assertThat(times.scan().from(at(10).plusNanos(1)).until(at(50)))
        .containsExactly(at(20), at(30), at(40));
    assertThat(times.scan().reverse().limit(2)).containsExactly(at(50), at(40));
  }

  @Test
  default void registersWithATimeStoredAsANumber_compareByTime() {
    StatefulObject object = pair().objectHere();
    object.getMaxRegister("max", ElementType.NUMBER).assign(20);
    object.getMinRegister("min", ElementType.NUMBER).assign(20);
    MaxRegister<Instant> max = object.getMaxRegister("max", TIME);
    MinRegister<Instant> min = object.getMinRegister("min", TIME);
    max.assign(at(10));
    min.assign(at(30));
    assertThat(List.of(max.getValue(), min.getValue())).containsOnly(Optional.of(at(20)));

    max.assign(at(30));
    min.assign(at(10));
    assertThat(max.getValue()).contains(at(30));
    assertThat(min.getValue()).contains(at(10));
  }

  @Test
  default void concurrentAssignmentsWithDifferentOffsets_compareByTime() {
    ElementType<OffsetDateTime> type = JacksonElements.of(OffsetDateTime.class);
    OffsetDateTime earlier = OffsetDateTime.parse("2027-01-02T13:00+05:00");
    OffsetDateTime later = OffsetDateTime.parse("2027-01-02T04:00-05:00");
    MaxRegister<OffsetDateTime> max = pair().objectHere().getMaxRegister("max", type);
    MinRegister<OffsetDateTime> min = pair().objectHere().getMinRegister("min", type);
    max.assign(earlier);
    min.assign(earlier);
    pair().objectThere().getMaxRegister("max", type).assign(later);
    pair().objectThere().getMinRegister("min", type).assign(later);
    pair().converge();

    assertThat(max.getValue().map(OffsetDateTime::toInstant)).contains(later.toInstant());
    assertThat(min.getValue().map(OffsetDateTime::toInstant)).contains(earlier.toInstant());
  }

  @Test
  default void recordsWithEqualSets_areOneElement() {
    record Tagged(Set<String> tags) {}
    ORSet<Element> raw = pair().objectHere().getORSet("tagged", ElementType.ELEMENT);
    ORSet<Tagged> typed = pair().objectHere().getORSet("tagged", JacksonElements.of(Tagged.class));
    // These two strings have one hash code, so they keep the order of their insertion.
    Tagged one = new Tagged(new HashSet<>(List.of("BB", "Aa")));
    Tagged equal = new Tagged(new HashSet<>(List.of("Aa", "BB")));
    typed.add(one);
    assertThat(typed.addIfAbsent(equal)).isFalse();
    typed.remove(equal);
    assertThat(raw.size()).isZero();

    raw.add(Element.ofObject(Map.of("tags", List.of("BB", "Aa"))));
    assertThat(typed.addIfAbsent(one)).as("the form of release 0.5").isFalse();
  }

  @Test
  default void setInAnotherOrder_isFoundTogetherWithOtherDifferences() {
    record Shift(Set<String> tags, Set<DayOfWeek> days, Instant at, int added) {}
    ORSet<Element> raw = pair().objectHere().getORSet("shifts", ElementType.ELEMENT);
    ORSet<Shift> typed = pair().objectHere().getORSet("shifts", JacksonElements.of(Shift.class));
    Shift shift = new Shift(
        new HashSet<>(List.of("BB", "Aa")),
        EnumSet.of(DayOfWeek.MONDAY, DayOfWeek.FRIDAY),
        at(10),
        0);
    Map<String, Object> ofRelease05 =
        Map.of("tags", List.of("BB", "Aa"), "days", List.of("MONDAY", "FRIDAY"), "at", 10);
    Map<String, Object> ofPython = Map.of(
        "tags", List.of("Aa", "BB"),
        "days", List.of("FRIDAY", "MONDAY"),
        "at", "1970-01-01T00:00:10.000000000Z");

    for (Map<String, Object> stored : List.of(ofRelease05, ofPython)) {
      raw.add(Element.ofObject(stored));
      assertThat(typed.addIfAbsent(shift)).as("%s", stored).isFalse();
      typed.remove(shift);
      assertThat(raw.size()).isZero();
    }
  }

  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Rota(
      Set<DayOfWeek> days,
      @Nullable String author,
      @Nullable String note) {}

  @Test
  default void setInAnotherOrder_isFoundTogetherWithNullsThatTheMapperOmits() {
    record Plan(Set<Rota> rotas) {}
    @SuppressWarnings("NonApiType") // it is read in the stored order
    record OrderedPlan(LinkedHashSet<Rota> rotas) {}
    Set<DayOfWeek> days = EnumSet.of(DayOfWeek.MONDAY, DayOfWeek.FRIDAY);
    LinkedHashSet<Rota> rotas =
        new LinkedHashSet<>(List.of(new Rota(days, null, "late"), new Rota(days, "Ann", null)));

    findInTheOrderOfPython(Plan.class, new Plan(rotas));
    findInTheOrderOfPython(OrderedPlan.class, new OrderedPlan(rotas));
  }

  private <P> void findInTheOrderOfPython(Class<P> of, P plan) {
    List<String> names = List.of("FRIDAY", "MONDAY");
    Map<String, @Nullable Object> first = new HashMap<>(Map.of("days", names, "author", "Ann"));
    Map<String, @Nullable Object> second = new HashMap<>(Map.of("days", names, "note", "late"));
    first.put("note", null);
    second.put("author", null);
    ORSet<Element> raw = pair().objectHere().getORSet("plans", ElementType.ELEMENT);

    for (Miso miso : List.of(pair().here(), WithoutVariants.over(pair().here()))) {
      for (ElementType<P> type : List.of(JacksonElements.of(of), Jackson3Elements.of(of))) {
        raw.add(Element.ofObject(Map.of("rotas", List.of(first, second))));
        ORSet<P> typed = miso.statefulObject().getORSet("plans", type);
        assertThat(typed.addIfAbsent(plan)).isFalse();
        typed.remove(plan);
        assertThat(raw.size()).isZero();
        assertThat(EvolvingType.formsOf(type, plan).likely())
            .noneMatch(form -> form.toString().contains("null"));
      }
    }
  }

  @Test
  default void nodeThatIgnoresVariants_isAskedForAReorderedFormOnce() {
    record Week(Set<DayOfWeek> days, int added) {}
    List<Op> sent = new CopyOnWriteArrayList<>();
    Element reordered = Element.ofObject(Map.of("days", List.of("FRIDAY", "MONDAY")));

    assertThat(WithoutVariants.over(pair().here(), sent::add)
            .statefulObject()
            .getORSet("weeks", JacksonElements.of(Week.class))
            .contains(new Week(EnumSet.of(DayOfWeek.MONDAY, DayOfWeek.FRIDAY), 0)))
        .isFalse();
    assertThat(sent).containsOnlyOnce(new Op.Read(List.of(), new Op.What.Contains(reordered)));
  }

  @Test
  default void requireEqual_comparesRecordsAsTheirClassReadsThem() {
    StatefulObject object = pair().objectHere();
    ElementType<OldLine> older = JacksonElements.of(OldLine.class);
    ElementType<NewLine> newer = Jackson3Elements.of(NewLine.class);
    object.getLWWRegister("register", older).assign(new OldLine("x"));
    object.getDocument("document", newer).set(new NewLine("x", 2));
    object.getORMap("map").getLWWRegister("key", older).assign(new OldLine("x"));
    object.getLWWRegister("time", ElementType.NUMBER).assign(10);
    for (NewLine line : List.of(new NewLine("x", 1), new NewLine("x", 2), new NewLine("y", 1))) {
      object.getORSet("set", newer).add(line);
      object.getList("list", newer).pushBack(line);
    }
    OldLine x = new OldLine("x");
    OldLine y = new OldLine("y");
    LWWRegister<NewLine> register = object.getLWWRegister("register", newer);

    object
        .batch()
        .requireEqual(register, new NewLine("x", 0))
        .requireEqual(register, new NewLine("x", 0))
        .requireEqual(object.getDocument("document", older), x)
        .requireEqual(object.getORMap("map").getLWWRegister("key", newer), new NewLine("x", 0))
        .requireEqual(object.getLWWRegister("time", TIME), at(10))
        .requireEqual(object.getORSet("set", older), Set.of(y, x))
        .requireEqual(object.getList("list", older), List.of(x, x, y))
        .apply();
    assertThat(List.of(
            object.batch().requireEqual(register, new NewLine("x", 1)),
            object.batch().requireEqual(object.getLWWRegister("absent", older), x),
            object.batch().requireEqual(object.getLWWRegister("time", older), x),
            object.batch().requireEqual(object.getORSet("set", older), Set.of(x)),
            object.batch().requireEqual(object.getList("list", older), List.of(x, y, x))))
        .noneMatch(Batch::tryApply);
  }

  @Test
  default void requireEqual_ignoresTheOrderOfASet() {
    record Tagged(Set<String> tags) {}
    StatefulObject object = pair().objectHere();
    LWWRegister<Tagged> register = object.getLWWRegister("tags", JacksonElements.of(Tagged.class));
    register.assign(new Tagged(Set.of("a", "b")));
    Tagged ordered = new Tagged(new LinkedHashSet<>(List.of("b", "a")));

    assertThat(object.batch().requireEqual(register, ordered).tryApply()).isTrue();
  }

  @Test
  default void requireEqual_ofARecord_seesEarlierWritesAndLaterChanges() {
    StatefulObject object = pair().objectHere();
    ElementType<NewLine> type = JacksonElements.of(NewLine.class);
    LWWRegister<OldLine> older = object.getLWWRegister("line", JacksonElements.of(OldLine.class));
    LWWRegister<NewLine> newer = object.getLWWRegister("line", type);
    NewLine line = new NewLine("x", 0);
    older.assign(new OldLine("x"));

    Batch overtaken = object.batch().requireEqual(newer, line);
    older.assign(new OldLine("y"));
    assertThat(overtaken.tryApply()).isFalse();

    Batch early = object.batch().requireEqual(newer, line);
    older.assign(new OldLine("x"));
    assertThat(early.tryApply()).isTrue();

    var lookup = object.getORSet("lines", type).containsAsync(line);
    var assigned = newer.assignAsync(line);
    assertThat(object.batch().requireEqual(newer, line).tryApply()).isTrue();
    assigned.toCompletableFuture().join();
    assertThat(lookup.toCompletableFuture().join()).isFalse();

    older.assign(new OldLine("x"));
    Batch writing = object.batch();
    var unused = writing.getLWWRegister("line", type).assignAsync(line);
    assertThat(writing.requireEqual(newer, line).tryApply()).isTrue();
  }

  @Test
  default void unreadElementWithoutDefaultMembers_getsNoDuplicate() {
    ORSet<Element> raw = pair().objectHere().getORSet("jobs", ElementType.ELEMENT);
    raw.add(Element.ofObject(Map.of("id", "a", "tries", 0, "lines", List.of(Map.of("sku", "x")))));
    ORSet<Job> jobs = pair().objectHere().getORSet("jobs", JacksonElements.of(Job.class));
    List<NewLine> lines = List.of(new NewLine("x", 0));

    assertThat(jobs.contains(new Job("a", 0, false, "other", lines))).isFalse();
    assertThat(jobs.addIfAbsent(new Job("a", 0, false, "main", lines))).isFalse();
    jobs.remove(new Job("a", 0, false, "main", lines));
    assertThat(raw.size()).isZero();
  }

  @Test
  default void unreadElementWithSomeOfManyDefaultMembers_getsNoDuplicate() {
    StatefulObject object = pair().objectHere();
    Element stored = Element.ofObject(Map.of("b", 0, "id", "a", "x", 0, "z", 0));
    object.getORSet("set", ElementType.ELEMENT).add(stored);
    object.getORMap("map", ElementType.ELEMENT).getPNCounter(stored).add(5);
    ElementType<Wide> type = JacksonElements.of(Wide.class);
    ORSet<Wide> set = object.getORSet("set", type);
    Wide wide = new Wide(0, 0, 0, "a", 0, 0, 0);

    set.add(wide);
    assertThat(set.addIfAbsent(wide)).isFalse();
    assertThat(set.size()).isOne();
    set.remove(wide);
    assertThat(set.size()).isZero();
    assertThat(object.getORMap("map", type).getPNCounter(wide).add(1)).isEqualTo(6);
  }

  @Test
  default void unreadElementWithAnyMixOfNullAbsentAndDefaultMembers_isFound() {
    ElementType<Wide> lenient = JacksonElements.of(new ObjectMapper(), Wide.class);
    for (int mix = 0; mix < 27; mix++) {
      Map<String, @Nullable Object> wide = new HashMap<>(Map.of("id", "mix" + mix));
      putDefault(wide, "a", 0, mix);
      putDefault(wide, "c", 0, mix / 3);
      putDefault(wide, "z", 0, mix / 9);
      assertFound(lenient, new Wide(0, 0, 0, "mix" + mix, 0, 0, 0), Element.ofObject(wide));
    }
    for (int mix = 0; mix < 9; mix++) {
      Map<String, @Nullable Object> members = new HashMap<>(Map.of("id", mix + 1));
      putDefault(members, "queue", "main", mix);
      putDefault(members, "due", 60, mix / 3);
      Task task = new Task(mix + 1, 0, "main", at(60));
      assertFound(JacksonElements.of(Task.class), task, Element.ofObject(members));
      assertFound(Jackson3Elements.of(Task.class), task, Element.ofObject(members));
    }
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
  @JsonSubTypes(@JsonSubTypes.Type(value = Note.class, name = "note"))
  interface Paper {}

  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Note(
      int id,
      @Nullable String author,
      @Nullable Instant due,
      @Nullable String text) implements Paper {}

  record Folder(Map<String, List<Paper>> papers, int size) {}

  /** Reads a null color as another value than a missing one. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  final class Label {
    public int id = 1;
    public @Nullable String text;
    private @Nullable String color;

    public @Nullable String getColor() {
      return color;
    }

    public void setColor(@Nullable String color) {
      this.color = color == null ? "none" : color;
    }
  }

  /** Returns the members of a note, some of which are null. */
  private static Map<String, @Nullable Object> note(int id, String... nulls) {
    Map<String, @Nullable Object> members = new HashMap<>(Map.of("kind", "note", "id", id));
    Arrays.stream(nulls).forEach(name -> members.put(name, null));
    return members;
  }

  @Test
  default void unreadElementWithNullsThatTheMapperOmits_isFound() {
    for (ElementType<Paper> type :
        List.of(JacksonElements.of(Paper.class), Jackson3Elements.of(Paper.class))) {
      Note note = new Note(1, null, null, null);
      assertFound(type, note, Element.ofObject(note(1, "author", "due", "text")));
      assertFound(type, note, Element.ofObject(note(1, "due")));
      Map<String, @Nullable Object> older = note(2, "author", "text");
      older.put("due", 60);
      assertFound(type, new Note(2, null, at(60), null), Element.ofObject(older));
    }
    Folder folder = new Folder(
        Map.of("a/b", List.of(new Note(3, null, null, null), new Note(4, null, null, null))), 0);
    Element stored = Element.ofObject(Map.of(
        "papers", Map.of("a/b", List.of(note(3, "text"), note(4, "author", "due")))));
    assertFound(JacksonElements.of(Folder.class), folder, stored);
    assertFound(Jackson3Elements.of(Folder.class), folder, stored);
  }

  @Test
  default void newElement_getsNoNulls_andItsKeyPrecedesOneWithNulls() {
    StatefulObject object = pair().objectHere();
    Element current = Element.ofObject(note(5));
    Note note = new Note(5, null, null, null);
    object.getORSet("set", JacksonElements.of(Paper.class)).add(note);
    assertThat(object.getORSet("set", ElementType.ELEMENT).contains(current)).isTrue();

    ORMap<Element> map = object.getORMap("map", ElementType.ELEMENT);
    map.getPNCounter(Element.ofObject(note(5, "author", "due", "text"))).add(5);
    map.getPNCounter(current).add(7);
    ORMap<Paper> papers = object.getORMap("map", JacksonElements.of(Paper.class));
    assertThat(papers.getPNCounter(note).add(1)).isEqualTo(8);
    papers.remove(note);
    assertThat(papers.size()).isZero();
  }

  @Test
  default void nodeThatIgnoresVariants_findsARecordWithNullsThatTheMapperOmits() {
    StatefulObject object = WithoutVariants.over(pair().here()).statefulObject();
    object
        .getORSet("set", ElementType.ELEMENT)
        .add(Element.ofObject(note(6, "author", "due", "text")));

    assertThat(object
            .getORSet("set", JacksonElements.of(Paper.class))
            .addIfAbsent(new Note(6, null, null, null)))
        .isFalse();
  }

  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Edit(@Nullable String author, Instant time) {}

  @Test
  default void minRegister_getsNoNullThatTheMapperOmits() {
    Edit earlier = new Edit(null, Instant.parse("2027-01-02T09:00:00.000000001Z"));
    for (Object time : List.of("2027-01-02T05:00-05:00", 1_900_000_000L)) {
      StatefulObject object = pair().objectHere();
      MinRegister<Element> raw = object.getMinRegister("min " + time, ElementType.ELEMENT);
      raw.assign(Element.ofObject(Map.of("time", time)));

      object.getMinRegister("min " + time, JacksonElements.of(Edit.class)).assign(earlier);

      Map<String, ?> stored = raw.getValue().orElseThrow().asObject();
      assertThat(stored).containsOnlyKeys("time").isNotEqualTo(Map.of("time", time));
    }
  }

  /** Records each form that a lookup decodes to confirm it. */
  record Confirming<E>(EvolvingType<E> type, List<Element> decoded) implements EvolvingType<E> {
    @Override
    public Element encode(E value) {
      return type.encode(value);
    }

    @Override
    public E decode(Element element) {
      return type.decode(element);
    }

    @Override
    public List<TimeField> times(E value) {
      return type.times(value);
    }

    @Override
    public Forms forms(E value) {
      Forms forms = type.forms(value);
      Forms.DroppedNulls nulls = Objects.requireNonNull(forms.dropped());
      return new Forms(
          List.of(forms.current()),
          forms.variants(),
          new Forms.DroppedNulls(nulls.element(), nulls.includes(), form -> {
            decoded.add(form);
            return nulls.isSameValue().test(form);
          }));
    }
  }

  @Test
  default void snapshot_confirmsOnlyTheFormsThatItContains() {
    StatefulObject object = pair().objectHere();
    Element stored = Element.ofObject(note(7, "author", "due", "text"));
    object.getORMap("map", ElementType.ELEMENT).getPNCounter(stored).add(5);
    List<Element> decoded = new ArrayList<>();
    MapValue<Paper> snapshot = object
        .getORMap(
            "map", new Confirming<>((EvolvingType<Paper>) JacksonElements.of(Paper.class), decoded))
        .getValue();

    assertThat(snapshot.getPNCounter(new Note(0, null, at(60), null))).isZero();
    assertThat(snapshot.getPNCounter(new Note(7, null, null, null))).isEqualTo(5);
    assertThat(decoded).containsExactly(stored);
  }

  @Test
  default void omittedMemberWhoseNullIsAnotherValue_isNotFoundWithNull() {
    Label label = new Label();
    Map<String, @Nullable Object> members = new HashMap<>(Map.of("id", 1));
    members.put("text", null);
    assertFound(JacksonElements.of(Label.class), label, Element.ofObject(members));

    members.put("color", null);
    StatefulObject object = pair().objectHere();
    object.getORSet("set", ElementType.ELEMENT).add(Element.ofObject(members));
    assertThat(object.getORSet("set", JacksonElements.of(Label.class)).contains(label))
        .isFalse();
  }

  /** Leaves a member absent, or stores its default or null. */
  private static void putDefault(
      Map<String, @Nullable Object> members, String name, Object value, int choice) {
    if (choice % 3 > 0) {
      members.put(name, choice % 3 == 1 ? value : null);
    }
  }

  /** Stores an element and a key, and finds both without reading them. */
  private <E> void assertFound(ElementType<E> type, E value, Element stored) {
    StatefulObject object = pair().objectHere();
    object.getORSet("set", ElementType.ELEMENT).add(stored);
    object.getORMap("map", ElementType.ELEMENT).getPNCounter(stored).add(5);
    ORSet<E> set = object.getORSet("set", type);
    ORMap<E> map = object.getORMap("map", type);

    set.add(value);
    assertThat(set.contains(value)).as("%s", stored).isTrue();
    assertThat(set.addIfAbsent(value)).as("%s", stored).isFalse();
    assertThat(set.size()).as("%s", stored).isOne();
    assertThat(map.getPNCounter(value).add(1)).as("%s", stored).isEqualTo(6);
    set.remove(value);
    map.remove(value);
    assertThat(set.size() + map.size()).as("%s", stored).isZero();
  }

  @Test
  default void nullThatIsKeptOrRefused_isNotFound() {
    StatefulObject object = pair().objectHere();
    for (String name : List.of("limit", "tries")) {
      Map<String, @Nullable Object> members = new HashMap<>(Map.of("id", 1));
      members.put(name, null);
      object.getORSet("set", ElementType.ELEMENT).add(Element.ofObject(members));
    }

    assertThat(object.getORSet("set", JacksonElements.of(Quota.class)).contains(new Quota()))
        .isFalse();
    assertThat(object
            .getORSet("set", JacksonElements.of(Task.class))
            .contains(new Task(1, 0, "main", at(60))))
        .isFalse();
  }

  @Test
  default void nodeThatIgnoresVariants_findsARecordWhoseMembersMayBeNull() {
    StatefulObject object = WithoutVariants.over(pair().here()).statefulObject();
    object.getORSet("set", ElementType.ELEMENT).add(Element.ofObject(Map.of("id", 77)));

    assertThat(object
            .getORSet("set", JacksonElements.of(Task.class))
            .addIfAbsent(new Task(77, 0, "main", at(60))))
        .isFalse();
  }

  @Test
  default void oneTimeWithAnOffsetAmongInstants_isFoundAndSorted() {
    List<Instant> values =
        IntStream.range(100, 112).mapToObj(hour -> at(hour * 3_600L)).toList();
    for (int hours : List.of(-11, 11)) {
      String name = "offset" + hours;
      pair()
          .objectHere()
          .getGSet(name, JacksonElements.of(OffsetDateTime.class))
          .add(values.get(5).atOffset(ZoneOffset.ofHours(hours)));
      GSet<Instant> set =
          pair().objectHere().getGSet(name, hours < 0 ? TIME : Jackson3Elements.of(Instant.class));
      values.forEach(set::add);

      assertThat(set.scan().limit(7)).containsExactlyElementsOf(values.subList(0, 7));
      assertThat(set.scan().reverse().limit(7)).last().isEqualTo(values.get(5));
      assertThat(set.scan().from(values.get(4)).until(values.get(7)))
          .containsExactlyElementsOf(values.subList(4, 7));
    }
  }

  @Test
  default void unreadSortedSetMemberWithAnOffset_keepsItsScore() {
    pair().objectHere().getSortedSet("due").add("1970-01-03T05:45+05:45", 5);
    var due = pair().objectHere().getSortedSet("due", TIME);

    assertThat(due.add(at(172_800), 1)).isEqualTo(6);
    assertThat(due.remove(at(172_800))).isTrue();
    assertThat(due.size()).isZero();
  }

  @Test
  default void nodeThatIgnoresVariants_isAskedForTheLikelyForms() {
    StatefulObject object = WithoutVariants.over(pair().here()).statefulObject();
    object.getORSet("set", ElementType.ELEMENT).add(Element.ofObject(Map.of("at", 4_321)));
    object.getSortedSet("due").add("1970-01-01T01:12:01.000Z", 5);
    ORSet<Event> set = object.getORSet("set", JacksonElements.of(Event.class));

    assertThat(set.addIfAbsent(new Event(at(4_321), 0))).isFalse();
    set.remove(new Event(at(4_321), 0));
    assertThat(set.size()).isZero();
    assertThat(object.getSortedSet("due", TIME).add(at(4_321), 1)).isEqualTo(6);
  }

  @Test
  default void additionNeedsNoLookup_soItSeesAnOlderFormFromTheSameBatch() {
    GSet<Instant> times = pair().objectHere().getGSet("times", TIME);
    assertThat(times.size()).isZero();
    Batch batch = pair().objectHere().batch();
    batch.getGSet("times", ElementType.NUMBER).addAsync(7_777);
    batch.getGSet("times", TIME).addAsync(at(7_777));
    batch.apply();
    assertThat(times.size()).isOne();
  }

  @Test
  default void timesInAnyFormAndPosition_sortByTime() {
    checkOrder(Event.class, i -> new Event(at(i / 3), i));
    checkOrder(Visit.class, i -> new Visit(i / 8, List.of(at(i % 8 / 2), at(i))));
    checkOrder(Date.class, i -> Date.from(at(i)));
    checkOrder(
        OffsetDateTime.class,
        i -> at(i * 10_000L).atOffset(ZoneOffset.ofHours((i * 2 % 5 - 2) * 9)));
  }

  /** Stores ascending values in random forms, and checks scans and registers against their order. */
  private <E> void checkOrder(Class<E> of, IntFunction<E> ascending) {
    Random random = new Random(1);
    StatefulObject object = pair().objectHere();
    EvolvingType<E> type = (EvolvingType<E>) JacksonElements.of(of);
    List<E> values = IntStream.range(8, 40).mapToObj(ascending).toList();
    List<Element> stored = values.stream()
        .map(value -> type.forms(value).likely())
        .map(forms -> forms.get(random.nextInt(forms.size())))
        .toList();
    stored.forEach(object.getGSet(of.getName(), ElementType.ELEMENT)::add);
    Scan<E> all = object.getGSet(of.getName(), type).scan();
    assertThat(all).containsExactlyElementsOf(values);
    for (int limit = 1; limit < 9; limit++) {
      int from = random.nextInt(16);
      int until = from + 1 + random.nextInt(16);
      Scan<E> some = all.from(values.get(from)).until(values.get(until)).limit(limit);
      assertThat(some)
          .containsExactlyElementsOf(values.subList(from, Math.min(until, from + limit)));
      assertThat(some.reverse())
          .containsExactlyElementsOf(IntStream.iterate(until - 1, i -> i >= from, i -> i - 1)
              .limit(limit)
              .mapToObj(values::get)
              .toList());
      assertThat(all.limit(limit)).containsExactlyElementsOf(values.subList(0, limit));
      assertThat(all.reverse().limit(limit)).last().isEqualTo(values.get(values.size() - limit));

      String name = of.getName() + limit;
      object.getMaxRegister("max" + name, ElementType.ELEMENT).assign(stored.get(limit));
      object.getMinRegister("min" + name, ElementType.ELEMENT).assign(stored.get(limit));
      MaxRegister<E> max = object.getMaxRegister("max" + name, type);
      MinRegister<E> min = object.getMinRegister("min" + name, type);
      for (E value : values.subList(limit - 1, limit + 2)) {
        max.assign(value);
        min.assign(value);
      }
      assertThat(max.getValue().map(type::times)).contains(type.times(values.get(limit + 1)));
      assertThat(min.getValue().map(type::times)).contains(type.times(values.get(limit - 1)));
    }
  }

  @Test
  default void keysAndMembersInAnOlderForm_keepTheirValues() {
    StatefulObject object = pair().objectHere();
    object
        .getORMap("hits", ElementType.NUMBER)
        .getORMap(60, ElementType.NUMBER)
        .getPNCounter(61)
        .add(5);
    object.getSortedSet("board").put("1970-01-01T00:01:00.000Z", 5);
    ORMap<Instant> hits = object.getORMap("hits", TIME);
    PNCounter counter = hits.getORMap(at(60), TIME).getPNCounter(at(61));

    assertThat(counter.add(1)).isEqualTo(6);
    assertThat(hits.getValue().getORMap(at(60), TIME).getPNCounter(at(61))).isEqualTo(6);
    CompletableFuture<Long> watched = new CompletableFuture<>();
    Watch watch = counter.watch(watched::complete);
    assertThat(watched).succeedsWithin(Wait.PATIENCE).isEqualTo(6L);
    watch.close();
    hits.remove(at(60));
    assertThat(hits.size()).isZero();
    assertThat(object.getSortedSet("board", TIME).add(at(60), 1)).isEqualTo(6);
    assertThat(object.getSortedSet("board", TIME).remove(at(60))).isTrue();
  }

  @Test
  default void callsThatNeedALookup_keepTheirOrder() {
    StatefulObject object = pair().objectHere();
    object.getORSet("times", ElementType.NUMBER).add(1);
    ORSet<Instant> times = object.getORSet("times", TIME);
    for (int i = 2; i < 200; i++) {
      times.addAsync(at(i));
      times.removeAsync(at(i));
    }
    times.addAsync(at(50));
    assertThat(times.size()).isEqualTo(2);

    Batch batch = object.batch();
    batch.getORSet("times", TIME).removeAsync(at(1));
    CompletionStage<Integer> size = batch.getORSet("times", TIME).sizeAsync();
    batch.apply();
    assertThat(size).isCompletedWithValue(1);

    Delivery delivery = object.delivery(Wait.PATIENCE);
    delivery.getORSet("times", TIME).addAsync(at(51));
    assertThat(delivery.report().enough()).isTrue();
    assertThat(times.size()).isEqualTo(2);
  }

  @Test
  default void popThatCannotDecode_putsTheElementBack() {
    StatefulObject object = pair().objectHere();
    List.of("a", "b").forEach(object.getList("list")::pushBack);
    object.withTtl(Duration.ofHours(1)).getList("single").pushBack("a");
    object.withTtl(Duration.ofHours(1)).getORSet("set").add("a");
    object.withTtl(Duration.ofHours(1)).getSortedSet("board").put("a", 7);
    Instant expiry = object.getList("single").expiresAt().orElseThrow();
    ElementType<Integer> type =
        ElementType.of(Element::of, element -> Integer.valueOf(element.asString()));
    List<Runnable> pops = List.of(
        object.getList("list", type)::popFront,
        object.getList("list", type)::popBack,
        object.getList("single", type)::popBack,
        object.getORSet("set", type)::pop,
        object.getSortedSet("board", type)::popMin,
        object.getSortedSet("board", type)::popMax);
    for (Runnable pop : pops) {
      assertThatThrownBy(pop::run)
          .isInstanceOf(MisoException.WrongType.class)
          .hasMessageContaining("was put back");
    }
    Batch batch = object.batch();
    CompletionStage<?> popped = batch.getList("list", type).popFrontAsync();
    CompletionStage<?> emptied = batch.getList("single", type).popFrontAsync();
    batch.apply();

    assertThatThrownBy(popped.toCompletableFuture()::join).hasMessageContaining("was put back");
    assertThatThrownBy(emptied.toCompletableFuture()::join).hasMessageContaining("was put back");
    assertThat(object.getList("single").expiresAt()).contains(expiry);
    assertThat(object.getSortedSet("board").ttl()).isPresent();
    assertThat(object.getList("list").ttl()).isEmpty();
    assertThat(object.getList("list").first(3)).containsExactly("a", "b");
    assertThat(object.getORSet("set").getValue()).containsExactly("a");
    assertThat(object.getSortedSet("board").score("a")).hasValue(7);
    assertThat(object.getORSet("set").ttl()).isPresent();
    assertThat(object.getList("single").first(2)).containsExactly("a");
  }

  @Test
  default void jackson_writesTheContentOfAMap() throws IOException {
    ORMap<String> cart = pair().objectHere().getORMap("cart");
    cart.getPNCounter("a").add(2);
    cart.getORMap("b").getORSet("c", ElementType.BYTES).add(Element.of(new byte[] {1}));
    cart.getLWWRegister("d").assign("x");
    cart.getEWFlag("d").assign(true);
    Response response = new Response(cart.getValue());

    assertThat(new ObjectMapper().writeValueAsString(response))
        .isEqualTo(new JsonMapper().writeValueAsString(response))
        .isEqualTo("{'cart':{'a':2,'b':{'c':['AQ==']},'d':{'EW_FLAG':true,'LWW_REGISTER':'x'}}}"
            .replace('\'', '"'));
  }
}
