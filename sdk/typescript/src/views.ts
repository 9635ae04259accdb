import { Gathering } from "./batch";
import type { EWFlag, GSet, LWWRegister, MVRegister } from "./collections";
import { type Conditional, IS_ABSENT, PREFIXES, hasVersion, unlessConditionFailed } from "./conditions";
import { type ORMap, ObjectCrdts } from "./crdts";
import { Delivering, type DeliveryReport } from "./delivery";
import type { Document } from "./document";
import type { Value } from "./element";
import { requireEqual } from "./equality";
import { InvalidRequest } from "./errors";
import { after } from "./expiry";
import { CrdtType, type Expire } from "./generated/miso/session/v1/session";
import { Renewing } from "./lasting";
import type { List } from "./list";
import type { Lease } from "./lock";
import type { Log } from "./log";
import { requireName, requirePositive } from "./names";
import { Place } from "./place";
import { type ElementSpec, typed } from "./schema";
import { type SyncScope, encodeScope } from "./scope";
import type { SortedSet } from "./sorted-set";
import type { Direct, Way } from "./way";

/** The results of the operations of a batch. */
export type Answers<T extends readonly unknown[]> = { -readonly [I in keyof T]: Awaited<T[I]> };

/** Says which acknowledgements a delivery waits for. */
export interface DeliveryOptions {
  /** The number of other nodes to wait for. The default is all that run the function. */
  nodes?: number;
  /** The sites to wait for. The default is `"site"`. If the scope includes other sites, `nodes` counts only theirs. */
  scope?: SyncScope;
  /** How long to wait after each write. */
  timeoutMs: number;
}

/** The state that all views of one batch share. */
interface Draft {
  readonly direct: Direct;
  readonly gathering: Gathering;
  delivering: Delivering | undefined;
}

const LONGEST_WAIT_MS = 600_000;

/** The CRDTs of an object, with a TTL or a delivery that applies to every write. `withTtl`, `delivery` and `batch` can be combined. */
export class ObjectView extends ObjectCrdts {
  /** @internal */
  constructor(
    protected readonly direct: Direct,
    protected readonly callTimeoutMs: number,
    objectId: string,
    private readonly end?: Expire,
    protected readonly delivering?: Delivering,
  ) {
    super(withEnd(delivering ?? direct, end), objectId);
  }

  override withTtl(ttlMs: number): ObjectView {
    return new ObjectView(this.direct, this.callTimeoutMs, this.objectId, after(ttlMs));
  }

  /**
   * Applies several operations on this object atomically. If one is invalid or rejected, none is applied.
   *
   * ```ts
   * const [left] = await object.batch((batch) => [
   *   batch.getBoundedCounter("seats").subtract(2),
   *   batch.getORSet("bookings").add("b-17"),
   * ]);
   * ```
   *
   * @param gather adds the operations, and must not await them: the batch is sent when it returns
   */
  batch<T extends readonly unknown[] | []>(gather: (batch: Batch) => T): Promise<Answers<T>>;
  batch(gather: (batch: Batch) => void): Promise<void>;
  async batch(gather: (batch: Batch) => unknown): Promise<unknown> {
    const gathering = new Gathering(this.direct);
    const draft: Draft = { direct: this.direct, gathering, delivering: this.delivering };
    const asked = gather(new Batch(draft, this.objectId, this.end));
    const answers = Array.isArray(asked) ? Promise.all(asked) : undefined;
    answers?.catch(() => {}); // where the batch is refused, that is told below
    await gathering.whenReady(
      () => draft.delivering?.applyBatch(gathering, this.objectId, this.callTimeoutMs) ?? gathering.apply(this.objectId, this.callTimeoutMs),
    );
    return answers;
  }

  /** Like {@link batch}, but returns whether the batch was applied instead of failing with `ConditionFailed`. */
  async tryBatch(gather: (batch: Batch) => void): Promise<boolean> {
    return (await unlessConditionFailed(this.batch(gather).then(() => true))) ?? false;
  }

  /** Returns a view of this object whose writes are replicated immediately, with a report of the nodes that received them. */
  delivery(options: DeliveryOptions): Delivery {
    const delivering = newDelivering(this.direct, options);
    return new Delivery(this.direct, this.callTimeoutMs, this.objectId, this.end, delivering);
  }
}

/**
 * The CRDTs of an object, for writes that must reach other nodes. A call still returns as soon as this node has applied it, but
 * the write is replicated immediately, and {@link report} waits for other nodes to acknowledge it. A batch returns only after
 * that wait. A report covers all earlier writes through this delivery and its `withTtl` views.
 */
export class Delivery extends ObjectView {
  /** @internal */
  declare protected readonly delivering: Delivering;

  override withTtl(ttlMs: number): Delivery {
    return new Delivery(this.direct, this.callTimeoutMs, this.objectId, after(ttlMs), this.delivering);
  }

  /** Waits for the acknowledgements. A node that does not respond in time causes no error: the report lists it as `missing`. */
  report(): Promise<DeliveryReport> {
    return this.delivering.report();
  }
}

/**
 * The CRDTs of an object, for operations that are applied together. See {@link ObjectView.batch}.
 *
 * The methods `require…` and {@link once} add a condition, which sees the writes that were added before it. If it fails, the batch
 * applies nothing, and fails with `ConditionFailed`. Its CRDT can be any handle of the batch's object.
 */
