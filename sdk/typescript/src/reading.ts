import { isDeepStrictEqual } from "node:util";
import { type Value, fromWire, shortest } from "./element";
import { OutOfRange, WrongType } from "./errors";
import type { Change, CrdtType, Entry, Item, Items, Result, Value as WireValue } from "./generated/miso/session/v1/session";
import { type Endings, UnexpectedResult } from "./session/endings";
import { type Form, type KnownType, dataType, typeName } from "./types";

/** A value with its data type, as a discriminated union. If the value is unreadable, accessing `value` throws the reason. */
export type Reading =
  | { readonly type: NamesOf<"count">; readonly value: number | bigint }
  | { readonly type: NamesOf<"elements">; readonly value: Value[] }
  | { readonly type: NamesOf<"single">; readonly value: Value | undefined }
  | { readonly type: NamesOf<"flag">; readonly value: boolean }
  | { readonly type: NamesOf<"entries">; readonly value: MapEntry<Value>[] }
  | { readonly type: NamesOf<"members">; readonly value: Page<ScoredMember<Value>> }
  | { readonly type: NamesOf<"list">; readonly value: Page<Value> }
  | { readonly type: NamesOf<"log">; readonly value: Page<LogEntry<Value>> };

/** The value of a sorted set, list or log in a read or a watch. It is incomplete if it has fewer items than `size`. */
export interface Page<I> {
  /** As many items as fit in 64 KiB, in ascending order: the first ones of a sorted set or list, and the newest ones of a log. */
  readonly items: I[];
  /** The number of items in the whole collection. */
  readonly size: number;
}

/** A member of a sorted set, with its score. */
export interface ScoredMember<M> {
  readonly member: M;
  readonly score: number;
}

/** An entry of a log. */
export interface LogEntry<E> {
  /** Has the form of a Redis stream id. */
  readonly id: string;
  readonly value: E;
}

type NamesOf<F extends Form> = Extract<KnownType, { form: F }>["name"];

type ValueOf<F extends Form> = Extract<Reading, { type: NamesOf<F> }>["value"];

/** For each form of value: the result for a CRDT that was never written, and the decoder. */
const FORMS: { [F in Form]: { empty(): Result["kind"]; decode(result: Result, endings: Endings): ValueOf<F> } } = {
  count: { empty: () => ({ $case: "count", value: 0n }), decode: (result) => shortest(countOf(result)) },
  flag: { empty: () => ({ $case: "flag", value: false }), decode: flagOf },
  elements: { empty: () => ({ $case: "values", value: { elements: [] } }), decode: valuesOf },
  single: { empty: () => ({ $case: "values", value: { elements: [] } }), decode: (result) => valuesOf(result)[0] },
  entries: {
    empty: () => ({ $case: "map", value: { entries: [] } }),
    decode: (result, endings) => mapEntries(result, endings, (key) => key),
  },
  members: paged(({ element, score }) => ({ member: fromWire(element!), score })),
  list: paged(({ element }) => fromWire(element!)),
  log: paged(({ element, id }) => ({ id, value: fromWire(element!) })),
};

function paged<I>(decodeItem: (item: Item) => I): { empty(): Result["kind"]; decode(result: Result): Page<I> } {
  return {
    empty: () => ({ $case: "items", value: { items: [], more: false, size: 0 } }),
    decode: (result) => {
      const { items, size } = itemsOf(result);
      return { items: items.map(decodeItem), size };
    },
  };
}

/** An entry of a map. One key can have several entries of different types. */
export type MapEntry<K> = { readonly key: K } & Reading;

/** The current value of a CRDT in a watched object. A deleted CRDT has the empty value of its type. */
export type CrdtChange = { readonly name: string; readonly isDeleted: boolean } & Reading;

/** Checks the result of a write that returns nothing. */
export function requireDone({ kind }: Result): void {
  if (kind?.$case !== "done") {
    unexpected("done", kind);
  }
}

export function countOf({ kind }: Result): bigint {
  return kind?.$case === "count" ? kind.value : unexpected("count", kind);
}

/**
 * A count as a `number`.
 *
 * @param applied whether it is the answer to a change
 */
export function numberOf(result: Result, applied: boolean): number {
  const count = countOf(result);
  const number = Number(count);
  if (!Number.isSafeInteger(number)) {
    const what = applied ? "the write was applied, but the new value" : "the value";
    throw new OutOfRange(`${what} ${count} is too large for a number. Use a bigint`, applied);
  }
  return number;
}

export function flagOf({ kind }: Result): boolean {
  return kind?.$case === "flag" ? kind.value : unexpected("flag", kind);
}

export function valuesOf(result: Result): Value[] {
  return elementsOf(result).map(fromWire);
}

export function versionOf(result: Result): string {
  const kind = elementsOf(result)[0]?.kind;
  return kind?.$case === "text" ? kind.value : unexpected("version", result.kind);
}

/** As they came from the node. */
export function elementsOf({ kind }: Result): WireValue[] {
  return kind?.$case === "values" ? kind.value.elements : unexpected("values", kind);
}

export function itemsOf({ kind }: Result): Items {
  return kind?.$case === "items" ? kind.value : unexpected("items", kind);
}

export function entriesOf({ kind }: Result): Entry[] {
  return kind?.$case === "map" ? kind.value.entries : unexpected("map", kind);
}

export function unexpected(expected: string, kind: UnexpectedResult["kind"]): never {
  throw new UnexpectedResult(expected, kind);
}

/** Returns the result for a CRDT that was never written. */
export function absent(type: CrdtType): Result {
  const known = dataType(type);
  if (!known) {
    throw unknownType(type);
  }
  return { kind: FORMS[known.form].empty() };
}

/** What a map holds, in the order of its keys. */
export function mapEntries<K>(result: Result, endings: Endings, keyOf: (key: Value) => K): MapEntry<K>[] {
  return entriesOf(result).map(({ field, value }) => {
    const key = keyOf(fromWire(field!.key!));
    return Object.assign(readingOf(field!.type, value!, endings), { key });
  });
}

/** The keys of a map, each once. */
export function mapKeys(result: Result): Value[] {
  const keys = entriesOf(result).map(({ field }) => field!.key!);
  return keys.filter((key, i) => i === 0 || !isDeepStrictEqual(key, keys[i - 1])).map(fromWire);
}

export function changeOf({ name, type, value }: Change, endings: Endings): CrdtChange {
  const isDeleted = value!.kind?.$case === "done";
  return Object.assign(readingOf(type, isDeleted && typeName(type) ? absent(type) : value!, endings), { name, isDeleted });
}

function readingOf(type: CrdtType, result: Result, endings: Endings): Reading {
  const known = dataType(type);
  if (!known) {
    return untold(type, unknownType(type));
  }
  return result.kind?.$case === "refusal"
    ? untold(type, endings.refused(result.kind.value, false))
    : ({ type: known.name, value: FORMS[known.form].decode(result, endings) } as Reading);
}

function unknownType(type: CrdtType): WrongType {
  return new WrongType(`this SDK does not know the data type with number ${type}. Upgrade @miso/sdk`);
}

function untold(type: CrdtType, why: Error): Reading {
  const reading = { type: typeName(type) ?? `unknown type ${type}` };
  const get = (): never => {
    throw why;
  };
  return Object.defineProperty(reading, "value", { get, enumerable: true }) as Reading;
}
