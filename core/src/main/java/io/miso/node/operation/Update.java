package io.miso.node.operation;

import io.miso.crdt.Deadlines;
import io.miso.crdt.Field;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.identity.NodeId;

/** A local change of one CRDT. Which types accept which update is fixed by {@link CrdtKey#type()}. */
public sealed interface Update {

  /**
   * Adds to a GCounter, PNCounter or BoundedCounter.
   *
   * @param amount above 0
   */
  record CounterAdd(long amount) implements Update {}

  /**
   * Subtracts from a PNCounter, or from a BoundedCounter as far as the rights of this node reach.
   *
   * @param amount above 0
   */
  record CounterSubtract(long amount) implements Update {}

  /**
   * Gives rights of this node in a BoundedCounter to another one, which must have written to the counter.
   *
   * @param amount above 0
   */
  record RightsTransfer(NodeId to, long amount) implements Update {}

  /**
   * Gives rights of this node in a BoundedCounter to a copy on another one, which asked for them. Gives nothing where that era is over.
   *
   * @param total how much is to be given to it in that era altogether; or half of what is there, where that is more
   */
  record RightsGift(ReplicaId to, long era, long total) implements Update {}

  /**
   * Adds to a GSet, ORSet or RWSet.
   *
   * @param oneKind whether a set that holds elements of another kind refuses it
   */
  record SetAdd(Value element, boolean oneKind) implements Update {

    public SetAdd(Value element) {
      this(element, false);
    }

    /** For callers that are answered with all elements in a form that carries one kind. */
    public static SetAdd ofOneKind(Value element) {
      return new SetAdd(element, true);
    }
  }

  /** Removes an element: from an ORSet what this node has seen of it, from an RWSet concurrent adds as well. */
  record SetRemove(Value element) implements Update {}

  /** Assigns an MVRegister or LWWRegister; a MaxRegister or MinRegister takes the value where it is above, or below, what it shows. */
  record RegisterAssign(Value value) implements Update {}

  /** Enables or disables an EWFlag or DWFlag. */
  record FlagAssign(boolean value) implements Update {}

  /**
   * Changes the value in a field of an ORMap.
   *
   * @param update of that value; one of its type
   */
  record MapUpdate(Field field, Update update) implements Update {}

  /** Removes from an ORMap what this node has seen under a key, of whatever type. */
  record MapRemove(Value key) implements Update {}

  /** Removes from an ORMap what this node has seen of all keys. */
  record MapClear() implements Update {}

  /**
   * Sets when the CRDT, or a field of an ORMap, is over, where it has content: from then on it is as though nobody had written it. Whoever writes afterwards begins anew. Not of a
   * BoundedCounter.
   *
   * @param ms since the epoch; {@link Deadlines#NEVER} where it is to stay
   * @param isFromNow whether it counts from now on instead
   */
  record Expire(long ms, boolean isFromNow) implements Update {

    /** Since the epoch. */
    public long atMs(long nowMs) {
      return isFromNow && ms < Deadlines.NEVER - nowMs ? nowMs + ms : ms;
    }
  }

  /** Changes a CRDT, and at once sets when it is over: nobody ever has the one without the other. */
  record Lasting(Update update, Expire end) implements Update {}

  /** Observed-remove deletion, any type; on a BoundedCounter it wins over what is concurrent. */
  record Delete() implements Update {}
}
