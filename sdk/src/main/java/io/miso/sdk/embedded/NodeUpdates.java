package io.miso.sdk.embedded;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.DocumentPatch;
import io.miso.crdt.Field;
import io.miso.crdt.JsonPointer;
import io.miso.crdt.Value;
import io.miso.node.operation.Condition.Absent;
import io.miso.node.operation.Condition.Equal;
import io.miso.node.operation.Condition.Once;
import io.miso.node.operation.Condition.Preview;
import io.miso.node.operation.Condition.Primary;
import io.miso.node.operation.Condition.Unchanged;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Question;
import io.miso.node.operation.Step;
import io.miso.node.operation.Update;
import io.miso.node.operation.Variants;
import io.miso.sdk.Element;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.Condition;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.Forms;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.PlainValues;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts the SDK's operations to the node's updates and queries. */
final class NodeUpdates {

  private static final Question.What WHOLE = new Question.Whole();
  private static final Question.What COUNT = new Question.Count();

  /** The size limit of one page of a range read, the same as in a session. */
  private static final long RANGE_WEIGHT = 64 * 1024;

  /** A lookup table, because every operation needs this mapping. */
  private static final Map<CrdtKind, CrdtType> TYPES = new EnumMap<>(CrdtKind.class);

  private static final Map<CrdtType, CrdtKind> KINDS = new EnumMap<>(CrdtType.class);

  static {
    for (CrdtKind kind : CrdtKind.values()) {
      CrdtType type = kind == CrdtKind.APPEND_LOG ? CrdtType.LOG : CrdtType.valueOf(kind.name());
      TYPES.put(kind, type);
      KINDS.put(type, kind);
    }
  }

  private NodeUpdates() {}

  static Question question(Op.Read read) {
    Op.What what = read.what();
    if (what.kind() == Op.What.Kind.WHOLE && read.path().isEmpty()) {
      return Question.WHOLE;
    }
    return new Question(
        read.path().stream().map(NodeUpdates::field).toList(),
        switch (what.kind()) {
          case WHOLE -> WHOLE;
          case CONTAINS -> {
            Value element = value(((Op.What.Contains) what).element());
            yield new Question.Contains(
                element, variants(element, ((Op.What.Contains) what).variants()));
          }
          case EXPIRY -> new Question.End();
          case AT -> new Question.At(JsonPointer.parse(((Op.What.At) what).path()));
          case COUNT -> COUNT;
          case RANGE -> range((Op.What.Range) what);
          case SLICE -> slice((Op.What.Slice) what);
          case MEMBER -> {
            Op.What.Member member = (Op.What.Member) what;
            yield new Question.Member(value(member.member()), member.reverse());
          }
        });
  }

  private static Question.Range range(Op.What.Range range) {
    return new Question.Range(
        range.from() == null ? null : value(range.from()),
        range.until() == null ? null : value(range.until()),
        range.prefix(),
        RANGE_WEIGHT,
        range.reverse(),
        range.limit(),
        range.displacedTimes());
  }

  private static Question.Slice slice(Op.What.Slice slice) {
    Op.What.Position after = slice.after();
    return new Question.Slice(
        slice.reverse(),
        slice.offset(),
        slice.limit(),
        Objects.requireNonNullElse(slice.minScore(), Double.NEGATIVE_INFINITY),
        Objects.requireNonNullElse(slice.maxScore(), Double.POSITIVE_INFINITY),
        after == null ? null : item(after));
  }

  private static OperationResult.Item item(Op.What.Position position) {
    Value member = position.member() == null ? Value.nullValue() : value(position.member());
    return new OperationResult.Item(member, position.score(), position.id(), 0);
  }

  static Step step(Op op) {
    if (op instanceof Op.ReadRights) {
      return Step.Look.RIGHTS;
    }
    if (op instanceof Op.ReadVersion) {
      return Step.Look.VERSION;
    }
    if (op instanceof Op.Require require) {
      return new Step.Require(condition(require.condition()));
    }
    if (op instanceof Op.ReadAndRenew renewal) {
      return new Step.Renew(question(renewal.read()), end(renewal.end()));
    }
    return op instanceof Op.Read read ? new Step.Ask(question(read)) : new Step.Change(update(op));
  }

