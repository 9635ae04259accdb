// Builds the patches of a document; see Operation.patch in the session protocol.
import { isDeepStrictEqual, types } from "node:util";
import { toWire } from "./element";
import { InvalidRequest } from "./errors";
import type { Value as WireValue } from "./generated/miso/session/v1/session";
import { requireText } from "./names";
import type { Steps } from "./tuples";
import type { Doing } from "./way";

const MAX_TOKENS = 32;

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
 * @param result the new value before its encoding
 * @param tuples returns the paths of the new value's arrays that have a fixed length
 */
export function change(stored: WireValue | undefined, old: WireValue, next: WireValue, result: unknown, tuples: () => Steps[]): Doing {
  const creation = stored ? [] : [operation("default", "", { value: old })];
  if (isDeepStrictEqual(old, next)) {
    return patch(creation);
  }
  const changed = pruned(stored ?? old, old, next);
  const paths = hasArray(changed.value) ? tuples().filter((path) => isUnpruned(changed.value, path)) : [];
  const shapes = new Map(paths.map((path) => [pointerOf(path), toWire("tuple")]));
  for (const path of setsOf(changed.value, result, [])) {
    shapes.set(pointerOf(path), toWire("orderedSet"));
  }
  return patch([...creation, operation("change", "", shapes.size > 0 ? { ...changed, shapes: objectOf(shapes) } : changed)]);
}

/** Yields the paths of the arrays that a codec has made from a `Set`. */
function* setsOf({ kind }: WireValue, source: unknown, path: Steps): Generator<Steps> {
  if (kind?.$case === "array" && types.isSet(source)) {
    yield path;
  } else if (typeof source === "object" && source !== null && (kind?.$case === "array" || kind?.$case === "object")) {
    for (const [key, part] of kind.$case === "array" ? kind.value.elements.entries() : kind.value.members) {
      yield* setsOf(part, (source as Record<string, unknown>)[key], [...path, String(key)]);
    }
  }
}

function hasArray({ kind }: WireValue): boolean {
  return kind?.$case === "array" || (kind?.$case === "object" && [...kind.value.members.values()].some(hasArray));
}

function isUnpruned(part: WireValue | undefined, [name, ...rest]: Steps): boolean {
  return name !== undefined && part?.kind?.$case === "object" ? isUnpruned(part.kind.value.members.get(name), rest) : part !== undefined;
}

function pointerOf(path: Steps): string {
  return path.map((step) => `/${step.replaceAll("~", "~0").replaceAll("/", "~1")}`).join("");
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
