package io.miso.node.engine.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.LogId;
import io.miso.crdt.Value;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.OperationResult.Item;
import io.miso.node.operation.OperationResult.Items;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Question;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Steps;
import io.miso.node.operation.Update;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The operations of sorted sets, lists, logs and HyperLogLogs on one or two replicas. */
final class CollectionsCoreTest {
  private static final Value A = Value.of("a");
  private static final Value B = Value.of("b");
  private static final Value C = Value.of("c");
  private static final double INFINITY = Double.POSITIVE_INFINITY;
  private static final Update.Expire TTL = new Update.Expire(500, true);

  private final TestReplica scores = replica(CrdtType.SORTED_SET, 1);
  private final TestReplica list = replica(CrdtType.LIST, 1);
  private final TestReplica log = replica(CrdtType.LOG, 1);

  @Test
  void sortedSet_isSlicedByScoreAndPosition_inBothDirections() {
    assertThat(scores.write(new Update.SetScore(A, 5))).isEqualTo(new StepResult.Flag(true));
    assertThat(scores.write(new Update.SetScore(A, 1))).isEqualTo(new StepResult.Flag(false));
    scores.write(new Update.SetScore(C, 2));
    assertThat(scores.write(new Update.AddScore(B, 2)))
        .isEqualTo(new StepResult.Element(Value.of(2)));

    assertThat(scores.read(new Question.Slice(true, 1, 1)))
        .isEqualTo(new Items(List.of(new Item(B, 2, "", 1)), false, 3));
    assertThat(elements(scores, slice(false, 2, 2, null))).containsExactly(B, C);
    assertThat(elements(scores, slice(true, 3, 1, null))).isEmpty();
    Item position = new Item(B, 2, "", 0);
    assertThat(elements(scores, slice(false, -INFINITY, INFINITY, position))).containsExactly(C);
    assertThat(elements(scores, slice(true, -INFINITY, INFINITY, position))).containsExactly(A);
    assertThat(elements(scores, new Question.Slice(false, Integer.MAX_VALUE, 1)))
        .isEmpty();
    assertThat(scores.read(new Question.Member(A, true)))
        .isEqualTo(new Items(List.of(new Item(A, 1, "", 2)), false, 3));
    assertThat(scores.write(new Update.Pop(true)))
        .isEqualTo(new StepResult.Member(new Item(C, 2, "", 0), 2));
  }

  @Test
  void bytesThatAreUtf8_areTheSameMemberAsTheirString() {
    scores.write(new Update.SetScore(A, 1));
    Value bytes = Value.of("a".getBytes(StandardCharsets.UTF_8));

    assertThat(scores.write(new Update.SetScore(bytes, 2))).isEqualTo(new StepResult.Flag(false));
    assertThat(scores.read(new Question.Contains(bytes))).isEqualTo(new StepResult.Flag(true));
    assertThat(scores.write(new Update.SetRemove(bytes))).isEqualTo(new StepResult.Flag(true));
  }

  @Test
  void removalOfAPeersIncrements_keepsOnlyTheConcurrentOnes() {
    TestReplica peer = replica(CrdtType.SORTED_SET, 2);
    peer.write(new Update.AddScore(A, 10));
    peer.write(new Update.AddScore(B, 20));
    scores.receive(peer);

    scores.write(new Update.Pop(false));
    scores.write(new Update.SetRemove(B));
    peer.write(new Update.AddScore(A, 2));
    peer.receive(scores);
    scores.receive(peer);

    Items expected = new Items(List.of(new Item(A, 2, "", 0)), false, 1);
    assertThat(scores.read(new Question.Whole())).isEqualTo(expected);
    assertThat(peer.read(new Question.Whole())).isEqualTo(expected);
  }

