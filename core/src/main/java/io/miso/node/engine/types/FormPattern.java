package io.miso.node.engine.types;

import io.miso.crdt.ArrayValue;
import io.miso.crdt.ObjectValue;
import io.miso.crdt.Value;
import io.miso.node.operation.Variants;
import java.util.ArrayList;
import java.util.List;
import java.util.PrimitiveIterator;
import org.jspecify.annotations.Nullable;

/** The forms that {@link Variants} allow. There can be too many to list, so a search alternates between this pattern and the sorted elements. */
public interface FormPattern {

  /** Narrows {@link Variants#ANY_OFFSET}, which causes most searches. */
  enum Zones {
    /** Only UTC, so the number of forms is finite. */
    NONE,
    /** UTC with any zone suffix. */
    SUFFIX,
    ANY
  }

  boolean matches(Value stored);

  /** Returns a lower bound of all forms. */
  Value least();

  /** Returns a value that is greater than a stored one, with no form between the two; null if no form is greater. */
  @Nullable
  Value above(Value stored);

  static FormPattern of(Value element, Variants variants, Zones zones) {
    return of(element, variants.bitsWithout(Variants.DROPPED), zones);
  }

  /**
   * Returns ever wider patterns: the forms without further nulls, then also those with dropped nulls, and then also those with nulls in place of defaults.
   */
  static List<FormPattern> widening(Value element, Variants variants, Zones zones) {
    List<FormPattern> patterns = new ArrayList<>();
    patterns.add(of(element, variants.bitsWithout(Variants.NULL), zones));
    if (variants.has(Variants.DROPPED)) {
      patterns.add(of(element, variants.bitsWithout(Variants.NULL | Variants.DROPPED), zones));
    }
    if (variants.has(Variants.NULL)) {
      patterns.add(of(element, variants, zones));
    }
    return patterns;
  }

  private static FormPattern of(Value element, PrimitiveIterator.OfInt bits, Zones zones) {
    return of(element, bits.nextInt(), bits, zones);
  }

  /** Returns the pattern of a part without its {@link Variants#DROPPED} members, and consumes the bits of the parts within it. */
  static FormPattern of(Value part, int bits, PrimitiveIterator.OfInt inner, Zones zones) {
    if (part instanceof ObjectValue object) {
      return ObjectPattern.of(object, inner, zones);
    }
    if (part instanceof ArrayValue array) {
      List<FormPattern> items = new ArrayList<>();
      array.elements().forEach(item -> items.add(of(item, inner.nextInt(), inner, zones)));
      return new Items(items);
    }
    return part instanceof Value.Text text && (bits & Variants.TIME) != 0
        ? TimePattern.of(text, bits, zones)
        : new Exact(part);
  }

  /** A part with one form. */
  record Exact(Value least) implements FormPattern {
    @Override
    public boolean matches(Value stored) {
      return least.equals(stored);
    }

    @Override
    public @Nullable Value above(Value stored) {
      return least.compareTo(stored) > 0 ? least : null;
    }
  }

  /** A member that may also be null, which is the least of all values. */
  record OrNull(FormPattern others) implements FormPattern {
    @Override
    public boolean matches(Value stored) {
      return stored.kind() == Value.Kind.NULL || others.matches(stored);
    }

    @Override
    public Value least() {
      return Value.nullValue();
    }

    @Override
    public @Nullable Value above(Value stored) {
      return others.above(stored);
    }
  }

  /** An array, whose length does not vary. */
  record Items(List<FormPattern> items) implements FormPattern {
    @Override
    public boolean matches(Value stored) {
      return stored instanceof ArrayValue array
          && array.elements().size() == items.size()
          && matchCount(array.elements()) == items.size();
    }

    @Override
    public Value least() {
      return Value.array(items.stream().map(FormPattern::least).toList());
    }

    @Override
    public @Nullable Value above(Value stored) {
      if (!(stored instanceof ArrayValue array)) {
        return new Exact(least()).above(stored);
      }
      List<Value> given = array.elements();
      for (int i = Math.min(matchCount(given), items.size() - 1); i >= 0; i--) {
        Value greater =
            i < given.size() ? items.get(i).above(given.get(i)) : items.get(i).least();
        if (greater != null) {
          List<Value> bound = new ArrayList<>(given.subList(0, i));
          bound.add(greater);
          items.subList(i + 1, items.size()).forEach(item -> bound.add(item.least()));
          return Value.array(bound);
        }
      }
      return null;
    }

    private int matchCount(List<Value> given) {
      int count = 0;
      while (count < Math.min(given.size(), items.size())
          && items.get(count).matches(given.get(count))) {
        count++;
      }
      return count;
    }
  }
}
