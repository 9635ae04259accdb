package io.miso.node.operation;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.DWFlag;
import io.miso.crdt.Deadlines;
import io.miso.crdt.EWFlag;
import io.miso.crdt.Field;
import io.miso.crdt.GCounter;
import io.miso.crdt.GSet;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.MVRegister;
import io.miso.crdt.MaxRegister;
import io.miso.crdt.MinRegister;
import io.miso.crdt.ORMap;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.RWSet;
import io.miso.crdt.Value;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** What a state says, in the terms of its reader. */
public sealed interface Reading {

  /** Nothing is asked: a change is done. */
  record Done() implements Reading {}

  /** The value of a counter, or how many there are. */
  record Count(long value) implements Reading {}

  /** The value of a flag, or whether something is so. */
  record Flag(boolean value) implements Reading {}

  /** The elements of a set, or the values of a register, in canonical order. */
  record Values(List<Value> values) implements Reading {}

  /** The fields of a map that have content, in order. */
  record Entries(List<Entry> entries) implements Reading {}

  /**
   * Some of the elements of a set, or keys of a map, in canonical order.
   *
   * @param next where to go on; null where there is no more
   */
  record Range(List<Value> values, @Nullable Value next) implements Reading {}

  /** A field of a map and what is in it. */
  record Entry(Field field, Reading value) {}

  /** The state cannot say it: the question is for another type, or a counter does not fit 64 bits. */
  record Untold(Refused refused) implements Reading {}

  Reading DONE = new Done();
  Reading TRUE = new Flag(true);
  Reading FALSE = new Flag(false);

  /** What a state answers to a question. */
  static Reading of(Crdt<?> state, Question question) {
    Crdt<?> asked = state;
    for (Field field : question.path()) {
      if (!(asked instanceof ORMap map)) {
        return notOf(asked.type());
      }
      asked = map.get(field);
    }
    if (question.what() instanceof Question.Contains contains) {
      return contains(asked, contains.value());
    }
    if (question.what() instanceof Question.Range range) {
      return Ranges.read(asked, range).orElse(notOf(asked.type()));
    }
    if (question.what() instanceof Question.End) {
      return question.path().size() < 2
          ? end(asked)
          : notAlone("a field of a nested map cannot have its own expiry; use the top-level key");
    }
    if (question.what() instanceof Question.Count) {
      return size(asked);
    }
    if (question.what() instanceof Question.Whole) {
      return whole(asked);
    }
    throw new IllegalArgumentException("unknown read: " + question.what());
  }

  /**
   * What an update is answered with: that of a counter with its value, a deletion with whether there was anything, any other that it is done.
   * What is changed inside a map answers as it would outside.
   */
  static Reading after(Update update, Crdt<?> before, Crdt<?> after) {
    if (update instanceof Update.MapUpdate inner) {
      return after(inner.update(), inside(before, inner.field()), inside(after, inner.field()));
    }
    if (update instanceof Update.Lasting lasting) {
      return after(lasting.update(), before, after);
    }
    if (update instanceof Update.Expire) {
      return flag(before.isLive() || before.endMs() != Deadlines.NEVER);
    }
    if (update instanceof Update.Delete) {
      return flag(before.isLive());
    }
    return countsUpOrDown(update) ? whole(after) : DONE;
  }

  private static boolean countsUpOrDown(Update update) {
    return update instanceof Update.CounterAdd
        || update instanceof Update.CounterSubtract
        || update instanceof Update.RightsTransfer;
  }

  private static Crdt<?> inside(Crdt<?> map, Field field) {
    return ((ORMap) map).get(field);
  }

  private static Reading whole(Crdt<?> state) {
    return switch (state.type()) {
      case GCOUNTER -> count(((GCounter) state)::value);
      case PNCOUNTER -> count(((PNCounter) state)::value);
      case BOUNDED_COUNTER -> count(((BoundedCounter) state)::value);
      case GSET -> new Values(((GSet) state).values());
      case OR_SET -> new Values(((ORSet) state).values());
      case RW_SET -> new Values(((RWSet) state).values());
      case MV_REGISTER -> new Values(((MVRegister) state).values());
      case LWW_REGISTER -> values(((LWWRegister) state).value());
      case MAX_REGISTER -> values(((MaxRegister) state).value());
      case MIN_REGISTER -> values(((MinRegister) state).value());
      case EW_FLAG -> flag(((EWFlag) state).value());
      case DW_FLAG -> flag(((DWFlag) state).value());
      case OR_MAP -> entries((ORMap) state);
    };
  }

  private static Reading contains(Crdt<?> state, Value value) {
    boolean nowhere = value.kind() == Value.Kind.NULL; // no element, no key
    return switch (state.type()) {
      case GSET -> flag(((GSet) state).contains(value));
      case OR_SET -> flag(((ORSet) state).contains(value));
      case RW_SET -> flag(((RWSet) state).contains(value));
      case OR_MAP -> flag(!nowhere && ((ORMap) state).contains(value));
      default -> notOf(state.type());
    };
  }

  private static Reading size(Crdt<?> state) {
    return switch (state.type()) {
      case GSET -> new Count(((GSet) state).size());
      case OR_SET -> new Count(((ORSet) state).size());
      case RW_SET -> new Count(((RWSet) state).size());
      case OR_MAP -> new Count(((ORMap) state).keys().size());
      default -> notOf(state.type());
    };
  }

  private static Reading count(LongSupplier value) {
    try {
      return new Count(value.getAsLong());
    } catch (ArithmeticException e) {
      return new Untold(
          new Refused(
              Reason.OUT_OF_RANGE,
              "",
              "the counter's value does not fit in 64 bits; all additions are still stored and replicated"));
    }
  }

  private static Reading flag(boolean value) {
    return value ? TRUE : FALSE;
  }

  private static Reading values(Optional<Value> value) {
    return new Values(value.map(List::of).orElseGet(List::of));
  }

  private static Reading entries(ORMap map) {
    return new Entries(map.fields().stream()
        .map(field -> new Entry(field, whole(map.get(field))))
        .toList());
  }

  private static Reading end(Crdt<?> state) {
    long endMs = state.endMs();
    return new Count(endMs == Deadlines.NEVER ? 0 : endMs);
  }

  private static Reading notAlone(String why) {
    return new Untold(new Refused(Reason.INVALID, "", why));
  }

  private static Reading notOf(CrdtType type) {
    return new Untold(new Refused(
        Reason.INVALID, "", "the type " + type.label() + " does not support this operation"));
  }
}
