import { MisoError } from "./errors.js";

/** An operation that has no result yet. */
export interface Pending<T, A> {
  readonly what: T;
  /** True for a write. Only the caller can decide to retry a write in a new session. */
  readonly changes: boolean;
  readonly bytes: number;
  readonly resolve: (answer: A) => void;
  readonly reject: (error: MisoError) => void;
  /** True if it was sent on any stream of the session. */
  sent: boolean;
}

/** The part of a queue that is needed to resume a session. */
export type Resumable = Pick<Queue<never, never>, "underWay" | "rewind" | "restart">;

/**
 * The operations without a result, in the order of their sequence numbers. The numbers start at 1 and have no gaps, so the node
 * recognizes an operation that is resent with its old number, and applies it only once.
 */
export class Queue<T, A> {
  private pending: Pending<T, A>[] = [];
  /** The sequence number of the first pending operation. */
  private first = 1n;
  /** How many pending operations were sent on the current stream. */
  private taken = 0;

  add(what: T, changes: boolean, bytes = 0): Promise<A> {
    return new Promise((resolve, reject) => {
      this.pending.push({ what, changes, bytes, resolve, reject, sent: false });
    });
  }

  /** The number of operations not yet sent on the current stream. */
  get waiting(): number {
    return this.pending.length - this.taken;
  }

  /** The number of operations in flight on the current stream. */
  get underWay(): number {
    return this.taken;
  }

  /** All operations up to this number have results. */
  get confirmed(): bigint {
    return this.first - 1n;
  }

  /** Takes as many unsent operations as fit, and returns them with the sequence number of the first. */
  take(most: number, room = Infinity): { first: bigint; whats: T[]; bytes: number } {
    const first = this.first + BigInt(this.taken);
    const whats: T[] = [];
    let bytes = 0;
    for (const next of this.pending.slice(this.taken, this.taken + most)) {
      if (bytes + next.bytes > room) {
        break;
      }
      bytes += next.bytes;
      next.sent = true;
      whats.push(next.what);
    }
    this.taken += whats.length;
    return { first, whats, bytes };
  }

  /** Removes and returns the oldest operations, whose results have arrived. */
  answered(count: number): Pending<T, A>[] {
    if (count > this.taken) {
      throw new Error("the node returned more results than there are operations in flight");
    }
    this.first += BigInt(count);
    this.taken -= count;
    return this.pending.splice(0, count);
  }

  /** Prepares to resend everything with the same numbers after a lost connection. */
  rewind(): void {
    this.taken = 0;
  }

  /** Starts a new session. Writes in flight fail as unconfirmed. Reads and unsent operations remain, and are numbered from 1. */
  restart(): void {
    const lost = this.pending.filter((each) => each.sent && each.changes);
    this.pending = this.pending.filter((each) => !(each.sent && each.changes));
    this.pending.forEach((each) => (each.sent = false));
    this.first = 1n;
    this.taken = 0;
    lost.forEach((each) =>
      each.reject(new MisoError("Unconfirmed", "the node lost the session; the write may or may not have been applied")),
    );
  }
}
