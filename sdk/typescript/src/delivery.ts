import { Gathering } from "./batch";
import type { Delivered, Delivery, Watch as WatchRequest } from "./generated/miso/session/v1/session";
import { type Holders, type NodeInfo, holdersOf } from "./nodes";
import type { CrdtRef } from "./types";
import type { Lens, Watch } from "./watch";
import { type Direct, type Doing, type Reader, type Way, changes, performInOrder } from "./way";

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

  constructor(
    readonly direct: Direct,
    private readonly delivery: Delivery,
  ) {}

  get endings(): Way["endings"] {
    return this.direct.endings;
  }

  perform<T>(crdt: CrdtRef, doing: Doing, read: Reader<T>): Promise<T> {
    if (!changes(doing)) {
      return this.direct.perform(crdt, doing, read);
    }
    return this.direct.order.next(() => {
      const { answer, report } = this.direct.deliver(crdt, doing, read, this.delivery);
      this.expect(report);
      return answer;
    });
  }

  performPlan<T>(crdt: CrdtRef, plan: Promise<Doing[]>, read: Reader<T>): Promise<T> {
    plan.catch((error: unknown) => this.expect(Promise.reject(error))); // the write is never sent
    return performInOrder(this, crdt, plan, read);
  }

  inBatch<T>(objectId: string, gather: (batch: Way) => Promise<T>): Promise<T> {
    return Gathering.run(this.direct, gather, (batch) => this.applyBatch(batch, objectId, this.direct.callTimeoutMs));
  }

  /** Applies a batch. If it has writes, the node responds when the peers have acknowledged them, or the timeout has passed. */
  applyBatch(batch: Gathering, objectId: string, callTimeoutMs: number): Promise<unknown> {
    if (!batch.hasWrites) {
      return batch.apply(objectId, callTimeoutMs);
    }
    const applied = batch.apply(objectId, callTimeoutMs, this.delivery);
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
    if (this.direct.order.isBlocked) {
      await this.direct.order.sent();
    }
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
    const { nodes } = this.delivery;
    return { enough: nodes === 0 ? isComplete : acknowledged.length >= nodes, ...holders };
  }
}

function both(one: DeliveryReport, other: DeliveryReport): DeliveryReport {
  const missing = either(one.missing, other.missing);
  const acknowledged = new Set(other.acknowledged.map(identity));
  return {
    enough: one.enough && other.enough,
    acknowledged: one.acknowledged.filter((node) => acknowledged.has(identity(node))),
    missing,
    unreachable: without(either(one.unreachable, other.unreachable), missing),
  };
}

function either(some: NodeInfo[], others: NodeInfo[]): NodeInfo[] {
  return [...some, ...without(others, some)];
}

function without(nodes: NodeInfo[], excluded: NodeInfo[]): NodeInfo[] {
  const identities = new Set(excluded.map(identity));
  return nodes.filter((node) => !identities.has(identity(node)));
}

/** An unreachable site has a name, but no node id. */
function identity({ nodeId, name }: NodeInfo): string {
  return nodeId || name;
}
