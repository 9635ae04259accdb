package io.miso.sdk.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.sdk.Batch;
import io.miso.sdk.CrdtChange;
import io.miso.sdk.CrdtEntry;
import io.miso.sdk.CrdtList;
import io.miso.sdk.CrdtLog;
import io.miso.sdk.CrdtSortedSet;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.LogEntry;
import io.miso.sdk.MisoException;
import io.miso.sdk.Page;
import io.miso.sdk.ScoredMember;
import io.miso.sdk.SetChange;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.Watch;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** The Java side of the collections and of paged listings. The conformance scenarios cover the operations and their conflict rules. */
@SuppressWarnings("try") // a watch is only closed
interface CollectionContract {

  Pair pair();

  @Test
  default void collections_keepTheirElementTypes() {
    StatefulObject object = pair().objectHere();
    Element.Bytes bytes = Element.of(new byte[] {-1, 0});
    CrdtSortedSet<Element.Bytes> scores = object.getSortedSet("scores", ElementType.BYTES);
    CrdtLog<Map<String, Object>> log = object.getLog("log", 5, ElementType.OBJECT);

    scores.put(bytes, Double.POSITIVE_INFINITY);
    object.getList("list", ElementType.NUMBER).pushBack(7);
    String id = log.append(Map.of("sku", "A-1"));

    assertThat(scores.top(1)).containsExactly(new ScoredMember<>(bytes, Double.POSITIVE_INFINITY));
    assertThat(log.latest(1)).containsExactly(new LogEntry<>(id, Map.of("sku", "A-1")));
    assertThat(object.getList("list", ElementType.NUMBER).first(1)).containsExactly(7L);
    assertThatExceptionOfType(MisoException.WrongType.class)
        .isThrownBy(() -> object.getList("list").first(1))
        .withMessageStartingWith("List 'list'");
  }

  @Test
  default void appendThatTrimsMegabytes_keepsTheLatestEntries_onBothNodes() {
    CrdtLog<String> unlimited = pair().objectHere().getLog("log", 0);
    for (int i = 0; i < 12; i++) {
      unlimited.append(i + "x".repeat(500_000));
    }

    pair().objectHere().getLog("log", 2).append("last");
    pair().syncHere();

    for (StatefulObject object : List.of(pair().objectHere(), pair().objectThere())) {
      assertThat(object.getLog("log", 0).scan().stream()
              .map(entry -> entry.element().substring(0, 3)))
          .containsExactly("11x", "las");
    }
  }

  @Test
  default void invalidArgumentsOfCollections_areRefused_andChangeNothing() {
    StatefulObject object = pair().objectHere();
    List<ThrowingCallable> calls = List.of(
        () -> object.getSortedSet("a").put("x", Double.NaN),
        () -> object.getSortedSet("a", ElementType.BOOLEAN).put(true, 1),
        () -> object.getSortedSet("a").top(0),
        () -> object.getSortedSet("a").scan().minScore(Double.NaN),
        () -> object.getList("b").last(-1),
        () -> object.getLog("c", -1),
        () -> object.getLog("c").scan().after(""),
        () -> object.getORSet("d").scan().limit(0),
        () -> object.scanNames("\ud800"));

    calls.forEach(
        call -> assertThatExceptionOfType(MisoException.InvalidRequest.class).isThrownBy(call));
    assertThat(object.list()).isEmpty();
  }

  @Test
  default void readOfSeveralPages_failsInABatch_butNotOutside() {
    CrdtList<String> list = pair().objectHere().getList("list");
    list.pushBack("x".repeat(70_000));
    list.pushBack("y".repeat(70_000));
    Batch batch = pair().objectHere().batch();
    CompletionStage<List<String>> both = batch.getList("list").firstAsync(2);
    batch.apply();

    assertThatThrownBy(both.toCompletableFuture()::join)
        .hasCauseInstanceOf(MisoException.LimitExceeded.class);
    assertThat(list.first(2)).map(text -> text.charAt(0)).containsExactly('x', 'y');
  }

  @Test
  default void watchOfALargeSortedSet_reportsAChangeBeyondItsFirstPage()
      throws InterruptedException {
    CrdtSortedSet<String> scores = pair().objectHere().getSortedSet("scores");
    scores.put("x".repeat(40_000), 1);
    scores.put("y".repeat(40_000), 2);
    Recorder<Page<ScoredMember<String>>> pages = new Recorder<>();
    try (Watch watch = scores.watch(pages)) {
      Page<?> first = (Page<?>) pages.next();
      assertThat(first.totalSize()).isEqualTo(2);
      assertThat(first.isComplete()).isFalse();
      assertThat(pages.next()).isEqualTo(Recorder.COMPLETE);

      scores.add("y".repeat(40_000), 1);

      assertThat(pages.next()).isEqualTo(first);
    }
  }

  @Test
  default void watchOfAnObject_reportsACollectionAndItsDeletionUnderItsType()
      throws InterruptedException {
    StatefulObject object = pair().objectHere();
    String id = object.getLog("feed").append("a");
    Recorder<CrdtChange> changes = new Recorder<>();
    try (Watch watch = object.watch(changes)) {
      assertThat(((CrdtChange) changes.next()).getLog(ElementType.STRING))
          .isEqualTo(new Page<>(List.of(new LogEntry<>(id, "a")), 1));
      assertThat(changes.next()).isEqualTo(Recorder.COMPLETE);

      object.deleteCrdt("feed");

      CrdtChange deleted = (CrdtChange) changes.next();
      assertThat(deleted.crdt()).isEqualTo(new CrdtEntry("feed", "APPEND_LOG"));
      assertThat(deleted.isDeleted()).isTrue();
    }
  }

  @Test
  default void watchOfChanges_startsWithAnEmptyChange_ifTheSetIsAbsent()
      throws InterruptedException {
    Recorder<SetChange<String>> changes = new Recorder<>();
    try (Watch watch = pair().objectHere().getORSet("tags").watchChanges(changes)) {
      assertThat(changes.next()).isEqualTo(new SetChange<>(Set.of(), Set.of()));
      assertThat(changes.next()).isEqualTo(Recorder.COMPLETE);
    }
  }

  @Test
  default void namesAndObjects_areListedAcrossPages() {
    List<String> names =
        IntStream.rangeClosed(1_000, 2_000).mapToObj(i -> "n" + i).toList();
    StatefulObject object = pair().objectHere();
    object.getGCounter("other").add(1);
    names.stream()
        .flatMap(name ->
            List.of(object.getGCounter(name), pair().here().statefulObject(name).getGCounter("c"))
                .stream())
        .map(counter -> counter.addAsync(1).toCompletableFuture())
        .toList()
        .forEach(added -> assertThat(added.join()).isEqualTo(1));

    assertThat(object.scanNames("n").stream().map(CrdtEntry::name).toList()).isEqualTo(names);
    assertThat(pair().here().scanObjects("n").stream().sorted().toList()).isEqualTo(names);
  }
}
