import type { Subject } from "./conditions";
import { type ElementType, fromWire, toWire } from "./element";
import { elements } from "./elements";
import { Placed } from "./expiry";
import { formsOf } from "./forms";
import type { Place } from "./place";
import { countOf, elementsOf, flagOf, requireDone } from "./reading";
import type { Result, Value } from "./generated/miso/session/v1/session";
import { type ScanRange, scan } from "./scan";
import { type SetChange, ToldSet } from "./sets";
import type { Watch } from "./watch";

/** Base class of sets and registers. */
abstract class Holder<E, V> extends Placed<V> {
  /** @internal */
  constructor(
    place: Place,
    protected readonly type: ElementType<E>,
  ) {
    super(place);
  }

  /** @internal */
  override get subject(): Subject {
    return { place: this.place, type: this.type };
  }

  /** @internal */
  protected all(result: Result): E[] {
    return this.each(elementsOf(result));
  }

  /** @internal */
  protected each(elements: Value[]): E[] {
    return elements.map((element) => this.place.decode(this.type, fromWire(element)));
  }
}

/** A grow-only set. Elements are compared by value. */
export class GSet<E> extends Holder<E, E[]> {
  /** Adds an element. Does nothing if the set already contains it. */
  add(element: E): Promise<void> {
    return this.place.addElement(() => formsOf(this.type, element), "addElement", requireDone);
  }

  /** Adds an element, and returns true if this node did not have it. Concurrent calls on different nodes can both return true. */
  addIfAbsent(element: E): Promise<boolean> {
    return this.place.addElement(() => formsOf(this.type, element), "addNewElement", flagOf);
  }

  /** Returns whether the set contains the element on this node. */
  has(element: E): Promise<boolean> {
    return this.place.askElement(() => formsOf(this.type, element), (value) => ({ $case: "contains", value }), flagOf);
  }

  /** Returns the number of elements on this node, without transferring them. */
  size(): Promise<number> {
    return this.place.ask(() => ({ $case: "count", value: {} }), (result) => Number(countOf(result)));
  }

  /** Returns all elements on this node. */
  getValue(): Promise<E[]> {
    return this.place.read((result) => this.all(result));
  }

  /**
   * Iterates over the elements on this node in sorted order. The elements are fetched page by page, so the set may be large.
   *
   * ```ts
   * for await (const day of days.scan({ from: "2026-02", until: "2026-04" })) { ... }
   * ```
   *
   * A scan is not a snapshot. An element that is present throughout the scan is returned once. An element that is added or
   * removed during the scan may or may not be returned. The sort order is booleans, numbers, strings (by UTF-16 code units),
   * bytes, arrays, objects.
   */
  scan(range: ScanRange<E> = {}): AsyncIterableIterator<E> {
    return scan(this.place, this.type, range);
  }

  /** Yields all elements now, and again after each change. */
  watch(): Watch<E[]> {
    return this.place.watchContent(new ToldSet(), (_change, { all }) => this.each(all));
  }

  /** Yields the elements that were added and removed. The first change adds all existing elements, and is empty if there are none. */
  watchChanges(): Watch<SetChange<E>> {
    return this.place.watchContent(new ToldSet(), ({ added, removed }) => ({ added: this.each(added), removed: this.each(removed) }));
  }

  /** @internal */
  protected valueIn(result: Result): E[] {
    return this.all(result);
  }
}

/** An observed-remove set. If an element is added and removed concurrently, the addition wins. */
export class ORSet<E> extends GSet<E> {
  /** Removes an element. Does nothing if the set does not contain it. */
  remove(element: E): Promise<void> {
    return this.place.remove(() => formsOf(this.type, element), "removeElement", requireDone);
  }

  /** Removes and returns the first element in scan order, if any. Nodes that pop concurrently can return the same element. */
  pop(): Promise<E | undefined> {
    return this.place.pop(this.type, false);
  }
}

/** A remove-wins set. If an element is added and removed concurrently, the removal wins. */
export class RWSet<E> extends ORSet<E> {}

abstract class Register<E, V> extends Holder<E, V> {
  /** Assigns a value. The type of the register determines which value wins a conflict. */
  assign(value: E): Promise<void> {
    return this.place.assign(this.type, value);
  }

  /**
   * Assigns a value if the register has none on this node, and returns true if it did. This is not a distributed lock: concurrent
   * calls on different nodes can both return true.
   */
  assignIfAbsent(value: E): Promise<boolean> {
    return this.place.change(() => ({ $case: "assignIfAbsent", value: toWire(this.type.encode(value)) }), flagOf);
  }
}

/** A multi-value register. It keeps all values that were assigned concurrently. */
export class MVRegister<E> extends Register<E, E[]> {
  /** Returns the values on this node: usually one, several after concurrent assignments, or none if it was never assigned. */
  getValue(): Promise<E[]> {
    return this.place.read((result) => this.all(result));
  }

  /** Yields the values now, and again after each change. */
  watch(): Watch<E[]> {
    return this.place.watch((result) => this.all(result));
  }

  /** @internal */
  protected valueIn(result: Result): E[] {
    return this.all(result);
  }
}

/** A last-writer-wins register. The assignment with the latest timestamp, by the nodes' clocks, wins. */
export class LWWRegister<E> extends Register<E, E | undefined> {
  /** Returns the value on this node, or `undefined` if there is none. */
  getValue(): Promise<E | undefined> {
    return this.place.read((result) => this.all(result)[0]);
  }

  /** Yields the value now, and again after each change. */
  watch(): Watch<E | undefined> {
    return this.place.watch((result) => this.all(result)[0]);
  }

  /** @internal */
  protected valueIn(result: Result): E | undefined {
    return this.all(result)[0];
  }
}

/** A register that keeps the greatest value assigned to it. */
export class MaxRegister<E> extends LWWRegister<E> {}

/** A register that keeps the smallest value assigned to it. */
export class MinRegister<E> extends LWWRegister<E> {}

/** An enable-wins flag. If it is enabled and disabled concurrently, it ends up enabled. */
export class EWFlag extends Placed<boolean> {
  /** Enables or disables the flag. */
  assign(isEnabled: boolean): Promise<void> {
    return this.place.apply(() => ({ $case: "enable", value: elements.boolean.encode(isEnabled) as boolean }));
  }

  /** Returns the flag on this node. A flag that was never written, or was deleted, is false. */
  getValue(): Promise<boolean> {
    return this.place.read(flagOf);
  }

  /** Yields the flag now, and again after each change. */
  watch(): Watch<boolean> {
    return this.place.watch(flagOf);
  }

  /** @internal */
  protected valueIn(result: Result): boolean {
    return flagOf(result);
  }
}

/** A disable-wins flag. If it is enabled and disabled concurrently, it ends up disabled. */
export class DWFlag extends EWFlag {}