  @Test
  void badInput_isRefused_andChangesNothing() {
    scores.write(new Update.SetScore(A, INFINITY));
    Value deep = A;
    for (int level = 0; level < 30; level++) {
      deep = Value.array(List.of(deep));
    }

    assertRefused(scores.write(new Update.SetScore(Value.of(1), 1)), Reason.INVALID);
    assertRefused(scores.write(new Update.SetScore(B, Double.NaN)), Reason.INVALID);
    assertRefused(scores.write(new Update.AddScore(A, -INFINITY)), Reason.INVALID);
    assertRefused(scores.write(new Update.SetAdd(B)), Reason.INVALID);
    assertRefused(scores.read(slice(false, Double.NaN, 1, null)), Reason.INVALID);
    assertRefused(list.read(slice(false, 0, 1, null)), Reason.INVALID);
    assertRefused(list.write(new Update.Push(Value.nullValue(), false)), Reason.INVALID);
    assertRefused(list.write(new Update.Push(deep, false)), Reason.LIMIT);
    assertRefused(log.write(new Update.Append(deep, 0)), Reason.LIMIT);
    assertRefused(log.write(new Update.Append(A, -1)), Reason.INVALID);
    assertRefused(log.read(after(false, "yesterday")), Reason.INVALID);
    assertRefused(log.read(after(false, "99999999999999999999-0")), Reason.INVALID);

    assertThat(scores.target.replicated).hasSize(1);
    assertThat(list.target.replicated).isEmpty();
    assertThat(log.target.replicated).isEmpty();
  }

  @Test
  void emptiedCollection_losesItsTtl() {
    list.write(new Update.Lasting(new Update.Push(A, false), TTL));
    scores.write(new Update.Lasting(new Update.SetScore(A, 1), TTL));
    assertThat(list.read(new Question.End())).isEqualTo(new StepResult.Count(1_500));

    assertThat(list.write(new Update.Lasting(new Update.Pop(false), TTL)))
        .isEqualTo(new StepResult.Element(A));
    assertThat(list.write(new Update.Pop(true))).isEqualTo(new StepResult.Element(null));
    scores.write(new Update.SetRemove(A));
    list.write(new Update.Push(B, false));
    scores.write(new Update.SetScore(B, 1));

    assertThat(list.read(new Question.End())).isEqualTo(new StepResult.Count(0));
    assertThat(scores.read(new Question.End())).isEqualTo(new StepResult.Count(0));
  }

  @Test
  void collectionThatAMergeHasEmptied_losesItsTtl() {
    TestReplica peer = replica(CrdtType.LIST, 2);
    list.write(new Update.Push(A, false));
    list.write(new Update.Lasting(new Update.Push(B, false), TTL));
    peer.receive(list);
    list.write(new Update.Pop(false));
    peer.write(new Update.Pop(true));
    list.receive(peer);

    assertThat(list.write(new Update.Push(C, false))).isEqualTo(new StepResult.Count(1));
    assertThat(list.read(new Question.End())).isEqualTo(new StepResult.Count(0));
  }

  @Test
  void cappedLog_keepsTheNewestEntries_andContinuesAfterAnId() {
    log.write(new Update.Append(Value.of("trimmed"), 3));
    log.write(new Update.Append(A, 3));
    String id = id(log.write(new Update.Append(B, 3)));
    log.write(new Update.Append(C, 3));

    assertThat(id).startsWith("1000-");
    assertThat(elements(log, new Question.Whole())).containsExactly(A, B, C);
    assertThat(elements(log, after(false, id))).containsExactly(C);
    assertThat(elements(log, after(true, id))).containsExactly(A);
    assertThat(elements(log, after(true, "0-0"))).isEmpty();
  }

  @Test
  void firstAppendsOfTwoNodes_getDifferentIds() {
    Update append = new Update.Append(A, 0);

    assertThat(id(log.write(append))).isNotEqualTo(id(replica(CrdtType.LOG, 2).write(append)));
  }

