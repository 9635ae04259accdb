import { type ElementType, toWire } from "./element";
import type { Item, Result } from "./generated/miso/session/v1/session";
import { Sliced, sliceOf } from "./items";
import { requireCount, requireName } from "./names";
import type { Place } from "./place";
import { type LogEntry, elementsOf, unexpected } from "./reading";
import type { ScanOrder } from "./scan";

/** Restricts a scan of a log. By default a scan returns all entries, oldest first. */
export interface LogRange extends ScanOrder {
  /** The id of an entry, which does not have to exist. The scan starts behind it, in the direction of the scan. */
  readonly after?: string | undefined;
}

/** A sequence of entries that is ordered by the time of appending, and can be capped, as for an activity feed. */
export class Log<E> extends Sliced<E, LogEntry<E>> {
  private readonly maxLength: number;

  /** @internal */
  constructor(place: Place, type: ElementType<E>, maxLength: number) {
    super(place, type);
    this.maxLength = maxLength === 0 ? 0 : requireCount("max_length", maxLength);
  }

  /** Appends an entry, removes the oldest entries beyond the maximum length, and returns the id of the new entry. */
  append(element: E): Promise<string> {
    const { maxLength } = this;
    return this.place.change(() => ({ $case: "append", value: { element: toWire(this.type.encode(element)), maxLength } }), idOf);
  }

  /** Returns up to `count` entries, newest first. */
  latest(count: number): Promise<LogEntry<E>[]> {
    return this.take(count, true);
  }

  /** Iterates over the entries, page by page. An entry that arrives late from another node can have an id that the scan has passed. */
  scan(range: LogRange = {}): AsyncIterableIterator<LogEntry<E>> {
    const after = range.after === undefined ? undefined : { id: requireName("after", range.after), element: undefined, score: 0, rank: 0 };
    return this.scanSlice({ ...sliceOf(range), after });
  }

  /** @internal */
  protected itemOf({ id, element }: Item): LogEntry<E> {
    return { id, value: this.decode(element!) };
  }
}

function idOf(result: Result): string {
  const id = elementsOf(result)[0]?.kind;
  return id?.$case === "text" ? id.value : unexpected("id", result.kind);
}
