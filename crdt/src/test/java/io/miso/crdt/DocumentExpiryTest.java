package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A document expires as a whole, and a purge leaves no part of it. */
final class DocumentExpiryTest {
  @Test
  void anExpiredDocument_staysAway_whenANodeWithASlowClockEditsItsSuccessor() {
    TimedReplica fast = node(0).change(1_000, timed(1_000, "SET . {n:7,old:1}"), 2_000);
    TimedReplica slow = node(1).join(fast.delta());
    fast = fast.change(2_005, timed(2_005, "DEFAULT . {n:0}"), 3_000);
    slow = slow.join(fast.delta()).change(1_950, timed(2_006, "INCREMENT /n 1"));
    fast = fast.join(slow.delta());

    for (TimedReplica node : List.of(fast, slow)) {
      assertThat(valueAt(node, 2_500)).contains(Json.of("{n:1}"));
      assertThat(valueAt(node, 3_000)).isEmpty();
    }
  }

  @Test
  void aDeletionAfterAnExpiry_leavesNoPartOfTheOldRecord_onANodeThatIsBehind() {
    Successor history = Successor.ofAnExpiredDocument();
    TimedReplica deleted = history.current.delete(2_020);

    assertThat(history.behind.join(deleted.delta()).at(2_020).isLive()).isFalse();
    assertThat(history.behind.join(deleted).at(2_020).isLive()).isFalse();
  }

  @Test
  void aTtlAfterAnExpiry_leavesTheOldRecordWhole_onANodeThatIsBehind() {
    Successor history = Successor.ofAnExpiredDocument();
    TimedReplica renewed = history.current.expireAt(2_020, 3_000);

    assertThat(valueAt(history.behind.join(renewed.delta()), 2_020))
        .contains(Json.of("{id:1,age:2}"));
    TimedReplica merged = history.behind.join(renewed);
    assertThat(valueAt(merged, 2_020)).contains(Json.of("{id:2,age:9}"));
    assertThat(merged.at(3_000).isEmpty()).isTrue();
  }

  @Test
  void aRenewalAfterThePurge_restoresTheWholeRecord_evenIfAnEditArrivesFirst() {
    TimedReplica creator = node(0).change(1_000, timed(1_000, "SET . {id:1,age:1}"));
    TimedReplica editor = node(1).join(creator).change(1_001, timed(1_001, "SET /age 2"));
    creator = creator.join(editor).expireAt(1_002, 2_000);
    TimedReplica edited = editor.change(2_005, timed(2_005, "SET /id 7"));
    long laterMs = 2_000 + Deadlines.RETENTION_MS;
    TimedReplica renewed = edited.expireAt(2_010, 2 * laterMs);

    creator = creator.purged(laterMs, false).join(edited.delta()).purged(laterMs, false);

    assertThat(creator.state().purgeDueMs(false)).isGreaterThan(laterMs);
    assertThat(valueAt(creator.join(renewed), laterMs)).contains(Json.of("{id:7,age:2}"));
  }

  @Test
  void aRenewalAfterThePurge_restoresNoPartOfAReplacedRecord() {
    Successor history = Successor.ofAnExpiredDocument();
    TimedReplica renewed = history.behind.expireAt(1_500, 9_000);
    TimedReplica purged =
        history.current.change(2_020, timed(2_020, "SET . {new:1}")).cleared(2_020);

    assertThat(valueAt(purged.join(renewed), 2_020)).contains(Json.of("{new:1}"));
  }

  @Test
  void aRenewalAfterThePurge_restoresTheWholeRecord_evenIfALateWriterHasNoCellLeft() {
    TimedReplica creator = node(0).change(1_000, timed(1_000, "SET . {id:1,age:1}"));
    TimedReplica editor = node(1).join(creator).change(1_001, timed(1_001, "SET /age 2"));
    TimedReplica renewed = node(2).join(editor).expireAt(1_500, 9_000);
    creator = creator.join(editor).change(1_002, timed(1_002, "SET /age 3"), 2_000);
    editor = editor
        .change(2_005, timed(2_005, "SET /note 1"))
        .change(2_006, timed(2_006, "UNSET /note"));

    TimedReplica purged = creator.join(editor).cleared(2_010);

    assertThat(purged.state().context().isEmpty()).isTrue();
    assertThat(valueAt(purged.join(renewed), 2_010)).contains(Json.of("{id:1,age:2}"));
  }

