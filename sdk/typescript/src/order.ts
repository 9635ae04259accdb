import { types } from "node:util";
import type { Value } from "./element";

/** The order in which nodes have elements: null, booleans, numbers, text by UTF-16 code units, bytes, arrays, objects by their sorted members. */
export function compare(one: Value, other: Value): number {
  const kinds = kindOf(one) - kindOf(other);
  if (kinds !== 0 || one === null || other === null) {
    return kinds;
  }
  if (types.isUint8Array(one)) {
    return Buffer.compare(one, other as Uint8Array);
  }
  if (typeof one === "object") {
    return compareAll(itemsOf(one), itemsOf(other as Value[]));
  }
  const isNaN = Number(Number.isNaN(one)) - Number(Number.isNaN(other)); // the greatest number
  const same = other as typeof one;
  return isNaN || Number(one > same) - Number(one < same); // exact where a bigint meets a number
}

function kindOf(value: Value): number {
  if (typeof value === "object") {
    return value === null ? 0 : types.isUint8Array(value) ? 4 : Array.isArray(value) ? 5 : 6;
  }
  return typeof value === "boolean" ? 1 : typeof value === "string" ? 3 : 2;
}

/** Of an object, names and members in turns: equal names stand in equal places. */
function itemsOf(value: Value[] | { [name: string]: Value }): Value[] {
  return Array.isArray(value) ? value : Object.keys(value).sort().flatMap((name) => [name, [value[name]!]]);
}

function compareAll(these: Value[], those: Value[]): number {
  for (let i = 0; i < Math.min(these.length, those.length); i++) {
    const order = compare(these[i]!, those[i]!);
    if (order !== 0) {
      return order;
    }
  }
  return these.length - those.length;
}
