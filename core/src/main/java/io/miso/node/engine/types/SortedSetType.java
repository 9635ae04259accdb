package io.miso.node.engine.types;

import com.fasterxml.jackson.core.JsonGenerator;
import io.miso.crdt.CountingMap;
import io.miso.crdt.Mutation;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.ScoredSet.Scored;
import io.miso.crdt.Value;
import io.miso.node.engine.types.UpdateRules.RefusedException;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.OperationResult.Item;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The sorted set. Its members are the byte strings that Redis clients see. */
final class SortedSetType extends CellType<ScoredSet> {

  private final UpdateHandler<ScoredSet> set = UpdateHandler.<ScoredSet, Update.SetScore>of(
      Effect.WRITE,
      SortedSetType::set,
      (update, before, after) -> new StepResult.Flag(score(before, update.member()) == null));
  private final UpdateHandler<ScoredSet> add = UpdateHandler.<ScoredSet, Update.AddScore>of(
      Effect.WRITE,
      SortedSetType::add,
      (update, before, after) -> new StepResult.Element(Value.of(sum(before, update))));
  private final UpdateHandler<ScoredSet> remove = UpdateHandler.<ScoredSet, Update.SetRemove>of(
      Effect.REMOVE,
      (state, update, replica, scope) -> state.remove(replica, member(update.element())),
      (update, before, after) -> new StepResult.Flag(score(before, update.element()) != null));
  private final UpdateHandler<ScoredSet> pop = UpdateHandler.<ScoredSet, Update.Pop>of(
      Effect.REMOVE,
      SortedSetType::pop,
      (update, before, after) ->
          new StepResult.Member(end(before, update), Math.max(0, before.size() - 1)));

  SortedSetType() {
    super(ScoredSet.empty());
  }

  @Override
  public @Nullable UpdateHandler<ScoredSet> handler(Update update) {
    if (update instanceof Update.OfScores scores) {
      return switch (scores.kind()) {
        case SET -> set;
        case ADD -> add;
      };
    }
    if (update instanceof Update.OfSet members) {
      return switch (members.kind()) {
        case REMOVE -> remove;
        case ADD, ADD_NEW -> null;
      };
    }
    return update instanceof Update.Pop ? pop : null;
  }

  private static Mutation<ScoredSet> set(
      ScoredSet state, Update.SetScore update, ReplicaId replica, WriteScope scope)
      throws RefusedException {
    Value member = member(update.member());
    scope.limits().checkValue(member);
    checkNumber("score", update.score());
    return state.put(replica, scope.clock().next(), member, update.score());
  }

  private static Mutation<ScoredSet> add(
      ScoredSet state, Update.AddScore update, ReplicaId replica, WriteScope scope)
      throws RefusedException {
    Value member = member(update.member());
    scope.limits().checkValue(member);
    checkNumber("score", update.amount());
    if (Double.isNaN(sum(state, update))) {
      throw new RefusedException(
          Reason.INVALID, "score", "the sum of two opposite infinities is not a number");
    }
    return state.increment(replica, scope.clock().next(), member, update.amount());
  }

  private static double sum(ScoredSet state, Update.AddScore update) {
    return Objects.requireNonNullElse(score(state, update.member()), 0.0) + update.amount();
  }

  private static Mutation<ScoredSet> pop(
      ScoredSet state, Update.Pop update, ReplicaId replica, WriteScope scope) {
    Item end = end(state, update);
    return end == null
        ? new Mutation<>(state, ScoredSet.empty())
        : state.remove(replica, end.element());
  }

  /** Returns the member that a pop removes, or null if the set is empty. */
  private static @Nullable Item end(ScoredSet state, Update.Pop pop) {
    List<Scored> members = state.members();
    return members.isEmpty() ? null : item(members.get(pop.last() ? members.size() - 1 : 0), 0);
  }

