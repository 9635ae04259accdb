package io.miso.node.relay;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.grpc.node.v1.NodeLabel;
import io.miso.grpc.replication.v1.CallAnswer;
import io.miso.grpc.replication.v1.CallResult;
import io.miso.node.codec.SyncCodec;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.IndexStatus;
import io.miso.node.operation.NamePage;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.ObjectPage;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.QueryResult;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncResult.NodeInfo;
import io.miso.node.session.frame.QueryCodec;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * How one type of result is encoded, and how it reports a refusal.
 *
 * @param refused returns nothing if calls of this type fail with an exception instead
 * @param refusal returns the reason if a result says that no write was applied
 */
record ResultType<T>(
    BiConsumer<T, AnswerWriter> encoder,
    Function<CallAnswer, T> decoder,
    Function<Refused, Optional<T>> refused,
    Function<T, Optional<Refused>> refusal) {

  static final ResultType<Integer> COUNT = new ResultType<>(
      (count, out) -> out.answer.addNumbers(count),
      answer -> PartCodec.only(answer.getNumbersList()));

  static final ResultType<Outcome> OUTCOME = new ResultType<>(
      (outcome, out) -> out.add(
          outcome instanceof Outcome.Done done
              ? new StepResult.State(done.state())
              : StepResult.of((Refused) outcome)),
      answer -> outcome(PartCodec.only(answer.getResultsList())),
      Optional::of,
      outcome -> outcome instanceof Refused why ? Optional.of(why) : Optional.empty());

  static final ResultType<Optional<Crdt<?>>> STATE = new ResultType<>(
      (found, out) -> found.ifPresent(state -> out.add(new StepResult.State(state))),
      answer -> answer.getResultsList().stream().findFirst().map(AnswerReader::state));

  static final ResultType<ObjectPage> OBJECT_IDS = new ResultType<>(
      (page, out) -> {
        out.answer.addAllObjectIds(page.objectIds());
        page.next().ifPresent(out.answer::setNext);
      },
      answer -> new ObjectPage(answer.getObjectIdsList(), next(answer)));

  static final ResultType<List<Map.Entry<String, Integer>>> OBJECT_SIZES = new ResultType<>(
      (page, out) -> page.forEach(
          object -> out.answer.addObjectIds(object.getKey()).addNumbers(object.getValue())),
      answer -> {
        List<Integer> sizes =
            PartCodec.exactly(answer.getObjectIdsCount(), answer.getNumbersList());
        return IntStream.range(0, sizes.size())
            .mapToObj(i -> Map.entry(answer.getObjectIds(i), sizes.get(i)))
            .toList();
      });

  static final ResultType<QueryResult> QUERY = new ResultType<>(
      (page, out) -> out.answer.setQueryPage(QueryCodec.encode(page)),
      answer -> QueryCodec.decode(answer.getQueryPage()));

  static final ResultType<List<IndexStatus>> INDEXES = new ResultType<>(
      (indexes, out) -> out.answer.setIndexes(QueryCodec.encode(indexes)),
      answer -> QueryCodec.decode(answer.getIndexes()));

  static final ResultType<SyncResult> SYNC = new ResultType<>(
      (result, out) -> out.answer.setSync(SyncCodec.response(result)),
      answer -> new SyncResult(
          nodes(answer.getSync().getAcknowledgedList()),
          nodes(answer.getSync().getMissingList()),
          nodes(answer.getSync().getUnreachableList())));

  ResultType(BiConsumer<T, AnswerWriter> encoder, Function<CallAnswer, T> decoder) {
    this(encoder, decoder, why -> Optional.empty(), result -> Optional.empty());
  }

  static ResultType<List<StepResult>> ofSteps(CrdtType type, List<Step> steps) {
    return new ResultType<>(
        (results, out) -> out.addAll(i -> type, steps::get, results),
        answer -> AnswerReader.results(answer, steps),
        why -> Optional.of(Collections.nCopies(steps.size(), StepResult.of(why))),
        results -> refusalOfAll(steps, results));
  }

  private static Optional<Refused> refusalOfAll(List<Step> steps, List<StepResult> results) {
    Refused last = null;
    for (int i = 0; i < steps.size(); i++) {
      if (results.get(i) instanceof StepResult.Refused step && !step.applied()) {
        last = step.refused();
      } else if (!steps.get(i).isRead()) {
        return Optional.empty();
      }
    }
    return Optional.ofNullable(last);
  }

  static ResultType<BatchOutcome> ofBatch(List<BatchStep> steps) {
    return new ResultType<>(
        (outcome, out) -> encode(steps, outcome, out),
        answer -> answer.getNumbersCount() == 0
            ? new BatchOutcome.Applied(
                AnswerReader.results(answer, steps.stream().map(BatchStep::step).toList()))
            : new BatchOutcome.Refused(
                answer.getNumbers(0),
                PartCodec.decode(PartCodec.only(answer.getResultsList()).getRefusal())),
        why -> Optional.of(new BatchOutcome.Refused(0, why)),
        outcome -> outcome instanceof BatchOutcome.Refused step
            ? Optional.of(step.refused())
            : Optional.empty());
  }

  private static void encode(List<BatchStep> steps, BatchOutcome outcome, AnswerWriter out) {
    if (outcome instanceof BatchOutcome.Refused step) {
      out.answer.addNumbers(step.index());
      out.add(StepResult.of(step.refused()));
      return;
    }
    out.addAll(
        i -> steps.get(i).key().type(),
        i -> steps.get(i).step(),
        ((BatchOutcome.Applied) outcome).results());
  }

  static ResultType<NamePage> ofNames(ObjectKey object) {
    return new ResultType<>(
        (page, out) -> {
          out.answer.addAllKeys(out.known(page.crdts())).addAllHidden(out.known(page.hidden()));
          page.next().ifPresent(out.answer::setNext);
        },
        answer -> new NamePage(
            PartCodec.decode(object, answer.getKeysList()),
            next(answer),
            PartCodec.decode(object, answer.getHiddenList())));
  }

  static ResultType<List<CrdtKey>> ofKeys(ObjectKey object) {
    return new ResultType<>(
        (keys, out) -> out.answer.addAllKeys(out.known(keys)),
        answer -> PartCodec.decode(object, answer.getKeysList()));
  }

  private static Outcome outcome(CallResult result) {
    return result.hasRefusal()
        ? PartCodec.decode(result.getRefusal())
        : new Outcome.Done(AnswerReader.state(result));
  }

  private static Optional<String> next(CallAnswer answer) {
    return answer.hasNext() ? Optional.of(answer.getNext()) : Optional.empty();
  }

  private static List<NodeInfo> nodes(List<NodeLabel> labels) {
    return labels.stream()
        .map(node -> new NodeInfo(node.getNodeId(), node.getName(), node.getAddress()))
        .toList();
  }
}