export class Batch extends ObjectCrdts {
  /** @internal */
  constructor(
    protected readonly draft: Draft,
    objectId: string,
    private readonly end: Expire | undefined,
  ) {
    super(withEnd(draft.gathering, end), objectId);
  }

  /** Returns a view of the same batch in which every write also sets a TTL. */
  override withTtl(ttlMs: number): Batch {
    return new Batch(this.draft, this.objectId, after(ttlMs));
  }

  /**
   * Requires that no batch with this id was applied to the object within the TTL, so that a retried invocation applies nothing.
   * The node tests this before all other conditions. Without a primary, two nodes can both pass this condition.
   */
  once(id: string, ttlMs: number): this {
    const { gathering } = this.draft;
    const test = { $case: "onceTtlMs", value: after(ttlMs).afterMs } as const;
    Place.of(gathering, this.objectId, PREFIXES.once + requireName("id", id), CrdtType.EW_FLAG).require(() => test);
    gathering.prioritizeLast();
    return this;
  }

  /** Requires that a CRDT or map field has no content. Without a primary, two nodes can both pass this condition. */
  requireAbsent(crdt: Conditional<unknown>): this {
    this.queued("crdt", crdt.subject.place).require(() => IS_ABSENT);
    return this;
  }

  /** Requires that a CRDT has not changed since `getVersioned` returned the version. Without a primary, two nodes can both pass this condition. */
  requireUnchanged(crdt: Conditional<unknown>, version: string): this {
    this.queued("crdt", crdt.subject.place).require(() => hasVersion(version));
    return this;
  }

  /**
   * Requires that a CRDT or map field has a value. Without a primary, two nodes can both pass this condition.
   *
   * With a validator or `elements.date`, a record or a time also matches if it is stored in another form, for example by another
   * version of its schema. To find that form, the batch first asks the node for the values that its conditions will see. The values
   * of a map need a `type` for that, such as `Order` for registers, or `z.array(Order)` for sets.
   *
   * The keys of a map and the members of a sorted set are encoded with their element type. A string that the type rejects, such as
   * the text of a time, is taken as a stored form.
   */
  requireEqual<E>(register: LWWRegister<E> | Document<E>, value: E): this;
  requireEqual<E>(collection: GSet<E> | MVRegister<E> | List<E> | Log<E>, elements: readonly E[]): this;
  requireEqual(counter: Conditional<number>, value: number | bigint): this;
  requireEqual(flag: EWFlag, value: boolean): this;
  requireEqual<K>(crdt: SortedSet<K> | ORMap<K>, values: Readonly<Record<string, Value>>): this;
  requireEqual<K, V>(map: ORMap<K>, values: Readonly<Record<string, V>>, type: ElementSpec<V>): this;
  requireEqual({ subject }: Conditional<unknown>, value: unknown, type?: ElementSpec<unknown>): this {
    requireEqual(this.draft.gathering, { ...subject, place: this.queued("crdt", subject.place) }, value, typed(type));
    return this;
  }

  /** Requires that a lease on a lock of this object has neither expired nor been released. */
  requireHeld(lease: Lease): this {
    lease.require(this.queued("lease", lease.holder));
    return this;
  }

  /** Returns a place of this object as part of the batch. Throws if the batch is gone, so that no condition is lost. */
  private queued(field: string, place: Place): Place {
    this.draft.gathering.requireUnsent();
    if (place.objectId !== this.objectId) {
      throw new InvalidRequest(field, `${field}: must belong to the batch's object, because a batch is atomic only within one object`);
    }
    return place.via(this.draft.gathering);
  }

  /** Makes the whole batch wait for other nodes, and returns a view of it with a report. A batch can have one delivery. */
  delivery(options: DeliveryOptions): BatchDelivery {
    this.draft.gathering.requireUnsent();
    if (this.draft.delivering) {
      throw new Error("this batch already has a delivery");
    }
    this.draft.delivering = newDelivering(this.draft.direct, options);
    return new BatchDelivery(this.draft, this.objectId, this.end);
  }
}

/** A batch that waits for other nodes to acknowledge its writes. */
export class BatchDelivery extends Batch {
  /** @internal */
  declare protected readonly draft: Draft & { delivering: Delivering };

  override withTtl(ttlMs: number): BatchDelivery {
    return new BatchDelivery(this.draft, this.objectId, after(ttlMs));
  }

  /** Returns the report for the whole batch. Return it from the batch's callback, like the result of an operation. */
  report(): Promise<DeliveryReport> {
    // The callback may still be running. The batch is sent as soon as it returns, which is before this continuation.
    const report = Promise.resolve().then(() => this.draft.delivering.report());
    report.catch(() => {}); // batch() reports the error
    return report;
  }
}

function newDelivering(direct: Direct, { nodes, scope, timeoutMs }: DeliveryOptions): Delivering {
  return new Delivering(direct, {
    nodes: nodes === undefined ? 0 : requirePositive("nodes", nodes),
    scope: encodeScope(scope),
    timeoutMs: waitMs(timeoutMs),
  });
}

function withEnd(way: Way, end: Expire | undefined): Way {
  return end ? new Renewing(way, end) : way;
}

/** Returns the timeout if a node can wait that long for its peers. */
export function waitMs(timeoutMs: number): number {
  if (requirePositive("timeoutMs", timeoutMs) > LONGEST_WAIT_MS) {
    throw new InvalidRequest("timeoutMs", `timeoutMs: must be from 1 to ${LONGEST_WAIT_MS}, not ${timeoutMs}`);
  }
  return timeoutMs;
}
