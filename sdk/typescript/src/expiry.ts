import { types } from "node:util";
import type { Conditional, Subject, Versioned } from "./conditions";
import { InvalidRequest } from "./errors";
import type { Expire, Result } from "./generated/miso/session/v1/session";
import { describe, requirePositive } from "./names";
import type { Place } from "./place";
import { countOf, flagOf } from "./reading";
import { unixTimeMs } from "./session/timers";

/**
 * A CRDT that can expire. After its expiry time, every node treats it as if it had never been written. The next write creates it
 * again, without an expiry time.
 *
 * The expiry time is replicated with the value, and all writes made before it expire with the CRDT, on whichever node they were
 * made. If several nodes set an expiry time concurrently, the latest time wins. Deleting a CRDT also removes its expiry time.
 *
 * A field of a map expires with the map, or earlier if it has its own expiry time. A field of a nested map cannot have its own.
 */
export interface Expiring {
  /** Sets a TTL, counted from when the node applies the call. Returns false if the CRDT is absent or has already expired. */
  expireAfter(timeMs: number): Promise<boolean>;
  /** Sets the expiry time. A time in the past expires the CRDT immediately. Returns the same as {@link expireAfter}. */
  expireAt(moment: Date): Promise<boolean>;
  /** Removes the expiry time. Returns the same as {@link expireAfter}. */
  persist(): Promise<boolean>;
  /** Returns the expiry time by the nodes' clocks, or `undefined` if the CRDT has none or is absent. */
  expiresAt(): Promise<Date | undefined>;
}

/** A CRDT that can expire, with a value of type `V`. */
export interface Renewable<V> extends Expiring {
  /** Returns the milliseconds until the expiry time by this machine's clock, or `undefined` if the CRDT has none or is absent. */
  ttl(): Promise<number | undefined>;
  /** Returns the value, and sets the TTL in the same operation. An absent CRDT returns its empty value, and is not created. */
  getAndRenew(ttlMs: number): Promise<V>;
}

/** Base class of the CRDT handles. `V` is the type of the whole value. */
export abstract class Placed<V> implements Renewable<V>, Conditional<V> {
  /** @internal */
  constructor(protected readonly place: Place) {}

  expireAfter(timeMs: number): Promise<boolean> {
    return expire(this.place, () => after(timeMs));
  }

  expireAt(moment: Date): Promise<boolean> {
    return expire(this.place, () => at(moment));
  }

  persist(): Promise<boolean> {
    return expire(this.place, never);
  }

  expiresAt(): Promise<Date | undefined> {
    return endOf(this.place);
  }

  ttl(): Promise<number | undefined> {
    return ttlOf(this.place);
  }

  getAndRenew(ttlMs: number): Promise<V> {
    return this.place.renew(() => after(ttlMs), (result) => this.valueIn(result));
  }

  getVersioned(): Promise<Versioned<V>> {
    return this.place.readVersioned((result) => this.valueIn(result));
  }

  /** @internal */
  get subject(): Subject {
    return { place: this.place };
  }

  /**
   * Decodes the result of reading the whole value.
   *
   * @internal
   */
  protected abstract valueIn(result: Result): V;
}

/** The latest moment that a `Date` can tell; nodes have later ones. */
const LATEST_MS = 8.64e15;

/** @param end may throw, which the promise tells */
export function expire(place: Place, end: () => Expire): Promise<boolean> {
  return place.change(() => ({ $case: "expire", value: end() }), flagOf);
}

export function endOf(place: Place): Promise<Date | undefined> {
  return place.end(momentOf);
}

export function ttlOf(place: Place): Promise<number | undefined> {
  return place.end((result) => {
    const atMs = Number(countOf(result));
    return atMs === 0 ? undefined : Math.max(0, atMs - unixTimeMs());
  });
}

export function after(timeMs: number): Expire {
  return { afterMs: BigInt(requirePositive("after_ms", timeMs)), atMs: 0n };
}

export function at(moment: Date): Expire {
  if (!types.isDate(moment)) {
    throw new InvalidRequest("at_ms", `at_ms: must be a Date, not ${describe(moment)}`);
  }
  return { afterMs: 0n, atMs: BigInt(requirePositive("at_ms", moment.getTime())) };
}

export function never(): Expire {
  return { afterMs: 0n, atMs: 0n };
}

function momentOf(result: Result): Date | undefined {
  const atMs = Number(countOf(result));
  return atMs === 0 ? undefined : new Date(Math.min(atMs, LATEST_MS));
}
