import { EWFlag, DWFlag, GSet, LWWRegister, MVRegister, MaxRegister, MinRegister, ORSet, RWSet } from "./collections";
import type { Conditional, Subject, Versioned } from "./conditions";
import { BoundedCounter, GCounter, PNCounter } from "./counters";
import { Document } from "./document";
import { type ElementType, type Value, fromWire } from "./element";
import { type Renewable, after, at, endOf, expire, never, ttlOf } from "./expiry";
import { formsOf } from "./forms";
import { type CrdtType, type Result, CrdtType as Type } from "./generated/miso/session/v1/session";
import { HyperLogLog } from "./hyper-log-log";
import { Renewing } from "./lasting";
import { List } from "./list";
import { Log } from "./log";
import { type MapChange, ToldMap } from "./maps";
import { requireName } from "./names";
import { Place } from "./place";
import { type MapEntry, countOf, flagOf, mapEntries, mapKeys, requireDone } from "./reading";
import { type ScanRange, scan } from "./scan";
import { type ElementSpec, typed } from "./schema";
import { SortedSet } from "./sorted-set";
import type { TypeName } from "./types";
import type { Watch } from "./watch";
import type { Way } from "./way";

/**
 * A container of CRDTs: an object, which holds them by name, or a map, which holds them by key. The getters return handles and
 * send nothing to the node. The first write creates the CRDT.
 *
 * Sets and registers can hold any {@link Value}. A type argument, as in `getORSet<Order>("orders")`, is checked only by the
 * compiler. It defaults to `string`, or to `number` for max and min registers. Pass an {@link ElementType} or a Standard Schema
 * validator to check or convert values at run time.
 */
export abstract class Crdts<K> {
  protected abstract place(key: K, type: CrdtType): Place;

  /** Returns a grow-only counter. */
  getGCounter(key: K): GCounter {
    return new GCounter(this.place(key, Type.GCOUNTER));
  }

  /** Returns a counter that can be incremented and decremented. */
  getPNCounter(key: K): PNCounter {
    return new PNCounter(this.place(key, Type.PNCOUNTER));
  }

  /** Returns a grow-only set. */
  getGSet<E = string>(key: K, type?: ElementSpec<E>): GSet<E> {
    return new GSet(this.place(key, Type.GSET), typed(type));
  }

  /** Returns a set in which an addition wins over a concurrent removal. */
  getORSet<E = string>(key: K, type?: ElementSpec<E>): ORSet<E> {
    return new ORSet(this.place(key, Type.OR_SET), typed(type));
  }

  /** Returns a set in which a removal wins over a concurrent addition. */
  getRWSet<E = string>(key: K, type?: ElementSpec<E>): RWSet<E> {
    return new RWSet(this.place(key, Type.RW_SET), typed(type));
  }

  /** Returns a register that keeps all concurrently assigned values. */
  getMVRegister<E = string>(key: K, type?: ElementSpec<E>): MVRegister<E> {
    return new MVRegister(this.place(key, Type.MV_REGISTER), typed(type));
  }

  /** Returns a register in which the last writer wins. */
  getLWWRegister<E = string>(key: K, type?: ElementSpec<E>): LWWRegister<E> {
    return new LWWRegister(this.place(key, Type.LWW_REGISTER), typed(type));
  }

  /** Returns a register that keeps the greatest value. */
  getMaxRegister<E = number>(key: K, type?: ElementSpec<E>): MaxRegister<E> {
    return new MaxRegister(this.place(key, Type.MAX_REGISTER), typed(type));
  }

  /** Returns a register that keeps the smallest value. */
  getMinRegister<E = number>(key: K, type?: ElementSpec<E>): MinRegister<E> {
    return new MinRegister(this.place(key, Type.MIN_REGISTER), typed(type));
  }

  /** Returns a flag in which enabling wins over concurrent disabling. */
  getEWFlag(key: K): EWFlag {
    return new EWFlag(this.place(key, Type.EW_FLAG));
  }

  /** Returns a flag in which disabling wins over concurrent enabling. */
  getDWFlag(key: K): DWFlag {
    return new DWFlag(this.place(key, Type.DW_FLAG));
  }

  /** Returns a map of CRDTs. */
  getORMap<J = string>(key: K, keys?: ElementSpec<J>): ORMap<J> {
    return new ORMap(this.place(key, Type.OR_MAP), typed(keys));
  }
}

/** The CRDTs of an object: all types that a map can hold, bounded counters, sorted sets, lists, logs, HyperLogLogs and documents. */
export class ObjectCrdts extends Crdts<string> implements Record<`get${TypeName}`, unknown> {
  /** @internal */
  constructor(
    private readonly way: Way,
    /** The id of the object. */
    protected readonly objectId: string,
  ) {
    super();
  }

  /** Returns a counter that refuses to become negative. */
  getBoundedCounter(name: string): BoundedCounter {
    return new BoundedCounter(this.place(name, Type.BOUNDED_COUNTER));
  }

  /** Returns a set of strings or bytes that are ordered by a score. */
  getSortedSet<M = string>(name: string, type?: ElementSpec<M>): SortedSet<M> {
    return new SortedSet(this.place(name, Type.SORTED_SET), typed(type));
  }

  /** Returns a double-ended queue. */
  getList<E = string>(name: string, type?: ElementSpec<E>): List<E> {
    return new List(this.place(name, Type.LIST), typed(type));
  }

  /**
   * Returns a log.
   *
   * @param maxLength each append through this handle removes the oldest entries beyond this number; 0 for no cap
   */
  getLog<E = string>(name: string, maxLength: number = 0, type?: ElementSpec<E>): Log<E> {
    return new Log(this.place(name, Type.APPEND_LOG), typed(type), maxLength);
  }

