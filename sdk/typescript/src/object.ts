import { PREFIXES } from "./conditions";
import { after, at, endOf, expire, never } from "./expiry";
import type { Expire, ListedCrdt, Response } from "./generated/miso/session/v1/session";
import { type CrdtEntry, scanNames } from "./listing";
import { Lock } from "./lock";
import { requireName, requireText } from "./names";
import { type Holders, holdersOf } from "./nodes";
import { Place } from "./place";
import { type CrdtChange, changeOf, unexpected } from "./reading";
import { type SyncScope, encodeScope } from "./scope";
import type { RequestKind } from "./session/requests";
import { dataType, typeName } from "./types";
import { ObjectView, waitMs } from "./views";
import { ObjectLens, type Watch } from "./watch";
import type { Direct } from "./way";

/**
 * A named group of CRDTs that belongs to one function. A CRDT name is any non-empty string. Each name has one type at a time, and
 * operations of another type fail with `WrongType`.
 */
export class StatefulObject extends ObjectView {
  /** @internal */
  constructor(
    direct: Direct,
    callTimeoutMs: number,
    /** The function that owns this object. */
    readonly functionName: string,
    readonly id: string,
  ) {
    super(direct, callTimeoutMs, id);
  }

  /** Returns the CRDTs that have content on this node, sorted by name. */
  async list(): Promise<CrdtEntry[]> {
    return (await this.listed()).map(({ name, type }) => ({ name, type: typeName(type) ?? "unknown" }));
  }

  /**
   * Iterates over the CRDTs that have content on this node, sorted by name. They are fetched page by page, so there may be many.
   *
   * @param prefix selects the names that start with it
   */
  scanNames(prefix: string = ""): AsyncIterableIterator<CrdtEntry> {
    return scanNames(this.direct, this.callTimeoutMs, this.id, prefix);
  }

  /**
   * Deletes a CRDT on all nodes. Only the writes that this node has seen are deleted; concurrent writes on other nodes survive.
   * Returns whether the CRDT existed.
   */
  async deleteCrdt(name: string): Promise<boolean> {
    const value = { objectId: this.id, name: requireName("name", name) };
    return this.ask({ $case: "deleteName", value }, true, ({ kind }) =>
      kind?.$case === "deleted" ? kind.value : unexpected("deleted", kind),
    );
  }

  /** Deletes every CRDT of this object like {@link deleteCrdt}, and returns their number. The deletion is not atomic. */
  delete(): Promise<number> {
    return this.ask({ $case: "deleteObject", value: { objectId: this.id } }, true, ({ kind }) =>
      kind?.$case === "deletedCount" ? kind.value : unexpected("deletedCount", kind),
    );
  }

  /** Returns a lock. It uses the CRDTs `miso:lock:NAME` and `miso:fence:NAME`. */
  getLock(name: string): Lock {
    return new Lock(this.direct, this.id, requireName("name", name));
  }

  /** Alias of {@link withTtl}. */
  lasting(timeMs: number): ObjectView {
    return this.withTtl(timeMs);
  }

  /**
   * Sets a TTL on every existing CRDT of this object except bounded counters, and returns their number. CRDTs created later are
   * not affected. All methods for the object's TTL ignore locks and the ids of `once`.
   */
  async expireAfter(timeMs: number): Promise<number> {
    return this.expireAll(after(timeMs));
  }

  /** Like {@link expireAfter}, but sets an expiry time. A time in the past expires the CRDTs immediately. */
  async expireAt(moment: Date): Promise<number> {
    return this.expireAll(at(moment));
  }

  /** Removes the expiry time of every CRDT, and returns their number. Fields of maps keep their own expiry times. */
  persist(): Promise<number> {
    return this.expireAll(never());
  }

  /**
   * Returns the latest expiry time of the CRDTs in this object. Returns `undefined` if the object is empty, or if one of its
   * CRDTs has no expiry time, which is always true of a `BoundedCounter`.
   */
  async expiresAt(): Promise<Date | undefined> {
    const crdts = await this.listedForExpiry();
    const ends = (await Promise.all(this.expiring(crdts).map(endOf))).filter((end) => end !== undefined);
    return ends.length === 0 || ends.length < crdts.length ? undefined : ends.reduce((latest, end) => (end > latest ? end : latest));
  }

  /**
   * Waits until every reachable node that runs the function has received the state that this node had at the time of the call. A
   * node that does not respond in time causes no error: the result lists it as `missing`.
   *
   * @param options `scope` selects the sites to wait for. The default is `"site"`.
   */
  async sync(timeoutMs: number = 5_000, options: { scope?: SyncScope } = {}): Promise<Holders> {
    const value = { objectId: this.id, timeoutMs: waitMs(timeoutMs), scope: encodeScope(options.scope) };
    return this.ask(
      { $case: "sync", value },
      false,
      ({ kind }) => (kind?.$case === "sync" ? holdersOf(kind.value) : unexpected("sync", kind)),
      timeoutMs,
    );
  }

  /**
   * Registers this function instance, so that the node receives the writes that other nodes make for the function. Connecting and
   * every operation do this too, so it is needed only after {@link unregister}. Returns true if the instance was not registered.
   */
  register(): Promise<boolean> {
    return this.ask({ $case: "register", value: {} }, true, ({ kind }) =>
      kind?.$case === "registered" ? kind.value : unexpected("registered", kind),
    );
  }

  /**
   * Unregisters this function instance. If it was the last one, the node first replicates its pending writes. Returns true if the
   * instance was registered.
   */
  unregister(): Promise<boolean> {
    return this.ask({ $case: "unregister", value: {} }, true, ({ kind }) =>
      kind?.$case === "unregistered" ? kind.value : unexpected("unregistered", kind),
    );
  }

  /**
   * Yields the value of every CRDT of this object on this node, and then each change: `for await (const change of
   * object.watch())`. A CRDT that loses its content is yielded with `isDeleted` set.
   *
   * @param prefix restricts the watch to names that start with it
   */
  watch(prefix: string = ""): Watch<CrdtChange> {
    const value = requireText("prefix", prefix);
    return this.direct.watch(
      { objectId: this.id, what: prefix ? { $case: "prefix", value } : { $case: "everything", value: {} } },
      new ObjectLens((change) => changeOf(change, this.direct.endings)),
    );
  }

  private async expireAll(end: Expire): Promise<number> {
    const answers = this.expiring(await this.listedForExpiry()).map((place) => expire(place, () => end));
    return (await Promise.all(answers)).filter(Boolean).length;
  }

  private listed(): Promise<ListedCrdt[]> {
    return this.ask({ $case: "list", value: { objectId: this.id, page: undefined } }, false, ({ kind }) =>
      kind?.$case === "list" ? kind.value.crdts : unexpected("list", kind),
    );
  }

  private async listedForExpiry(): Promise<ListedCrdt[]> {
    const prefixes = Object.values(PREFIXES);
    return (await this.listed()).filter(({ name }) => !prefixes.some((prefix) => name.startsWith(prefix)));
  }

  /** Returns the CRDTs that can expire. Types that this SDK does not know are included: the node decides about them. */
  private expiring(crdts: ListedCrdt[]): Place[] {
    return crdts
      .filter(({ type }) => dataType(type)?.canExpire !== false)
      .map(({ name, type }) => Place.of(this.direct, this.id, name, type));
  }

  /** @param moreMs how long it may take beyond what calls may */
  private ask<T>(kind: RequestKind, changes: boolean, read: (response: Response) => T, moreMs: number = 0): Promise<T> {
    return this.direct.request(kind, changes, this.callTimeoutMs + moreMs, read);
  }
}
