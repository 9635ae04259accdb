package io.miso.sdk.binding;

import io.miso.sdk.Element;
import io.miso.sdk.Names;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One operation on one CRDT, corresponding to {@code Operation} in the session protocol. The node
 * refuses an operation that does not match the CRDT's type.
 */
@SuppressWarnings("SameNameButDifferent") // Op and What each have a Kind
public sealed interface Op {

  /** One constant per record, for exhaustive switches. */
  enum Kind {
    READ(Access.READ),
    READ_RIGHTS(Access.READ),
    ADD(Access.WRITE),
    ADD_ELEMENT(Access.WRITE),
    REMOVE_ELEMENT(Access.WRITE),
    ASSIGN(Access.WRITE),
    ENABLE(Access.WRITE),
    UPDATE_FIELD(Access.WRITE),
    REMOVE_KEY(Access.WRITE),
    TRANSFER(Access.WRITE_WITHOUT_TTL),
    DELETE(Access.WRITE_WITHOUT_TTL),
    EXPIRE(Access.WRITE_WITHOUT_TTL),
    WITH_TTL(Access.WRITE_WITHOUT_TTL),
    ADD_NEW_ELEMENT(Access.WRITE),
    ASSIGN_IF_ABSENT(Access.WRITE),
    READ_AND_RENEW(Access.WRITE_WITHOUT_TTL),
    POP(Access.WRITE),
    SET_SCORE(Access.WRITE),
    ADD_SCORE(Access.WRITE),
    PUSH(Access.WRITE),
    APPEND(Access.WRITE),
    SPREAD(Access.WRITE_WITHOUT_TTL),
    PATCH(Access.WRITE),
    REQUIRE(Access.WRITE_WITHOUT_TTL),
    READ_VERSION(Access.READ);

    private enum Access {
      READ,
      WRITE,
      WRITE_WITHOUT_TTL
    }

    private final Access access;

    Kind(Access access) {
      this.access = access;
    }
  }

  Kind kind();

  /** Returns true for a write. A read can safely be repeated. */
  default boolean changes() {
    return kind().access != Kind.Access.READ;
  }

  /** Returns true if the operation can be wrapped in {@link Lasting}. */
  default boolean takesTtl() {
    return kind().access == Kind.Access.WRITE;
  }

  /**
   * Reads a CRDT or a map field.
   *
   * @param path the map fields to descend into, outermost first; empty to read the CRDT itself
   */
  record Read(List<Field> path, What what) implements Op {
    @Override
    public Kind kind() {
      return Kind.READ;
    }

    public Read {
      path = List.copyOf(path);
    }
  }

  /**
   * Reads how much this node may subtract from a BoundedCounter without asking its peers. The
   * result is a count.
   */
  record ReadRights() implements Op {
    @Override
    public Kind kind() {
      return Kind.READ_RIGHTS;
    }
  }

  /**
   * Adds to a counter of any kind. The result is the counter's value.
   *
   * @param amount not 0; a negative amount subtracts
   */
  record Add(long amount) implements Op {
    @Override
    public Kind kind() {
      return Kind.ADD;
    }
  }

  /** Adds to a set of any kind, or to a HyperLogLog. A set prefers a form that it has among the {@link Forms#variants}. */
  record AddElement(Element element, Forms.Variants variants) implements Op {
    public AddElement(Element element) {
      this(element, Forms.Variants.NONE);
    }

    @Override
    public Kind kind() {
      return Kind.ADD_ELEMENT;
    }
  }

  /** Removes from an ORSet or RWSet; or from a sorted set, whose result is a flag. */
  record RemoveElement(Element element) implements Op {
    @Override
    public Kind kind() {
      return Kind.REMOVE_ELEMENT;
    }
  }

  /**
   * Assigns a register of any kind. A MaxRegister accepts only a greater value, and a MinRegister
   * only a smaller one.
   */
  record Assign(Element value) implements Op {
    @Override
    public Kind kind() {
      return Kind.ASSIGN;
    }
  }

  /** Enables or disables a flag of either kind. */
  record Enable(boolean enabled) implements Op {
    @Override
    public Kind kind() {
      return Kind.ENABLE;
    }
  }

  /**
   * Updates the value of a map field. The result is that of the nested operation.
   *
   * @param op any operation except a read or a transfer
   */
  record UpdateField(Field field, Op op) implements Op {
    @Override
    public Kind kind() {
      return Kind.UPDATE_FIELD;
    }
  }

  /** Removes the values of all types under a map key. */
  record RemoveKey(Element key) implements Op {
    @Override
    public Kind kind() {
      return Kind.REMOVE_KEY;
    }
  }