  /** Returns a JSON document whose fields merge. */
  getDocument<T = Value>(name: string, type?: ElementSpec<T>): Document<T> {
    return new Document(this.place(name, Type.DOCUMENT), typed(type));
  }

  /** Returns an estimator of the number of distinct elements. */
  getHyperLogLog<E = string>(name: string, type?: ElementSpec<E>): HyperLogLog<E> {
    return new HyperLogLog(this.place(name, Type.HYPER_LOG_LOG), typed(type));
  }

  /**
   * Returns a view in which every write also sets the TTL of the CRDT that it changes.
   *
   * ```ts
   * const requests = await object.withTtl(60_000).getPNCounter("12:05").add(1);
   * ```
   *
   * The write and the TTL are atomic: no node has one without the other. A `BoundedCounter` cannot expire, so writing to one
   * through this view fails with `InvalidRequest`.
   */
  withTtl(ttlMs: number): ObjectCrdts {
    return new ObjectCrdts(new Renewing(this.way, after(ttlMs)), this.objectId);
  }

  protected place(name: string, type: CrdtType): Place {
    return Place.of(this.way, this.objectId, requireName("name", name), type);
  }
}

/**
 * A map from keys to counters (except bounded ones), sets, registers, flags and maps. It has the same getters for them as an
 * object: `cart.getPNCounter("milk").add(2)`.
 *
 * A key exists as long as a CRDT under it has content. CRDTs of different types under the same key are independent. Removing a
 * key removes the writes that this node has seen; concurrent writes on other nodes survive.
 */
export class ORMap<K> extends Crdts<K> implements Renewable<MapEntry<K>[]>, Conditional<MapEntry<K>[]> {
  /** @internal */
  constructor(
    private readonly map: Place,
    private readonly keyType: ElementType<K>,
  ) {
    super();
  }

  protected place(key: K, type: CrdtType): Place {
    return this.map.field(formsOf(this.keyType, key), type);
  }

  /**
   * Returns a view of this map in which every write also sets the TTL of the field that it changes. When the field expires, the
   * rest of the map remains. A field cannot outlive its map.
   *
   * ```ts
   * await visits.withTtl(60_000).getPNCounter(address).add(1);
   * ```
   */
  withTtl(ttlMs: number): Crdts<K> {
    return new ORMap(this.map.lasting(after(ttlMs)), this.keyType);
  }

  /** Alias of {@link withTtl}. */
  lasting(timeMs: number): Crdts<K> {
    return this.withTtl(timeMs);
  }

  /** Removes the CRDTs of all types under a key, as far as this node has seen them. Does nothing if the key is absent. */
  remove(key: K): Promise<void> {
    return this.map.remove(() => formsOf(this.keyType, key), "removeKey", requireDone);
  }

  /** Returns whether the key exists on this node. */
  has(key: K): Promise<boolean> {
    return this.map.askElement(() => formsOf(this.keyType, key), (value) => ({ $case: "contains", value }), flagOf);
  }

  /** Returns the number of keys on this node, without transferring them. */
  size(): Promise<number> {
    return this.map.ask(() => ({ $case: "count", value: {} }), (result) => Number(countOf(result)));
  }

  /** Returns the sorted keys on this node. This costs as much as {@link getValue}; use {@link scanKeys} for a large map. */
  keys(): Promise<K[]> {
    return this.map.read((result) => mapKeys(result).map((key) => this.map.decode(this.keyType, key)));
  }

  /** Iterates over the keys on this node page by page, without the values. See {@link GSet.scan}. */
  scanKeys(range: ScanRange<K> = {}): AsyncIterableIterator<K> {
    return scan(this.map, this.keyType, range);
  }

  /** Returns a snapshot of all entries on this node. */
  getValue(): Promise<MapEntry<K>[]> {
    return this.map.read((result) => this.entries(result));
  }

  getVersioned(): Promise<Versioned<MapEntry<K>[]>> {
    return this.map.readVersioned((result) => this.entries(result));
  }

  /** @internal */
  get subject(): Subject {
    return { place: this.map, type: this.keyType };
  }

  /** Yields all entries now, and again after each change. */
  watch(): Watch<MapEntry<K>[]> {
    return this.map.watchContent(new ToldMap(), (_change, map) => this.entries(map.answer()));
  }

  /** Yields the entries under the keys that changed, and the removed keys. The first change lists the whole map, even if it is empty. */
  watchChanges(): Watch<MapChange<K>> {
    return this.map.watchContent(new ToldMap(), ({ added, removed }, map) => {
      const { entries, gone } = map.under([...added, ...removed]);
      return {
        changed: this.entries({ kind: { $case: "map", value: { entries } } }),
        removed: gone.map((key) => this.map.decode(this.keyType, fromWire(key))),
      };
    });
  }

  private entries(result: Result): MapEntry<K>[] {
    return mapEntries(result, this.map.endings, (key) => this.map.decode(this.keyType, key));
  }

  expireAfter(timeMs: number): Promise<boolean> {
    return expire(this.map, () => after(timeMs));
  }

  expireAt(moment: Date): Promise<boolean> {
    return expire(this.map, () => at(moment));
  }

  persist(): Promise<boolean> {
    return expire(this.map, never);
  }

  expiresAt(): Promise<Date | undefined> {
    return endOf(this.map);
  }

  ttl(): Promise<number | undefined> {
    return ttlOf(this.map);
  }

  getAndRenew(ttlMs: number): Promise<MapEntry<K>[]> {
    return this.map.renew(() => after(ttlMs), (result) => this.entries(result));
  }
}
