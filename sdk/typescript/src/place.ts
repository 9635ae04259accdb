import { inspect } from "node:util";
import type { Test, Versioned } from "./conditions";
import { type ElementType, type Value, fromWire, toWire, untyped } from "./element";
import { WrongType } from "./errors";
import { extremumForm } from "./extremum";
import { EvolvingType } from "./forms";
import { CrdtType, type Expire, type Field, type Read, type Result, type Value as WireValue } from "./generated/miso/session/v1/session";
import { lasting } from "./lasting";
import { type Step, resolvePath, storedForms } from "./lookup";
import { absent, countOf, elementsOf, requireDone, versionOf } from "./reading";
import { type CrdtRef, typeName } from "./types";
import type { Told } from "./told";
import type { FormList, Forms } from "./variants";
import { ContentLens, type ContentReader, type Lens, ValueLens, type Watch } from "./watch";
import { type Doing, type Reader, type Way, operationOf } from "./way";

/** Where the value of a proxy is: a CRDT, or a field of maps in it. */
export class Place {
  private constructor(
    private readonly way: Way,
    private readonly root: CrdtRef,
    /** Into the fields of maps, outermost first. */
    private readonly path: readonly Step[],
    /** What each change of a field of a map, which is in so many others, sets with it. */
    private readonly renewal?: { readonly level: number; readonly end: Expire },
  ) {}

  static of(way: Way, objectId: string, name: string, type: CrdtType): Place {
    return new Place(way, { objectId, name, type }, []);
  }

  /** A value under a key of the map that is here. */
  field(keys: Forms, type: CrdtType): Place {
    return new Place(this.way, this.root, [...this.path, { keys, type }], this.renewal);
  }

  /** The map that is here, of which each field that is changed is over at an end. */
  lasting(end: Expire): Place {
    return new Place(this.way, this.root, this.path, { level: this.path.length, end });
  }

  /** Returns this place with another way of sending its operations. */
  via(way: Way): Place {
    return new Place(way, this.root, this.path, this.renewal);
  }

  get name(): string {
    return this.root.name;
  }

  get objectId(): string {
    return this.root.objectId;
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
    return this.perform(make, (path, doing) => this.inMaps(path, doing), read);
  }

  /** Writes an element in the form in which it is stored, or in its first form if it is absent. */
  changeElement<T>(forms: () => Forms, make: (form: WireValue) => Doing, read: Reader<T>): Promise<T> {
    return this.withStored(forms, (path, [form]) => [this.inMaps(path, make(form))], read);
  }

  /** Adds to a set. If possible, the node finds the stored form as part of the write. */
  addElement<T>(prepare: () => Forms, $case: "addElement" | "addNewElement", read: Reader<T>): Promise<T> {
    try {
      const forms = prepare();
      const { current, variants, moreVariants } = forms;
      return forms.isDescribed && this.way.direct.session.findsVariants
        ? this.change(() => ({ $case, value: current, variants, moreVariants }), read)
        : this.changeElement(() => forms, (value) => ({ $case, value }), read);
    } catch (invalid) {
      return this.way.reject(invalid);
    }
  }

  /** Removes all stored forms of an element or key. */
  remove<T>(forms: () => Forms, $case: "removeElement" | "removeKey", read: Reader<T>): Promise<T> {
    return this.withStored(forms, (path, stored) => stored.map((value) => this.inMaps(path, { $case, value })), read);
  }

  /** Asks about an element in the form in which it is stored. */
  askElement<T>(forms: () => Forms, what: (form: WireValue) => Read["what"], read: Reader<T>): Promise<T> {
    return this.withStored(forms, (path, [form]) => [{ $case: "read", value: { path, what: what(form) } }], read);
  }

