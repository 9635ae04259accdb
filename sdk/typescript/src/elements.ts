import { types } from "node:util";
import { type ElementType, type Value, hasToJson, invalid } from "./element";
import { WrongType } from "./errors";
import { EvolvingType } from "./forms";
import { describe } from "./names";
import { timeOf } from "./times";

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

const date: ElementType<Date> = new EvolvingType({
  encode: (value: Date) => demand<unknown>(value, "a Date", types.isDate(value), invalid) as Value,
  decode: (value) => timeOf(demand(value, "a time", timeOf(value) !== undefined, wrongType))!,
});

const uuidText = checked("a UUID", (value): value is string => typeof value === "string" && UUID.test(value));

const uuid: ElementType<string> = new EvolvingType({
  encode: (value: string) => (uuidText.encode(value) as string).toLowerCase(),
  decode: (value) => uuidText.decode(value).toLowerCase(),
});

/** Element types that are checked at run time, on every write and read. */
export const elements = {
  string: checked("a string", (value) => typeof value === "string"),
  /** Any number that a `number` represents exactly. */
  number: checked("a number", (value) => typeof value === "number"),
  /** Signed 64-bit integers, always returned as `bigint`. */
  bigint: {
    encode: (value: bigint) => demand(value, "a bigint", typeof value === "bigint", invalid),
    decode: (value: Value) =>
      typeof value === "number" && Number.isInteger(value)
        ? BigInt(value)
        : demand(value as bigint, "a bigint", typeof value === "bigint", wrongType),
  } satisfies ElementType<bigint>,
  boolean: checked("a boolean", (value) => typeof value === "boolean"),
  bytes: checked("a Uint8Array", (value) => types.isUint8Array(value)),
  /** Points in time, as all SDKs store them. Reading drops the digits below a millisecond. */
  date,
  /** UUIDs, which are stored in lower case. */
  uuid,
  array: checked("an array", (value) => Array.isArray(value)),
  object: checked("an object", isObject),
} as const;

function checked<E extends Value>(what: string, is: (value: Value) => value is E): ElementType<E> {
  return {
    encode: (value) => demand(value, what, is(value), invalid),
    decode: (value) => demand(value as E, what, is(value), wrongType),
  };
}

function demand<E>(value: E, what: string, is: boolean, failure: (message: string) => Error): E {
  if (!is) {
    throw failure(`expected ${what}, but got ${describe(value)}`);
  }
  return value;
}

/** A `Date` does not count: it would be stored as a string, which `elements.object` could not read back. */
function isObject(value: Value): value is { [name: string]: Value | null } {
  const json: unknown = hasToJson(value) && !types.isUint8Array(value) ? value.toJSON() : value;
  return typeof json === "object" && json !== null && !Array.isArray(json) && !types.isUint8Array(json);
}

function wrongType(message: string): WrongType {
  return new WrongType(`the stored value has another type: ${message}`);
}
