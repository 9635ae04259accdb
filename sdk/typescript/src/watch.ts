import { isDeepStrictEqual } from "node:util";
import { type Change, CrdtType, type Entry, type Result } from "./generated/miso/session/v1/session";
import type { Step } from "./lookup";
import { ToldMap } from "./maps";
import { entriesOf } from "./reading";
import type { Differences } from "./session/differences";
import type { Endings } from "./session/endings";
import type { Watcher } from "./session/watching";
import { ToldSet } from "./sets";
import type { Told, Change as TellableChange } from "./told";

/** Nothing is to be told. */
export const NOTHING = Symbol("nothing");

/** What one who watches sees of what the node tells; a value that was told last is not told again. Throws what cannot be told. */
export interface Lens<T> {
  /** Returns true for the deletion of a value that the reader has not taken. Both are then dropped, which bounds the queue. */
  isMoot?(change: Change): boolean;
  changed(change: Change): T | typeof NOTHING;
  /** What changed in a large set or map. */
  differs(change: Change, differences: Differences): T | typeof NOTHING;
  /** Everything that there was has been told. */
  complete(): T | typeof NOTHING;
}

interface Taker<T> {
  readonly resolve: (taken: IteratorResult<T, undefined>) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * An async iterator over changing values: `for await (const value of watch)`. A slow consumer gets the latest value and skips the
 * intermediate ones.
 *
 * The watch runs until the loop exits or {@link close} is called. It survives a lost connection: after reconnecting, it yields
 * only values that differ from the last ones.
 */
export class Watch<T> implements AsyncIterableIterator<T, undefined, undefined> {
  /** @internal */
  readonly watcher: Watcher;
  /** What was not taken yet: of each CRDT the latest value, in the order in which they came. */
  private readonly waiting = new Map<string, () => T | typeof NOTHING>();
  /** What changed in large sets and maps, and was not taken yet. */
  private readonly differing = new Map<string, Differences>();
  private readonly takers: Taker<T>[] = [];
  private readonly completers: (() => void)[] = [];
  private isComplete = false;
  private isOver = false;

  /** @internal */
  constructor(
    lens: Lens<T>,
    private readonly endings: Endings,
    private readonly unwatch: () => void,
  ) {
    const put = (key: string, tell: () => T | typeof NOTHING): void => {
      this.waiting.set(key, tell);
      this.serve();
    };
    this.watcher = {
      changed: (change) => {
        const key = `${change.type}/${change.name}`;
        this.differing.delete(key); // from what was before this value
        this.waiting.delete(`differs ${key}`);
        if (lens.isMoot?.(change)) {
          this.waiting.delete(key);
          return;
        }
        put(key, () => {
          const value = change.value?.kind;
          if (value?.$case === "refusal") {
            throw endings.refused(value.value, false);
          }
          return lens.changed(change);
        });
      },
      differs: (change, differences) => {
        const key = `${change.type}/${change.name}`;
        const untaken = this.differing.get(key);
        if (untaken) {
          untaken.join(differences);
          return;
        }
        this.differing.set(key, differences);
        put(`differs ${key}`, () => {
          this.differing.delete(key);
          return lens.differs(change, differences);
        });
      },
      complete: () =>
        put("complete", () => {
          this.isComplete = true;
          return lens.complete();
        }),
      ended: (why) =>
        put("ended", () => {
          throw why;
        }),
    };
  }

  /** Waits for the next value that differs from the previous one. */
  next(): Promise<IteratorResult<T, undefined>> {
    return new Promise((resolve, reject) => {
      this.takers.push({ resolve, reject });
      this.serve();
    });
  }

