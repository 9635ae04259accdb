package io.miso.node.engine.types;

import io.miso.crdt.ArrayValue;
import io.miso.crdt.ObjectValue;
import io.miso.crdt.Value;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Variants;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finds the stored forms of an element or key. It tests a few forms one by one, which needs no sorted index, and searches for more.
 */
record FormLookup(Predicate<Value> contains, Supplier<Pager<?>> sorted) {

  private static final int MAX_TESTED = 32;

  OperationResult answer(Question.Contains question) {
    return question.variants().isEmpty()
        ? new StepResult.Flag(contains.test(question.value()))
        : new OperationResult.Values(forms(question.value(), question.variants()));
  }

  /** Returns the stored forms, the given one first. */
  List<Value> forms(Value element, Variants variants) {
    int count = 1;
    for (int part = 0; part < variants.digits().length(); part++) {
      int bits = variants.bitsOf(part);
      count *= choiceCount(bits);
      if (count > MAX_TESTED || (bits & Variants.TIME) != 0) {
        return sorted.get().forms(element, variants);
      }
    }
    List<Value> found = new ArrayList<>();
    for (int choices = 0; choices < count; choices++) {
      Value form = new Combination(variants, choices).apply(element);
      if (contains.test(form) && !found.contains(form)) {
        found.add(form);
      }
    }
    return found;
  }

  /** A member is kept, and may also be absent or null. */
  private static int choiceCount(int bits) {
    return 1 + Integer.bitCount(bits & (Variants.OPTIONAL | Variants.NULL));
  }

  /** Copies an element with one choice for each of its members. */
  private static final class Combination {
    private final Variants variants;
    private int nextPart;

    /** One digit per remaining member, in the base of its {@link #choiceCount}. */
    private int choices;

    Combination(Variants variants, int choices) {
      this.variants = variants;
      this.choices = choices;
    }

    Value apply(Value part) {
      nextPart++;
      if (part instanceof ArrayValue array) {
        List<Value> items = new ArrayList<>();
        array.elements().forEach(item -> items.add(apply(item)));
        return Value.array(items);
      }
      if (!(part instanceof ObjectValue object)) {
        return part;
      }
      Map<String, Value> kept = new HashMap<>();
      object.members().forEach((name, member) -> {
        int bits = variants.bitsOf(nextPart);
        int choice = choices % choiceCount(bits);
        choices /= choiceCount(bits);
        Value copy = apply(member);
        if (choice == 0) {
          kept.put(name, copy);
        } else if (choice == 1 && (bits & Variants.NULL) != 0) {
          kept.put(name, Value.nullValue());
        }
      });
      return Value.object(kept);
    }
  }
}
