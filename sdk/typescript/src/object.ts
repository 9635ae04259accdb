import { Gathering } from "./batch";
import { ObjectCrdts } from "./crdts";
import { Delivering, Delivery } from "./delivery";
import { InvalidRequest } from "./errors";
import { after, at, endOf, expire, never } from "./expiry";
import type { Expire, Response } from "./generated/miso/session/v1/session";
import { Renewing } from "./lasting";
import { requireName, requirePositive, requireText } from "./names";
import { type Holders, holdersOf } from "./nodes";
import { Place } from "./place";
import { type CrdtChange, changeOf } from "./reading";
import { Question, type RequestKind } from "./session/requests";
import { TYPES, type TypeName, typeName } from "./types";
import { ObjectLens, type Watch } from "./watch";
import type { Direct } from "./way";

/** One CRDT of an object. A newer node may have types that this SDK does not know. */
export interface CrdtEntry {
  readonly name: string;
  readonly type: TypeName | "unknown";
}

/** The answers to what a batch was made of. */
export type Answers<T extends readonly unknown[]> = { -readonly [I in keyof T]: Awaited<T[I]> };

const LONGEST_WAIT_MS = 600_000;

/**
 * A named group of CRDTs of one function. A name belongs to one type at a time; operations of another type are `WrongType`. Names are any text but the
 * empty one.
 */
export class StatefulObject extends ObjectCrdts {
  /** @internal */
  constructor(
    private readonly direct: Direct,
    private readonly callTimeoutMs: number,
    /** The function that owns this object. */
    readonly functionName: string,
    readonly id: string,
  ) {
    super(direct, id);
  }

  /** The CRDTs that carry content on this node, by name. */
  list(): Promise<CrdtEntry[]> {
    return this.ask({ $case: "list", value: { objectId: this.id } }, false, ({ kind }) =>
      kind?.$case === "list"
        ? kind.value.crdts.map(({ name, type }) => ({ name, type: typeName(type) ?? "unknown" }))
        : unexpected(kind),
    );
  }

  /** Deletes what the node has seen under a name, on all nodes; changes made elsewhere at the same time survive. Answers whether there was anything. */
  async deleteCrdt(name: string): Promise<boolean> {
    const value = { objectId: this.id, name: requireName("name", name) };
    return this.ask({ $case: "deleteName", value }, true, ({ kind }) =>
      kind?.$case === "deleted" ? kind.value : unexpected(kind),
    );
  }

  /** Deletes every CRDT of this object as {@link deleteCrdt} does, one after the other, and answers how many there were. */
  delete(): Promise<number> {
    return this.ask({ $case: "deleteObject", value: { objectId: this.id } }, true, ({ kind }) =>
      kind?.$case === "deletedCount" ? kind.value : unexpected(kind),
    );
  }

  /**
   * The CRDTs of this object, each of which lasts so long after each change that is made through this:
   *
   * ```ts
   * const requests = await object.lasting(60_000).getPNCounter("12:05").add(1);
   * ```
   *
   * No node ever has such a change without its end. A `BoundedCounter` does not expire: its changes are `InvalidRequest` here.
   */
  lasting(timeMs: number): ObjectCrdts {
    return new ObjectCrdts(new Renewing(this.direct, after(timeMs)), this.id);
  }

  /**
   * Has every CRDT that there is in this object be over after a time, but BoundedCounters, and answers how many there were. Those that come into being
   * later are not over with them.
   */
  async expireAfter(timeMs: number): Promise<number> {
    return this.expireAll(after(timeMs));
  }

  /** As {@link expireAfter}, at a time; at once where that has passed. */
  async expireAt(moment: Date): Promise<number> {
    return this.expireAll(at(moment));
  }

  /** Takes the end of every CRDT of this object away; fields of maps keep their own. Answers as {@link expireAfter}. */
  persist(): Promise<number> {
    return this.expireAll(never());
  }

  /** When the last CRDT of this object is over; `undefined` where there is none, or one of them stays, as a `BoundedCounter` always does. */
  async expiresAt(): Promise<Date | undefined> {
    const crdts = await this.list();
    const ends = (await Promise.all(this.expiring(crdts).map(endOf))).filter((end) => end !== undefined);
    return ends.length === 0 || ends.length < crdts.length ? undefined : ends.reduce((latest, end) => (end > latest ? end : latest));
  }

  /**
   * Waits until every node that runs the function and can be reached has what this node held when it was asked. Does not fail when some do not answer
   * in time: the result names them.
   */
  async sync(timeoutMs: number = 5_000): Promise<Holders> {
    const value = { objectId: this.id, timeoutMs: waitMs(timeoutMs) };
    return this.ask(
      { $case: "sync", value },
      false,
      ({ kind }) => (kind?.$case === "sync" ? holdersOf(kind.value) : unexpected(kind)),
      timeoutMs,
    );
  }

