package io.miso.node.operation;

import io.miso.crdt.Field;
import io.miso.crdt.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A read of one CRDT.
 *
 * @param path the map fields that lead to the value, outermost first; empty for the CRDT itself
 */
@SuppressWarnings("SameNameButDifferent") // each family has its own Kind
public record Question(List<Field> path, What what) {

  /** Reads the whole CRDT. */
  public static final Question WHOLE = new Question(List.of(), new Whole());

  public Question {
    path = List.copyOf(path);
  }

  /** The part to read. Like an {@link Update}, it belongs to one family. */
  public sealed interface What permits OfAnyType, OfCollection {}

  /** A read that means the same for every type. */
  public sealed interface OfAnyType extends What {
    /** One constant per record of the family. */
    enum Kind {
      WHOLE,
      EXPIRY
    }

    Kind kind();
  }

  /** Reads the whole value. */
  public record Whole() implements OfAnyType {
    @Override
    public Kind kind() {
      return Kind.WHOLE;
    }
  }

  /** Reads the expiry time in milliseconds since the epoch; 0 if there is none, or no content. */
  public record End() implements OfAnyType {
    @Override
    public Kind kind() {
      return Kind.EXPIRY;
    }
  }

  /** A read of the elements of a set or the keys of a map. */
  public sealed interface OfCollection extends What {
    /** One constant per record of the family. */
    enum Kind {
      CONTAINS,
      COUNT,
      RANGE
    }

    Kind kind();
  }

  /** Reads whether the element or key is present. */
  public record Contains(Value value) implements OfCollection {
    @Override
    public Kind kind() {
      return Kind.CONTAINS;
    }
  }

  /** Reads the number of elements or keys. */
  public record Count() implements OfCollection {
    @Override
    public Kind kind() {
      return Kind.COUNT;
    }
  }

  /**
   * Reads one page of elements or keys, in canonical order.
   *
   * @param from the inclusive lower bound, or null
   * @param until the exclusive upper bound, or null
   * @param prefix if not empty, selects only strings with this prefix
   * @param weight the page's maximum size in bytes, unless a single element is larger
   */
  public record Range(@Nullable Value from, @Nullable Value until, String prefix, long weight)
      implements OfCollection {
    @Override
    public Kind kind() {
      return Kind.RANGE;
    }
  }
}