  @Test
  void logEntriesWithTheSameId_areNeverSplitOverPages() {
    Value large = Value.of("x".repeat(70_000));
    Update copies = new Update.AppendCopies(List.of(
        new Update.AppendCopies.Entry(new LogId(1, 0), large),
        new Update.AppendCopies.Entry(new LogId(1, 0), A),
        new Update.AppendCopies.Entry(new LogId(2, 0), B),
        new Update.AppendCopies.Entry(new LogId(2, 0), C)));
    log.write(copies);
    log.write(copies);

    Items first = (Items) log.read(new Question.Slice(false, 0, 0));

    assertThat(first.items()).extracting(Item::element).containsExactlyInAnyOrder(large, A);
    assertThat(first.more()).isTrue();
    assertThat(elements(log, after(false, "1-0"))).containsExactlyInAnyOrder(B, C);
    assertThat(elements(log, new Question.Slice(true, 0, 1))).containsExactlyInAnyOrder(B, C);
  }

  @Test
  void logElement_ofAnyShape_isReadBackUnchanged() {
    List<Value> shapes = List.of(
        Value.of(1.5),
        Value.of(new byte[] {'a'}),
        Value.array(List.of()),
        Value.array(List.of(A, B)),
        Value.array(List.of(Value.of("value"), B)),
        Value.object(Map.of()),
        Value.object(Map.of("value", A)),
        Value.object(Map.of("value", A, "other", Value.nullValue())));
    shapes.forEach(shape -> log.write(new Update.Append(shape, 0)));

    assertThat(elements(log, new Question.Whole())).isEqualTo(shapes);
  }

  @Test
  void wholeValue_isTheFirstPageOfAList_andTheLastOfALog() {
    Value large = Value.of("x".repeat(70_000));
    for (Value element : List.of(A, large, B, C)) {
      list.write(new Update.Push(element, false));
      log.write(new Update.Append(element, 0));
    }

    assertThat(list.read(new Question.Whole()))
        .isEqualTo(new Items(List.of(new Item(A, 0, "", 0)), true, 4));
    assertThat(elements(list, new Question.Slice(false, 1, 0))).containsExactly(large);
    assertThat(elements(log, new Question.Whole())).containsExactly(B, C);
  }

  @Test
  void resentPopsAndAppends_areAppliedOnce() {
    list.write(new Update.Push(A, false));
    list.write(new Update.Push(B, false));
    Steps pop =
        new Steps(new SessionId(1, 1), 1, 0, List.of(new Step.Change(new Update.Pop(false))));
    List<Step> append = List.of(new Step.Change(new Update.Append(A, 0)));
    SessionRequest request = new SessionRequest(new SessionId(1, 1), 1, 0);

    assertThat(list.updater.perform(pop)).isEqualTo(list.updater.perform(pop));
    assertThat(log.updater.perform(append, request))
        .isEqualTo(log.updater.perform(append, request));
    assertThat(elements(list, new Question.Whole())).containsExactly(B);
    assertThat(elements(log, new Question.Whole())).containsExactly(A);
  }

  private static TestReplica replica(CrdtType type, int node) {
    return new TestReplica(type, node, () -> 1_000);
  }

  private static Question.Slice slice(
      boolean reverse, double min, double max, @Nullable Item after) {
    return new Question.Slice(reverse, 0, 0, min, max, after);
  }

  private static Question.Slice after(boolean reverse, String id) {
    return slice(reverse, -INFINITY, INFINITY, new Item(Value.nullValue(), 0, id, 0));
  }

  private static String id(StepResult appended) {
    return ((Value.Text) Objects.requireNonNull(((StepResult.Element) appended).value())).value();
  }

  private static List<Value> elements(TestReplica replica, Question.What what) {
    return ((Items) replica.read(what)).items().stream().map(Item::element).toList();
  }

  private static void assertRefused(OperationResult result, Reason reason) {
    assertThat(result)
        .isInstanceOfSatisfying(
            StepResult.Refused.class,
            refusal -> assertThat(refusal.refused().reason()).isEqualTo(reason));
  }
}
