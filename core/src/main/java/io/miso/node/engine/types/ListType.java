package io.miso.node.engine.types;

import com.fasterxml.jackson.core.JsonGenerator;
import io.miso.crdt.ElementList;
import io.miso.crdt.Mutation;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.engine.types.UpdateRules.RefusedException;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.OperationResult.Item;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The list. An element keeps its type, and Redis clients see its bytes. */
final class ListType extends CellType<ElementList> {

  private final UpdateHandler<ElementList> push = UpdateHandler.<ElementList, Update.Push>of(
      Effect.WRITE,
      ListType::push,
      (update, before, after) -> new StepResult.Count(before.size() + 1L));
  private final UpdateHandler<ElementList> pop = UpdateHandler.<ElementList, Update.Pop>of(
      Effect.REMOVE,
      ListType::pop,
      (update, before, after) -> new StepResult.Element(
          before.isLive() ? before.elements().get(end(before, update)) : null));

  ListType() {
    super(ElementList.empty());
  }

  @Override
  public @Nullable UpdateHandler<ElementList> handler(Update update) {
    if (update instanceof Update.OfList list) {
      return switch (list.kind()) {
        case PUSH -> push;
      };
    }
    return update instanceof Update.Pop ? pop : null;
  }

  private static Mutation<ElementList> push(
      ElementList state, Update.Push update, ReplicaId replica, WriteScope scope)
      throws RefusedException {
    scope.limits().checkNestedElement(update.element());
    long clock = scope.clock().next();
    return update.front()
        ? state.pushFirst(replica, clock, update.element())
        : state.pushLast(replica, clock, update.element());
  }

  private static Mutation<ElementList> pop(
      ElementList state, Update.Pop update, ReplicaId replica, WriteScope scope) {
    int index = end(state, update);
    return state.remove(replica, index, state.isLive() ? index + 1 : index);
  }

  private static int end(ElementList state, Update.Pop pop) {
    return pop.last() ? state.size() - 1 : 0;
  }

  @Override
  public OperationResult read(ElementList state) {
    return page(state, Slices.FROM_START);
  }

  @Override
  public @Nullable OperationResult answer(ElementList state, Question.What question) {
    if (!(question instanceof Question.Slice slice)) {
      return question instanceof Question.Count ? new StepResult.Count(state.size()) : null;
    }
    try {
      Slices.check(slice, false);
      return page(state, slice);
    } catch (RefusedException e) {
      return StepResult.of(e.refused());
    }
  }

  private static OperationResult page(ElementList state, Question.Slice slice) {
    List<Value> elements = state.elements();
    int size = elements.size();
    return Slices.page(
        0,
        size,
        size,
        slice,
        index -> new Item(elements.get(index), 0, "", Slices.rank(index, size, slice.reverse())));
  }

  @Override
  public void describe(ElementList state, JsonGenerator json) throws IOException {
    JsonValues.writeAll(state.elements(), json);
  }
}
