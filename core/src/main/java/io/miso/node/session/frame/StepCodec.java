package io.miso.node.session.frame;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.DocumentPatch;
import io.miso.crdt.Field;
import io.miso.crdt.JsonPointer;
import io.miso.crdt.Value;
import io.miso.grpc.session.v1.CrdtName;
import io.miso.grpc.session.v1.Expire;
import io.miso.grpc.session.v1.Group;
import io.miso.grpc.session.v1.Item;
import io.miso.grpc.session.v1.Lasting;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Range;
import io.miso.grpc.session.v1.Read;
import io.miso.grpc.session.v1.Slice;
import io.miso.grpc.session.v1.Spread;
import io.miso.grpc.session.v1.Transfer;
import io.miso.grpc.session.v1.UpdateField;
import io.miso.node.codec.SyncCodec;
import io.miso.node.operation.Condition;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.PopLimit;
import io.miso.node.operation.Question;
import io.miso.node.operation.Step;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.Update;
import io.miso.node.operation.Variants;
import io.miso.node.session.frame.SessionFault.FieldFault;
import io.miso.node.settings.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decodes a client's operations into steps for the node. An invalid operation keeps its position as
 * a step that carries the reason.
 */
public final class StepCodec {
  /** The revision of the operations that this node supports. */
  public static final int REVISION = 3;

  /** The longest timeout for a response from other nodes. */
  public static final long LONGEST_WAIT_MS = SyncResult.LONGEST_WAIT.toMillis();

  private static final Question END = new Question(List.of(), new Question.End());

  private StepCodec() {}

  public static int count(Group group) {
    return group.getAdditionsCount() + group.getOperationsCount();
  }

  public static List<Step> steps(Group group, PopLimit limit) {
    if (count(group) == 1) {
      return List.of(
          group.getAdditionsCount() == 1
              ? addition(group.getAdditions(0))
              : limit.applyTo(step(group.getOperations(0))));
    }
    List<Step> steps = new ArrayList<>(count(group));
    for (int i = 0; i < group.getAdditionsCount(); i++) {
      steps.add(addition(group.getAdditions(i)));
    }
    for (Operation operation : group.getOperationsList()) {
      steps.add(limit.applyTo(step(operation)));
    }
    return steps;
  }

  /** Decodes a CRDT type. Returns empty if it is unspecified or unknown. */
  public static Optional<CrdtType> type(io.miso.grpc.session.v1.CrdtType type) {
    return switch (type) {
      case CRDT_TYPE_UNSPECIFIED, UNRECOGNIZED -> Optional.empty();
      default -> Optional.of(CrdtType.ofNumber(type.getNumber() - 1));
    };
  }

  public static io.miso.grpc.session.v1.CrdtType type(CrdtType type) {
    return io.miso.grpc.session.v1.CrdtType.forNumber(type.number() + 1);
  }

  /** Decodes a read. The question is evaluated later, on a snapshot of the whole state. */
  public static Question question(Read read) {
    return new Question(
        read.getPathList().stream().map(StepCodec::field).toList(),
        switch (read.getWhatCase()) {
          case CONTAINS -> {
            Value element = Values.decode(read.getContains());
            yield new Question.Contains(
                element, Variants.of(element, read.getVariants(), read.getMoreVariants()));
          }
          case AT -> new Question.At(JsonPointer.parse(read.getAt()));
          case COUNT -> new Question.Count();
          case RANGE -> range(read.getRange());
          case SLICE -> slice(read.getSlice());
          case MEMBER ->
            new Question.Member(
                Values.decode(read.getMember().getMember()), read.getMember().getReverse());
          case WHOLE, WHAT_NOT_SET -> new Question.Whole();
        });
  }

  /** Returns the question to evaluate on the state that an operation returns. */
  public static Question question(Operation operation) {
    return operation.hasReadEnd()
        ? end(operation.getReadEnd().getPathList())
        : question(
            operation.hasRenewing() ? operation.getRenewing().getRead() : operation.getRead());
  }

