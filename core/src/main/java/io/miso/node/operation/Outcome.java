package io.miso.node.operation;

import io.miso.crdt.Crdt;

/** The outcome of an operation. Nothing was applied unless it is {@link Done}. */
public sealed interface Outcome {

  /**
   * Applied, or read.
   *
   * @param state the CRDT after the operation
   */
  record Done(Crdt<?> state) implements Outcome {}

  /**
   * Not applied.
   *
   * @param field the invalid request field, named as in the wire contract, for example
   *     {@code value}; empty if there is none
   * @param message one sentence for the user
   */
  record Refused(Reason reason, String field, String message) implements Outcome {}

  enum Reason {
    /** A field has a value that is never accepted. */
    INVALID,
    /** The name belongs to a CRDT of another type. */
    WRONG_TYPE,
    /** A counter does not fit 64 bits. */
    OUT_OF_RANGE,
    /** This node lacks the rights in a BoundedCounter. */
    RIGHTS,
    /** A configured limit is reached. */
    LIMIT,
    /** Too many operations are waiting for this CRDT; try again. */
    BUSY,
    /** The deadline passed before the operation started. */
    LATE,
    /** The caller lacks the permission. */
    NOT_ALLOWED,
    /** The node is starting or leaving; try again. */
    UNAVAILABLE,
    /** An internal error of the node. */
    INTERNAL,
    /** A {@link Condition} does not hold. */
    CONDITION
  }
}