  /** Assigns a register. A max or min register is read first, if it may hold another form of the value. */
  assign<E>(type: ElementType<E>, value: E): Promise<void> {
    const { way, root } = this;
    const sign = Number(this.type === CrdtType.MAX_REGISTER) - Number(this.type === CrdtType.MIN_REGISTER);
    if (sign === 0 || !(type instanceof EvolvingType)) {
      return this.apply(() => ({ $case: "assign", value: toWire(type.encode(value)) }));
    }
    try {
      const forms = type.forms(value);
      if (forms.isSingleWithoutNulls) {
        return this.apply(() => ({ $case: "assign", value: forms.current }));
      }
      const plan = resolvePath(way.direct, root, this.path).then(async (path) => {
        const [stored] = await way.direct.send(root, { $case: "read", value: { path, what: undefined } }, elementsOf);
        return [this.inMaps(path, { $case: "assign", value: extremumForm(type, forms.likely(), stored, sign) })];
      });
      return way.performPlan(root, plan, requireDone);
    } catch (invalid) {
      return way.reject(invalid);
    }
  }

  private inMaps(path: Field[], write: Doing): Doing {
    return path.reduceRight<Doing>((doing, field, level) => {
      const inner = this.renewal?.level === level ? lasting(doing, this.renewal.end) : doing;
      return { $case: "updateField", value: { field, operation: operationOf(inner) } };
    }, write);
  }

  /** A change that is answered by nothing but that it is done. */
  apply(make: () => Doing): Promise<void> {
    return this.change(make, requireDone);
  }

  ask<T>(what: () => Read["what"], read: Reader<T>): Promise<T> {
    return this.perform(what, (path, asked) => ({ $case: "read", value: { path, what: asked } }), read);
  }

  /** Reads when it is over. */
  end<T>(read: Reader<T>): Promise<T> {
    return this.perform(() => undefined, (path) => ({ $case: "readEnd", value: { path } }), read);
  }

  /** Reads the whole value, and sets its expiry time. */
  renew<T>(end: () => Expire, read: Reader<T>): Promise<T> {
    return this.perform(end, (path, expiry) => ({ $case: "renewing", value: { read: { path, what: undefined }, end: expiry } }), read);
  }

  /** Reads all of it. */
  read<T>(read: Reader<T>): Promise<T> {
    return this.ask(() => undefined, read);
  }

  /** Reads the whole value and its version atomically. */
  readVersioned<T>(read: Reader<T>): Promise<Versioned<T>> {
    const versioned = this.inBatch(async (queued) => {
      const [value, version] = await Promise.all([queued.read(read), queued.way.perform(this.root, { $case: "readVersion", value: {} }, versionOf)]);
      return { value, version };
    });
    if (this.isInBatch) {
      versioned.catch(() => {}); // the batch reports the error
    }
    return versioned;
  }

  /** Applies the operations that `gather` adds atomically. */
  inBatch<T>(gather: (queued: Place) => Promise<T>): Promise<T> {
    return this.way.inBatch(this.objectId, (batch) => gather(this.via(batch)));
  }

