import { inspect } from "node:util";
import { type ElementType, type Value, fromWire } from "./element";
import { WrongType } from "./errors";
import type { CrdtType, Expire, Field, Read, Value as WireValue } from "./generated/miso/session/v1/session";
import { lasting } from "./lasting";
import { absent, elementsOf, requireDone } from "./reading";
import { type CrdtRef, typeName } from "./types";
import type { Told } from "./told";
import { ContentLens, type ContentReader, type Lens, ValueLens, type Watch } from "./watch";
import { type Doing, type Reader, type Way, operationOf } from "./way";

/** Where the value of a proxy is: a CRDT, or a field of maps in it. */
export class Place {
  private constructor(
    private readonly way: Way,
    private readonly root: CrdtRef,
    /** Into the fields of maps, outermost first. */
    private readonly path: readonly Field[],
    /** What each change of a field of a map, which is in so many others, sets with it. */
    private readonly renewal?: { readonly level: number; readonly end: Expire },
  ) {}

  static of(way: Way, objectId: string, name: string, type: CrdtType): Place {
    return new Place(way, { objectId, name, type }, []);
  }

  /** A value under a key of the map that is here. */
  field(key: WireValue, type: CrdtType): Place {
    return new Place(this.way, this.root, [...this.path, { key, type }], this.renewal);
  }

  /** The map that is here, of which each field that is changed is over at an end. */
  lasting(end: Expire): Place {
    return new Place(this.way, this.root, this.path, { level: this.path.length, end });
  }

  get endings(): Way["endings"] {
    return this.way.endings;
  }

  /** The type of the value that is here. */
  get type(): CrdtType {
    return this.path.at(-1)?.type ?? this.root.type;
  }

  get isInBatch(): boolean {
    return this.way.isBatch === true;
  }

  /** Throws in a batch, because a scan takes several reads. */
  requireScannable(): void {
    if (this.isInBatch) {
      throw new Error("a batch cannot scan. Call scan() outside the batch");
    }
  }

  /**
   * Changes what is here.
   *
   * @param make may throw, which the promise tells
   */
  change<T>(make: () => Doing, read: Reader<T>): Promise<T> {
    return this.perform(
      () =>
        this.path.reduceRight<Doing>(
          (doing, field, level) => {
            const inner = this.renewal?.level === level ? lasting(doing, this.renewal.end) : doing;
            return { $case: "updateField", value: { field, operation: operationOf(inner) } };
          },
          make(),
        ),
      read,
    );
  }

  /** A change that is answered by nothing but that it is done. */
  apply(make: () => Doing): Promise<void> {
    return this.change(make, requireDone);
  }

  ask<T>(what: () => Read["what"], read: Reader<T>): Promise<T> {
    return this.perform(() => ({ $case: "read", value: { path: [...this.path], what: what() } }), read);
  }

  /** Reads when it is over. */
  end<T>(read: Reader<T>): Promise<T> {
    return this.perform(() => ({ $case: "readEnd", value: { path: [...this.path] } }), read);
  }

  /** Reads the whole value, and sets its expiry time. */
  renew<T>(end: () => Expire, read: Reader<T>): Promise<T> {
    return this.perform(() => ({ $case: "renewing", value: { read: { path: [...this.path], what: undefined }, end: end() } }), read);
  }

  /** Reads all of it. */
  read<T>(read: Reader<T>): Promise<T> {
    return this.ask(() => undefined, read);
  }

  /** @param read makes a value of what reading would answer */
  watch<T>(read: Reader<T>): Watch<T> {
    return this.watchBy(new ValueLens(this.path, absent(this.type), read));
  }

  /** Watches the set or map that is here, of which nothing was told yet. */
  watchContent<I, C extends Told<I>, T>(nothing: C & Told<I>, read: ContentReader<I, C, T>): Watch<T> {
    return this.watchBy(new ContentLens(this.path, nothing, read));
  }

  private watchBy<T>(lens: Lens<T>): Watch<T> {
    const { objectId, name, type } = this.root;
    return this.way.watch({ objectId, what: { $case: "crdt", value: { objectId: "", name, type } } }, lens);
  }

  /** A stored value as the caller asked for it, or an error that says where something else is. */
  decode<E>(type: ElementType<E>, value: Value): E {
    try {
      return type.decode(value);
    } catch (error) {
      throw error instanceof WrongType ? new WrongType(`${String(this)}: ${error.message}`, { cause: error }) : error;
    }
  }

  /** Decodes an element that a write has removed. An error names the element, which is no longer stored. */
  decodeRemoved<E>(type: ElementType<E>, element: WireValue): E {
    const value = fromWire(element);
    try {
      return type.decode(value);
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message : String(cause);
      const error = new WrongType(`${String(this)}: the element ${inspect(value)} was removed, but: ${reason}`, { cause });
      throw Object.assign(error, { applied: true });
    }
  }

  /** Removes the first or last element of a set or list. */
  pop<E>(type: ElementType<E>, last: boolean): Promise<E | undefined> {
    return this.change(
      () => ({ $case: "pop", value: { last } }),
      (result) => elementsOf(result).map((element) => this.decodeRemoved(type, element))[0],
    );
  }

  private perform<T>(make: () => Doing, read: Reader<T>): Promise<T> {
    let doing: Doing;
    try {
      doing = make();
    } catch (invalid) {
      return this.way.reject(invalid);
    }
    return this.way.perform(this.root, doing, read);
  }

  /** For messages: `ORSet 'name'`, with the keys that lead into it. */
  toString(): string {
    const type = typeName(this.type);
    return [`${type} '${this.root.name}'`, ...this.path.map(({ key }) => inspect(fromWire(key!)))].join(" / ");
  }
}