  private static Item item(Scored scored, int rank) {
    return new Item(scored.member(), scored.score(), "", rank);
  }

  private static @Nullable Double score(ScoredSet state, Value member) {
    return state.score(ByteStrings.normalized(member));
  }

  private static Value member(Value given) throws RefusedException {
    if (given.kind() != Value.Kind.TEXT && given.kind() != Value.Kind.BYTES) {
      throw new RefusedException(
          Reason.INVALID,
          "member",
          "must be a string or bytes, but is of type " + given.kind().label());
    }
    return ByteStrings.normalized(given);
  }

  private static void checkNumber(String field, double score) throws RefusedException {
    if (Double.isNaN(score)) {
      throw new RefusedException(Reason.INVALID, field, "must not be NaN");
    }
  }

  @Override
  public OperationResult read(ScoredSet state) {
    return page(state, 0, state.size(), Slices.FROM_START);
  }

  @Override
  public @Nullable OperationResult answer(ScoredSet state, Question.What question) {
    try {
      if (question instanceof Question.OfOrdered ordered) {
        return switch (ordered.kind()) {
          case SLICE -> slice(state, (Question.Slice) question);
          case MEMBER -> find(state, (Question.Member) question);
        };
      }
      if (question instanceof Question.Contains contains) {
        return lookup(state)
            .answer(new Question.Contains(member(contains.value()), contains.variants()));
      }
      return question instanceof Question.Count ? new StepResult.Count(state.size()) : null;
    } catch (RefusedException e) {
      return StepResult.of(e.refused());
    }
  }

  private static FormLookup lookup(ScoredSet state) {
    Predicate<Value> isMember = key -> state.score(key) != null;
    return new FormLookup(
        isMember,
        () -> new Pager<>(state.storedKeys(), state.keyIndex(), Function.identity(), isMember));
  }

  private static OperationResult find(ScoredSet state, Question.Member question)
      throws RefusedException {
    Value member = member(question.member());
    Double score = state.score(member);
    if (score == null) {
      return new OperationResult.Items(List.of(), false, state.size());
    }
    int rank = Slices.rank(state.rank(member), state.size(), question.reverse());
    return new OperationResult.Items(
        List.of(new Item(member, score, "", rank)), false, state.size());
  }

  private static OperationResult slice(ScoredSet state, Question.Slice slice)
      throws RefusedException {
    Slices.check(slice, true);
    checkNumber("min_score", slice.minScore());
    checkNumber("max_score", slice.maxScore());
    int from = slice.minScore() == Double.NEGATIVE_INFINITY
        ? 0
        : state.countWhile(each -> each.score() < slice.minScore());
    int until = slice.maxScore() == Double.POSITIVE_INFINITY
        ? state.size()
        : state.countWhile(each -> each.score() <= slice.maxScore());
    Item after = slice.after();
    if (after != null) {
      checkNumber("after.score", after.score());
      if (slice.reverse()) {
        until = Math.min(until, state.countWhile(each -> compare(each, after) < 0));
      } else {
        from = Math.max(from, state.countWhile(each -> compare(each, after) <= 0));
      }
    }
    return page(state, from, until, slice);
  }

  private static int compare(Scored stored, Item position) {
    return stored.score() == position.score()
        ? ScoredSet.compareMembers(stored.member(), position.element())
        : Double.compare(stored.score(), position.score());
  }

  private static OperationResult page(ScoredSet state, int from, int until, Question.Slice slice) {
    List<Scored> members = state.members();
    int size = members.size();
    return Slices.page(
        from,
        until,
        size,
        slice,
        index -> item(members.get(index), Slices.rank(index, size, slice.reverse())));
  }

  @Override
  public void describe(ScoredSet state, JsonGenerator json) throws IOException {
    JsonValues.writePairs(
        state.members().stream()
            .map(each -> new CountingMap.Entry(each.member(), Value.of(each.score()))),
        "member",
        "score",
        json);
  }
}