  @Test
  void aRootExpires_evenIfAnotherRootOfItsGroupRemains() {
    TimedReplica both = TwoRoots.ofOneGroup().both;

    TimedReplica edited = both.change(2_010, timed(2_010, "SET /id 5"), 3_000);
    assertThat(valueAt(both, 2_010)).contains(Json.of("{id:4}"));
    assertThat(valueAt(edited, 2_010)).contains(Json.of("{id:5}"));
    assertThat(edited.at(3_000).isEmpty()).isTrue();

    long dueMs = 2_000 + Deadlines.RETENTION_MS;
    assertThat(both.state().purgeDueMs(true)).isEqualTo(dueMs);
    Document purged = (Document) both.purged(dueMs, true).state();
    assertThat(purged.value()).contains(Json.of("{id:4}"));
    assertThat(purged.purgeDueMs(true)).isGreaterThan(dueMs);
  }

  @Test
  void aRootThatExpiresBeforeItsGroup_isNotPurged_whileAPeerMayHaveRenewedIt() {
    TwoRoots history = TwoRoots.ofOneGroup();
    long laterMs = 2_000 + 2 * Deadlines.RETENTION_MS;
    TimedReplica renewed =
        history.offline.change(1_500, timed(1_500, "SET /order 42"), 2 * laterMs);

    assertThat(history.both.state().purgeDueMs(false)).isEqualTo(Deadlines.NEVER);
    assertThat(valueAt(history.both.purged(laterMs, false).join(renewed), laterMs))
        .contains(Json.of("{id:4,order:42,secret:1}"));

    Crdt<?> expiring = history.both.expireAt(2_010, 3_000).state();
    long dueMs = expiring.purgeDueMs(false);
    assertThat(dueMs).isEqualTo(3_000 + Deadlines.RETENTION_MS);
    assertThat(expiring.purged(dueMs, false).context().isEmpty()).isTrue();
  }

  /** The creator sets each TTL separately. The editor's clock is behind, or it gets each TTL only after the next document. */
  @ParameterizedTest
  @CsvSource({"50, false", "0, true", "50, true"})
  void aNameThatIsReusedAfterEachExpiry_keepsFewWriters_ifAnEditorMissesTheExpiry(
      long skewMs, boolean isTtlLate) {
    TimedReplica creator = node(0);
    TimedReplica editor = node(1);
    Crdt<?> inFlight = Document.empty();
    for (long startMs = 1_000; startMs < 100_000; startMs += 1_000) {
      creator = creator.change(startMs + 5, timed(startMs, "SET . {n:0}"));
      editor = editor
          .join(creator.delta())
          .change(startMs + 10 - skewMs, timed(startMs, "INCREMENT /n 1"));
      creator = creator.join(editor.delta()).expireAt(startMs + 15, startMs + 1_000);
      editor = editor.join(isTtlLate ? inFlight : creator.delta());
      inFlight = creator.delta();
      editor = editor.change(startMs + 500 - skewMs, timed(startMs, "INCREMENT /n 1"));
      creator = creator.join(editor.delta()).purged(startMs + 600, false);
      editor = editor.purged(startMs + 600 - skewMs, false);

      assertThat(valueAt(creator, startMs + 600)).contains(Json.of("{n:2}"));
      assertThat(creator.state().replicas())
          .hasSizeLessThanOrEqualTo(3 * (Deadlines.RETAINED_LIFETIMES + 2));
    }
  }

  @Test
  void nodesThatReplaceADocumentInTurn_keepTheirIds_whileItsTtlSlides() {
    List<TimedReplica> nodes = new ArrayList<>(List.of(node(0), node(1), node(2)));
    TimedReplica last = node(0);
    for (int step = 0; step < 60; step++) {
      long nowMs = 1_000L + step;
      String edit = step % 2 == 0 ? "SET . {n:0}" : "INCREMENT /n 1";
      last = nodes.get(step % 3).join(last).change(nowMs, timed(nowMs, edit), nowMs + 100);
      nodes.set(step % 3, last);
    }
    assertThat(last.state().replicas()).hasSize(3);
  }

