package io.miso.node.endpoint.http;

import static io.miso.node.endpoint.http.JsonWriter.NULL;
import static io.miso.node.endpoint.http.JsonWriter.object;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.engine.types.ComputedList;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.OperationResult.Item;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.ResultVisitor;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Converts the node's results to trees for {@link JsonWriter}. A refusal is thrown as a {@link Problem}. */
final class ResultValues implements ResultVisitor<Object> {
  private static final Set<CrdtType> SINGLE_VALUED = Set.of(
      CrdtType.LWW_REGISTER, CrdtType.MAX_REGISTER, CrdtType.MIN_REGISTER, CrdtType.DOCUMENT);

  private final CrdtType type;

  private ResultValues(CrdtType type) {
    this.type = type;
  }

  /** Converts a count, a flag, or at most one element. */
  static Object single(OperationResult result) {
    return result.accept(new ResultValues(CrdtType.LWW_REGISTER));
  }

  /** Returns the members that describe the whole value of a type. That of a sorted set, list or log is one page. */
  static Map<String, Object> whole(CrdtType type, OperationResult result) {
    Map<String, Object> members = object(ResultForm.VALUE, result.accept(new ResultValues(type)));
    if (result instanceof OperationResult.Items page) {
      members.putAll(object("size", page.size(), "more", page.items().size() < page.size()));
    }
    return members;
  }

  static Object item(CrdtType type, Item item) {
    return switch (type) {
      case SORTED_SET ->
        object("member", item.element(), "score", Value.of(item.score()), "rank", item.rank());
      case LOG -> object("id", item.id(), "element", item.element());
      default -> item.element();
    };
  }

  @Override
  public Object done() {
    return NULL;
  }

  @Override
  public Object count(long value) {
    return value;
  }

  @Override
  public Object flag(boolean value) {
    return value;
  }

  @Override
  public Object values(List<Value> values) {
    if (!SINGLE_VALUED.contains(type)) {
      return values;
    }
    return values.isEmpty() ? NULL : values.get(0);
  }

  @Override
  public Object entries(List<OperationResult.Entry> entries) {
    return ComputedList.of(entries, ResultValues::entry);
  }

  private static Object entry(OperationResult.Entry entry) {
    CrdtType type = entry.field().type();
    Object value = entry.value().accept(new ResultValues(type));
    return object("key", entry.field().key(), "type", type.label(), ResultForm.VALUE, value);
  }

  @Override
  public Object range(List<Value> values, @Nullable Value next) {
    return values;
  }

  @Override
  public Object items(List<Item> items, boolean more, int size) {
    return items.stream().map(item -> item(type, item)).toList();
  }

  @Override
  public Object refused(Outcome.Refused refused, boolean applied) {
    throw Problem.of(refused, applied);
  }
}