  /**
   * Registers this instance of the function with the node, which then receives what other nodes write for the function. An instance is registered from
   * connecting to `close()`, so this is for those that unregistered; any operation does the same. Answers whether it is new to the node.
   */
  register(): Promise<boolean> {
    return this.ask({ $case: "register", value: {} }, true, ({ kind }) =>
      kind?.$case === "registered" ? kind.value : unexpected(kind),
    );
  }

  /** Takes this instance from the node, which first sends what is pending where it was the last one. Answers whether the node knew it. */
  unregister(): Promise<boolean> {
    return this.ask({ $case: "unregister", value: {} }, true, ({ kind }) =>
      kind?.$case === "unregistered" ? kind.value : unexpected(kind),
    );
  }

  /**
   * Applies several operations on CRDTs of this object, all of them, or none where one is refused:
   *
   * ```ts
   * const [left] = await object.batch((batch) => [
   *   batch.getBoundedCounter("seats").subtract(2),
   *   batch.getORSet("bookings").add("b-17"),
   * ]);
   * ```
   *
   * @param gather asks for the operations and does not wait for them; nothing is sent before it returns
   */
  batch<T extends readonly unknown[] | []>(gather: (batch: ObjectCrdts) => T): Promise<Answers<T>>;
  batch(gather: (batch: ObjectCrdts) => void): Promise<void>;
  async batch(gather: (batch: ObjectCrdts) => unknown): Promise<unknown> {
    const gathering = new Gathering(this.direct);
    const asked = gather(new ObjectCrdts(gathering, this.id));
    const answers = Array.isArray(asked) ? Promise.all(asked) : undefined;
    answers?.catch(() => {}); // where the batch is refused, that is told below
    await gathering.apply(this.id, this.callTimeoutMs);
    return answers;
  }

  /**
   * The CRDTs of this object, for changes that other nodes should have.
   *
   * @param options `nodes`: so many others are enough; all that run the function, if left out. `timeoutMs`: how long to wait for them after each change
   */
  delivery(options: { nodes?: number; timeoutMs: number }): Delivery {
    const nodes = options.nodes === undefined ? 0 : requirePositive("nodes", options.nodes);
    return new Delivery(new Delivering(this.direct, nodes, waitMs(options.timeoutMs)), this.id);
  }

  /**
   * Tells what every CRDT of this object holds on this node, then each change: `for await (const change of object.watch())`. CRDTs without content are told
   * where they lose it.
   *
   * @param prefix those whose names begin so
   */
  watch(prefix: string = ""): Watch<CrdtChange> {
    const value = requireText("prefix", prefix);
    return this.direct.watch(
      { objectId: this.id, what: prefix ? { $case: "prefix", value } : { $case: "everything", value: {} } },
      new ObjectLens((change) => changeOf(change, this.direct.endings)),
    );
  }

  private async expireAll(end: Expire): Promise<number> {
    const answers = this.expiring(await this.list()).map((place) => expire(place, () => end));
    return (await Promise.all(answers)).filter(Boolean).length;
  }

  /** Those that can have an end. */
  private expiring(crdts: CrdtEntry[]): Place[] {
    return crdts.flatMap(({ name, type }) =>
      type === "unknown" || type === "BoundedCounter" ? [] : [Place.of(this.direct, this.id, name, TYPES[type])],
    );
  }

  /** @param moreMs how long it may take beyond what calls may */
  private ask<T>(kind: RequestKind, changes: boolean, read: (response: Response) => T, moreMs: number = 0): Promise<T> {
    return new Promise((resolve, reject) => {
      this.direct.session.requireOpen();
      const response = (told: Response): void => {
        if (told.kind?.$case === "refusal") {
          reject(this.direct.endings.refused(told.kind.value, changes));
          return;
        }
        try {
          resolve(read(told));
        } catch (unread) {
          reject(unread);
        }
      };
      this.direct.session.ask(new Question(kind, changes, this.callTimeoutMs + moreMs, { response, failed: reject }));
    });
  }
}

function waitMs(timeoutMs: number): number {
  if (requirePositive("timeoutMs", timeoutMs) > LONGEST_WAIT_MS) {
    throw new InvalidRequest("timeoutMs", `timeoutMs: must be from 1 to ${LONGEST_WAIT_MS}, not ${timeoutMs}`);
  }
  return timeoutMs;
}

function unexpected(kind: Response["kind"]): never {
  throw new Error(`the node answered with '${kind?.$case}'`);
}
