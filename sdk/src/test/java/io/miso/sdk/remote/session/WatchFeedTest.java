package io.miso.sdk.remote.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.session.v1.ArrayValue;
import io.miso.grpc.session.v1.Change;
import io.miso.grpc.session.v1.CrdtType;
import io.miso.grpc.session.v1.Difference;
import io.miso.grpc.session.v1.Done;
import io.miso.grpc.session.v1.Entry;
import io.miso.grpc.session.v1.Field;
import io.miso.grpc.session.v1.Refusal;
import io.miso.grpc.session.v1.Result;
import io.miso.grpc.session.v1.Value;
import io.miso.sdk.Element;
import io.miso.sdk.Filter;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.Binding.Scope;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.Feed;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.QuerySpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class WatchFeedTest {

  private int calls;
  private final List<Long> wanted = new ArrayList<>();
  private final WatchFeed feed = new WatchFeed(
      new OpResultCodec(new Endings("127.0.0.1:5001")),
      7,
      new Scope.Prefix("object", ""),
      () -> calls++,
      wanted::add);

  @Test
  void slowReader_findsTheLatestOfEach_inTheOrderInWhichTheyCame() {
    feed.changed(count("a", 1));
    feed.changed(count("b", 1));
    feed.complete();
    feed.changed(count("c", 1));
    feed.changed(count("a", 2));

    assertThat(taken())
        .containsExactly(changed("a", 2), changed("b", 1), Feed.Complete.COMPLETE, changed("c", 1));
  }

  @Test
  void reader_isCalledOnceUntilItFoundNothing() {
    feed.changed(count("a", 1));
    feed.changed(count("a", 2));
    assertThat(calls).isEqualTo(1);
    assertThat(taken()).hasSize(1);

    feed.changed(count("a", 3));
    assertThat(calls).isEqualTo(2);
  }

  @Test
  void slowReaderOfALiveQuery_getsNothingOfADocumentThatEnteredAndLeft() {
    QuerySpec query = new QuerySpec("n", "", Filter.allOf(), List.of(), 0, false, "");
    WatchFeed live = new WatchFeed(
        new OpResultCodec(new Endings("127.0.0.1:5001")),
        8,
        new Scope.Matching(query),
        () -> {},
        wanted::add);
    Result left = Result.newBuilder().setDone(Done.getDefaultInstance()).build();
    live.changed(count("seen", 1));
    assertThat(live.next()).isNotNull();

    live.changed(count("unseen", 1));
    live.changed(change("unseen", left));
    live.changed(change("seen", left));

    assertThat(live.next())
        .isEqualTo(new Feed.Changed(new CrdtRef("seen", "n", CrdtKind.PNCOUNTER), null));
    assertThat(live.next()).isNull();
  }

  @Test
  void deletion_hasNoValue() {
    feed.changed(change("a", StrictNode.done()));

    assertThat(taken())
        .containsExactly(new Feed.Changed(new CrdtRef("object", "a", CrdtKind.PNCOUNTER), null));
  }

  @Test
  void valueThatCannotBeTold_saysWhy() {
    feed.changed(change("a", StrictNode.refusal(Refusal.Reason.TOO_LARGE, "4 MB")));

    assertThat(((Feed.Changed) taken().get(0)).value())
        .isInstanceOfSatisfying(
            OpResult.Refused.class,
            refused -> assertThat(refused.failure())
                .isInstanceOf(MisoException.LimitExceeded.class)
                .hasMessageContaining("4 MB"));
  }

  @Test
  void typeOfANewerNode_isUntold() {
    feed.changed(count("a", 1).toBuilder().setTypeValue(99).build());

    assertThat(taken())
        .singleElement()
        .satisfies(event -> assertThat(((Feed.Untold) event).why())
            .isInstanceOf(MisoException.WrongType.class)
            .hasMessageContaining("'a'"));
  }

  @Test
  void differencesOfAMap_areOneEntryAField_andToldOnceTheyAreOfOneMoment() {
    feed.changes(
        List.of(differs(true)
            .setDifference(Difference.newBuilder()
                .setBeginning(true)
                .addChangedFields(entry("a", 1))
                .addChangedFields(entry("b", 1)))
            .build()),
        false);
    assertThat(taken()).isEmpty();

    feed.changes(
        List.of(differs(false)
            .setDifference(Difference.newBuilder().addChangedFields(entry("c", 1)))
            .build()),
        false);
    feed.changes(
        List.of(differs(false)
            .setDifference(Difference.newBuilder()
                .addChangedFields(entry("a", 2))
                .addRemovedFields(entry("b", 1).getField()))
            .build()),
        false);
    Map<Op.Field, @Nullable OpResult> now = new HashMap<>();
    now.put(new Op.Field(Element.of("a"), CrdtKind.PNCOUNTER), new OpResult.Count(2));
    now.put(new Op.Field(Element.of("b"), CrdtKind.PNCOUNTER), null);
    now.put(new Op.Field(Element.of("c"), CrdtKind.PNCOUNTER), new OpResult.Count(1));
    assertThat(taken()).containsExactly(new Feed.FieldsDiffer(MAP, true, now));
  }

  @Test
  void fieldThatGoesOnInTheNextDifference_isToldWhole() {
    feed.changes(
        List.of(
            differs(true).setDifference(part("x", true)).build(),
            differs(true).setDifference(part("y", true)).build(),
            differs(false).setDifference(part("z", false)).build()),
        false);

    Map<Op.Field, @Nullable OpResult> now = Map.of(
        new Op.Field(Element.of("a"), CrdtKind.OR_SET),
        new OpResult.Values(List.of(Element.of("x"), Element.of("y"), Element.of("z"))));
    assertThat(taken()).containsExactly(new Feed.FieldsDiffer(MAP, false, now));
  }

  private static final CrdtRef MAP = new CrdtRef("object", "m", CrdtKind.OR_MAP);

  private static Change.Builder differs(boolean isUnfinished) {
    return Change.newBuilder().setName("m").setType(CrdtType.OR_MAP).setUnfinished(isUnfinished);
  }

  private static Entry entry(String key, long count) {
    return entry(key, CrdtType.PNCOUNTER, Result.newBuilder().setCount(count));
  }

  private static Difference part(String element, boolean isUnfinished) {
    Value value = Value.newBuilder().setText(element).build();
    return Difference.newBuilder()
        .addChangedFields(entry(
            "a",
            CrdtType.OR_SET,
            Result.newBuilder().setValues(ArrayValue.newBuilder().addElements(value))))
        .setFieldUnfinished(isUnfinished)
        .build();
  }

  private static Entry entry(String key, CrdtType type, Result.Builder value) {
    return Entry.newBuilder()
        .setField(Field.newBuilder().setKey(Value.newBuilder().setText(key)).setType(type))
        .setValue(value)
        .build();
  }

  @Test
  void closing_endsTheWatchOfTheSession() {
    feed.close();

    assertThat(wanted).singleElement().isEqualTo(7L);
  }

  private List<Feed.Event> taken() {
    List<Feed.Event> all = new ArrayList<>();
    for (Feed.Event next = feed.next(); next != null; next = feed.next()) {
      all.add(next);
    }
    return all;
  }

  private static Feed.Event changed(String name, long value) {
    return new Feed.Changed(
        new CrdtRef("object", name, CrdtKind.PNCOUNTER), new OpResult.Count(value));
  }

  private static Change count(String name, long value) {
    return change(name, Result.newBuilder().setCount(value).build());
  }

  private static Change change(String name, Result value) {
    return Change.newBuilder()
        .setName(name)
        .setType(CrdtType.PNCOUNTER)
        .setValue(value)
        .build();
  }
}
