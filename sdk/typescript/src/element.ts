import { types } from "node:util";
import { InvalidRequest, WrongType } from "./errors";
import type { Value as WireValue } from "./generated/miso/session/v1/session";
import { describe, requireText } from "./names";
import { CURRENT, type TimeFormat } from "./times";

/**
 * An element of a set, a value of a register, or a key of a map. Values are compared by content, and the order of object
 * properties does not matter. An integer is returned as a `bigint` if a `number` cannot represent it exactly.
 */
export type Value = string | number | bigint | boolean | Uint8Array | Value[] | { [name: string]: Value | null } | null;

/** Converts between your type and stored values. Equal values must encode to equal stored values, or lookups will miss them. */
export interface ElementType<E> {
  /** Converts a value for storage. */
  encode(value: E): Value;
  /** Converts a stored value. Must throw {@link WrongType} if the value has another type. */
  decode(value: Value): E;
}

/** As deep as nodes accept. */
const MAX_DEPTH = 32;

/** The first whole number that does not fit 64 bits. */
const FIRST_BEYOND = 2 ** 63;

/** Any value, as it is: what it is called in TypeScript is taken on trust. */
export const untyped: ElementType<unknown> = { encode: (value) => value as Value, decode: (value) => value };

export function hasToJson(value: unknown): value is { toJSON(): unknown } {
  return typeof (value as { toJSON?: unknown } | null | undefined)?.toJSON === "function";
}

/** The property names and array indexes that lead to a part of a value. */
type Path = (string | number)[];

/** Converts an element for the node. Throws {@link InvalidRequest} if the conversion would lose its content. */
export function toWire(value: unknown): WireValue {
  return toWireWith(value, CURRENT);
}

/** Like {@link toWire}, with another form of times. */
export function toWireWith(value: unknown, times: TimeFormat): WireValue {
  const wire = wireOf(value, 0, [], times);
  if (wire.kind?.$case === "null") {
    throw invalid("null is allowed only inside an array or an object");
  }
  return wire;
}

function wireOf(value: unknown, depth: number, path: Path, times: TimeFormat): WireValue {
  switch (typeof value) {
    case "string":
      return { kind: { $case: "text", value: requireText("value", value) } };
    case "boolean":
      return { kind: { $case: "boolean", value } };
    case "number":
      // Nodes hold one form of a number, whatever form it comes in.
      return Number.isInteger(value) && value >= -FIRST_BEYOND && value < FIRST_BEYOND
        ? { kind: { $case: "whole", value: BigInt(value) } }
        : { kind: { $case: "real", value } };
    case "bigint":
      if (value < -FIRST_BEYOND || value >= FIRST_BEYOND) {
        throw unstorable(value, path, "It does not fit in a signed 64-bit integer; convert it to a string");
      }
      return { kind: { $case: "whole", value } };
    case "object":
      return value === null ? { kind: { $case: "null", value: {} } } : wireOfObject(value, depth + 1, path, times);
    case "undefined":
    case "function":
    case "symbol":
      throw unstorable(value, path, "Use a string, a number, a boolean, a Uint8Array, an array or a plain object");
  }
}

// Types are tested with node:util, because instanceof fails for objects of another realm, for example under Jest.
function wireOfObject(value: object, depth: number, path: Path, times: TimeFormat): WireValue {
  if (types.isUint8Array(value)) {
    return { kind: { $case: "bytes", value: new Uint8Array(value) } };
  }
  if (depth > MAX_DEPTH) {
    throw invalid(`is nested deeper than ${MAX_DEPTH} levels, or contains itself`);
  }
  if (!Array.isArray(value) && hasToJson(value)) {
    if (types.isDate(value) && Number.isNaN(value.getTime())) {
      throw unstorable(value, path, "The date is invalid");
    }
    const json = value.toJSON();
    return wireOf(types.isDate(value) && json === value.toISOString() ? times(value) : json, depth, path, times);
  }
  const advice = adviceIfLossy(value);
  if (advice) {
    throw unstorable(value, path, advice);
  }
  const part = (content: unknown, key: string | number): WireValue => {
    path.push(key);
    const wire = wireOf(content, depth, path, times);
    path.pop();
    return wire;
  };
  if (Array.isArray(value)) {
    return { kind: { $case: "array", value: { elements: Array.from(value, part) } } };
  }
  const members = new Map<string, WireValue>();
  for (const [name, member] of Object.entries(value)) {
    if (member !== undefined) {
      members.set(requireText("value", name), part(member, name));
    }
  }
  return { kind: { $case: "object", value: { members } } };
}

