/**
 * The base class of the SDK's errors. The subclass says what happened; `name` identifies it if `instanceof` is not usable. The
 * operation was not applied, unless the error is {@link Unconfirmed} or `applied` is true.
 *
 * Using a closed `Miso` is a programming error, and throws a plain `Error`.
 */
export abstract class MisoError extends Error {
  abstract override readonly name: ErrorName;
  /** True if the write was applied, and only its result could not be returned. */
  readonly applied: boolean = false;
}

export type ErrorName =
  | "ConditionFailed"
  | "InvalidRequest"
  | "WrongType"
  | "InsufficientRights"
  | "LimitExceeded"
  | "NotAllowed"
  | "OutOfRange"
  | "Unavailable"
  | "Unconfirmed";

/** An argument or option is invalid, such as an empty name or an amount of 0. Fix the program; a retry will fail again. */
export class InvalidRequest extends MisoError {
  override readonly name = "InvalidRequest";

  constructor(
    /** The invalid parameter, option or variable, such as `value` or `MISO_FUNCTION_NAME`. Empty if the node named none. */
    readonly field: string,
    message: string,
  ) {
    super(message);
  }
}

/**
 * The name belongs to a CRDT of another type, or the stored elements have another type than requested. Use the type that the
 * message names, choose another name, or delete the CRDT first.
 */
export class WrongType extends MisoError {
  override readonly name = "WrongType";
  /** The stored value that a pop removed, if it could neither be decoded nor put back. */
  declare readonly removed?: unknown;
}

/** The conditions of a batch. */
export type ConditionKind = "absent" | "equal" | "unchanged" | "once" | "held";

/** A condition of a batch does not hold. Nothing was applied. Read again, and decide anew. */
export class ConditionFailed extends MisoError {
  override readonly name = "ConditionFailed";

  constructor(
    /** The kind of the first condition that failed. */
    readonly condition: ConditionKind,
    /** The name of the condition's CRDT or lock, or the id that was passed to `once`. */
    readonly subject: string,
    message: string,
  ) {
    super(message);
  }
}

/**
 * This node and the nodes that it can reach have too few rights for this subtraction from a `BoundedCounter`. The operation was
 * not applied. Subtract less, or retry when the other nodes are reachable.
 */
export class InsufficientRights extends MisoError {
  override readonly name = "InsufficientRights";
}

/**
 * The client has no token, or its token does not permit the operation. The operation was not applied. Set `MISO_TOKEN_FILE` to
 * the function's token file, or ask the operator for a token with more permissions.
 */
export class NotAllowed extends MisoError {
  override readonly name = "NotAllowed";
}

/** The operation exceeds a limit of the node, which the message names. Store less, or ask the operator to raise the limit. */
export class LimitExceeded extends MisoError {
  override readonly name = "LimitExceeded";

  constructor(
    message: string,
    override readonly applied: boolean = false,
  ) {
    super(message);
  }
}

/**
 * A result does not fit in 64 bits, or does not fit in a `number` and no `bigint` was requested. The stored value is intact. If
 * `applied` is true, the addition was applied and must not be retried.
 */
export class OutOfRange extends MisoError {
  override readonly name = "OutOfRange";

  constructor(
    message: string,
    override readonly applied: boolean = false,
  ) {
    super(message);
  }
}

/**
 * The node is unreachable, starting or shutting down. The operation was not applied, so it is safe to retry, preferably with
 * backoff. The SDK reconnects automatically.
 */
export class Unavailable extends MisoError {
  override readonly name = "Unavailable";
}

/**
 * A write was sent, but its outcome is unknown: the call timed out, the daemon lost the session (after a restart or a long
 * disconnection), or the response could not be read. The write **may or may not have been applied**.
 *
 * Adding to a set, assigning and deleting are safe to retry. Before you retry a counter operation, decide whether counting twice
 * or not at all is worse.
 */
export class Unconfirmed extends MisoError {
  override readonly name = "Unconfirmed";
}
