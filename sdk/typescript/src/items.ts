import type { Subject } from "./conditions";
import { type ElementType, fromWire } from "./element";
import { LimitExceeded } from "./errors";
import { Placed } from "./expiry";
import { CrdtType, type Item, type Items, type Result, type Slice, type Value as WireValue } from "./generated/miso/session/v1/session";
import { requireCount } from "./names";
import type { Place } from "./place";
import { type Page, countOf, itemsOf } from "./reading";
import { type ScanOrder, orderOf } from "./scan";
import type { Watch } from "./watch";

/** Base class of sorted sets, lists and logs. `E` is the type of an element, and `I` that of an item in a result. */
export abstract class Sliced<E, I> extends Placed<Page<I>> {
  /** @internal */
  constructor(
    place: Place,
    protected readonly type: ElementType<E>,
  ) {
    super(place);
  }

  /** Returns the number of elements on this node, without transferring them. */
  size(): Promise<number> {
    return this.place.ask(() => ({ $case: "count", value: {} }), (result) => Number(countOf(result)));
  }

  /** Returns one {@link Page} of the content on this node. Use `scan` to read all of a large collection. */
  getValue(): Promise<Page<I>> {
    return this.place.read((result) => this.valueIn(result));
  }

  /** Yields the result of {@link getValue} now, and again whenever it changes. */
  watch(): Watch<Page<I>> {
    return this.place.watch((result) => this.valueIn(result));
  }

  /** @internal */
  override get subject(): Subject {
    return { place: this.place, type: this.type };
  }

  /** @internal */
  protected abstract itemOf(item: Item): I;

  /** @internal */
  protected valueIn(result: Result): Page<I> {
    const { items, size } = itemsOf(result);
    return { items: items.map((item) => this.itemOf(item)), size };
  }

  /** @internal */
  protected decode(element: WireValue): E {
    return this.place.decode(this.type, fromWire(element));
  }

  /**
   * Returns up to `count` items from one end.
   *
   * @param arrange puts the items in the order of the result
   * @internal
   */
  protected take(count: number, reverse: boolean, arrange: (items: I[]) => I[] = (items) => items): Promise<I[]> {
    const slice = (): Slice => sliceOf({ reverse, limit: requireCount("limit", count) });
    if (!this.place.isInBatch) {
      return this.collect(slice).then(arrange);
    }
    return this.place.ask(
      () => ({ $case: "slice", value: slice() }),
      (result) => {
        const { items, more } = itemsOf(result);
        if (more && items.length < count) {
          throw new LimitExceeded(`${String(this.place)}: only ${items.length} of ${count} elements fit in a result of a batch. Read them outside the batch`);
        }
        return arrange(items.map((item) => this.itemOf(item)));
      },
    );
  }

  private async collect(slice: () => Slice): Promise<I[]> {
    const all: I[] = [];
    for await (const items of this.pages(slice())) {
      items.forEach((item) => all.push(this.itemOf(item)));
    }
    return all;
  }

  /** @internal */
  protected async *scanSlice(slice: Slice): AsyncGenerator<I, void, undefined> {
    this.place.requireScannable();
    for await (const items of this.pages(slice)) {
      for (const item of items) {
        yield this.itemOf(item);
      }
    }
  }

  private async *pages(first: Slice): AsyncGenerator<Item[], void, undefined> {
    let rest: Slice | undefined = first;
    while (rest) {
      const value: Slice = rest;
      const page: Items = await this.place.ask(() => ({ $case: "slice", value }), itemsOf);
      yield page.items;
      rest = following(value, page, this.place.type);
    }
  }
}

/** Returns the slice that covers a whole collection in the given order. Throws if an option is invalid. */
export function sliceOf(order: ScanOrder): Slice {
  return { ...orderOf(order), offset: 0, minScore: undefined, maxScore: undefined, after: undefined };
}

/** Returns the rest of a slice after one page, or `undefined` if there is none. */
function following(slice: Slice, { items, more }: Items, type: CrdtType): Slice | undefined {
  if (!more || items.length === slice.limit) {
    return undefined;
  }
  const limit = slice.limit && slice.limit - items.length;
  return type === CrdtType.LIST ? { ...slice, limit, offset: slice.offset + items.length } : { ...slice, limit, after: items.at(-1) };
}