/** Objects whose content is not in their enumerable properties, even if they have some, and what to store instead. */
const LOSSY: [(value: object) => boolean, string][] = [
  [(value) => typeof (value as { then?: unknown }).then === "function", "Await it first"],
  [(value) => Error.isError(value) || value instanceof Error, "Store its message, or copy it to a plain object"],
  [(value) => types.isMap(value) || types.isSet(value), "Convert it to an array or a plain object"],
  [(value) => types.isAnyArrayBuffer(value) || ArrayBuffer.isView(value), "Convert it to a Uint8Array or an array"],
  [(value) => types.isRegExp(value) || types.isBoxedPrimitive(value), "Convert it to a string or another primitive value"],
];

/** Returns advice if storing the items of an array, or the properties of an object, would lose the content. */
function adviceIfLossy(value: object): string | undefined {
  if (Array.isArray(value)) {
    return value.length === 0 && Object.keys(value).length > 0 ? "It has only named properties; use a plain object" : undefined;
  }
  const lossy = Object.getPrototypeOf(value) === Object.prototype ? undefined : LOSSY.find(([is]) => is(value));
  if (lossy) {
    return lossy[1];
  }
  return Object.keys(value).length > 0 || isEmptyDictionary(value)
    ? undefined
    : "It has no enumerable properties and would be stored as {}; convert it to a plain object, or give it a toJSON method";
}

/** True for `{}` of any realm, `Object.create(null)`, and the empty dictionaries that query string parsers derive from them. */
function isEmptyDictionary(value: object): boolean {
  const prototype = Object.getPrototypeOf(value) as object | null;
  return Reflect.ownKeys(value).length === 0 && (!prototype || isObjectPrototype(prototype) || isEmptyDictionary(prototype));
}

/** True for an object literal of any realm, and for `Object.create(null)`. */
export function isPlainObject(value: unknown): boolean {
  if (typeof value !== "object" || value === null) {
    return false;
  }
  const prototype = Object.getPrototypeOf(value) as object | null;
  return !prototype || isObjectPrototype(prototype);
}

function isObjectPrototype(prototype: object): boolean {
  return Object.getPrototypeOf(prototype) === null && Object.hasOwn(prototype, "isPrototypeOf");
}

function unstorable(value: unknown, path: Path, advice: string): InvalidRequest {
  const steps = path.map((key) => (typeof key === "number" ? `[${key}]` : `.${key}`)).join("");
  return invalid(`cannot store ${describe(value)}${steps && ` at value${steps}`}. ${advice}`);
}

/** An element that came from the node. */
export function fromWire({ kind }: WireValue): Value {
  switch (kind?.$case) {
    case "text":
    case "boolean":
    case "real":
      return kind.value;
    case "whole":
      return shortest(kind.value);
    case "bytes":
      return kind.value.slice(); // not a view of all that came with it
    case "array":
      return kind.value.elements.map(fromWire);
    case "object": {
      const object: { [name: string]: Value } = {};
      for (const [name, member] of kind.value.members) {
        // Assigning __proto__ would not make a member of it.
        Object.defineProperty(object, name, { value: fromWire(member), enumerable: true, writable: true, configurable: true });
      }
      return object;
    }
    case "null":
      return null;
    case undefined:
      throw new WrongType("the stored value has a type that this SDK does not know. Upgrade @miso/sdk");
  }
}

/** A whole number as a `number`, unless that loses digits. */
export function shortest(whole: bigint): number | bigint {
  const number = Number(whole);
  return BigInt(number) === whole ? number : whole;
}

export function invalid(message: string): InvalidRequest {
  return new InvalidRequest("value", `value: ${message}`);
}
