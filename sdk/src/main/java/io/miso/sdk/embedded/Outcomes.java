package io.miso.sdk.embedded;

import io.miso.crdt.ArrayValue;
import io.miso.crdt.ByteValue;
import io.miso.crdt.DecodedSize;
import io.miso.crdt.Field;
import io.miso.crdt.ObjectValue;
import io.miso.crdt.TooLargeException;
import io.miso.crdt.Value;
import io.miso.node.engine.read.Reads;
import io.miso.node.engine.types.NameFields;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.ResultVisitor;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.UnavailableException;
import io.miso.sdk.Element;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.PlainValues;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts the node's outcomes to the SDK's results and exceptions. */
final class Outcomes {

  private static final OpResult DONE = new OpResult.Done();

  private static final Translator TRANSLATOR = new Translator();

  private Outcomes() {}

  /**
   * Returns one result per operation of a batch.
   *
   * @throws MisoException if an operation was refused, in which case none was applied
   */
  static List<OpResult> answers(List<Binding.Part> parts, BatchOutcome outcome) {
    if (outcome instanceof BatchOutcome.Refused fault) {
      Outcome.Refused refused = fault.refused();
      Binding.Part part = parts.get(fault.index());
      if (refused.reason() == Outcome.Reason.CONDITION && part.op() instanceof Op.Require require) {
        throw require.condition().failure(part.crdt(), refused.message());
      }
      String message = part.refusal(refused.message());
      throw refusal(new Outcome.Refused(refused.reason(), refused.field(), message));
    }
    List<StepResult> results = ((BatchOutcome.Applied) outcome).results();
    List<OpResult> answers = new ArrayList<>(parts.size());
    for (int i = 0; i < parts.size(); i++) {
      answers.add(answer(parts.get(i), results.get(i)));
    }
    return answers;
  }

  /** Returns the result of a step that was performed as a batch of its own, or throws its error. */
  static OpResult only(Binding.Part part, BatchOutcome outcome) {
    if (outcome instanceof BatchOutcome.Refused fault) {
      throw refusal(fault.refused());
    }
    return answer(part, ((BatchOutcome.Applied) outcome).results().get(0)).told();
  }

  static OpResult answer(Binding.Part part, StepResult result) {
    Op op = part.op() instanceof Op.ReadAndRenew renewal ? renewal.read() : part.op();
    if (result instanceof StepResult.State looked && op instanceof Op.Read read) {
      return value(
          Reads.answer(NodeUpdates.type(part.crdt().kind()), looked, NodeUpdates.question(read)));
    }
    if (result instanceof StepResult.State && op instanceof Op.ReadRights) {
      return new OpResult.Count(0); // the counter was never written
    }
    return result.accept(TRANSLATOR);
  }

  /** Translates a result, or throws its error. */
  static OpResult answer(OperationResult result) {
    return value(result).told();
  }

  /** Translates a result. An error becomes {@link OpResult.Refused}. */
  static OpResult value(OperationResult result) {
    try {
      return result.accept(TRANSLATOR);
    } catch (TooLargeException e) {
      return new OpResult.Refused(tooLarge(e));
    } catch (UnavailableException lostPage) {
      return new OpResult.Refused(damaged(lostPage));
    }
  }

  static MisoException damaged(UnavailableException cause) {
    return new MisoException.Unavailable(String.valueOf(cause.getMessage()), cause);
  }

  static MisoException tooLarge(TooLargeException cause) {
    return new MisoException.LimitExceeded(String.valueOf(cause.getMessage()), cause);
  }

  /** Translates the value of a field, and counts the field towards the heap of a larger result. */
  static OpResult fieldValue(Field field, OperationResult value, DecodedSize held) {
    held.reserve(field.key().weight());
    if (value instanceof OperationResult.Values register && register.values().size() == 1) {
      held.reserve(register.values().get(0).weight());
    }
    return value.accept(TRANSLATOR);
  }

  static Op.Field field(Field field) {
    return new Op.Field(element(field.key()), NodeUpdates.kind(field.type()));
  }

