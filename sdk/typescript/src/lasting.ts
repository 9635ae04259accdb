import type { Expire, Watch as WatchRequest } from "./generated/miso/session/v1/session";
import type { CrdtRef } from "./types";
import type { Lens, Watch } from "./watch";
import { type Doing, type Reader, type Way, changes, operationOf } from "./way";

/** Sets with each change of content when the CRDT is over. */
export class Renewing implements Way {
  constructor(
    private readonly direct: Way,
    private readonly end: Expire,
  ) {}

  get endings(): Way["endings"] {
    return this.direct.endings;
  }

  get isBatch(): Way["isBatch"] {
    return this.direct.isBatch;
  }

  perform<T>(crdt: CrdtRef, doing: Doing, read: Reader<T>): Promise<T> {
    return this.direct.perform(crdt, lasting(doing, this.end), read);
  }

  reject(error: unknown): Promise<never> {
    return this.direct.reject(error);
  }

  watch<T>(request: Omit<WatchRequest, "watch">, lens: Lens<T>): Watch<T> {
    return this.direct.watch(request, lens);
  }
}

const OTHERS: ReadonlySet<string> = new Set(["expire", "lasting", "renewing", "spread", "transfer"]);

/** With an end, where it is a change of content. */
export function lasting(doing: Doing, end: Expire): Doing {
  return changes(doing) && !(typeof doing === "object" && OTHERS.has(doing.$case))
    ? { $case: "lasting", value: { operation: operationOf(doing), end } }
    : doing;
}