  static Update update(Op op) {
    return switch (op.kind()) {
      case ADD -> {
        long amount = ((Op.Add) op).amount();
        yield amount < 0 ? new Update.CounterSubtract(-amount) : new Update.CounterAdd(amount);
      }
      case ADD_ELEMENT -> {
        Value element = value(((Op.AddElement) op).element());
        yield new Update.SetAdd(element, false, variants(element, ((Op.AddElement) op).variants()));
      }
      case REMOVE_ELEMENT -> new Update.SetRemove(value(((Op.RemoveElement) op).element()));
      case ASSIGN -> new Update.RegisterAssign(value(((Op.Assign) op).value()));
      case ENABLE -> new Update.FlagAssign(((Op.Enable) op).enabled());
      case UPDATE_FIELD -> {
        Op.UpdateField inner = (Op.UpdateField) op;
        yield new Update.MapUpdate(field(inner.field()), update(inner.op()));
      }
      case REMOVE_KEY -> new Update.MapRemove(value(((Op.RemoveKey) op).key()));
      case TRANSFER -> {
        Op.Transfer transfer = (Op.Transfer) op;
        yield Update.OfRights.transfer(transfer.toNodeId(), transfer.amount());
      }
      case DELETE -> new Update.Delete();
      case EXPIRE -> end((Op.Expire) op);
      case WITH_TTL -> {
        Op.Lasting lasting = (Op.Lasting) op;
        yield new Update.Lasting(update(lasting.op()), end(lasting.end()));
      }
      case ADD_NEW_ELEMENT -> {
        Value element = value(((Op.AddNewElement) op).element());
        yield new Update.SetAddNew(element, variants(element, ((Op.AddNewElement) op).variants()));
      }
      case ASSIGN_IF_ABSENT ->
        new Update.RegisterAssignIfAbsent(value(((Op.AssignIfAbsent) op).value()));
      case POP -> new Update.Pop(((Op.Pop) op).last());
      case SET_SCORE -> {
        Op.SetScore set = (Op.SetScore) op;
        yield new Update.SetScore(value(set.member()), set.score());
      }
      case ADD_SCORE -> {
        Op.AddScore add = (Op.AddScore) op;
        yield new Update.AddScore(value(add.member()), add.amount());
      }
      case PUSH -> {
        Op.Push push = (Op.Push) op;
        yield new Update.Push(value(push.element()), push.front());
      }
      case APPEND -> {
        Op.Append append = (Op.Append) op;
        yield new Update.Append(value(append.element()), append.maxLength());
      }
      case PATCH -> new Update.Patch(DocumentPatch.parse(value(((Op.Patch) op).operations())));
      case SPREAD ->
        new Update.Spread(Update.Spread.Mode.valueOf(((Op.Spread) op).mode().name()));
      case READ, READ_RIGHTS, READ_AND_RENEW, REQUIRE, READ_VERSION ->
        throw new IllegalArgumentException("expected a write operation, got " + op);
    };
  }

  private static io.miso.node.operation.Condition condition(Condition condition) {
    if (condition instanceof Condition.Absent absent) {
      return new Absent(path(absent.path()));
    } else if (condition instanceof Condition.Equal equal) {
      return new Equal(path(equal.path()), value(equal.value()));
    } else if (condition instanceof Condition.Preview preview) {
      return new Preview(path(preview.path()));
    } else if (condition instanceof Condition.Unchanged unchanged) {
      return new Unchanged(unchanged.version());
    }
    return condition instanceof Condition.Once once ? new Once(once.ttlMs()) : new Primary();
  }

  private static List<Field> path(List<Op.Field> path) {
    return path.stream().map(NodeUpdates::field).toList();
  }

  private static Update.Expire end(Op.Expire end) {
    return end.afterMs() > 0
        ? new Update.Expire(end.afterMs(), true)
        : new Update.Expire(end.atMs() == 0 ? Deadlines.NEVER : end.atMs(), false);
  }

  private static Field field(Op.Field field) {
    if (field.kind().has(CrdtKind.Trait.NOT_IN_MAPS)) {
      throw new MisoException.InvalidRequest(
          "field", "field: a map cannot contain a " + field.kind().label());
    }
    return new Field(value(field.key()), type(field.kind()));
  }

  static CrdtType type(CrdtKind kind) {
    return Objects.requireNonNull(TYPES.get(kind));
  }

  static CrdtKind kind(CrdtType type) {
    return Objects.requireNonNull(KINDS.get(type));
  }

  /** Converts an element. This cannot fail, because elements are validated on creation. */
  private static Value value(Element element) {
    return inner(PlainValues.of(element));
  }

  static Value inner(@Nullable Object item) {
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

  private static Variants variants(Value element, Forms.Variants variants) {
    return Variants.of(element, variants.digits(), variants.moreDigits());
  }
}
