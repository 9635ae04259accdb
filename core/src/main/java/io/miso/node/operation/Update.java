package io.miso.node.operation;

import io.miso.crdt.Deadlines;
import io.miso.crdt.DocumentPatch;
import io.miso.crdt.Field;
import io.miso.crdt.LogId;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.identity.NodeId;
import java.util.List;
import java.util.OptionalLong;

/**
 * A write to one CRDT. The type of the CRDT, {@link CrdtKey#type()}, decides whether the update is accepted.
 *
 * <p>Every update belongs to one family, whose {@code kind()} allows an exhaustive {@code switch}. Later releases add families and kinds.
 */
@SuppressWarnings("SameNameButDifferent") // each family has its own Kind
public sealed interface Update
    permits Update.OfCounter,
        Update.OfRights,
        Update.OfSet,
        Update.OfRegister,
        Update.OfFlag,
        Update.OfMap,
        Update.OfScores,
        Update.OfList,
        Update.OfLog,
        Update.OfSketch,
        Update.OfDocument,
        Update.OfOrdered,
        Update.OfAnyType {

  /** An update of a counter. */
  sealed interface OfCounter extends Update {
    /** One constant per record of the family. */
    enum Kind {
      ADD,
      SUBTRACT
    }

    Kind kind();
  }

  /**
   * Adds to a GCounter, PNCounter or BoundedCounter.
   *
   * @param amount above 0
   */
  record CounterAdd(long amount) implements OfCounter {
    @Override
    public Kind kind() {
      return Kind.ADD;
    }
  }

  /**
   * Subtracts from a PNCounter, or from a BoundedCounter if this node has enough rights.
   *
   * @param amount above 0
   */
  record CounterSubtract(long amount) implements OfCounter {
    @Override
    public Kind kind() {
      return Kind.SUBTRACT;
    }
  }

  /** An update of the rights in a BoundedCounter. */
  sealed interface OfRights extends Update {
    /** One constant per record of the family. */
    enum Kind {
      TRANSFER,
      GIFT,
      SPREAD,
      TRANSFER_BY_NAME
    }

    Kind kind();

    /** Returns a transfer to a node, given by its id in 32 hex digits or else by its name. */
    static OfRights transfer(String node, long amount) {
      return node.matches("[0-9a-fA-F]{32}")
          ? new RightsTransfer(
              new NodeId(
                  Long.parseUnsignedLong(node, 0, 16, 16),
                  Long.parseUnsignedLong(node, 16, 32, 16)),
              amount)
          : new RightsTransferByName(node, amount);
    }
  }

  /**
   * Transfers rights of this node to another node, which must be reachable unless it has written to the counter or received rights.
   *
   * @param amount above 0
   */
  record RightsTransfer(NodeId to, long amount) implements OfRights {
    @Override
    public Kind kind() {
      return Kind.TRANSFER;
    }
  }

  /** Like {@link RightsTransfer}, to the peer with this name. */
  record RightsTransferByName(String to, long amount) implements OfRights {
    @Override
    public Kind kind() {
      return Kind.TRANSFER_BY_NAME;
    }
  }

  /**
   * Gives rights of this node to a replica that requested them. Gives nothing if the counter has left that epoch.
   *
   * @param era the epoch of the request
   * @param total the total that the replica should have received in the epoch; it gets half of this node's rights if that is more
   * @param keep if present, the replica gets no more than the total, and this node keeps at least this many rights
   */
  record RightsGift(ReplicaId to, long era, long total, OptionalLong keep) implements OfRights {
    public RightsGift(ReplicaId to, long era, long total) {
      this(to, era, total, OptionalLong.empty());
    }

    @Override
    public Kind kind() {
      return Kind.GIFT;
    }
  }

  /** Divides the rights evenly among the nodes that run the function. Returns this node's rights afterwards, or nothing for {@link Mode#STOP}. */
  record Spread(Mode mode) implements OfRights {
    /** When the rights are divided. */
    public enum Mode {
      /** Now. */
      ONCE,
      /** Now, and again as rights are added and used. */
      CONTINUOUSLY,
      /** Ends {@link #CONTINUOUSLY}, and moves no rights. */
      STOP
    }

    @Override
    public Kind kind() {
      return Kind.SPREAD;
    }
  }

  /** An update of a set. */
  sealed interface OfSet extends Update {
    /** One constant per record of the family. */
    enum Kind {
      ADD,
      ADD_NEW,
      REMOVE
    }

    Kind kind();
  }

  /**
   * Adds to a GSet, ORSet, RWSet or HyperLogLog.
   *
   * @param oneKind whether to refuse the element if the set holds elements of another kind
   * @param variants if a set has the element in one of these, that form is added instead
   */
  record SetAdd(Value element, boolean oneKind, Variants variants) implements OfSet {
    public SetAdd(Value element) {
      this(element, false);
    }

    public SetAdd(Value element, boolean oneKind) {
      this(element, oneKind, Variants.NONE);
    }

    /** Returns an addition for a legacy client, whose responses can carry only one kind of element. */
    public static SetAdd ofOneKind(Value element) {
      return new SetAdd(element, true);
    }

    @Override
    public Kind kind() {
      return Kind.ADD;
    }
  }

  /** Adds to a GSet, ORSet or RWSet. Returns true if this node did not have the element. */
  record SetAddNew(Value element, Variants variants) implements OfSet {
    public SetAddNew(Value element) {
      this(element, Variants.NONE);
    }

    @Override
    public Kind kind() {
      return Kind.ADD_NEW;
    }
  }

  /**
   * Removes an element. An ORSet removes the additions that this node has seen, an RWSet also concurrent ones. A sorted set returns true if it had
   * the member.
   */
  record SetRemove(Value element) implements OfSet {
    @Override
    public Kind kind() {
      return Kind.REMOVE;
    }
  }

  /** An update of a register. */
  sealed interface OfRegister extends Update {
    /** One constant per record of the family. */
    enum Kind {
      ASSIGN,
      ASSIGN_IF_ABSENT
    }

    Kind kind();
  }

  /** Assigns a register. A MaxRegister takes the value only if it is greater, a MinRegister only if it is less. */
  record RegisterAssign(Value value) implements OfRegister {
    @Override
    public Kind kind() {
      return Kind.ASSIGN;
    }
  }

  /** Assigns a register that has no value on this node. Returns true if it did. */
  record RegisterAssignIfAbsent(Value value) implements OfRegister {
    @Override
    public Kind kind() {
      return Kind.ASSIGN_IF_ABSENT;
    }
  }

  /** An update of a flag. */
  sealed interface OfFlag extends Update {
    /** One constant per record of the family. */
    enum Kind {
      ASSIGN
    }

    Kind kind();
  }

  /** Enables or disables an EWFlag or DWFlag. */
  record FlagAssign(boolean value) implements OfFlag {
    @Override
    public Kind kind() {
      return Kind.ASSIGN;
    }
  }

  /** An update of an ORMap. */
  sealed interface OfMap extends Update {
    /** One constant per record of the family. */
    enum Kind {
      UPDATE,
      REMOVE,
      CLEAR
    }

    Kind kind();
  }

  /**
   * Updates the value in a field.
   *
   * @param update an update that the field's type accepts
   */
  record MapUpdate(Field field, Update update) implements OfMap {
    @Override
    public Kind kind() {
      return Kind.UPDATE;
    }
  }

  /** Removes the writes that this node has seen under a key, in fields of all types. */
  record MapRemove(Value key) implements OfMap {
    @Override
    public Kind kind() {
      return Kind.REMOVE;
    }
  }

  /** Removes the writes that this node has seen under all keys. */
  record MapClear() implements OfMap {
    @Override
    public Kind kind() {
      return Kind.CLEAR;
    }
  }

  /** An update of a score in a sorted set. A member is text or bytes. */
  sealed interface OfScores extends Update {
    /** One constant per record of the family. */
    enum Kind {
      SET,
      ADD
    }

    Kind kind();
  }

  /** Adds a member, or replaces its score. Returns true if the member is new. */
  record SetScore(Value member, double score) implements OfScores {
    @Override
    public Kind kind() {
      return Kind.SET;
    }
  }

  /** Adds to the score of a member, which counts as 0 if it is absent. Returns the new score as a {@link StepResult.Element}. */
  record AddScore(Value member, double amount) implements OfScores {
    @Override
    public Kind kind() {
      return Kind.ADD;
    }
  }

  /** An update of a list. */
  sealed interface OfList extends Update {
    /** One constant per record of the family. */
    enum Kind {
      PUSH
    }

    Kind kind();
  }

  /** Adds an element at the front or the back of a list. Returns the new length. */
  record Push(Value element, boolean front) implements OfList {
    @Override
    public Kind kind() {
      return Kind.PUSH;
    }
  }

  /** An update of a log. */
  sealed interface OfLog extends Update {
    /** One constant per record of the family. */
    enum Kind {
      APPEND,
      APPEND_COPIES
    }

    Kind kind();
  }

  /**
   * Adds an entry to a log. Returns its id as text in a {@link StepResult.Element}.
   *
   * @param maxLength if above 0, the oldest entries beyond this number are removed
   */
  record Append(Value element, int maxLength) implements OfLog {
    @Override
    public Kind kind() {
      return Kind.APPEND;
    }
  }

  /** Adds entries of another log under their own ids. It skips those whose id is not above the log's last one before the update, and so is idempotent. */
  record AppendCopies(List<Entry> entries) implements OfLog {
    /** An element with its id. */
    public record Entry(LogId id, Value element) {}

    @Override
    public Kind kind() {
      return Kind.APPEND_COPIES;
    }
  }

  /** An update of the registers of a HyperLogLog. */
  sealed interface OfSketch extends Update {
    /** One constant per record of the family. */
    enum Kind {
      MERGE
    }

    Kind kind();
  }

  /**
   * Raises each register of a HyperLogLog to at least the given value.
   *
   * @param registers one byte per register
   */
  record MergeRegisters(Value registers) implements OfSketch {
    @Override
    public Kind kind() {
      return Kind.MERGE;
    }
  }

  /** An update of a document. */
  sealed interface OfDocument extends Update {
    /** One constant per record of the family. */
    enum Kind {
      PATCH
    }

    Kind kind();
  }

  /** Applies all edits of a patch, or none. If the last is an increment, returns the new number as a {@link StepResult.Element}. */
  record Patch(DocumentPatch patch) implements OfDocument {
    /** The {@link Outcome.Refused#field} of a patch that is valid, but does not fit the document. */
    public static final String CONFLICT = "path";

    @Override
    public Kind kind() {
      return Kind.PATCH;
    }
  }

  /** An update of a collection that has a first and a last element. */
  sealed interface OfOrdered extends Update {
    /** One constant per record of the family. */
    enum Kind {
      POP
    }

    Kind kind();
  }

  /**
   * Removes the first or the last element of a list, sorted set, ORSet or RWSet. Returns it as a {@link StepResult.Element}, or as a
   * {@link StepResult.Member} of a sorted set.
   */
  record Pop(boolean last) implements OfOrdered {
    @Override
    public Kind kind() {
      return Kind.POP;
    }
  }

  /** An update that means the same for every type. */
  sealed interface OfAnyType extends Update {
    /** One constant per record of the family. */
    enum Kind {
      EXPIRE,
      WITH_TTL,
      DELETE
    }

    Kind kind();
  }

  /**
   * Sets the expiry time of a CRDT or map field that has content. From that time on it reads as if it had never been written, and the next write starts afresh. A BoundedCounter cannot expire.
   *
   * @param ms milliseconds since the epoch, or {@link Deadlines#NEVER} to remove the expiry time
   * @param isFromNow whether {@code ms} is a TTL instead
   */
  record Expire(long ms, boolean isFromNow) implements OfAnyType {
    /** Returns the expiry time in milliseconds since the epoch. */
    public long atMs(long nowMs) {
      return isFromNow && ms < Deadlines.NEVER - nowMs ? nowMs + ms : ms;
    }

    @Override
    public Kind kind() {
      return Kind.EXPIRE;
    }
  }

  /** Applies an update and sets the expiry time atomically: no node has one without the other. */
  record Lasting(Update update, Expire end) implements OfAnyType {
    @Override
    public Kind kind() {
      return Kind.WITH_TTL;
    }
  }

  /** Deletes the writes that this node has seen. Deleting a BoundedCounter also wins over concurrent writes. */
  record Delete() implements OfAnyType {
    @Override
    public Kind kind() {
      return Kind.DELETE;
    }
  }
}
