package io.miso.node.relay;

import com.google.protobuf.MessageLite;
import io.miso.crdt.CrdtType;
import io.miso.crdt.TooLargeException;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.CallAnswer;
import io.miso.grpc.replication.v1.CallKey;
import io.miso.grpc.replication.v1.CallResult;
import io.miso.grpc.replication.v1.CallResult.Kind;
import io.miso.node.codec.StateCodec;
import io.miso.node.codec.parts.ValueCodec;
import io.miso.node.engine.read.Reads;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.OperationResult.Item;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.PopLimit;
import io.miso.node.operation.Question;
import io.miso.node.operation.ResultVisitor;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Builds one answer. It throws a {@link LimitException} before the answer takes much more than its maximum size. */
final class AnswerWriter implements ResultVisitor<CallResult.Builder> {
  /** The size of an element without its content. */
  private static final int ELEMENT_BYTES = 8;

  /** Fits into {@link PopLimit#RESULT_BYTES}. */
  private static final Refused NO_ROOM = new Refused(
      Reason.LIMIT,
      "",
      "the result is too large to relay from the primary together with popped elements");

  final CallAnswer.Builder answer = CallAnswer.newBuilder();
  private final long nowMs;
  private final long maxBytes;
  private long bytes;

  /** Selects the keys that the receiver's release can decode. Lists and watches leave out the others. */
  final Predicate<CrdtKey> isKnown;

  AnswerWriter(long nowMs, long maxBytes) {
    this(nowMs, maxBytes, key -> true);
  }

  AnswerWriter(long nowMs, long maxBytes, Predicate<CrdtKey> isKnown) {
    this.isKnown = isKnown;
    this.nowMs = nowMs;
    this.maxBytes = maxBytes;
  }

  List<CallKey> known(List<CrdtKey> keys) {
    return PartCodec.encode(keys.stream().filter(isKnown).toList());
  }

  long maxBytes() {
    return maxBytes;
  }

  boolean hasRoomFor(long more) {
    return Math.max(bytes, answer.build().getSerializedSize()) + more <= maxBytes;
  }

  /** Discards all that was added. */
  void clear() {
    answer.clear();
    bytes = 0;
  }

  CallAnswer build() {
    CallAnswer built = answer.build();
    check(built.getSerializedSize());
    return built;
  }

  /** Adds one result per step. If there are pops, a result that does not fit beside their elements fails alone, instead of with the whole answer. */
  void addAll(IntFunction<CrdtType> types, IntFunction<Step> steps, List<StepResult> results) {
    long claimed = PopLimit.claimedBytes(steps, results);
    long spare = Math.max(0, maxBytes - claimed);
    for (int i = 0; i < results.size(); i++) {
      Step step = steps.apply(i);
      StepResult result = results.get(i);
      if (claimed == 0 || (step.isPop() && !(result instanceof StepResult.Refused))) {
        add(types.apply(i), step, result);
      } else {
        spare = addWithin(spare, types.apply(i), step, result);
      }
    }
  }

  /** Adds a result if it fits into its reserve and the spare bytes, or else an error. Returns the remaining spare bytes. */
  private long addWithin(long spare, CrdtType type, Step step, StepResult result) {
    AnswerWriter part = new AnswerWriter(nowMs, spare + PopLimit.RESULT_BYTES);
    try {
      part.add(type, step, result);
      CallAnswer built = part.build();
      answer.mergeFrom(built);
      return Math.min(spare, part.maxBytes - built.getSerializedSize());
    } catch (LimitException | TooLargeException tooLarge) {
      boolean applied =
          result instanceof StepResult.Refused refused ? refused.applied() : step.mayChange();
      answer.addResults(refused(NO_ROOM, applied));
      return 0; // else each further read could be encoded up to the same size in vain
    }
  }

  /** Adds the result of a step. If the step has a question, the answer replaces the whole state. */
  void add(CrdtType type, Step step, StepResult result) {
    Question question = step instanceof Step.Ask ask
        ? ask.question()
        : step instanceof Step.Renew renew ? renew.question() : null;
    if (question != null && result instanceof StepResult.State read) {
      addAnswer(Reads.answer(type, read, question));
    } else {
      add(result);
    }
  }

  void addDifference(CallResult part) {
    answer.addResults(charged(part));
  }

  void addAnswer(OperationResult result) {
    answer.addResults(result.accept(this).setIsAnswer(true));
  }

  void add(StepResult result) {
    if (result instanceof StepResult.State read) {
      charge(read.state().weight());
      answer.addResults(of(Kind.STATE).setState(StateCodec.encode(read.state())).setNumber(nowMs));
    } else if (result instanceof StepResult.Answer known) {
      addAnswer(known.result());
    } else {
      answer.addResults(result.accept(this));
    }
  }

  private void charge(long more) {
    bytes += more + ELEMENT_BYTES;
    check(bytes);
  }

  private <M extends MessageLite> M charged(M part) {
    charge(part.getSerializedSize());
    return part;
  }

  private void check(long size) {
    if (size > maxBytes) {
      throw new LimitException(
          "the result is too large to relay from the primary, which can send " + maxBytes
              + " bytes now; read it in pages or on the primary, or give the nodes more memory");
    }
  }

  private static CallResult.Builder of(Kind kind) {
    return CallResult.newBuilder().setKind(kind);
  }

  @Override
  public CallResult.Builder done() {
    return of(Kind.DONE);
  }

  @Override
  public CallResult.Builder count(long value) {
    return of(Kind.COUNT).setNumber(value);
  }

  @Override
  public CallResult.Builder flag(boolean value) {
    return of(Kind.FLAG).setFlag(value);
  }

  @Override
  public CallResult.Builder values(List<Value> values) {
    CallResult.Builder result = of(Kind.ELEMENTS);
    values.forEach(value -> result.addValues(charged(ValueCodec.encode(value))));
    return result;
  }

  @Override
  public CallResult.Builder entries(List<OperationResult.Entry> entries) {
    CallResult.Builder result = of(Kind.ENTRIES);
    entries.forEach(entry -> result.addEntries(
        entry.value().accept(this).setField(charged(PartCodec.encode(entry.field())))));
    return result;
  }

  @Override
  public CallResult.Builder range(List<Value> values, @Nullable Value next) {
    return range(values, next, true);
  }

  @Override
  public CallResult.Builder range(
      List<Value> values, @Nullable Value next, boolean hasDisplacedTimes) {
    CallResult.Builder result = values(values).setKind(Kind.RANGE).setFlag(!hasDisplacedTimes);
    return next == null ? result : result.setNext(ValueCodec.encode(next));
  }

  @Override
  public CallResult.Builder items(List<Item> items, boolean more, int size) {
    CallResult.Builder result = of(Kind.ITEMS).setFlag(more).setNumber(size);
    items.forEach(item -> result.addItems(charged(PartCodec.encode(item))));
    return result;
  }

  @Override
  public CallResult.Builder refused(Refused refused, boolean applied) {
    return of(Kind.REFUSED).setRefusal(PartCodec.encode(refused).setApplied(applied));
  }
}
