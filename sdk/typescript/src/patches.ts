// Builds the patches of a document; see Operation.patch in the session protocol.
import { isDeepStrictEqual } from "node:util";
import { toWire } from "./element";
import { InvalidRequest } from "./errors";
import type { Value as WireValue } from "./generated/miso/session/v1/session";
import { requireText } from "./names";
import type { Doing } from "./way";

const MAX_TOKENS = 32;

type Range = [min: number, max: number];

/** From the year to the nanoseconds. An hour comes with its minute. */
const DATE_PARTS: Range[] = [[1_000, 9_999], [1, 12], [1, 31], [0, 23], [0, 59], [0, 59], [0, 999_999_999]];

/** Returns the path if it is a JSON pointer. */
export function requirePointer(path: string): string {
  if (!/^(\/|$)/.test(requireText("path", path)) || /~(?![01])/.test(path)) {
    throw new InvalidRequest("path", `path: must be a JSON pointer, such as "/owner/name", with ~0 for '~' and ~1 for '/' in a name`);
  }
  if (path.split("/").length - 1 > MAX_TOKENS) {
    throw new InvalidRequest("path", `path: can have at most ${MAX_TOKENS} parts`);
  }
  return path;
}

/** Converts a part of a document, which may be null. */
export function partOf(part: unknown): WireValue {
  return part === null ? { kind: { $case: "null", value: {} } } : toWire(part);
}

/** Returns a patch with one operation. */
export function edit(op: string, path: string, value: WireValue): Doing {
  return patch([operation(op, requirePointer(path), { value })]);
}

/**
 * Returns the patch that writes a program's change.
 *
 * @param stored the document as it was read; `undefined` to create it from the old value
 * @param old the encoding of the decoded document
 */
export function change(stored: WireValue | undefined, old: WireValue, next: WireValue): Doing {
  const creation = stored ? [] : [operation("default", "", { value: old })];
  if (isDeepStrictEqual(old, next)) {
    return patch(creation);
  }
  const changed = pruned(stored ?? old, old, next);
  const dates = localDates(changed.value, "");
  return patch([...creation, operation("change", "", dates.length > 0 ? { ...changed, whole: toWire(dates) } : changed)]);
}

/**
 * Returns the paths of the arrays that have the stored form of a local date, with or without a time. Their numbers must not merge
 * separately: 31 January and 15 February would give 31 February.
 */
function localDates({ kind }: WireValue, path: string): string[] {
  if (kind?.$case === "object") {
    return [...kind.value.members].flatMap(([name, member]) => localDates(member, `${path}/${name.replaceAll("~", "~0").replaceAll("/", "~1")}`));
  }
  const items = kind?.$case === "array" ? kind.value.elements : [];
  return isLocalDate(items) ? [path] : items.flatMap((item, index) => localDates(item, `${path}/${index}`));
}

function isLocalDate(items: WireValue[]): boolean {
  const fits = ({ kind }: WireValue, [min, max]: Range = [1, 0]): boolean => kind?.$case === "whole" && kind.value >= min && kind.value <= max;
  return (items.length === 3 || items.length >= 5) && items.every((item, index) => fits(item, DATE_PARTS[index]));
}

/** Drops the equal members of two objects. The node assigns the new value if it stores no object there, so that one stays whole. */
function pruned(stored: WireValue | undefined, old: WireValue, value: WireValue): { old: WireValue; value: WireValue } {
  const [present, before, after] = [stored, old, value].map((each) => (each?.kind?.$case === "object" ? each.kind.value.members : undefined));
  if (!present || !before || !after) {
    return { old, value };
  }
  const [from, to] = [new Map(before), new Map(after)];
  for (const [name, member] of after) {
    const earlier = before.get(name);
    if (isDeepStrictEqual(earlier, member)) {
      from.delete(name);
      to.delete(name);
    } else if (earlier) {
      const inner = pruned(present.get(name), earlier, member);
      from.set(name, inner.old);
      to.set(name, inner.value);
    }
  }
  return { old: objectOf(from), value: objectOf(to) };
}

function operation(op: string, path: string, values: Record<string, WireValue>): WireValue {
  return objectOf(new Map(Object.entries({ op: toWire(op), path: toWire(path), ...values })));
}

function objectOf(members: Map<string, WireValue>): WireValue {
  return { kind: { $case: "object", value: { members } } };
}

function patch(elements: WireValue[]): Doing {
  return { $case: "patch", value: { kind: { $case: "array", value: { elements } } } };
}
