import type { MisoError } from "../errors";
import { type Change, type Changes, CrdtType, type Difference, type Item, type Watch } from "../generated/miso/session/v1/session";
import { Differences } from "./differences";
import type { Endings } from "./endings";
import { FRAME_BYTES, encodeFrame } from "./frames";
import type { Limits } from "./limits";
import { Parts } from "./parts";
import { LATEST_REVISION, revisionOfWatch } from "./revisions";

/** Who watches; none of these may throw. */
export interface Watcher {
  /** A value, which may have been told before; a done where it was deleted. */
  changed(change: Change): void;
  /** What changed in a large set or map; at first, and where something was missed, it is told from its beginning. */
  differs(change: Change, differences: Differences): void;
  /** Everything that there was has been told; once. */
  complete(): void;
  /** The watch is over; once, and nothing after it. */
  ended(why: MisoError): void;
}

/** One watch, over all streams of the session: each tells every value anew, and what it does not tell is gone. */
class Watching {
  isSent = false;
  /** What was told to have content. */
  private readonly told = new Map<string, Change>();
  /** What the new stream has told; `undefined` once it has told everything. */
  private seen: Set<string> | undefined = new Set();
  private readonly parts = new Parts();
  /** Of sets and maps of which it is told what changed, until they are those of one moment. */
  private readonly unfinished = new Map<string, Differences>();
  /** The last page of each log. The node omits their entries from the next page. */
  private readonly pages = new Map<string, Item[]>();
  private isComplete = false;

  constructor(
    readonly watch: Watch,
    readonly watcher: Watcher,
  ) {}

  lost(): void {
    this.isSent = false;
    this.parts.clear();
    this.pages.clear();
    this.unfinished.clear();
    this.seen = new Set();
  }

  changes(changes: Change[], complete: boolean): void {
    for (const change of changes) {
      if (change.difference) {
        this.differs(change, change.difference);
      } else if (change.unfinished) {
        this.parts.add(change.value!);
      } else {
        this.changed(this.parts.isEmpty ? this.withKnownEntries(change) : { ...change, value: this.parts.joined(change.value!) });
      }
    }
    if (complete && this.seen) {
      this.tellWhatIsGone(this.seen);
      this.seen = undefined;
    }
    if (complete && !this.isComplete) {
      this.isComplete = true;
      this.watcher.complete();
    }
  }

  private withKnownEntries(change: Change): Change {
    if (change.type !== CrdtType.APPEND_LOG) {
      return change;
    }
    const kind = change.value?.kind;
    if (kind?.$case !== "items") {
      this.pages.delete(change.name);
      return change;
    }
    const before = this.pages.get(change.name) ?? [];
    const items = [...kind.value.items];
    change.known.forEach(({ start, at, count }) => items.splice(at, 0, ...before.slice(start, start + count)));
    this.pages.set(change.name, items);
    return { ...change, known: [], value: { kind: { $case: "items", value: { ...kind.value, items } } } };
  }

  private differs(change: Change, difference: Difference): void {
    const key = `${change.type}/${change.name}`;
    const differences = this.unfinished.get(key) ?? new Differences();
    differences.add(difference);
    if (change.unfinished) {
      this.unfinished.set(key, differences);
      return;
    }
    this.unfinished.delete(key);
    this.seen?.add(key);
    this.told.set(key, { ...change, difference: undefined });
    this.watcher.differs(change, differences);
  }

  private changed(change: Change): void {
    const key = `${change.type}/${change.name}`;
    this.unfinished.delete(key);
    this.seen?.add(key);
    if (change.value?.kind?.$case !== "done") {
      this.told.set(key, { ...change, value: undefined });
      this.watcher.changed(change);
    } else if (this.told.delete(key)) {
      this.watcher.changed(change);
    }
  }

  /** Deleted while nobody could tell. */
  private tellWhatIsGone(there: Set<string>): void {
    for (const [key, change] of this.told) {
      if (!there.has(key)) {
        this.told.delete(key);
        this.watcher.changed({ ...change, value: { kind: { $case: "done", value: {} } } });
      }
    }
  }
}

/** The watches of a session, which each stream begins anew. */
export class Watches {
  private readonly byNumber = new Map<bigint, Watching>();
  private toBegin = new Set<Watching>();
  private toEnd: bigint[] = [];
  /** How many the node has. */
  private sent = 0;

  constructor(private readonly endings: Endings) {}

  get isBusy(): boolean {
    return this.byNumber.size > 0;
  }

  add(watch: Watch, watcher: Watcher): void {
    const watching = new Watching(watch, watcher);
    this.byNumber.set(watch.watch, watching);
    this.toBegin.add(watching);
  }

  /** Nothing is told of it any more. */
  remove(number: bigint): void {
    const watching = this.byNumber.get(number);
    this.byNumber.delete(number);
    if (watching?.isSent) {
      this.toEnd.push(number);
    } else if (watching) {
      this.toBegin.delete(watching);
    }
  }

  lost(): void {
    this.sent = 0;
    this.toEnd = [];
    this.byNumber.forEach((watching) => watching.lost());
    this.toBegin = new Set(this.byNumber.values());
  }

  /** @param revision that of the node */
  nextFrame(limits: Limits, revision: number = LATEST_REVISION): Uint8Array | undefined {
    const ended = this.toEnd.shift();
    if (ended !== undefined) {
      this.sent--;
      return encodeFrame({ $case: "unwatch", value: { watch: ended } });
    }
    for (const watching of this.toBegin) {
      this.toBegin.delete(watching);
      const frame = encodeFrame({ $case: "watch", value: watching.watch });
      const refusal = revisionOfWatch(watching.watch) > revision ? this.endings.unsupported() : this.refusal(frame, limits);
      if (!refusal) {
        this.sent++;
        watching.isSent = true;
        return frame;
      }
      this.byNumber.delete(watching.watch.watch);
      watching.watcher.ended(refusal);
    }
    return undefined;
  }

  private refusal(frame: Uint8Array, limits: Limits): MisoError | undefined {
    if (this.sent >= limits.watches) {
      return this.endings.tooManyWatches(limits.watches);
    }
    const most = limits.frameBytes - FRAME_BYTES;
    return frame.length > most ? this.endings.tooLarge(frame.length, most) : undefined;
  }

  /** What is told of a watch that its user has ended came too late. */
  changes({ watch, changes, complete, refusal }: Changes): void {
    const watching = this.byNumber.get(watch);
    if (!watching?.isSent) {
      return;
    }
    watching.changes(changes, complete);
    if (refusal) {
      this.byNumber.delete(watch);
      this.sent--;
      watching.watcher.ended(this.endings.refused(refusal, false));
    }
  }

  /** The session is over for good. */
  end(reason: string): void {
    const all = [...this.byNumber.values()];
    this.byNumber.clear();
    this.toBegin.clear();
    all.forEach(({ watcher }) => watcher.ended(this.endings.noAnswer(false, reason)));
  }
}
