import { type ElementType, toWire } from "./element";
import { Placed } from "./expiry";
import type { Result } from "./generated/miso/session/v1/session";
import type { Place } from "./place";
import { countOf } from "./reading";
import type { Watch } from "./watch";

/** Estimates the number of distinct elements in a fixed amount of memory. It does not store the elements. */
export class HyperLogLog<E> extends Placed<number> {
  /** @internal */
  constructor(
    place: Place,
    private readonly type: ElementType<E>,
  ) {
    super(place);
  }

  /** Counts an element. An element that is added several times, on any nodes, counts once. */
  add(element: E): Promise<void> {
    return this.place.apply(() => ({ $case: "addElement", value: toWire(this.type.encode(element)) }));
  }

  /** Returns the estimate on this node, or 0 if nothing was added. */
  count(): Promise<number> {
    return this.place.read((result) => this.valueIn(result));
  }

  /** Yields the estimate now, and again after each change. */
  watch(): Watch<number> {
    return this.place.watch((result) => this.valueIn(result));
  }

  /** @internal */
  protected valueIn(result: Result): number {
    return Number(countOf(result));
  }
}