  private static Question end(List<io.miso.grpc.session.v1.Field> path) {
    return path.isEmpty()
        ? END
        : new Question(path.stream().map(StepCodec::field).toList(), new Question.End());
  }

  private static Question.Range range(Range range) {
    return new Question.Range(
        range.hasFrom() ? Values.decode(range.getFrom()) : null,
        range.hasUntil() ? Values.decode(range.getUntil()) : null,
        range.getPrefix(),
        FrameRoom.FULL_BYTES,
        range.getReverse(),
        unsigned(range.getLimit()),
        range.getDisplacedTimes());
  }

  private static Question.Slice slice(Slice slice) {
    return new Question.Slice(
        slice.getReverse(),
        unsigned(slice.getOffset()),
        unsigned(slice.getLimit()),
        slice.hasMinScore() ? slice.getMinScore() : Double.NEGATIVE_INFINITY,
        slice.hasMaxScore() ? slice.getMaxScore() : Double.POSITIVE_INFINITY,
        slice.hasAfter() ? item(slice.getAfter()) : null);
  }

  /** Decodes the position of an item. That in a log needs no element. */
  private static OperationResult.Item item(Item item) {
    return new OperationResult.Item(
        item.hasElement() ? Values.decode(item.getElement()) : Value.nullValue(),
        item.getScore(),
        item.getId(),
        0);
  }

  /** Decodes a {@code uint32}. No collection is larger than the largest {@code int}. */
  public static int unsigned(int value) {
    return value < 0 ? Integer.MAX_VALUE : value;
  }

  /** Decodes an operation of a batch. */
  public static Step stepOfBatch(Operation operation) {
    return operation.hasDelivery()
        ? new Step.Impossible(new Refused(
            Reason.INVALID, "delivery", "set it on the batch, not on an operation of the batch"))
        : step(operation, true);
  }

  private static Condition condition(io.miso.grpc.session.v1.Condition condition) {
    List<Field> path = condition.getPathList().stream().map(StepCodec::field).toList();
    return switch (condition.getKindCase()) {
      case ABSENT -> new Condition.Absent(path);
      case EQUAL -> new Condition.Equal(path, Values.decode(condition.getEqual()));
      case VERSION -> new Condition.Unchanged(condition.getVersion());
      case ONCE_TTL_MS -> new Condition.Once(condition.getOnceTtlMs());
      case PRIMARY -> new Condition.Primary();
      case PREVIEW -> new Condition.Preview(path);
      case KIND_NOT_SET -> throw new FieldFault("condition", "unknown kind of condition");
    };
  }

  private static Step step(Operation operation) {
    return step(operation, false);
  }

  private static Step step(Operation operation, boolean isInBatch) {
    try {
      checkDelivery(operation);
      if (operation.hasRead() || operation.hasReadEnd()) {
        return new Step.Ask(question(operation));
      }
      if (operation.hasReadRights()) {
        return Step.Look.RIGHTS;
      }
      if (isInBatch && operation.hasReadVersion()) {
        return Step.Look.VERSION;
      }
      if (isInBatch && operation.hasCondition()) {
        return new Step.Require(condition(operation.getCondition()));
      }
      if (operation.hasRenewing()) {
        return new Step.Renew(
            question(operation), end("renewing.end", operation.getRenewing().getEnd()));
      }
      return new Step.Change(update(operation));
    } catch (FieldFault fault) {
      return new Step.Impossible(fault.refused());
    } catch (IllegalArgumentException e) {
      return new Step.Impossible(new Refused(Reason.INVALID, "", String.valueOf(e.getMessage())));
    }
  }

