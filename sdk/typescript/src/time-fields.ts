import { types } from "node:util";
import type { Value } from "./element";
import { CURRENT, MAX_SECONDS, timeOf } from "./times";

/** A point in time within a stored element. */
export interface TimeField {
  /** Member names and array indexes, outermost first. */
  readonly path: readonly string[];
  readonly stored: string | number;
  readonly ms: number;
}

/** These enclose all times in the current form, and sort after all numbers. */
export const MIN_TEXT = "";
export const MAX_TEXT = ":";

const YEAR_0 = Date.parse("0000-01-01T00:00:00Z");
const YEAR_10000 = Date.parse("+010000-01-01T00:00:00Z");

/** Returns the parts of an element that are dates in its encoded value, in the order in which nodes compare them. */
export function timeFields(stored: Value, encoded: unknown, path: string[] = []): TimeField[] {
  if (types.isDate(encoded)) {
    const time = timeOf(stored);
    return time ? [{ path, stored: stored as string | number, ms: time.getTime() }] : [];
  }
  return typeof encoded === "object" && encoded !== null
    ? partsOf(stored).flatMap(([step, part]) => timeFields(part, (encoded as Record<string, unknown>)[step], [...path, step]))
    : [];
}

/** Returns the current form of a time, limited to the years in which that form sorts by time. */
export function sortable(ms: number): string {
  return ms < YEAR_0 ? MIN_TEXT : ms < YEAR_10000 ? CURRENT(new Date(ms)) : MAX_TEXT;
}

/** Returns true if a time is a string that does not sort by time: with an offset, or without a fraction. */
export function isDisplaced({ stored }: TimeField): boolean {
  return typeof stored === "string" && /^\d{4}-\d\d-\d\dT\d\d:\d\d(?!:\d\d\.\d{3,9}Z)/.test(stored);
}

/** Returns the element with its times in a form that sorts by time. */
export function sortKey(element: Value, times: TimeField[]): Value {
  return times.reduce((key, { path, ms }) => replaced(key, path, sortable(ms)), element);
}

/** Returns a time in the form of another one: as a number in its unit, or as a string with its offset. */
export function inFormOf(ms: number, other: TimeField): string | number {
  if (ms === other.ms) {
    return other.stored;
  }
  if (typeof other.stored === "number") {
    return Math.min(Math.abs(other.stored), Math.abs(ms)) >= MAX_SECONDS ? ms : ms / 1000;
  }
  const offset = /T[\d:.]+([+-][\d:]+)/.exec(other.stored)?.[1] ?? "Z";
  return CURRENT(new Date(ms - Date.parse(`1970-01-01T00:00${offset}`))).replace("Z", offset);
}

/** Replaces a part. Truncating drops all later parts, which gives the least element that starts this way. */
export function replaced(element: Value, [step, ...rest]: readonly string[], part: Value, truncates = false): Value {
  if (step === undefined) {
    return part;
  }
  const parts = partsOf(element);
  const at = parts.findIndex(([name]) => name === step);
  parts.splice(at, truncates ? Infinity : 1, [step, replaced(parts[at]![1], rest, part, truncates)]);
  return Array.isArray(element) ? parts.map(([, item]) => item) : Object.fromEntries(parts);
}

function partsOf(element: Value): [string, Value][] {
  if (typeof element !== "object" || element === null || types.isUint8Array(element)) {
    return [];
  }
  return Array.isArray(element) ? Object.entries(element) : Object.entries(element).sort(([one], [other]) => (one < other ? -1 : 1));
}
