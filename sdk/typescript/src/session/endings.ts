import {
  InsufficientRights,
  InvalidRequest,
  LimitExceeded,
  type MisoError,
  NotAllowed,
  OutOfRange,
  Unavailable,
  Unconfirmed,
  WrongType,
} from "../errors";
import { type Refusal, Refusal_Reason as Reason, type Response, type Result } from "../generated/miso/session/v1/session";

/** The node said what the protocol does not allow. Nothing that it says of this session counts any more. */
export class ProtocolFault extends Error {}

/** A result is not of the kind that its operation returns. A newer node may send kinds that this SDK does not know. */
export class UnexpectedResult extends Error {
  /** @param kind `undefined` if the SDK does not know it */
  constructor(
    expected: string,
    readonly kind: Result["kind"] | Response["kind"],
  ) {
    const received = kind ? `'${kind.$case}'` : "a kind that this SDK does not know (upgrade @miso/sdk)";
    super(`expected a result of kind '${expected}', but received ${received}`);
  }
}

const MAYBE = "; the write may or may not have been applied";

/** The one place where what happened to an operation becomes an error. */
export class Endings {
  /** @param address `host:port`, for messages */
  constructor(readonly address: string) {}

  /** Whether there is no connection because the node does not serve this program. */
  isRefused = false;

  /** Never sent, for want of a connection. */
  notConnected(reason: string): MisoError {
    if (this.isRefused) {
      return new NotAllowed(`the node at ${this.address} rejected this client: ${reason}`);
    }
    return new Unavailable(
      `cannot connect to a MISO node at ${this.address} (${reason}). Check that the daemon is running, and that MISO_HOST_IP and MISO_HOST_PORT point to it`,
    );
  }

  /** Never sent, although there is a connection. */
  notSent(reason: string): MisoError {
    return new Unavailable(`the operation was not sent to the node at ${this.address}: ${reason}`);
  }

  /** Sent, and not answered. */
  noAnswer(changes: boolean, reason: string): MisoError {
    if (this.isRefused && !changes) {
      return this.notConnected(reason);
    }
    return unknownOutcome(changes, `no response from the node at ${this.address}: ${reason}`);
  }

  /** Converts what was thrown while reading a result. A write with an unexpected result is unconfirmed, never done. */
  unreadable(error: unknown, changes: boolean): unknown {
    if (!(error instanceof UnexpectedResult)) {
      return error;
    }
    return error.kind?.$case === "refusal"
      ? this.refused(error.kind.value, changes) // of a field inside a watched map
      : unknownOutcome(changes, `cannot read the response of the node at ${this.address}: ${error.message}`);
  }

  tooLarge(bytes: number, max: number): MisoError {
    return new LimitExceeded(
      `the request is too large: it has ${bytes} bytes, and the node at ${this.address} accepts at most ${max}. Split the value or the batch`,
    );
  }

  /** Never sent, because the node is of an earlier release. */
  unsupported(): MisoError {
    return new InvalidRequest("", `the node at ${this.address} is of an earlier release and does not support this operation. Upgrade the node`);
  }

  tooManyWatches(max: number): MisoError {
    return new LimitExceeded(
      `too many watches: the node at ${this.address} allows ${max} per session. Close a watch, or watch several CRDTs by prefix`,
    );
  }

  notReported(): MisoError {
    return new Unavailable(
      `the write was applied, but the node at ${this.address} sent no delivery report. Call sync() to find out which nodes have it`,
    );
  }

  /** It was applied, and the node waits for nobody. */
  notWaitedFor(refusal: Refusal): MisoError {
    const message = `the write was applied, but the node did not wait for its delivery: ${refusal.message}`;
    return this.refused({ ...refusal, message }, false);
  }

  /** What the node said. */
  refused(refusal: Refusal, changes: boolean): MisoError {
    const { field, applied } = refusal;
    const message = field ? `${field}: ${refusal.message}` : refusal.message;
    switch (refusal.reason) {
      case Reason.INVALID:
      case Reason.BATCH:
        return new InvalidRequest(field, message);
      case Reason.WRONG_TYPE:
        return new WrongType(message);
      case Reason.OUT_OF_RANGE:
        return new OutOfRange(message, applied);
      case Reason.RIGHTS:
        return new InsufficientRights(message);
      case Reason.NOT_ALLOWED:
        return new NotAllowed(message);
      case Reason.LIMIT:
        return new LimitExceeded(message);
      case Reason.TOO_LARGE:
        return new LimitExceeded(applied ? `${message}; the write was applied` : message, applied);
      case Reason.UNAVAILABLE:
        return new Unavailable(`the node at ${this.address} is not ready: ${message}`);
      default: {
        const failure = `the node at ${this.address} reported an error: ${message}`;
        return applied ? new Unconfirmed(failure) : unknownOutcome(changes, failure);
      }
    }
  }
}

function unknownOutcome(changes: boolean, message: string): MisoError {
  return changes ? new Unconfirmed(message + MAYBE) : new Unavailable(message);
}