  return(): Promise<IteratorResult<T, undefined>> {
    this.close();
    return Promise.resolve({ done: true, value: undefined });
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  /** Stops the watch. A loop over it ends. */
  close(): void {
    if (!this.isOver) {
      this.isOver = true;
      this.waiting.clear();
      this.differing.clear();
      this.unwatch();
      this.serve();
    }
  }

  /** Resolves when all initial values have been consumed, or when the watch is closed. */
  completed(): Promise<void> {
    return new Promise((resolve) => {
      this.completers.push(resolve);
      this.complete();
    });
  }

  private serve(): void {
    while (this.takers.length > 0) {
      const [next] = this.waiting;
      if (!next && !this.isOver) {
        break;
      }
      this.take(next);
    }
    this.complete();
  }

  private take(next: [string, () => T | typeof NOTHING] | undefined): void {
    if (!next) {
      this.takers.shift()!.resolve({ done: true, value: undefined });
      return;
    }
    const [key, tell] = next;
    this.waiting.delete(key);
    try {
      const value = tell();
      if (value !== NOTHING) {
        this.takers.shift()!.resolve({ done: false, value });
      }
    } catch (error) {
      this.takers.shift()!.reject(this.endings.unreadable(error, false)); // a loop ends with that, and does not say so
      this.close();
    }
  }

  private complete(): void {
    if (this.isComplete || this.isOver) {
      this.completers.splice(0).forEach((resolve) => resolve());
    }
  }
}

/** What is in fields of maps, outermost first; `undefined` where there is nothing. */
function inside(value: Result | undefined, path: readonly Step[]): Result | undefined {
  let here = value?.kind?.$case === "done" ? undefined : value;
  for (const step of path) {
    here = here && entryAt(entriesOf(here), step)?.value;
  }
  return here;
}

/** Returns the entry under the first form of the key that has one. */
function entryAt(entries: Entry[], { keys, type }: Step): Entry | undefined {
  const [known] = keys.known.flatMap((key) => entries.find(({ field }) => isDeepStrictEqual(field, { key, type })) ?? []);
  return known ?? entries.find(({ field }) => field?.type === type && field.key && keys.isVariant(field.key));
}

/** Tells of the one field of a large map that somebody watches, where it is among what changed. */
function ofField<T>(lens: Lens<T>, map: Change, { isBeginning, fields }: Differences, step: Step): T | typeof NOTHING {
  const entry = entryAt([...fields.values()], step);
  const entries = entry?.value ? [entry] : [];
  return entry || isBeginning ? lens.changed({ ...map, value: { kind: { $case: "map", value: { entries } } } }) : NOTHING;
}

/** One value: that of a CRDT, or of a field of maps in it. What was never written, or was deleted, has the value that reading it answers. */
export class ValueLens<T> implements Lens<T> {
  private last: Result | undefined;

  constructor(
    private readonly path: readonly Step[],
    private readonly absent: Result,
    private readonly read: (result: Result) => T,
  ) {}

  changed({ value }: Change): T | typeof NOTHING {
    return this.tell(inside(value, this.path) ?? this.absent);
  }

  differs(change: Change, differences: Differences): T | typeof NOTHING {
    return ofField(this, change, differences, this.path[0]!);
  }

  complete(): T | typeof NOTHING {
    return this.last ? NOTHING : this.tell(this.absent);
  }

  private tell(result: Result): T | typeof NOTHING {
    if (isDeepStrictEqual(result, this.last)) {
      return NOTHING;
    }
    this.last = result;
    return this.read(result);
  }
}

/** Makes a value of what changed in a set or map, or of all there is. */
export type ContentReader<I, C extends Told<I>, T> = (change: TellableChange<I>, content: C) => T;

/** One set or map: that of a CRDT, or of a field of maps in it. Of a large one the node tells what changed. */
export class ContentLens<I, C extends Told<I>, T> implements Lens<T> {
  private isTold = false;

  constructor(
    private readonly path: readonly Step[],
    private readonly told: C & Told<I>,
    private readonly read: ContentReader<I, C, T>,
  ) {}

  changed({ value }: Change): T | typeof NOTHING {
    return this.tell(this.told.read(inside(value, this.path)));
  }

  differs(change: Change, differences: Differences): T | typeof NOTHING {
    return this.path.length === 0 ? this.tell(differences) : ofField(this, change, differences, this.path[0]!);
  }

  complete(): T | typeof NOTHING {
    return this.isTold ? NOTHING : this.tell(this.told.read(undefined));
  }

  private tell(differences: Differences): T | typeof NOTHING {
    const change = this.told.apply(differences);
    if (this.isTold && change.added.length === 0 && change.removed.length === 0) {
      return NOTHING;
    }
    this.isTold = true;
    return this.read(change, this.told);
  }
}

/** The CRDTs of an object. */
export class ObjectLens<T> implements Lens<T> {
  private readonly last = new Map<string, Result>();
  /** Of which the node tells what changed. */
  private readonly large = new Map<string, ToldMap | ToldSet>();

  constructor(private readonly read: (change: Change) => T) {}

  differs(change: Change, differences: Differences): T | typeof NOTHING {
    const key = `${change.type}/${change.name}`;
    const told = this.large.get(key) ?? (change.type === CrdtType.OR_MAP ? new ToldMap() : new ToldSet());
    this.large.set(key, told);
    const { added, removed } = told.apply(differences);
    if (added.length === 0 && removed.length === 0) {
      return NOTHING;
    }
    const value = told.answer();
    this.last.set(key, value);
    return this.read({ ...change, value });
  }

  changed(change: Change): T | typeof NOTHING {
    const key = `${change.type}/${change.name}`;
    this.large.delete(key);
    const before = this.last.get(key);
    const value = change.value?.kind?.$case === "done" ? undefined : change.value;
    if (isDeepStrictEqual(before, value)) {
      return NOTHING;
    }
    if (value) {
      this.last.set(key, value);
    } else {
      this.last.delete(key);
    }
    return this.read(change);
  }

  complete(): typeof NOTHING {
    return NOTHING;
  }
}
