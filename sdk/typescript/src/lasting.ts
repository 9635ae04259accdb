import type { Expire, Watch as WatchRequest } from "./generated/miso/session/v1/session";
import type { CrdtRef } from "./types";
import type { Lens, Watch } from "./watch";
import { type Doing, type Reader, type Way, changes, operationOf } from "./way";

/** Sets with each change of content when the CRDT is over. */
export class Renewing implements Way {
  constructor(
    private readonly next: Way,
    private readonly end: Expire,
  ) {}

  get endings(): Way["endings"] {
    return this.next.endings;
  }

  get direct(): Way["direct"] {
    return this.next.direct;
  }

  get isBatch(): Way["isBatch"] {
    return this.next.isBatch;
  }

  perform<T>(crdt: CrdtRef, doing: Doing, read: Reader<T>): Promise<T> {
    return this.next.perform(crdt, lasting(doing, this.end), read);
  }

  performPlan<T>(crdt: CrdtRef, plan: Promise<Doing[]>, read: Reader<T>): Promise<T> {
    return this.next.performPlan(crdt, plan.then((doings) => doings.map((doing) => lasting(doing, this.end))), read);
  }

  inBatch<T>(objectId: string, gather: (batch: Way) => Promise<T>): Promise<T> {
    return this.next.inBatch(objectId, (batch) => gather(new Renewing(batch, this.end)));
  }

  reject(error: unknown): Promise<never> {
    return this.next.reject(error);
  }

  watch<T>(request: Omit<WatchRequest, "watch">, lens: Lens<T>): Watch<T> {
    return this.next.watch(request, lens);
  }
}

const OTHERS: ReadonlySet<string> = new Set(["condition", "expire", "lasting", "renewing", "spread", "transfer"]);

/** With an end, where it is a change of content. */
export function lasting(doing: Doing, end: Expire): Doing {
  return changes(doing) && !(typeof doing === "object" && OTHERS.has(doing.$case))
    ? { $case: "lasting", value: { operation: operationOf(doing), end } }
    : doing;
}