  @Test
  void theRemovalOfAnAbandonedCell_hasItsGroup_butADeadlineDoesNot() {
    TimedReplica creator = node(0).change(1_000, timed(1_000, "SET . {id:1}"));
    TimedReplica editor = node(1).join(creator).change(1_001, timed(1_001, "SET /new 2"));
    Document orphan = (Document) editor.delta();

    Mutation<Document> removal = orphan.withoutAbandonedCells(2_000 + Deadlines.RETENTION_MS);

    List<List<ReplicaId>> groups = List.of(List.of(creator.id(), editor.id()));
    assertThat(removal.delta().writerGroups()).isEqualTo(groups);
    assertThat(removal.state().difference(orphan.summary(1)).writerGroups()).isEqualTo(groups);
    Crdt<?> observed =
        editor.expireAt(1_002, 2_000).delta().deadlines().observed().orElseThrow();
    assertThat(((Document) observed).writerGroups()).isEmpty();
  }

  @Test
  void aNameThatIsReusedAfterEachExpiry_keepsFewWriters_despiteLateEdits() {
    TimedReplica creator = node(0);
    TimedReplica editor = node(1);
    for (long startMs = 1_000; startMs < 100_000; startMs += 1_000) {
      creator = creator.change(startMs, timed(startMs, "SET . {id:1,age:1}"));
      editor = editor.join(creator).change(startMs + 1, timed(startMs + 1, "SET /age 2"));
      creator = creator.expireAt(startMs + 2, startMs + 500);
      editor = editor.change(startMs + 600, timed(startMs + 600, "SET /age 3"));
      creator = creator.join(editor).purged(startMs + 700, false);
      editor = editor.join(creator).purged(startMs + 700, false);

      assertThat(creator.state().replicas())
          .hasSizeLessThanOrEqualTo(2 * (Deadlines.RETAINED_LIFETIMES + 2));
    }
  }

  /**
   * A document that was created after an expiry. An editor of the expired one also wrote after the deadline, so its own writes have not expired.
   *
   * @param behind has the old document without its TTL
   */
  private record Successor(TimedReplica current, TimedReplica behind) {
    static Successor ofAnExpiredDocument() {
      TimedReplica creator = node(0).change(1_000, timed(1_000, "SET . {id:1,age:1}"));
      TimedReplica editor = node(1).join(creator).change(1_001, timed(1_001, "SET /age 2"));
      TimedReplica behind = node(2).join(editor);
      creator = creator.join(editor).expireAt(1_002, 2_000);
      editor = editor.change(2_005, timed(2_005, "SET /age 3"));
      return new Successor(
          creator.join(editor).change(2_010, timed(2_010, "SET . {id:2,age:9}")), behind);
    }
  }

  /**
   * Two nodes that had edited one document have each replaced it. The first set a TTL, and the second wrote after that deadline without knowing it.
   *
   * @param offline has only the first node's document
   */
  private record TwoRoots(TimedReplica both, TimedReplica offline) {
    static TwoRoots ofOneGroup() {
      TimedReplica first = node(0).change(1_000, timed(1_000, "SET . {id:1}"));
      TimedReplica second = node(1).join(first).change(1_001, timed(1_001, "SET /id 2"));
      first = first.join(second).change(1_002, timed(1_002, "SET . {id:3,secret:1}"), 2_000);
      return new TwoRoots(
          first.join(second.change(2_005, timed(2_005, "SET . {id:4}"))),
          node(2).join(first));
    }
  }

  private static TimedReplica.Edit timed(long timeMs, String edits) {
    return (state, id) ->
        DocumentTest.edit((Document) state, id, timeMs << Cell.LOGICAL_BITS, edits);
  }

  private static TimedReplica node(int index) {
    return TimedReplica.of(index, CrdtType.DOCUMENT, false);
  }

  private static Optional<Value> valueAt(TimedReplica node, long timeMs) {
    return ((Document) node.at(timeMs)).value();
  }
}