  /**
   * Validates the operation's request for a delivery report, if it has one.
   *
   * @throws IllegalArgumentException if the request is invalid
   */
  private static void checkDelivery(Operation operation) {
    if (!operation.hasDelivery()) {
      return;
    }
    if (operation.hasRead() || operation.hasReadRights() || operation.hasReadEnd()) {
      throw new IllegalArgumentException("delivery: a read cannot have a delivery report");
    }
    long timeoutMs = Integer.toUnsignedLong(operation.getDelivery().getTimeoutMs());
    if (timeoutMs < 1 || timeoutMs > LONGEST_WAIT_MS) {
      throw new IllegalArgumentException(
          "delivery.timeout_ms: must be from 1 to " + LONGEST_WAIT_MS + ", not " + timeoutMs);
    }
    if (SyncCodec.scope(operation.getDelivery().getScope()).isEmpty()) {
      throw new FieldFault("delivery.scope", SyncCodec.UNKNOWN_SCOPE);
    }
  }

  private static Update update(Operation operation) {
    return switch (operation.getKindCase()) {
      case ADD -> sum(operation.getAdd());
      case ADD_ELEMENT -> {
        Value element = Values.decode(operation.getAddElement());
        yield new Update.SetAdd(
            element,
            false,
            Variants.of(element, operation.getVariants(), operation.getMoreVariants()));
      }
      case REMOVE_ELEMENT -> new Update.SetRemove(Values.decode(operation.getRemoveElement()));
      case ASSIGN -> new Update.RegisterAssign(Values.decode(operation.getAssign()));
      case ENABLE -> new Update.FlagAssign(operation.getEnable());
      case DELETE -> new Update.Delete();
      case UPDATE_FIELD -> inField(operation.getUpdateField());
      case REMOVE_KEY -> new Update.MapRemove(Values.decode(operation.getRemoveKey()));
      case TRANSFER -> transfer(operation.getTransfer());
      case EXPIRE -> end("expire", operation.getExpire());
      case LASTING -> lasting(operation.getLasting());
      case ADD_NEW_ELEMENT -> {
        Value element = Values.decode(operation.getAddNewElement());
        yield new Update.SetAddNew(
            element, Variants.of(element, operation.getVariants(), operation.getMoreVariants()));
      }
      case ASSIGN_IF_ABSENT ->
        new Update.RegisterAssignIfAbsent(Values.decode(operation.getAssignIfAbsent()));
      case POP -> new Update.Pop(operation.getPop().getLast());
      case SET_SCORE ->
        new Update.SetScore(
            Values.decode(operation.getSetScore().getMember()),
            operation.getSetScore().getScore());
      case ADD_SCORE ->
        new Update.AddScore(
            Values.decode(operation.getAddScore().getMember()),
            operation.getAddScore().getScore());
      case PUSH ->
        new Update.Push(
            Values.decode(operation.getPush().getElement()), operation.getPush().getFront());
      case APPEND ->
        new Update.Append(
            Values.decode(operation.getAppend().getElement()),
            unsigned(operation.getAppend().getMaxLength()));
      case PATCH -> new Update.Patch(DocumentPatch.parse(Values.decode(operation.getPatch())));
      case SPREAD -> spread(operation.getSpread());
      case READ, READ_RIGHTS, READ_END, RENEWING ->
        throw new IllegalArgumentException("a read cannot be nested in another operation");
      case CONDITION, READ_VERSION ->
        throw new IllegalArgumentException(
            "a condition or a read of the version must be an operation of a batch");
      case KIND_NOT_SET -> throw new IllegalArgumentException("unknown kind of operation");
    };
  }

  private static Update spread(Spread spread) {
    return new Update.Spread(
        switch (spread.getMode()) {
          case ONCE -> Update.Spread.Mode.ONCE;
          case CONTINUOUSLY -> Update.Spread.Mode.CONTINUOUSLY;
          case STOP -> Update.Spread.Mode.STOP;
          case UNRECOGNIZED -> throw new FieldFault("spread.mode", "unknown mode");
        });
  }

