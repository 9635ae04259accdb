package io.miso.sdk.binding;

import io.miso.sdk.Element;
import io.miso.sdk.Names;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One operation on one CRDT: the {@code Operation} of the session protocol. What does not fit the type of the CRDT is refused by the
 * node.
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
   * Asks for what is there.
   *
   * @param path into the fields of maps, outermost first; empty reads the CRDT itself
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

  /** Asks how much of a BoundedCounter this node may subtract without others; answered with a count. */
  record ReadRights() implements Op {
    @Override
    public Kind kind() {
      return Kind.READ_RIGHTS;
    }
  }

  /**
   * Adds to a counter of any kind; answered with its value.
   *
   * @param amount not 0; below 0 subtracts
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

  /** Assigns a register of any kind; a MaxRegister and a MinRegister take the value where it changes them. */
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
   * Changes the value in a field of a map; answered as the operation is by that value.
   *
   * @param op neither a read nor a transfer
   */
  record UpdateField(Field field, Op op) implements Op {
    @Override
    public Kind kind() {
      return Kind.UPDATE_FIELD;
    }
  }

  /** Removes what is under a key of a map, of whatever type. */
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

  /** Takes away all that the node has seen of the CRDT; answered with the flag whether there was anything. */
  record Delete() implements Op {
    @Override
    public Kind kind() {
      return Kind.DELETE;
    }
  }

  /**
   * Sets when the CRDT is over; answered with the flag whether there was anything. It stays where both are 0.
   *
   * @param afterMs from when the node applies this
   * @param atMs since the epoch
   */
  record Expire(long afterMs, long atMs) implements Op {
    @Override
    public Kind kind() {
      return Kind.EXPIRE;
    }
  }

  /**
   * A change, and when the CRDT is over from then on; answered as the change is.
   *
   * @param op neither a read, a transfer nor a deletion
   */
  record Lasting(Op op, Expire end) implements Op {
    @Override
    public Kind kind() {
      return Kind.WITH_TTL;
    }
  }

  /** Where a map keeps a value. */
  record Field(Element key, CrdtKind kind) {}

  /** What a read asks for. */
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
     * Everything: the count of a counter, the flag of a flag, the values of a set or register, the entries of a map. Entries are
     * those with content, in the order of keys.
     */
    record Whole() implements What {
      @Override
      public Kind kind() {
        return Kind.WHOLE;
      }
    }

    /** Whether a set holds the element, or a map the key; answered with a flag. */
    record Contains(Element element) implements What {
      @Override
      public Kind kind() {
        return Kind.CONTAINS;
      }
    }

    /** When the CRDT, or a field of a map, is over; answered with a count of milliseconds since the epoch, 0 where it stays. */
    record End() implements What {
      @Override
      public Kind kind() {
        return Kind.EXPIRY;
      }
    }

    /** How many elements a set or keys a map has; answered with a count. */
    record Count() implements What {
      @Override
      public Kind kind() {
        return Kind.COUNT;
      }
    }

    /**
     * The elements of a set or keys of a map in their order, some at a time; answered with {@link OpResult.Range}, or with everything by a node of an
     * earlier release.
     *
     * @param from the first that may come; null for the very first
     * @param until neither this one nor what comes after it; null for all that follow
     * @param prefix only texts that begin so; empty for all there are
     */
    record Range(@Nullable Element from, @Nullable Element until, String prefix) implements What {
      @Override
      public Kind kind() {
        return Kind.RANGE;
      }

      public Range {
        Names.requireWellFormed("prefix", prefix);
      }

      /** What of everything is in this range. */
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
