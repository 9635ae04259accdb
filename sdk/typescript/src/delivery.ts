import { ObjectCrdts } from "./crdts";
import type { Watch as WatchRequest } from "./generated/miso/session/v1/session";
import { type Holders, type NodeInfo, holdersOf } from "./nodes";
import type { CrdtRef } from "./types";
import type { Lens, Watch } from "./watch";
import { type Direct, type Doing, type Reader, type Way, changes } from "./way";

/** Lists the nodes that have received the writes made through a {@link Delivery}. */
export interface DeliveryReport extends Holders {
  /**
   * True if the requested number of nodes has each write. If no number was requested, true if no node is missing or unreachable.
   */
  readonly enough: boolean;
}

/**
 * The CRDTs of an object, for writes that must reach other nodes. A call still returns as soon as this node has applied it, but
 * the write is replicated immediately, and {@link report} waits for other nodes to acknowledge it. A report covers all earlier
 * writes through this delivery.
 */
export class Delivery extends ObjectCrdts {
  /** @internal */
  constructor(
    private readonly delivering: Delivering,
    objectId: string,
  ) {
    super(delivering, objectId);
  }

  /** Waits for the acknowledgements. A node that does not respond in time causes no error: the report lists it as `missing`. */
  report(): Promise<DeliveryReport> {
    return this.delivering.report();
  }
}

/** Has changes delivered to other nodes, and gathers who has all of them. */
export class Delivering implements Way {
  private readonly reports: Promise<DeliveryReport>[] = [];

  /** @param nodes so many others are enough; 0 means all that run the function */
  constructor(
    private readonly direct: Direct,
    private readonly nodes: number,
    private readonly timeoutMs: number,
  ) {}

  get endings(): Way["endings"] {
    return this.direct.endings;
  }

  perform<T>(crdt: CrdtRef, doing: Doing, read: Reader<T>): Promise<T> {
    if (!changes(doing)) {
      return this.direct.perform(crdt, doing, read);
    }
    const { answer, report } = this.direct.deliver(crdt, doing, read, this.nodes, this.timeoutMs);
    const told = report.then((delivered) => this.reportOf(holdersOf(delivered)));
    told.catch(() => {}); // for who asks for the report
    this.reports.push(told);
    return answer;
  }

  reject(error: unknown): Promise<never> {
    return this.direct.reject(error);
  }

  watch<T>(request: Omit<WatchRequest, "watch">, lens: Lens<T>): Watch<T> {
    return this.direct.watch(request, lens);
  }

  async report(): Promise<DeliveryReport> {
    if (this.reports.length === 0) {
      throw new Error("there is nothing to report: no write was made through this delivery");
    }
    return (await Promise.all(this.reports)).reduce(both);
  }

  private reportOf(holders: Holders): DeliveryReport {
    const { acknowledged, missing, unreachable } = holders;
    const isComplete = missing.length === 0 && unreachable.length === 0;
    return { enough: this.nodes === 0 ? isComplete : acknowledged.length >= this.nodes, ...holders };
  }
}

function both(one: DeliveryReport, other: DeliveryReport): DeliveryReport {
  const missing = either(one.missing, other.missing);
  return {
    enough: one.enough && other.enough,
    acknowledged: one.acknowledged.filter((node) => has(other.acknowledged, node)),
    missing,
    unreachable: either(one.unreachable, other.unreachable).filter((node) => !has(missing, node)),
  };
}

function either(some: NodeInfo[], others: NodeInfo[]): NodeInfo[] {
  return [...some, ...others.filter((node) => !has(some, node))];
}

function has(nodes: NodeInfo[], { nodeId }: NodeInfo): boolean {
  return nodes.some((node) => node.nodeId === nodeId);
}