  private static Update.Expire end(String field, Expire end) {
    if (end.getAfterMs() < 0 || end.getAtMs() < 0) {
      throw new FieldFault(field, "must be below 2^63");
    }
    if (end.getAfterMs() > 0 && end.getAtMs() > 0) {
      throw new FieldFault(field, "set either after_ms or at_ms, not both");
    }
    return end.getAfterMs() > 0
        ? new Update.Expire(end.getAfterMs(), true)
        : new Update.Expire(end.getAtMs() == 0 ? Deadlines.NEVER : end.getAtMs(), false);
  }

  private static Update lasting(Lasting lasting) {
    return switch (lasting.getOperation().getKindCase()) {
      case TRANSFER, DELETE, EXPIRE, LASTING ->
        throw new IllegalArgumentException(
            "a write with a TTL cannot be a transfer, a deletion or another expiry operation");
      default ->
        new Update.Lasting(update(lasting.getOperation()), end("lasting.end", lasting.getEnd()));
    };
  }

  private static Update inField(UpdateField update) {
    if (update.getOperation().hasTransfer()) {
      throw new IllegalArgumentException("a transfer cannot be nested in another operation");
    }
    if (update.getOperation().hasDelivery()) {
      throw new IllegalArgumentException(
          "delivery: set it on the map update, not on the operation of the field");
    }
    return new Update.MapUpdate(field(update.getField()), update(update.getOperation()));
  }

  private static Update transfer(Transfer transfer) {
    if (transfer.getToNodeId().isEmpty()) {
      throw new FieldFault("to_node_id", "must be the name or id of a node");
    }
    if (transfer.getAmount() < 1) {
      throw new FieldFault("amount", "must be from 1 to 2^63 - 1");
    }
    return Update.OfRights.transfer(transfer.getToNodeId(), transfer.getAmount());
  }

  private static Field field(io.miso.grpc.session.v1.Field field) {
    return new Field(
        Values.decode(field.getKey()),
        type(field.getType()).orElseThrow(() -> new FieldFault("type", "unknown CRDT type")));
  }

  private static Step addition(long amount) {
    try {
      return new Step.Change(sum(amount));
    } catch (FieldFault fault) {
      return new Step.Impossible(fault.refused());
    }
  }

  private static Update sum(long amount) {
    if (amount == 0 || amount == Long.MIN_VALUE) {
      throw new FieldFault("add", "must not be 0 or -2^63");
    }
    return amount < 0 ? new Update.CounterSubtract(-amount) : new Update.CounterAdd(amount);
  }

  /** The names that a client gives to the CRDTs of one function. */
  public static final class KeyCodec {
    private final String function;
    private final ObjectKey defaultObject;
    private final Names names;

    public KeyCodec(String function, Names names) {
      this.function = function;
      this.defaultObject = ObjectKey.defaultOf(function);
      this.names = names;
    }

    /**
     * Returns the key of a CRDT.
     *
     * @throws FieldFault if the name is invalid
     */
    public CrdtKey key(CrdtName name) {
      return key(name.getObjectId(), name.getName(), name.getType());
    }

    /** Like {@link #key(CrdtName)}. */
    public CrdtKey key(String objectId, String name, io.miso.grpc.session.v1.CrdtType wireType) {
      CrdtType type =
          StepCodec.type(wireType).orElseThrow(() -> new FieldFault("type", "unknown CRDT type"));
      return new CrdtKey(object(objectId), checked("name", name), type);
    }

    /** Like {@link #key}, for an object. */
    public ObjectKey object(String objectId) {
      return objectId.isEmpty()
          ? defaultObject
          : new ObjectKey(function, checked("object_id", objectId));
    }

    /** Validates any name as {@link #key} does, and returns it. */
    public String checked(String field, String name) {
      names.faultOf(name).ifPresent(fault -> {
        throw new FieldFault(field, fault);
      });
      return name;
    }
  }
}
