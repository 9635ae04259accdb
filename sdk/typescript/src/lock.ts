// Locks are batches with conditions; see docs/adr/0060-conditions.md.
import { randomUUID } from "node:crypto";
import { IS_ABSENT, PREFIXES, type Test, unlessConditionFailed } from "./conditions";
import { toWire } from "./element";
import { after } from "./expiry";
import { CrdtType, type Value as WireValue } from "./generated/miso/session/v1/session";
import { lasting } from "./lasting";
import { Place } from "./place";
import { flagOf, numberOf } from "./reading";
import type { Direct, Doing, Way } from "./way";

const HAS_PRIMARY: Test = { $case: "primary", value: true };

/**
 * A lock that one caller of the site holds at a time, for a limited time. It is not reentrant. The function must have a primary;
 * otherwise all methods fail with `InvalidRequest`.
 */
export class Lock {
  /** @internal */
  constructor(
    private readonly direct: Direct,
    private readonly objectId: string,
    private readonly name: string,
  ) {}

  /** Acquires the lock if it is free, and returns `undefined` otherwise. After `Unconfirmed`, the lock may stay taken for the TTL. */
  async tryAcquire(ttlMs: number): Promise<Lease | undefined> {
    const end = after(ttlMs);
    const owner = toWire(randomUUID());
    const token = await unlessConditionFailed(
      this.direct.inBatch(this.objectId, (batch) => {
        const holder = this.holder(batch);
        holder.require(() => HAS_PRIMARY);
        holder.require(() => IS_ABSENT);
        void holder.apply(() => lasting({ $case: "assign", value: owner }, end));
        const fence = Place.of(batch, this.objectId, PREFIXES.fence + this.name, CrdtType.MAX_REGISTER);
        return fence.change(() => 1, (result) => numberOf(result, true));
      }),
    );
    return token === undefined ? undefined : new Lease(this.holder(this.direct), owner, token);
  }

  private holder(way: Way): Place {
    return Place.of(way, this.objectId, PREFIXES.lock + this.name, CrdtType.LWW_REGISTER);
  }
}

/**
 * One acquisition of a {@link Lock}. It can expire while its holder is paused, so guard writes to the lock's object with
 * `requireHeld`, and writes elsewhere with the {@link token}.
 */
export class Lease implements AsyncDisposable {
  /** @internal */
  constructor(
    /** @internal */
    readonly holder: Place,
    private readonly owner: WireValue,
    /** The fencing token, which is greater than that of every earlier lease on the lock. */
    readonly token: number,
  ) {}

  /** Lets the lease end after the TTL, counted from now. Returns false if it had already ended. */
  async renew(ttlMs: number): Promise<boolean> {
    return this.changeIfHeld({ $case: "expire", value: after(ttlMs) });
  }

  /** Frees the lock. Returns false, and changes nothing, if the lease had already ended. */
  release(): Promise<boolean> {
    return this.changeIfHeld({ $case: "delete", value: {} });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.release();
  }

  /**
   * Queues the conditions that the lease has not ended.
   *
   * @internal
   */
  require(queued: Place): void {
    queued.require(() => HAS_PRIMARY);
    queued.require(() => ({ $case: "equal", value: this.owner }));
  }

  private async changeIfHeld(doing: Doing): Promise<boolean> {
    const changed = this.holder.inBatch((queued) => {
      this.require(queued);
      return queued.change(() => doing, flagOf);
    });
    return (await unlessConditionFailed(changed)) !== undefined;
  }
}