  /** Queues a condition in this place's batch, which reports its failure. */
  require(test: () => Test): void {
    void this.perform(test, (path, kind) => ({ $case: "condition", value: { path, kind } }), requireDone);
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

  /** Decodes a popped element. If that fails, applies `undo` to put the element back. */
  private async decodePopped<E>(type: ElementType<E>, element: WireValue, undo: Doing, expiryMs: Promise<bigint> | undefined): Promise<E> {
    try {
      return type.decode(fromWire(element));
    } catch (cause) {
      const reason = `${String(this)}: ${cause instanceof Error ? cause.message : String(cause)}`;
      try {
        await this.putBack(undo, expiryMs && (await expiryMs));
      } catch (failure) {
        const removed = fromWire(element);
        const message = `${reason}. The element ${inspect(removed)} was removed, and putting it back failed: ${String(failure)}`;
        throw Object.assign(new WrongType(message, { cause }), { applied: true, removed });
      }
      throw new WrongType(`${reason}. The element was put back; pop it without an element type to remove it`, { cause });
    }
  }

  private putBack(undo: Doing, atMs: bigint | undefined): Promise<void> {
    const { direct } = this.way;
    if (!atMs) {
      return new Place(direct, this.root, this.path, this.renewal).change(() => undo, () => {});
    }
    const size = direct.send(this.root, { $case: "read", value: { path: [], what: { $case: "count", value: {} } } }, countOf);
    return direct.performPlan(this.root, size.then((count) => [count > 0 ? undo : lasting(undo, { afterMs: 0n, atMs })]), () => {});
  }

  /** Removes the first or last element of a set or list. */
  pop<E>(type: ElementType<E>, last: boolean): Promise<E | undefined> {
    const undo = (element: WireValue): Doing =>
      this.type === CrdtType.LIST ? { $case: "push", value: { element, front: !last } } : { $case: "addElement", value: element };
    return this.popWith(type, last, (result, decode) => elementsOf(result).map((element) => decode(element, undo(element)))[0]);
  }

  /** Pops with an asynchronous reader, whose promise the returned one adopts. */
  popWith<E, T>(
    type: ElementType<E>,
    last: boolean,
    read: (result: Result, decode: (element: WireValue, undo: Doing) => Promise<E>) => Promise<T> | undefined,
  ): Promise<T | undefined> {
    const { way, root } = this;
    const pop: Doing = { $case: "pop", value: { last } };
    // A list or sorted set loses its TTL with its last element. If the read fails, the element is put back without a TTL.
    const expiryMs =
      type !== untyped && (this.type === CrdtType.LIST || this.type === CrdtType.SORTED_SET)
        ? way.direct.perform(root, { $case: "readEnd", value: { path: [] } }, countOf).then(BigInt, () => 0n)
        : undefined;
    const reader: Reader<Promise<T> | undefined> = (result) => read(result, (element, undo) => this.decodePopped(type, element, undo, expiryMs));
    // A batch could overtake the read, and may have no room for it.
    const popped = expiryMs && this.isInBatch ? way.performPlan(root, expiryMs.then(() => [pop]), reader) : this.change(() => pop, reader);
    return popped as Promise<T | undefined>;
  }

  /** @param prepare validates and encodes the arguments now, even if the operation has to wait for a lookup */
  private perform<A, T>(prepare: () => A, make: (path: Field[], argument: A) => Doing, read: Reader<T>): Promise<T> {
    let argument: A;
    try {
      argument = prepare();
    } catch (invalid) {
      return this.way.reject(invalid);
    }
    const { way, root } = this;
    const certain = this.certainPath();
    return certain
      ? way.perform(root, make(certain, argument), read)
      : way.performPlan(root, resolvePath(way.direct, root, this.path).then((path) => [make(path, argument)]), read);
  }

  private withStored<T>(prepare: () => Forms, make: (path: Field[], stored: FormList) => Doing[], read: Reader<T>): Promise<T> {
    const { way, root } = this;
    try {
      const forms = prepare();
      const certain = this.certainPath();
      if (certain && forms.isSingle) {
        return way.perform(root, make(certain, forms.known)[0]!, read);
      }
      const plan = resolvePath(way.direct, root, this.path).then(async (path) => make(path, await storedForms(way.direct, root, path, forms)));
      return way.performPlan(root, plan, read);
    } catch (invalid) {
      return way.reject(invalid);
    }
  }

  /** Returns the path, unless one of its keys has several forms. */
  private certainPath(): Field[] | undefined {
    return this.path.every(({ keys }) => keys.isSingle) ? this.path.map(({ keys, type }) => ({ key: keys.current, type })) : undefined;
  }

  /** For messages: `ORSet 'name'`, with the keys that lead into it. */
  toString(): string {
    const type = typeName(this.type);
    return [`${type} '${this.root.name}'`, ...this.path.map(({ keys }) => inspect(fromWire(keys.current)))].join(" / ");
  }
}
