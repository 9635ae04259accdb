package io.miso.node.engine.replica;

import com.dynatrace.hash4j.hashing.Hashing;
import io.miso.crdt.ArrayValue;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.ObjectValue;
import io.miso.crdt.Value;
import io.miso.node.engine.types.Views;
import io.miso.node.operation.Condition;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Computes versions, and tests conditions on a visible state (docs/adr/0060-conditions.md). Pure. */
final class Conditions {
  /** The largest {@link Crdt#weight} of a collection that is compared on an event loop. */
  static final long MAX_COMPARED_WEIGHT = 64 << 10;

  private static final Set<CrdtType> UNORDERED =
      EnumSet.of(CrdtType.GSET, CrdtType.OR_SET, CrdtType.RW_SET, CrdtType.MV_REGISTER);
  private static final Set<CrdtType> COLLECTIONS = EnumSet.of(
      CrdtType.GSET,
      CrdtType.OR_SET,
      CrdtType.RW_SET,
      CrdtType.OR_MAP,
      CrdtType.SORTED_SET,
      CrdtType.LIST,
      CrdtType.LOG);

  private static final StepResult TOO_LARGE = StepResult.of(new Refused(
      Reason.LIMIT,
      "",
      "cannot compare a collection of more than " + (MAX_COMPARED_WEIGHT >> 10)
          + " KiB with a value; require its version instead"));

  private Conditions() {}

  /** Returns the version of a state. It is the same on every node that has the state. */
  static String version(Crdt<?> visible, long nowMs) {
    if (!visible.isLive()) {
      return Condition.ABSENT_VERSION;
    }
    // An expired map field stays in the digest until it is purged, but moves the next deadline.
    long nextMs = visible.expires() ? visible.nextMs(nowMs) : 0;
    return HexFormat.of()
        .toHexDigits(Hashing.xxh3_64().hashLongLongToLong(visible.digest(), nextMs));
  }

  static StepResult failed(String reason) {
    return StepResult.of(new Refused(Reason.CONDITION, "", "condition failed: " + reason));
  }

  /** @param type the type that the caller named */
  static StepResult absent(CrdtType type, Crdt<?> visible, List<Field> path) {
    Crdt<?> value = at(visible, path);
    if (value == null) {
      return pathRefusal(type, visible, path);
    }
    return value.isLive() ? failed(subject(path) + " is not absent") : StepResult.DONE;
  }

  /** @param type the type that the caller named */
  static StepResult equal(CrdtType type, Crdt<?> visible, Condition.Equal condition) {
    List<Field> path = condition.path();
    StepResult compared = preview(type, visible, path);
    if (!(compared instanceof StepResult.Answer whole)) {
      return compared;
    }
    return matches(innermost(type, path), whole.result(), condition.value())
        ? StepResult.DONE
        : failed(subject(path) + " is not equal to the expected one");
  }

  /**
   * Returns the whole value at a path, or the reason why it cannot be compared.
   *
   * @param type the type that the caller named
   */
  static StepResult preview(CrdtType type, Crdt<?> visible, List<Field> path) {
    Crdt<?> value = at(visible, path);
    if (value == null) {
      return pathRefusal(type, visible, path);
    }
    if (COLLECTIONS.contains(innermost(type, path)) && value.weight() > MAX_COMPARED_WEIGHT) {
      return TOO_LARGE;
    }
    OperationResult whole =
        OperationResult.of(type, visible, new Question(path, new Question.Whole()));
    if (whole instanceof StepResult.Refused refused) {
      return refused;
    }
    return whole instanceof OperationResult.Items page && page.items().size() < page.size()
        ? TOO_LARGE
        : new StepResult.Answer(whole);
  }

  private static CrdtType innermost(CrdtType type, List<Field> path) {
    return path.isEmpty() ? type : path.get(path.size() - 1).type();
  }

  private static String subject(List<Field> path) {
    return path.isEmpty() ? "the value" : "the value of the map field";
  }

  /** Returns null if the path does not fit the state. */
  private static @Nullable Crdt<?> at(Crdt<?> visible, List<Field> path) {
    Crdt<?> value = visible;
    for (Field field : path) {
      value = Views.isMap(value) ? Views.field(value, field) : null;
      if (value == null) {
        return null;
      }
    }
    return value;
  }

  /** Returns the refusal that a read of a path gets if the path does not fit. */
  private static StepResult pathRefusal(CrdtType type, Crdt<?> visible, List<Field> path) {
    return (StepResult.Refused)
        OperationResult.of(type, visible, new Question(path, new Question.Whole()));
  }

  private static boolean matches(CrdtType type, OperationResult whole, Value expected) {
    if (whole instanceof StepResult.Count count) {
      return Value.of(count.value()).equals(expected);
    }
    if (whole instanceof StepResult.Flag flag) {
      return Value.of(flag.value()).equals(expected);
    }
    if (whole instanceof OperationResult.Values all) {
      return UNORDERED.contains(type)
          ? expected instanceof ArrayValue array
              && Set.copyOf(all.values()).equals(Set.copyOf(array.elements()))
          : all.values().equals(List.of(expected));
    }
    if (whole instanceof OperationResult.Items page) {
      return type == CrdtType.SORTED_SET
          ? expected instanceof ObjectValue object && hasScores(page.items(), object.members())
          : expected instanceof ArrayValue array
              && page.items().stream()
                  .map(OperationResult.Item::element)
                  .toList()
                  .equals(array.elements());
    }
    return whole instanceof OperationResult.Entries map
        && expected instanceof ObjectValue object
        && hasFields(map.entries(), object.members());
  }

  private static boolean hasScores(List<OperationResult.Item> items, Map<String, Value> expected) {
    return items.size() == expected.size()
        && items.stream()
            .allMatch(item -> Double.isFinite(item.score())
                && Value.of(item.score()).equals(member(expected, item.element())));
  }

  /** A key with values of several types matches nothing. */
  private static boolean hasFields(
      List<OperationResult.Entry> entries, Map<String, Value> expected) {
    return entries.size() == expected.size()
        && entries.stream().map(entry -> entry.field().key()).distinct().count() == entries.size()
        && entries.stream().allMatch(entry -> {
          Value member = member(expected, entry.field().key());
          return member != null && matches(entry.field().type(), entry.value(), member);
        });
  }

  private static @Nullable Value member(Map<String, Value> members, Value key) {
    return key instanceof Value.Text name ? members.get(name.value()) : null;
  }
}
