import type { MisoError } from "../errors";
import type { Delivered, GroupResults } from "../generated/miso/session/v1/session";
import type { Call } from "./call";
import type { Limits } from "./limits";

/** Queues the operations of a session, numbers them, and matches results to calls. The node's Welcome selects the implementation. */
export interface Numbering {
  /** True while a call waits for a result or a delivery report. */
  readonly isBusy: boolean;
  /** True if the node keeps results that the client has received but not confirmed. */
  readonly hasToConfirm: boolean;
  /** The number of calls that were never sent. */
  readonly unsent: number;
  /** The position of the next call to send or resend on this stream, or `Infinity`. Later requests wait for it. */
  readonly nextPosition: number;

  add(call: Call): void;
  /** Starts a stream, on which all unanswered operations are resent. */
  begin(limits: Limits): void;
  /** Ends a stream. Pending delivery reports fail, because the node drops them with the stream. */
  lost(): void;
  /** Starts a new session, between two streams. Writes in flight fail, and reads in flight are queued again. */
  restart(reason: string): void;
  /** Returns `undefined` if there is nothing to send, or the window is full. */
  nextFrame(limits: Limits): Uint8Array | undefined;
  /** Makes the next frame confirm the results received so far, even if there is no operation to send. */
  timeToConfirm(): void;
  results(group: GroupResults, now: number): void;
  delivered(report: Delivered): void;
  /** Sets the deadline of all unsent calls. */
  newDeadline(deadline: number): void;
  /** Fails the calls whose deadline has passed. `unsentError` makes the error for an unsent call. */
  expire(now: number, unsentError: () => MisoError): void;
  /** Removes and returns the unsent calls. Calls on the same CRDT keep their order. */
  takeUnsent(): Call[];
}
