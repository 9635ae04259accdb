package io.miso.node.relay;

import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.CallAnswer;
import io.miso.grpc.replication.v1.CallKey;
import io.miso.grpc.replication.v1.CallStep;
import io.miso.grpc.replication.v1.CallUpdate;
import io.miso.grpc.replication.v1.RelayedCall;
import io.miso.node.codec.parts.ValueCodec;
import io.miso.node.engine.types.FormPattern;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Question;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Variants;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.Stream;

/**
 * Finds the stored forms of the elements that a call adds, for a primary of release 0.5, which ignores their variants. It skips times with other offsets and zones.
 */
final class FormSearch {
  /** Bounds the elements of one round, and so roughly its answer. */
  private static final long ROUND_WEIGHT = 32 << 10;

  /** Up to this many forms are tested in one round. More need range reads, for each of which release 0.5 sorts a small set. */
  private static final int MAX_TESTED = 256;

  private record Addition(
      int step, CallKey key, List<Field> path, FormPattern forms, List<Question.What> reads) {
    Addition from(Value bound) {
      return new Addition(step, key, path, forms, List.of(firstFrom(bound)));
    }
  }

  private final RelayedCall.Builder call;
  private final Queue<Addition> open = new ArrayDeque<>(1);
  private final List<Addition> asked = new ArrayList<>();

  private boolean isNeedless;

  /** @param call receives the forms that are found */
  FormSearch(RelayedCall.Builder call) {
    this.call = call;
    for (int step = 0; step < call.getStepsCount(); step++) {
      collect(step, call.getSteps(step).getUpdate());
    }
  }

  private void collect(int step, CallUpdate outermost) {
    CallUpdate update = outermost;
    while (update.hasInner()) {
      update = update.getInner();
    }
    boolean isAddition = update.getKind() == CallUpdate.Kind.SET_ADD
        || update.getKind() == CallUpdate.Kind.SET_ADD_NEW;
    if (isAddition && !update.getText().isEmpty()) {
      Value element = ValueCodec.decode(update.getValue());
      Variants variants = UpdateCodec.variants(element, update);
      CallKey key = call.getKeys(call.getKind() == RelayedCall.Kind.BATCH ? step : 0);
      FormPattern forms = FormPattern.of(element, variants, FormPattern.Zones.NONE);
      List<Question.What> reads =
          new ArrayList<>(List.of(new Question.Contains(element, variants)));
      reads.addAll(firstReads(forms));
      open.add(new Addition(step, key, path(outermost), forms, reads));
    }
  }

  private static List<Question.What> firstReads(FormPattern forms) {
    List<Question.What> tests = new ArrayList<>();
    long weight = 0;
    for (Value form = forms.least(); form != null; form = forms.above(form)) {
      weight += form.weight();
      if (tests.size() == MAX_TESTED || weight > ROUND_WEIGHT) {
        return List.of(firstFrom(forms.least()));
      }
      tests.add(new Question.Contains(form));
    }
    return tests;
  }

  private static Question.What firstFrom(Value bound) {
    return new Question.Range(bound, null, "", ROUND_WEIGHT, false, 1);
  }

  private static List<Field> path(CallUpdate outermost) {
    return Stream.iterate(outermost, CallUpdate::hasInner, CallUpdate::getInner)
        .filter(CallUpdate::hasField)
        .map(update -> PartCodec.decode(update.getField()))
        .toList();
  }

  /** Returns true if the primary has shown that it finds the forms itself. */
  boolean isNeedless() {
    return isNeedless;
  }

  boolean isDone() {
    return isNeedless || open.isEmpty();
  }

  /** Adds the next reads, which are of one CRDT, to a call of the kind {@code PERFORM}. */
  RelayedCall.Builder nextRound(RelayedCall.Builder reads) {

    CallKey key = open.element().key();
    for (long weight = 0;
        weight < ROUND_WEIGHT && !open.isEmpty() && open.element().key().equals(key); ) {
      Addition addition = open.remove();
      asked.add(addition);
      for (Question.What what : addition.reads()) {
        CallStep read = CallStepCodec.encode(new Step.Ask(new Question(addition.path(), what)));
        reads.addSteps(read);
        weight += read.getSerializedSize();
      }
    }
    return reads.addKeys(key);
  }

  /** Takes the answer to a round. Returns a refusal that leaves a form unknown; the addition itself reports a wrong type. */
  Optional<Outcome.Refused> accept(CallAnswer answer) {
    int count = asked.stream().mapToInt(addition -> addition.reads().size()).sum();
    List<OperationResult> results = AnswerReader.results(answer, count).stream()
        .map(result -> result instanceof StepResult.Answer read ? read.result() : result)
        .toList();
    for (OperationResult result : results) {
      if (result instanceof StepResult.Refused step
          && step.refused().reason() != Outcome.Reason.WRONG_TYPE
          && step.refused().reason() != Outcome.Reason.INVALID) {
        return Optional.of(step.refused());
      }
    }
    isNeedless = results.stream().anyMatch(OperationResult.Values.class::isInstance);
    for (int i = 0, first = 0; i < asked.size() && !isNeedless; i++) {
      int end = first + asked.get(i).reads().size();
      advance(asked.get(i), results.subList(first, end));
      first = end;
    }
    asked.clear();
    return Optional.empty();
  }

  private void advance(Addition addition, List<OperationResult> results) {
    int found = results.indexOf(new StepResult.Flag(true));
    if (found >= 0 && addition.reads().get(found) instanceof Question.Contains test) {
      replace(addition, test.value());
    } else if (results.get(results.size() - 1) instanceof OperationResult.Range page
        && !page.values().isEmpty()) {
      Value stored = page.values().get(0);
      if (addition.forms().matches(stored)) {
        replace(addition, stored);
      } else {
        Optional.ofNullable(addition.forms().above(stored))
            .map(addition::from)
            .ifPresent(open::add);
      }
    }
  }

  private void replace(Addition addition, Value stored) {
    CallUpdate.Builder update = call.getStepsBuilder(addition.step()).getUpdateBuilder();
    while (update.hasInner()) {
      update = update.getInnerBuilder();
    }
    update.setValue(ValueCodec.encode(stored)).clearText().clearMoreVariants();
  }
}
