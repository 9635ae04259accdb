import { type Subject, hasVersion, unlessConditionFailed } from "./conditions";
import { type ElementType, type Value, fromWire, invalid, toWire } from "./element";
import { ConditionFailed, InvalidRequest } from "./errors";
import { Placed } from "./expiry";
import type { Result, Value as WireValue } from "./generated/miso/session/v1/session";
import { describe } from "./names";
import { change, edit, partOf, requirePointer } from "./patches";
import type { Place } from "./place";
import { elementsOf, requireDone, unexpected } from "./reading";
import { type ElementSpec, tuplesOf, typed } from "./schema";
import type { Watch } from "./watch";

const MAX_UPDATE_ATTEMPTS = 100;

/** Returns the new value of a document. It may change and return its argument. */
export type Updater<T> = (value: T) => T | Promise<T>;

/**
 * A JSON value, usually an object, whose fields merge.
 *
 * ```ts
 * const device = object.getDocument<Device>("state");
 * await device.update((d) => ({ ...d, online: false })); // writes only /online
 * await device.increment("/restarts", 1);
 * ```
 *
 * Concurrent writes of different fields both stay, and of the same field the later one. Increments add up, and all insertions into
 * an array stay. An edit is dropped if another node concurrently deletes or replaces a value around it.
 *
 * A path is a JSON pointer (RFC 6901), such as `/alarms/0/text`. A write to a path fails with `InvalidRequest` if the document or
 * the value around the path is missing, or has another kind. The document's type does not check such a write.
 */
export class Document<T> extends Placed<T | undefined> {
  /** @internal */
  constructor(
    place: Place,
    private readonly type: ElementType<T>,
  ) {
    super(place);
  }

  /** Returns the value on this node, or `undefined` if the document is absent. */
  getValue(): Promise<T | undefined> {
    return this.place.read((result) => this.valueIn(result));
  }

  /** Returns the part at a path, or `undefined` if it is missing or null. */
  getAt<V = Value>(path: string, type?: ElementSpec<V>): Promise<V | undefined> {
    return this.place.ask(() => ({ $case: "at", value: requirePointer(path) }), (result) => this.first(result, typed(type)));
  }

  /** Yields the value now, and again after each change. */
  watch(): Watch<T | undefined> {
    return this.place.watch((result) => this.valueIn(result));
  }

  /** Creates or replaces the document. That removes the fields that the value lacks, and drops concurrent edits; {@link update} does neither. */
  set(value: T): Promise<void> {
    return this.place.apply(() => edit("set", "", this.encode(value)));
  }

  /** Creates the document if this node does not have it. The fields lose against every concurrent assignment, even an earlier one. */
  setDefault(value: T): Promise<void> {
    return this.place.apply(() => edit("default", "", this.encode(value)));
  }

  /** Creates or replaces a field, or replaces an element of an array. */
  setAt(path: string, part: unknown): Promise<void> {
    return this.place.apply(() => edit("set", path, partOf(part)));
  }

  /** Writes a part if this node has nothing at the path. Like the fields of {@link setDefault}, it loses against every concurrent assignment. */
  setDefaultAt(path: string, part: unknown): Promise<void> {
    return this.place.apply(() => edit("default", path, partOf(part)));
  }

  /** Removes a field or an element of an array, if it exists. */
  remove(path: string): Promise<void> {
    return this.place.apply(() => edit("unset", path, partOf(null)));
  }

  /** Adds to a number, and returns its new value on this node. A missing or null field counts as 0. */
  increment(path: string, amount: number | bigint = 1): Promise<number | bigint> {
    return this.place.change(
      () => edit("increment", path, toWire(amount)),
      (result) => fromWire(elementsOf(result)[0] ?? unexpected("number", result.kind)) as number | bigint,
    );
  }

  /** Adds an element at the end of the array at a path. A missing or null field counts as an empty array. */
  append(path: string, part: unknown): Promise<void> {
    return this.place.apply(() => edit("append", path, partOf(part)));
  }

  /** Inserts an element into the array at a path. The index is from 0 to the length of the array. */
  insert(path: string, index: number, part: unknown): Promise<void> {
    return this.place.apply(() => {
      if (!Number.isSafeInteger(index) || index < 0) {
        throw new InvalidRequest("index", "index: must be an integer from 0 to the length of the array");
      }
      return edit("insert", `${requirePointer(path)}/${index}`, partOf(part));
    });
  }

  /**
   * Reads the document, and writes the fields that a function changes. Fields that the type drops stay. A changed number is an
   * assignment, so use {@link increment} to count on several nodes. Returns the function's result, or `undefined` if the document
   * is absent.
   *
   * If the document changes on this node in between, the function runs again, so it must have no side effects. After 100 attempts,
   * the call fails with `ConditionFailed`. Without a primary, another node can change the document concurrently, and the changes
   * merge. A batch cannot contain an update.
   */
  update(updater: Updater<T>): Promise<T | undefined>;
  /** Like the other form, but creates a missing document from an initial value, as {@link setDefault} does. */
  update(initial: T, updater: Updater<T>): Promise<T>;
  update(...given: [Updater<T>] | [T, Updater<T>]): Promise<T | undefined> {
    if (this.place.isInBatch) {
      throw new Error("a batch cannot contain an update. Read with getVersioned(), and write paths after requireUnchanged()");
    }
    return this.updateUntilUnchanged(given);
  }

  /** @internal */
  override get subject(): Subject {
    return { place: this.place, type: this.type };
  }

  /** @internal */
  protected valueIn(result: Result): T | undefined {
    return this.first(result, this.type);
  }

  private async updateUntilUnchanged(given: [Updater<T>] | [T, Updater<T>]): Promise<T | undefined> {
    const [initial, updater] = given.length === 1 ? [undefined, given[0]] : [this.encode(given[0]), given[1]];
    for (let attempt = 0; attempt < MAX_UPDATE_ATTEMPTS; attempt++) {
      const { value: stored, version } = await this.place.readVersioned((result) => elementsOf(result)[0]);
      const start = stored ?? initial;
      if (!start) {
        return undefined;
      }
      const value = this.place.decode(this.type, fromWire(start));
      const old = this.encode(value); // before the call, because the function may change its argument
      const result = await updater(value);
      if (result === undefined || result === null) {
        throw invalid(`the function of an update must return the new value, not ${describe(result)}`);
      }
      const patch = change(stored, old, this.encode(result), result, () => tuplesOf(this.type, result));
      const written = this.place.inBatch(async (queued) => {
        queued.require(() => hasVersion(version));
        await queued.change(() => patch, requireDone);
        return true;
      });
      if (await unlessConditionFailed(written)) {
        return result;
      }
    }
    const message = `${String(this.place)} changed during each of ${MAX_UPDATE_ATTEMPTS} attempts to update it. Try again, or write its paths instead`;
    throw new ConditionFailed("unchanged", this.place.name, message);
  }

  private encode(value: T): WireValue {
    return toWire(this.type.encode(value));
  }

  private first<V>(result: Result, type: ElementType<V>): V | undefined {
    return elementsOf(result).map((element) => this.place.decode(type, fromWire(element)))[0];
  }
}