  /**
   * Gives rights of this node in a BoundedCounter to another node.
   *
   * @param toNodeId a node's id of 32 hex digits, or its name
   * @param amount above 0
   */
  record Transfer(String toNodeId, long amount) implements Op {
    @Override
    public Kind kind() {
      return Kind.TRANSFER;
    }

    /** Returns true if the text is a node's id and not its name. */
    public static boolean isNodeId(String node) {
      return node.matches("[0-9a-fA-F]{32}");
    }
  }

  /**
   * Removes all content of the CRDT that the node has seen. The result is a flag: whether the CRDT
   * had content.
   */
  record Delete() implements Op {
    @Override
    public Kind kind() {
      return Kind.DELETE;
    }
  }

  /**
   * Sets the CRDT's expiry time, or removes it if both components are 0. The result is a flag:
   * whether the CRDT had content.
   *
   * @param afterMs the TTL, counted from when the node applies this operation
   * @param atMs the expiry time, in milliseconds since the epoch
   */
  record Expire(long afterMs, long atMs) implements Op {
    @Override
    public Kind kind() {
      return Kind.EXPIRE;
    }
  }

  /**
   * Applies a write and sets the expiry time. The result is that of the write.
   *
   * @param op any operation except a read, a transfer or a deletion
   */
  record Lasting(Op op, Expire end) implements Op {
    @Override
    public Kind kind() {
      return Kind.WITH_TTL;
    }
  }

  /** Adds to a set. The result is a flag: whether the element was new. */
  record AddNewElement(Element element, Forms.Variants variants) implements Op {
    public AddNewElement(Element element) {
      this(element, Forms.Variants.NONE);
    }

    @Override
    public Kind kind() {
      return Kind.ADD_NEW_ELEMENT;
    }
  }

  /** Assigns a register that has no value. The result is a flag: whether it was assigned. */
  record AssignIfAbsent(Element value) implements Op {
    @Override
    public Kind kind() {
      return Kind.ASSIGN_IF_ABSENT;
    }
  }

  /** Reads a CRDT or a map field, and sets its expiry time. The result is that of the read. */
  record ReadAndRenew(Read read, Expire end) implements Op {
    @Override
    public Kind kind() {
      return Kind.READ_AND_RENEW;
    }
  }

  /**
   * Removes the first or last element. The result has it as a value, or as an item of a sorted set.
   */
  record Pop(boolean last) implements Op {
    @Override
    public Kind kind() {
      return Kind.POP;
    }
  }

  /** Sets a member's score. The result is a flag: whether the member was new. */
  record SetScore(Element member, double score) implements Op {
    @Override
    public Kind kind() {
      return Kind.SET_SCORE;
    }
  }

  /** Adds to a member's score. The result has the new score as its value. */
  record AddScore(Element member, double amount) implements Op {
    @Override
    public Kind kind() {
      return Kind.ADD_SCORE;
    }
  }

  /** Adds to a list. The result is the new length. */
  record Push(Element element, boolean front) implements Op {
    @Override
    public Kind kind() {
      return Kind.PUSH;
    }
  }

  /**
   * Adds to a log. The result has the entry's id as its value.
   *
   * @param maxLength the number of entries to keep; 0 for all
   */
  record Append(Element element, int maxLength) implements Op {
    @Override
    public Kind kind() {
      return Kind.APPEND;
    }
  }

  /** Spreads the rights in a BoundedCounter. Unless it stops, the result is this node's rights. */
  record Spread(Mode mode) implements Op {
    @Override
    public Kind kind() {
      return Kind.SPREAD;
    }

    /** The constants have the names of the session protocol's. */
    public enum Mode {
      ONCE,
      CONTINUOUSLY,
      STOP
    }
  }

  /** Refuses its batch unless a condition holds. Allowed only in a batch. */
  record Require(Condition condition) implements Op {
    @Override
    public Kind kind() {
      return Kind.REQUIRE;
    }
  }

  /** Reads the CRDT's version, as the text of one value. Allowed only in a batch. */
  record ReadVersion() implements Op {
    @Override
    public Kind kind() {
      return Kind.READ_VERSION;
    }
  }

  /** Edits a document with a patch in the form of the session protocol. The result of a final increment is the new number. */
  record Patch(Element operations) implements Op {
    @Override
    public Kind kind() {
      return Kind.PATCH;
    }
  }

  /** Identifies a value in a map by key and type. */
  record Field(Element key, CrdtKind kind) {}

