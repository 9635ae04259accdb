package io.miso.sdk.embedded;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.Question;
import io.miso.node.operation.Step;
import io.miso.node.operation.Update;
import io.miso.sdk.Element;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.PlainValues;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Operations as the node takes them. */
final class NodeUpdates {

  private static final Question.What WHOLE = new Question.Whole();
  private static final Question.What COUNT = new Question.Count();

  /** Of what is read of a range at a time, as over a session. */
  private static final long RANGE_WEIGHT = 64 * 1024;

  /** By kind, since each operation asks for it. */
  private static final Map<CrdtKind, CrdtType> TYPES = new EnumMap<>(CrdtKind.class);

  static {
    for (CrdtKind kind : CrdtKind.values()) {
      TYPES.put(kind, CrdtType.valueOf(kind.name()));
    }
  }

  private NodeUpdates() {}

  static Question question(Op.Read read) {
    boolean whole = read.what() instanceof Op.What.Whole;
    if (whole && read.path().isEmpty()) {
      return Question.WHOLE;
    }
    List<Field> path = read.path().stream().map(NodeUpdates::field).toList();
    if (read.what() instanceof Op.What.Contains contains) {
      return new Question(path, new Question.Contains(value(contains.element())));
    }
    if (read.what() instanceof Op.What.Range range) {
      return new Question(
          path,
          new Question.Range(
              range.from() == null ? null : value(range.from()),
              range.until() == null ? null : value(range.until()),
              range.prefix(),
              RANGE_WEIGHT));
    }
    if (read.what() instanceof Op.What.End) {
      return new Question(path, new Question.End());
    }
    if (whole || read.what() instanceof Op.What.Count) {
      return new Question(path, whole ? WHOLE : COUNT);
    }
    throw new IllegalArgumentException("unknown read: " + read.what());
  }

  static Step step(Op op) {
    if (op instanceof Op.ReadRights) {
      return Step.Look.RIGHTS;
    }
    return op.changes() ? new Step.Change(update(op)) : Step.Look.LOOK;
  }

  static Update update(Op op) {
    if (op instanceof Op.Add add) {
      return add.amount() < 0
          ? new Update.CounterSubtract(-add.amount())
          : new Update.CounterAdd(add.amount());
    }
    if (op instanceof Op.AddElement add) {
      return new Update.SetAdd(value(add.element()));
    }
    if (op instanceof Op.RemoveElement remove) {
      return new Update.SetRemove(value(remove.element()));
    }
    if (op instanceof Op.Assign assign) {
      return new Update.RegisterAssign(value(assign.value()));
    }
    if (op instanceof Op.Enable enable) {
      return new Update.FlagAssign(enable.enabled());
    }
    if (op instanceof Op.UpdateField inner) {
      return new Update.MapUpdate(field(inner.field()), update(inner.op()));
    }
    if (op instanceof Op.RemoveKey remove) {
      return new Update.MapRemove(value(remove.key()));
    }
    if (op instanceof Op.Transfer transfer) {
      return new Update.RightsTransfer(node(transfer.toNodeId()), transfer.amount());
    }
    if (op instanceof Op.Expire end) {
      return end(end);
    }
    if (op instanceof Op.Lasting lasting) {
      return new Update.Lasting(update(lasting.op()), end(lasting.end()));
    }
    if (op instanceof Op.Delete) {
      return new Update.Delete();
    }
    throw new IllegalArgumentException("expected a write operation, got " + op);
  }

  private static Update.Expire end(Op.Expire end) {
    return end.afterMs() > 0
        ? new Update.Expire(end.afterMs(), true)
        : new Update.Expire(end.atMs() == 0 ? Deadlines.NEVER : end.atMs(), false);
  }

  private static Field field(Op.Field field) {
    if (field.kind() == CrdtKind.BOUNDED_COUNTER) {
      throw new MisoException.InvalidRequest(
          "field", "field: a map cannot contain a BoundedCounter");
    }
    return new Field(value(field.key()), type(field.kind()));
  }

  static CrdtType type(CrdtKind kind) {
    return Objects.requireNonNull(TYPES.get(kind));
  }

  private static NodeId node(String hex) {
    return new NodeId(
        Long.parseUnsignedLong(hex, 0, 16, 16), Long.parseUnsignedLong(hex, 16, 32, 16));
  }

  /** Elements are checked where they are made, so nothing is refused here. */
  private static Value value(Element element) {
    return inner(PlainValues.of(element));
  }

  private static Value inner(@Nullable Object item) {
    if (item == null) {
      return Value.nullValue();
    }
    if (item instanceof String text) {
      return Value.of(text);
    }
    if (item instanceof Boolean truth) {
      return Value.of((boolean) truth);
    }
    if (item instanceof Long whole) {
      return Value.of((long) whole);
    }
    if (item instanceof Number real) {
      return Value.of(real.doubleValue());
    }
    if (item instanceof Element.Bytes bytes) {
      return Value.of(bytes.toArray());
    }
    if (item instanceof List<?> items) {
      List<Value> values = new ArrayList<>(items.size());
      items.forEach(each -> values.add(inner(each)));
      return Value.array(values);
    }
    Map<String, Value> members = new TreeMap<>();
    ((Map<?, ?>) item).forEach((name, member) -> members.put((String) name, inner(member)));
    return Value.object(members);
  }
}