  private static MisoException refusal(Outcome.Refused refused) {
    String field = NameFields.inSession(refused.field());
    String message = field.isEmpty() ? refused.message() : field + ": " + refused.message();
    return switch (refused.reason()) {
      // Only a batch has conditions, and `answers` names the one that failed.
      case INVALID, CONDITION -> new MisoException.InvalidRequest(field, message);
      case WRONG_TYPE -> new MisoException.WrongType(message);
      case OUT_OF_RANGE -> new MisoException.OutOfRange(message);
      case RIGHTS -> new MisoException.InsufficientRights(message);
      case NOT_ALLOWED -> new MisoException.NotAllowed(message);
      case LIMIT, BUSY -> new MisoException.LimitExceeded(message, null);
      // Calls in process have no deadline.
      case LATE, UNAVAILABLE -> new MisoException.Unavailable(message, null);
      case INTERNAL -> new MisoException.Unconfirmed(message, null);
    };
  }

  /** A stream would cost more than the rest of a register's read. */
  private static List<Element> elements(List<Value> values) {
    if (values.size() == 1) {
      return Collections.singletonList(element(values.get(0)));
    }
    DecodedSize.requireCount(values.size());
    DecodedSize held = DecodedSize.ofObjects();
    return values.stream().map(value -> element(held.hold(value))).toList();
  }

  static Element element(Value value) {
    Object plain = plain(value);
    if (plain == null) {
      throw new IllegalStateException("the node returned null as a top-level value");
    }
    return PlainValues.element(plain);
  }

  private static @Nullable Object plain(Value value) {
    return switch (value.kind()) {
      case NULL -> null;
      case BOOLEAN -> ((Value.Bool) value).value();
      case TEXT -> ((Value.Text) value).value();
      case NUMBER ->
        value instanceof Value.Whole whole
            ? (Number) whole.value()
            : (Number) ((Value.Real) value).value();
      case BYTES -> Element.of(((ByteValue) value).bytes());
      case ARRAY -> {
        List<@Nullable Object> items = new ArrayList<>();
        ((ArrayValue) value).elements().forEach(item -> items.add(plain(item)));
        yield items;
      }
      case OBJECT -> {
        Map<String, @Nullable Object> members = new HashMap<>();
        ((ObjectValue) value).members().forEach((name, item) -> members.put(name, plain(item)));
        yield members;
      }
    };
  }

  private static final class Translator implements ResultVisitor<OpResult> {
    @Override
    public OpResult done() {
      return DONE;
    }

    @Override
    public OpResult count(long value) {
      return new OpResult.Count(value);
    }

    @Override
    public OpResult flag(boolean value) {
      return new OpResult.Flag(value);
    }

    @Override
    public OpResult values(List<Value> values) {
      return new OpResult.Values(elements(values));
    }

    @Override
    public OpResult entries(List<OperationResult.Entry> entries) {
      DecodedSize.requireCount(entries.size());
      DecodedSize held = DecodedSize.ofObjects();
      return new OpResult.Entries(entries.stream()
          .map(entry -> new OpResult.Entry(
              field(entry.field()), fieldValue(entry.field(), entry.value(), held)))
          .toList());
    }

    @Override
    public OpResult range(List<Value> values, @Nullable Value next) {
      return range(values, next, true);
    }

    @Override
    public OpResult range(List<Value> values, @Nullable Value next, boolean hasDisplacedTimes) {
      return new OpResult.Range(
          elements(values), next == null ? null : element(next), hasDisplacedTimes);
    }

    @Override
    public OpResult items(List<OperationResult.Item> items, boolean more, int size) {
      List<OpResult.Item> page = items.stream()
          .map(item ->
              new OpResult.Item(element(item.element()), item.score(), item.id(), item.rank()))
          .toList();
      return new OpResult.Items(page, more, size);
    }

    @Override
    public OpResult refused(Outcome.Refused refused, boolean applied) {
      return new OpResult.Refused(refusal(refused));
    }
  }
}
