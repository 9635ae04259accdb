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
    WITH_TTL(Access.WRITE_WITHOUT_TTL);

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

  /** Adds to a set of any kind. */
  record AddElement(Element element) implements Op {
    @Override
    public Kind kind() {
      return Kind.ADD_ELEMENT;
    }
  }

  /** Removes from an ORSet or RWSet. */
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
   * @param toNodeId 32 hex digits
   * @param amount above 0
   */
  record Transfer(String toNodeId, long amount) implements Op {
    @Override
    public Kind kind() {
      return Kind.TRANSFER;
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
      RANGE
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

    /** Tests whether a set contains the element, or a map the key. The result is a flag. */
    record Contains(Element element) implements What {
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

    /** Counts the elements of a set or the keys of a map. */
    record Count() implements What {
      @Override
      public Kind kind() {
        return Kind.COUNT;
      }
    }

    /**
     * Reads one page of a set's elements or a map's keys, in order. The result is an
     * {@link OpResult.Range}; a node of an earlier release returns the whole value instead.
     *
     * @param from the inclusive lower bound, or null for none
     * @param until the exclusive upper bound, or null for none
     * @param prefix matches only strings with this prefix; empty matches all elements
     */
    record Range(@Nullable Element from, @Nullable Element until, String prefix) implements What {
      @Override
      public Kind kind() {
        return Kind.RANGE;
      }

      public Range {
        Names.requireWellFormed("prefix", prefix);
      }

      /** Selects this range from the whole value of a set or map. */
      public OpResult.Range of(OpResult everything) {
        Stream<Element> all = everything instanceof OpResult.Entries map
            ? map.entries().stream().map(entry -> entry.field().key()).distinct()
            : everything.values().stream();
        return new OpResult.Range(all.filter(this::contains).toList(), null);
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