  /** The kind of query that a read makes. */
  sealed interface What {
    /** One constant per record, for exhaustive switches. */
    enum Kind {
      WHOLE,
      CONTAINS,
      EXPIRY,
      COUNT,
      RANGE,
      SLICE,
      MEMBER,
      AT
    }

    Kind kind();

    /**
     * Reads the whole value: a counter's count, a flag's state, the values of a set or register, or
     * the entries of a map. Only entries with content are returned, in key order.
     */
    record Whole() implements What {
      @Override
      public Kind kind() {
        return Kind.WHOLE;
      }
    }

    /** Tests whether a set contains the element, or a map the key. The result is a flag, or the stored forms if the node searched {@link Forms#variants}. */
    record Contains(Element element, Forms.Variants variants) implements What {
      public Contains(Element element) {
        this(element, Forms.Variants.NONE);
      }

      @Override
      public Kind kind() {
        return Kind.CONTAINS;
      }
    }

    /**
     * Reads the expiry time of a CRDT or map field. The result is a count of milliseconds since the
     * epoch, or 0 if there is no expiry time.
     */
    record End() implements What {
      @Override
      public Kind kind() {
        return Kind.EXPIRY;
      }
    }

    /** Reads the part of a document at a JSON pointer. The result has no value if the part is missing or null. */
    record At(String path) implements What {
      @Override
      public Kind kind() {
        return Kind.AT;
      }
    }

    /** Counts the elements of a collection or the keys of a map. */
    record Count() implements What {
      @Override
      public Kind kind() {
        return Kind.COUNT;
      }
    }

    /**
     * Reads one page of a sorted set, list or log. The result is {@link OpResult.Items}.
     *
     * @param limit the maximum number of items; 0 for no limit
     * @param minScore the inclusive lower bound in a sorted set, or null for none
     * @param maxScore the inclusive upper bound in a sorted set, or null for none
     * @param after the position in a sorted set or log after which the page starts, or null for none
     */
    record Slice(
        boolean reverse,
        int offset,
        int limit,
        @Nullable Double minScore,
        @Nullable Double maxScore,
        @Nullable Position after)
        implements What {
      @Override
      public Kind kind() {
        return Kind.SLICE;
      }
    }

    /** A position in a sorted set, by member and score, or in a log, by id. */
    record Position(@Nullable Element member, double score, String id) {}

    /**
     * Reads a member of a sorted set. The result is {@link OpResult.Items} with at most one item.
     *
     * @param reverse true to count the rank from the highest score
     */
    record Member(Element member, boolean reverse) implements What {
      @Override
      public Kind kind() {
        return Kind.MEMBER;
      }
    }

    /**
     * Reads one page of a set's elements or a map's keys, in order. The result is an
     * {@link OpResult.Range}; a node of an earlier release returns the whole value instead.
     *
     * @param from the inclusive lower bound, or null for none
     * @param until the exclusive upper bound, or null for none
     * @param prefix matches only strings with this prefix; empty matches all elements
     * @param limit the maximum number of elements; 0 for no limit
     * @param displacedTimes true if the node may skip the elements without a {@linkplain TimeField#isDisplacedIn displaced time}
     */
    record Range(
        @Nullable Element from,
        @Nullable Element until,
        String prefix,
        boolean reverse,
        int limit,
        boolean displacedTimes)
        implements What {
      @Override
      public Kind kind() {
        return Kind.RANGE;
      }

      public Range {
        Names.requireWellFormed("prefix", prefix);
      }

      /** Creates a range that skips no element. */
      public Range(
          @Nullable Element from,
          @Nullable Element until,
          String prefix,
          boolean reverse,
          int limit) {
        this(from, until, prefix, reverse, limit, false);
      }

      /** Creates an ascending range without a limit. */
      public Range(@Nullable Element from, @Nullable Element until, String prefix) {
        this(from, until, prefix, false, 0);
      }

      /** Selects this range from the whole value of a set or map. */
      public OpResult.Range of(OpResult everything) {
        Stream<Element> all = everything instanceof OpResult.Entries map
            ? map.entries().stream().map(entry -> entry.field().key()).distinct()
            : everything.values().stream();
        return new OpResult.Range(all.filter(this::contains).toList(), null, true);
      }

      private boolean contains(Element element) {
        return (from == null || ElementOrder.INSTANCE.compare(element, from) >= 0)
            && (until == null || ElementOrder.INSTANCE.compare(element, until) < 0)
            && (prefix.isEmpty()
                || (element instanceof Element.Text text && text.value().startsWith(prefix)));
      }
    }
  }
}
