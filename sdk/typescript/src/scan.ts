import { type ElementType, type Value, fromWire, toWire } from "./element";
import type { Range, Result, Value as WireValue } from "./generated/miso/session/v1/session";
import { requireText } from "./names";
import { compare } from "./order";
import type { Place } from "./place";
import { mapKeys, valuesOf } from "./reading";

/** Restricts a scan of set elements or map keys. By default a scan returns all of them. */
export interface ScanRange<E> {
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
  return elementsOf(place, type, { from: bound(range.from), until: bound(range.until), prefix });
}

async function* elementsOf<E>(place: Place, type: ElementType<E>, range: Range): AsyncGenerator<E, void, undefined> {
  let rest: Range | undefined = range;
  while (rest) {
    const value: Range = rest;
    const part: Part = await place.ask(() => ({ $case: "range", value }), (result) => partOf(result, value));
    for (const element of part.elements) {
      yield place.decode(type, element);
    }
    rest = part.next && { ...range, from: part.next };
  }
}

interface Part {
  readonly elements: Value[];
  /** Where to go on; `undefined` at the end. */
  readonly next: WireValue | undefined;
}

function partOf(result: Result, range: Range): Part {
  if (result.kind?.$case === "range") {
    const { elements, next } = result.kind.value;
    return { elements: elements.map(fromWire), next };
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
