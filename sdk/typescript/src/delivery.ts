import type { Gathering } from "./batch";
import type { Delivered, Watch as WatchRequest } from "./generated/miso/session/v1/session";
import { type Holders, type NodeInfo, holdersOf } from "./nodes";
import type { CrdtRef } from "./types";
import type { Lens, Watch } from "./watch";
import { type Direct, type Doing, type Reader, type Way, changes } from "./way";

/** Lists the nodes that have received the writes made through a `Delivery`. */
export interface DeliveryReport extends Holders {
  /**
   * True if the requested number of nodes has each write. If no number was requested, true if no node is missing or unreachable.
   */
  readonly enough: boolean;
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
    this.expect(report);
    return answer;
  }

  /** Applies a batch. If it has writes, the node responds when the peers have acknowledged them, or the timeout has passed. */
  applyBatch(batch: Gathering, objectId: string, callTimeoutMs: number): Promise<unknown> {
    if (!batch.hasWrites) {
      return batch.apply(objectId, callTimeoutMs);
    }
    const applied = batch.apply(objectId, callTimeoutMs, { nodes: this.nodes, timeoutMs: this.timeoutMs });
    this.expect(
      applied.then((delivered) => {
        if (!delivered || delivered.refusal) {
          throw delivered?.refusal ? this.endings.notWaitedFor(delivered.refusal) : this.endings.notReported();
        }
        return delivered;
      }),
    );
    return applied;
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

  private expect(delivered: Promise<Delivered>): void {
    const report = delivered.then((each) => this.reportOf(holdersOf(each)));
    report.catch(() => {}); // report() returns the error
    this.reports.push(report);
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
