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

  private static final int MAX_COMBINED = 5;

  OperationResult answer(Question.Contains question) {
    return question.variants().isEmpty()
        ? new StepResult.Flag(contains.test(question.value()))
        : new OperationResult.Values(forms(question.value(), question.variants()));
  }

  /** Returns the stored forms, the given one first. */
  List<Value> forms(Value element, Variants variants) {
    String varying = variants.digits().replace("0", "");
    if (varying.length() > MAX_COMBINED || !varying.replace("1", "").isEmpty()) {
      return sorted.get().forms(element, variants);
    }
    List<Value> found = new ArrayList<>();
    for (int subset = 0; subset < 1 << varying.length(); subset++) {
      Value form = new Omission(variants.digits(), subset).apply(element);
      if (contains.test(form) && !found.contains(form)) {
        found.add(form);
      }
    }
    return found;
  }

  /** Copies an element without a subset of its optional members. */
  private static final class Omission {
    private final String digits;
    private int nextPart;

    /** One bit per remaining optional member. */
    private int subset;

    Omission(String digits, int subset) {
      this.digits = digits;
      this.subset = subset;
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
        boolean isOmitted = digits.charAt(nextPart) != '0' && takeBit();
        Value copy = apply(member);
        if (!isOmitted) {
          kept.put(name, copy);
        }
      });
      return Value.object(kept);
    }

    private boolean takeBit() {
      boolean isSet = (subset & 1) != 0;
      subset >>= 1;
      return isSet;
    }
  }
}
