import type { MisoError } from "../errors";
import type { Delivered, Result } from "../generated/miso/session/v1/session";
import type { CrdtRef } from "../types";
import { Parts } from "./parts";

/** Receives the outcome of an operation. Either `result` or `failed` is called, once; neither may throw. */
export interface Reply {
  /** Receives the node's result, which may be a refusal. */
  result(result: Result): void;
  failed(error: MisoError): void;
  /** Receives the delivery report, if one was requested, after the result. */
  delivered?(report: Delivered): void;
  /** The write was applied, but no report will come. */
  notDelivered?(error: MisoError): void;
}

/** An operation in the form in which it is sent. */
export interface Asked {
  /** The amount to add to a counter. Additions are packed. */
  readonly amount?: number | bigint;
  /** Any other operation, encoded once, so that its size is known and it is resent unchanged. */
  readonly encoded?: Uint8Array;
  /** True for a write. A read can be repeated in a new session. */
  readonly changes: boolean;
  /** The revision of the protocol that the node must support; omitted for 0. */
  readonly revision?: number;
  /** How long the delivery report may take after the result; omitted if none is requested. */
  readonly deliveryMs?: number;
}

/** Upper bounds of the size of an addition as an `Operation`, and of a tag with a length. */
const ADDITION_BYTES = 13;
const PREFIX_BYTES = 6;

/** An operation on one CRDT, from its submission to its result. */
export class Call {
  deadline = 0;
  /** The position among the operations and requests of the session. */
  position = 0;
  private reply: Reply | undefined;
  private parts: Parts | undefined;

  constructor(
    readonly crdt: CrdtRef,
    readonly asked: Asked,
    reply: Reply,
  ) {
    this.reply = reply;
  }

  get isAddition(): boolean {
    return this.asked.amount !== undefined;
  }

  /** An upper bound of the encoded size. */
  get bytes(): number {
    return this.asked.encoded ? this.asked.encoded.length + PREFIX_BYTES : ADDITION_BYTES;
  }

  /** True once the caller has a result or an error. */
  get isSettled(): boolean {
    return this.reply === undefined;
  }

  /** Keeps a part of a result that continues. */
  part(result: Result): void {
    this.parts ??= new Parts();
    this.parts.add(result);
  }

  /** Discards the parts, because the next stream sends the result from its start. */
  forgetParts(): void {
    this.parts = undefined;
  }

  /** Passes on the result, or completes it with its last part. Returns the reply if it now waits for a delivery report. */
  result(result: Result): Reply | undefined {
    const reply = this.take();
    reply?.result(this.parts ? this.parts.joined(result) : result);
    return this.asked.deliveryMs && (result.kind?.$case !== "refusal" || result.kind.value.applied) ? reply : undefined;
  }

  failed(error: MisoError): void {
    this.take()?.failed(error);
  }

  private take(): Reply | undefined {
    const reply = this.reply;
    this.reply = undefined;
    return reply;
  }
}
