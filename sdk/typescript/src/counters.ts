import { InsufficientRights, InvalidRequest } from "./errors";
import { Placed, after } from "./expiry";
import { CrdtType, type Result, Spread_Mode as Mode } from "./generated/miso/session/v1/session";
import { describe, requireName } from "./names";
import { countOf, numberOf } from "./reading";
import type { Watch } from "./watch";
import type { Doing } from "./way";

/** Requests a `bigint`, which holds any counter value. Without it, a value of 2^53 or more fails with `OutOfRange`. */
export interface Exact {
  readonly bigint: true;
}

/** The result of a counter operation: a `bigint` if the amount was a `bigint`, otherwise a `number`. */
export type Count<N> = N extends bigint ? bigint : number;

const GREATEST_AMOUNT = 2n ** 63n - 1n;

/** A grow-only 64-bit counter. */
export class GCounter extends Placed<number> {
  /** Adds an integer, and returns the new value on this node. Only a `PNCounter` takes a negative one, or 0, which just reads. */
  add<N extends number | bigint>(amount: N): Promise<Count<N>> {
    return this.count(amount, false);
  }

  /** Returns the value on this node. A counter that was never written, or was deleted, is 0. */
  getValue(): Promise<number>;
  getValue(exact: Exact): Promise<bigint>;
  getValue(exact?: Exact): Promise<number | bigint> {
    return this.place.read<number | bigint>(exact ? countOf : toNumber);
  }

  /** Yields the value now, and again after each change by any client. */
  watch(): Watch<number>;
  watch(exact: Exact): Watch<bigint>;
  watch(exact?: Exact): Watch<number> | Watch<bigint> {
    return exact ? this.place.watch(countOf) : this.place.watch(toNumber);
  }

  override getAndRenew(ttlMs: number): Promise<number>;
  override getAndRenew(ttlMs: number, exact: Exact): Promise<bigint>;
  override getAndRenew(ttlMs: number, exact?: Exact): Promise<number | bigint> {
    return exact ? this.place.renew(() => after(ttlMs), countOf) : super.getAndRenew(ttlMs);
  }

  /** @internal */
  protected valueIn(result: Result): number {
    return toNumber(result);
  }

  /** @internal */
  protected count<N extends number | bigint>(amount: N, subtracts: boolean): Promise<Count<N>> {
    const isSigned = this.place.type === CrdtType.PNCOUNTER;
    if (isSigned && (amount === 0 || amount === 0n)) {
      // Nodes refuse an amount of 0, which changes nothing.
      return (amount === 0 ? this.getValue() : this.getValue({ bigint: true })) as Promise<Count<N>>;
    }
    const read = typeof amount === "bigint" ? countOf : toNumberAfterChange;
    const signed = (): Doing => (subtracts ? -checked("value", amount, isSigned) : checked("value", amount, isSigned));
    return this.place.change(signed, read as (result: Result) => Count<N>);
  }
}

/** A 64-bit counter that can be incremented and decremented. It may become negative. */
export class PNCounter extends GCounter {
  /** Subtracts an integer, and returns the new value on this node. See {@link add}. */
  subtract<N extends number | bigint>(amount: N): Promise<Count<N>> {
    return this.count(amount, true);
  }
}

/**
 * A counter that refuses to become negative, even during a network partition.
 * The bound can fail if a node runs on a rolled-back or cloned data directory.
 *
 * Adding an amount gives this node that many *rights*, and subtracting spends them. A node with too few rights requests more from
 * other nodes. If the reachable nodes do not have enough either, the subtraction fails with `InsufficientRights`.
 *
 * A bounded counter cannot expire. Setting a TTL or an expiry time fails with `InvalidRequest`.
 */
export class BoundedCounter extends PNCounter {
  /**
   * Like {@link subtract}, but returns false instead of failing with `InsufficientRights`. In a batch, a lack of rights still
   * rejects the whole batch.
   */
  trySubtract(amount: number | bigint): Promise<boolean> {
    const isSubtracted = this.place.change(() => -checked("value", amount), countOf).then(
      () => true,
      (error: unknown) => (error instanceof InsufficientRights ? false : Promise.reject(error)),
    );
    if (this.place.isInBatch) {
      isSubtracted.catch(() => {}); // batch() reports the error
    }
    return isSubtracted;
  }

  /**
   * Transfers rights from this node to another node, which can spend them once it has received the transfer.
   *
   * @param node the name of the node, or its id of 32 hex digits; `sync` returns both
   */
  transfer(node: string, amount: number | bigint): Promise<void> {
    const transfer = (): Doing => {
      const toNodeId = requireName("to_node_id", node);
      return { $case: "transfer", value: { toNodeId, amount: BigInt(checked("amount", amount)) } };
    };
    return this.place.change(transfer, (result) => void countOf(result)); // the node returns the counter's value
  }

  /**
   * Divides the rights evenly among the nodes that run the function, so that each can subtract during a network partition. Returns
   * this node's rights afterwards.
   */
  spread(): Promise<number>;
  spread(exact: Exact): Promise<bigint>;
  spread(exact?: Exact): Promise<number | bigint> {
    return this.setSpread(Mode.ONCE, exact);
  }

  /** Like {@link spread}, and from then on the nodes restore the balance as rights are added and spent. */
  spreadContinuously(): Promise<number>;
  spreadContinuously(exact: Exact): Promise<bigint>;
  spreadContinuously(exact?: Exact): Promise<number | bigint> {
    return this.setSpread(Mode.CONTINUOUSLY, exact);
  }

  /** Ends {@link spreadContinuously} on all nodes. Each node keeps its rights. */
  stopSpreading(): Promise<void> {
    return this.place.apply(() => ({ $case: "spread", value: { mode: Mode.STOP } }));
  }

  /** Returns how much this node can subtract without requesting rights from other nodes. */
  getRights(): Promise<number>;
  getRights(exact: Exact): Promise<bigint>;
  getRights(exact?: Exact): Promise<number | bigint> {
    return this.place.change<number | bigint>(() => ({ $case: "readRights", value: {} }), exact ? countOf : toNumber);
  }

  private setSpread(mode: Mode, exact: Exact | undefined): Promise<number | bigint> {
    return this.place.change<number | bigint>(() => ({ $case: "spread", value: { mode } }), exact ? countOf : toNumberAfterChange);
  }
}

function toNumber(result: Result): number {
  return numberOf(result, false);
}

function toNumberAfterChange(result: Result): number {
  return numberOf(result, true);
}

function checked<N extends number | bigint>(field: string, amount: N, isSigned = false): N {
  const isWhole = typeof amount === "bigint" ? amount <= GREATEST_AMOUNT && amount >= -GREATEST_AMOUNT : Number.isSafeInteger(amount);
  if (!isWhole || (amount <= 0 && !isSigned)) {
    const given = typeof amount === "number" || typeof amount === "bigint" ? String(amount) : describe(amount);
    const advice = Number.isInteger(amount) && (amount > 0 || isSigned) ? ". Use a bigint for amounts of 2^53 or more" : "";
    throw new InvalidRequest(field, `${field}: the amount must be a ${isSigned ? "" : "positive "}64-bit integer, not ${given}${advice}`);
  }
  return amount;
}
