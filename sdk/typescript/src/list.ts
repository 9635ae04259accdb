import { toWire } from "./element";
import type { Item } from "./generated/miso/session/v1/session";
import { Sliced, sliceOf } from "./items";
import { countOf } from "./reading";
import type { ScanOrder } from "./scan";

/** A double-ended queue. Elements that are pushed concurrently are all kept, in the same order on every node. */
export class List<E> extends Sliced<E, E> {
  /** Adds an element at the end, and returns the new length on this node. */
  pushBack(element: E): Promise<number> {
    return this.push(element, false);
  }

  /** Adds an element at the start, and returns the new length on this node. */
  pushFront(element: E): Promise<number> {
    return this.push(element, true);
  }

  /** Removes and returns the first element, if any. Nodes that pop concurrently can return the same element. */
  popFront(): Promise<E | undefined> {
    return this.place.pop(this.type, false);
  }

  /** Like {@link popFront}, for the last element. */
  popBack(): Promise<E | undefined> {
    return this.place.pop(this.type, true);
  }

  /** Returns up to `count` elements from the start. */
  first(count: number): Promise<E[]> {
    return this.take(count, false);
  }

  /** Returns up to `count` elements from the end, in the order of the list. */
  last(count: number): Promise<E[]> {
    return this.take(count, true, (elements) => elements.reverse());
  }

  /**
   * Iterates over the elements, page by page. Pages are found by position, so a push or pop at the end where the scan started can
   * make it repeat or skip elements.
   */
  scan(order: ScanOrder = {}): AsyncIterableIterator<E> {
    return this.scanSlice(sliceOf(order));
  }

  /** @internal */
  protected itemOf({ element }: Item): E {
    return this.decode(element!);
  }

  private push(element: E, front: boolean): Promise<number> {
    return this.place.change(
      () => ({ $case: "push", value: { element: toWire(this.type.encode(element)), front } }),
      (result) => Number(countOf(result)),
    );
  }
}
