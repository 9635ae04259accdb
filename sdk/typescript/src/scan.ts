import { type ElementType, type Value, fromWire, toWire } from "./element";
import { InvalidRequest } from "./errors";
import { EvolvingType } from "./forms";
import type { Range, Result, Value as WireValue } from "./generated/miso/session/v1/session";
import { describe, requireCount, requireText } from "./names";
import { compare } from "./order";
import type { Place } from "./place";
import { mapKeys, valuesOf } from "./reading";
import { type RangePage, inTimeOrder } from "./time-order";

/** The direction and length of a scan. */
export interface ScanOrder {
  /** True to iterate in descending order. The bounds keep their meaning. */
  readonly reverse?: boolean | undefined;
  /** The maximum number of elements; a positive integer. */
  readonly limit?: number | undefined;
}

/** Restricts a scan of set elements or map keys. By default a scan returns all of them. */
export interface ScanRange<E> extends ScanOrder {
  /** The inclusive lower bound. It does not have to exist. */
  readonly from?: E | undefined;
  /** The exclusive upper bound. */
  readonly until?: E | undefined;
  /** Returns only strings with this prefix. */
  readonly startingWith?: string | undefined;
}

/** Reads what is at a place part by part. Bounds that cannot be are refused at once, and not with the first part. */
export function scan<E>(place: Place, type: ElementType<E>, range: ScanRange<E>): AsyncIterableIterator<E> {
  const bound = (element: E | undefined): WireValue | undefined => (element === undefined ? undefined : toWire(type.encode(element)));
  const prefix = requireText("startingWith", range.startingWith ?? "");
  return elementsOf(place, type, { from: bound(range.from), until: bound(range.until), prefix, ...orderOf(range) });
}

/** Validates the options, and returns them as the protocol has them. */
export function orderOf({ reverse = false, limit }: ScanOrder): Pick<Range, "reverse" | "limit"> {
  if (typeof reverse !== "boolean") {
    throw new InvalidRequest("reverse", `reverse: must be a boolean, not ${describe(reverse)}`);
  }
  return { reverse, limit: limit === undefined ? 0 : requireCount("limit", limit) };
}

async function* elementsOf<E>(place: Place, type: ElementType<E>, range: Range): AsyncGenerator<E, void, undefined> {
  place.requireScannable();
  const fetch = (value: Range): Promise<RangePage> => place.ask(() => ({ $case: "range", value }), (result) => partOf(result, value));
  if (type instanceof EvolvingType) {
    for await (const element of inTimeOrder(type, range, fetch)) {
      yield place.decode<E>(type, element);
    }
    return;
  }
  let rest: Range | undefined = range;
  while (rest) {
    const part = await fetch(rest);
    for (const element of part.elements) {
      yield place.decode(type, element);
    }
    rest = following(rest, part);
  }
}

/** Returns the rest of a range after one page, or `undefined` if there is none. */
function following(range: Range, { elements, next }: RangePage): Range | undefined {
  if (!next || (range.limit > 0 && elements.length >= range.limit)) {
    return undefined;
  }
  const limit = range.limit && range.limit - elements.length;
  return range.reverse ? { ...range, limit, until: next } : { ...range, limit, from: next };
}

function partOf(result: Result, range: Range): RangePage {
  if (result.kind?.$case === "range") {
    const { elements, next, noDisplacedTimes } = result.kind.value;
    return { elements: elements.map(fromWire), next, noDisplacedTimes };
  }
  // A node of an earlier release tells all there is.
  const all = result.kind?.$case === "map" ? mapKeys(result) : valuesOf(result);
  return { elements: all.filter((element) => isIn(range, element)), next: undefined };
}

function isIn({ from, until, prefix }: Range, element: Value): boolean {
  return (
    (!from || compare(element, fromWire(from)) >= 0) &&
    (!until || compare(element, fromWire(until)) < 0) &&
    (!prefix || (typeof element === "string" && element.startsWith(prefix)))
  );
}
