package io.miso.node.operation;

import io.miso.crdt.Field;
import io.miso.crdt.JsonPointer;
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
  public sealed interface What permits OfAnyType, OfCollection, OfOrdered, OfDocument {}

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

  /** Reads whether the element or key is present. With variants, a set, sorted set or map returns the stored forms instead, the given one first. */
  public record Contains(Value value, Variants variants) implements OfCollection {
    public Contains(Value value) {
      this(value, Variants.NONE);
    }

    @Override
    public Kind kind() {
      return Kind.CONTAINS;
    }
  }

  /** Reads the number of elements or keys, or the estimate of a HyperLogLog. */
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
   * @param reverse true for descending order; the next page then has {@link OperationResult.Range#next} as {@code until}
   * @param limit the maximum number of elements in the page; 0 for no limit
   * @param displacedTimes true if the page may skip the elements whose times all sort by time
   */
  public record Range(
      @Nullable Value from,
      @Nullable Value until,
      String prefix,
      long weight,
      boolean reverse,
      int limit,
      boolean displacedTimes)
      implements OfCollection {

    /** Selects all elements of a range. */
    public Range(
        @Nullable Value from,
        @Nullable Value until,
        String prefix,
        long weight,
        boolean reverse,
        int limit) {
      this(from, until, prefix, weight, reverse, limit, false);
    }

    /** Selects an ascending range without a limit. */
    public Range(@Nullable Value from, @Nullable Value until, String prefix, long weight) {
      this(from, until, prefix, weight, false, 0);
    }

    @Override
    public Kind kind() {
      return Kind.RANGE;
    }
  }

  /** A read of a document. */
  public sealed interface OfDocument extends What {
    /** One constant per record of the family. */
    enum Kind {
      AT
    }

    Kind kind();
  }

  /** Reads a part of a document. It returns {@link OperationResult.Values}, which are empty if the part is missing or null. */
  public record At(JsonPointer path) implements OfDocument {
    @Override
    public Kind kind() {
      return Kind.AT;
    }
  }

  /** A read of a sorted set, list or log. It returns {@link OperationResult.Items}. */
  public sealed interface OfOrdered extends What {
    /** One constant per record of the family. */
    enum Kind {
      SLICE,
      MEMBER
    }

    Kind kind();
  }

  /**
   * Reads one page of consecutive elements of a sorted set (by score), a list, or a log (oldest first).
   *
   * @param reverse true to start at the end
   * @param offset the number of selected elements to skip
   * @param limit the maximum number of elements; 0 for no limit
   * @param minScore the inclusive lower bound for a sorted set, or negative infinity
   * @param maxScore the inclusive upper bound for a sorted set, or positive infinity
   * @param after continues after this item, in the direction of the slice. A sorted set uses its element and score, and a log its id. A list
   *     ignores it.
   */
  public record Slice(
      boolean reverse,
      int offset,
      int limit,
      double minScore,
      double maxScore,
      OperationResult.@Nullable Item after)
      implements OfOrdered {

    /** Selects elements by position only. */
    public Slice(boolean reverse, int offset, int limit) {
      this(reverse, offset, limit, Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY, null);
    }

    @Override
    public Kind kind() {
      return Kind.SLICE;
    }
  }

  /**
   * Reads the score and rank of a member of a sorted set. The result has no item if the member is absent.
   *
   * @param reverse true to count the rank from the highest score
   */
  public record Member(Value member, boolean reverse) implements OfOrdered {
    @Override
    public Kind kind() {
      return Kind.MEMBER;
    }
  }
}
