package io.miso.node.engine.types;

import com.fasterxml.jackson.core.JsonGenerator;
import io.miso.crdt.AppendLog;
import io.miso.crdt.CountingMap;
import io.miso.crdt.LogId;
import io.miso.crdt.Mutation;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.engine.types.UpdateRules.RefusedException;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.OperationResult.Item;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The log. Its entries are those of a Redis stream; see {@link LogPayloads}. */
final class LogType extends CellType<AppendLog> {

  private final UpdateHandler<AppendLog> append = UpdateHandler.<AppendLog, Update.Append>of(
      Effect.WRITE,
      LogType::append,
      (update, before, after) -> new StepResult.Element(Value.of(after.lastId().toString())));

  private final UpdateHandler<AppendLog> appendCopies =
      UpdateHandler.of(Effect.WRITE, LogType::appendCopies);

  LogType() {
    super(AppendLog.empty());
  }

  @Override
  public @Nullable UpdateHandler<AppendLog> handler(Update update) {
    if (!(update instanceof Update.OfLog log)) {
      return null;
    }
    return switch (log.kind()) {
      case APPEND -> append;
      case APPEND_COPIES -> appendCopies;
    };
  }

  /** Makes one mutation of the append and the trimming, so that the limits apply to the trimmed log. */
  private static Mutation<AppendLog> append(
      AppendLog state, Update.Append update, ReplicaId replica, WriteScope scope)
      throws RefusedException {
    scope.limits().checkNestedElement(update.element());
    if (update.maxLength() < 0) {
      throw new RefusedException(Reason.INVALID, "max_length", "must not be negative");
    }
    // The id is unique even if this node has not met its peers yet.
    LogId id = state.nextId(replica, Math.max(0, scope.time().nowMs()), true);
    if (id == null) {
      throw new RefusedException(
          Reason.OUT_OF_RANGE, "", "the log has used its highest id; delete it to append again");
    }
    Mutation<AppendLog> appended = state.append(replica, id, LogPayloads.of(update.element()));
    int excess = update.maxLength() == 0 ? 0 : appended.state().size() - update.maxLength();
    if (excess <= 0) {
      return appended;
    }
    Mutation<AppendLog> trimmed = appended.state().trim(replica, excess);
    return new Mutation<>(trimmed.state(), appended.delta().join(trimmed.delta()));
  }

  private static Mutation<AppendLog> appendCopies(
      AppendLog state, Update.AppendCopies update, ReplicaId replica, WriteScope scope)
      throws RefusedException {
    Mutation<AppendLog> all = new Mutation<>(state, AppendLog.empty());
    for (Update.AppendCopies.Entry entry : update.entries()) {
      scope.limits().checkNestedElement(entry.element());
      // Entries of one update may have the same id, and a repeated update adds none.
      if (entry.id().isAfter(state.lastId()) && !all.state().lastId().isAfter(entry.id())) {
        Mutation<AppendLog> one = all.state()
            .appendCopy(replica, new AppendLog.Entry(entry.id(), LogPayloads.of(entry.element())));
        all = new Mutation<>(one.state(), all.delta().join(one.delta()));
      }
    }
    return all;
  }

  /** Returns the last page, oldest first. */
  @Override
  public OperationResult read(AppendLog state) {
    OperationResult.Items latest = page(state, state.entries(), Slices.FROM_END);
    List<Item> items = new ArrayList<>(latest.items());
    Collections.reverse(items);
    return new OperationResult.Items(items, latest.more(), latest.size());
  }

  @Override
  public @Nullable OperationResult answer(AppendLog state, Question.What question) {
    if (!(question instanceof Question.Slice slice)) {
      return question instanceof Question.Count ? new StepResult.Count(state.size()) : null;
    }
    try {
      Slices.check(slice, false);
      return page(state, selected(state, slice), slice);
    } catch (RefusedException e) {
      return StepResult.of(e.refused());
    }
  }

  private static List<AppendLog.Entry> selected(AppendLog state, Question.Slice slice)
      throws RefusedException {
    Item after = slice.after();
    if (after == null) {
      return state.entries();
    }
    LogId id = id(after.id());
    if (!slice.reverse()) {
      return state.entriesAfter(id);
    }
    LogId last = id.previous();
    return last == null ? List.of() : state.entries(LogId.MIN, last);
  }

  private static LogId id(String text) throws RefusedException {
    LogId id = LogId.parse(text);
    if (id == null) {
      throw new RefusedException(
          Reason.INVALID, "after", "must be the id of an entry, such as 1700000000000-0");
    }
    return id;
  }

  /** Extends a page by the entries that have the same id as its last one, because a reader continues after that id. */
  private static OperationResult.Items page(
      AppendLog state, List<AppendLog.Entry> selected, Question.Slice slice) {
    int count = selected.size();
    OperationResult.Items page =
        Slices.page(0, count, state.size(), slice, index -> item(selected.get(index)));
    if (page.items().isEmpty()) {
      return page;
    }
    IntFunction<AppendLog.Entry> at =
        step -> selected.get(Slices.rank(step, count, slice.reverse()));
    List<Item> items = new ArrayList<>(page.items());
    int next = slice.offset() + items.size();
    LogId last = at.apply(next - 1).id();
    while (next < count && at.apply(next).id().equals(last)) {
      items.add(item(at.apply(next++)));
    }
    boolean isBelowLimit = slice.limit() == 0 || items.size() < slice.limit();
    return new OperationResult.Items(items, next < count && isBelowLimit, page.size());
  }

  private static Item item(AppendLog.Entry entry) {
    return new Item(LogPayloads.element(entry.payload()), 0, entry.id().toString(), 0);
  }

  @Override
  public void describe(AppendLog state, JsonGenerator json) throws IOException {
    JsonValues.writePairs(
        state.entries().stream()
            .map(each -> new CountingMap.Entry(
                Value.of(each.id().toString()), LogPayloads.element(each.payload()))),
        "id",
        "element",
        json);
  }
}
