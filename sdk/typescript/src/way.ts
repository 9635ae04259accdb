import { Gathering } from "./batch";
import { CallOrder } from "./call-order";
import type { MisoError } from "./errors";
import type { Delivered, Delivery, Operation, Response, Result, Watch as WatchRequest } from "./generated/miso/session/v1/session";
import { type Asked, Call, type Reply } from "./session/call";
import type { Endings } from "./session/endings";
import { encodeOperation } from "./session/frames";
import { Question, type RequestKind } from "./session/requests";
import { revisionOfOperation, revisionOfScope } from "./session/revisions";
import type { Session } from "./session/session";
import type { CrdtRef } from "./types";
import { type Lens, Watch } from "./watch";

/** What is done to a CRDT: an amount to add to a counter, or any other operation. */
export type Doing = number | bigint | (NonNullable<Operation["kind"]> & Pick<Operation, "variants" | "moreVariants">);

/** Makes an answer of what the node says, or throws. */
export type Reader<T> = (result: Result) => T;

/** How what is asked of CRDTs gets to the node. */
export interface Way {
  readonly endings: Endings;
  /** The way to the same node outside any batch or delivery. */
  readonly direct: Direct;
  /** True if the operations are sent together later, so that none can depend on the result of another. */
  readonly isBatch?: boolean | undefined;
  /** Does one operation. Those on one CRDT are applied in the order in which they are asked for. */
  perform<T>(crdt: CrdtRef, doing: Doing, read: Reader<T>): Promise<T>;
  /** Performs operations that depend on a lookup. The result is that of the first one. */
  performPlan<T>(crdt: CrdtRef, plan: Promise<Doing[]>, read: Reader<T>): Promise<T>;
  /** Applies the operations that `gather` adds as one batch, or adds them to the batch that this way belongs to. */
  inBatch<T>(objectId: string, gather: (batch: Way) => Promise<T>): Promise<T>;
  /** Fails an operation that is invalid and will not be sent. */
  reject(error: unknown): Promise<never>;
  watch<T>(request: Omit<WatchRequest, "watch">, lens: Lens<T>): Watch<T>;
}

/** Implements {@link Way.performPlan} for a way that sends each operation separately. */
export async function performInOrder<T>(way: Way, crdt: CrdtRef, plan: Promise<Doing[]>, read: Reader<T>): Promise<T> {
  const [first] = await way.direct.order.after(plan, (doings) => Promise.all(doings.map((doing) => way.perform(crdt, doing, read))));
  return first as T;
}

export function operationOf(doing: Doing): Operation {
  const kind: Doing = typeof doing === "object" ? doing : { $case: "add", value: BigInt(doing) };
  return { kind, delivery: undefined, variants: kind.variants, moreVariants: kind.moreVariants };
}

const LOOKS: ReadonlySet<string> = new Set(["read", "readRights", "readEnd", "readVersion"]);

/** Whether it may change something. */
export function changes(doing: Doing): boolean {
  return typeof doing !== "object" || !LOOKS.has(doing.$case);
}

/** Who waits for an operation. */
class Answer<T> implements Reply {
  constructor(
    private readonly endings: Endings,
    private readonly changes: boolean,
    private readonly read: Reader<T>,
    private readonly resolve: (value: T) => void,
    private readonly reject: (error: unknown) => void,
  ) {}

  result(result: Result): void {
    if (result.kind?.$case === "refusal") {
      this.reject(this.endings.refused(result.kind.value, this.changes));
      return;
    }
    try {
      this.resolve(this.read(result));
    } catch (unread) {
      this.reject(this.endings.unreadable(unread, this.changes));
    }
  }

  failed(error: MisoError): void {
    this.reject(error);
  }
}

/** Each operation by itself, at once. */
export class Direct implements Way {
  readonly endings: Endings;
  readonly direct: Direct = this;
  readonly order: CallOrder = new CallOrder();
  private readonly watches = new Set<{ close(): void }>();
  private lastWatch = 0n;

  constructor(
    readonly session: Session,
    readonly callTimeoutMs: number,
  ) {
    this.endings = session.endings;
  }

  perform<T>(crdt: CrdtRef, doing: Doing, read: Reader<T>): Promise<T> {
    return this.order.isBlocked ? this.order.next(() => this.send(crdt, doing, read)) : this.send(crdt, doing, read);
  }

  performPlan<T>(crdt: CrdtRef, plan: Promise<Doing[]>, read: Reader<T>): Promise<T> {
    return performInOrder(this, crdt, plan, read);
  }

  inBatch<T>(objectId: string, gather: (batch: Way) => Promise<T>): Promise<T> {
    return Gathering.run(this, gather, (batch) => batch.apply(objectId, this.callTimeoutMs));
  }

  /** Sends an operation ahead of the calls that wait for a lookup. */
  send<T>(crdt: CrdtRef, doing: Doing, read: Reader<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.session.requireOpen();
      const asked: Asked =
        typeof doing === "object"
          ? { encoded: encodeOperation(operationOf(doing)), changes: changes(doing), revision: revisionOfOperation(crdt.type, doing) }
          : { amount: doing, changes: true };
      this.session.submit(new Call(crdt, asked, new Answer(this.endings, asked.changes, read, resolve, reject)));
    });
  }

  reject(error: unknown): Promise<never> {
    return Promise.reject(error);
  }

  /**
   * As `perform`, of a change that others are to have.
   *
   * @param nodes so many others are enough; 0 means all that run the function
   */
  deliver<T>(
    crdt: CrdtRef,
    doing: Doing,
    read: Reader<T>,
    delivery: Delivery,
  ): { answer: Promise<T>; report: Promise<Delivered> } {
    const operation: Operation = { ...operationOf(doing), delivery };
    let told: Pick<Reply, "delivered" | "notDelivered"> = {};
    const report = new Promise<Delivered>((resolve, reject) => {
      const delivered = (tale: Delivered): void =>
        tale.refusal ? reject(this.endings.notWaitedFor(tale.refusal)) : resolve(tale);
      told = { delivered, notDelivered: reject };
    });
    const answer = new Promise<T>((resolve, reject) => {
      this.session.requireOpen();
      const revision = Math.max(revisionOfOperation(crdt.type, operation.kind), revisionOfScope(delivery));
      const asked: Asked = { encoded: encodeOperation(operation), changes: true, revision, deliveryMs: delivery.timeoutMs };
      const waiting = new Answer(this.endings, true, read, resolve, reject);
      this.session.submit(new Call(crdt, asked, Object.assign(waiting, told)));
    });
    // A change that fails, and one that was applied and has no answer, has no report either, unless one comes.
    answer.catch((error: unknown) => (error as MisoError).applied || told.notDelivered?.(error as MisoError));
    return { answer, report };
  }

  /** Sends a request that is not limited to one CRDT. */
  request<T>(kind: RequestKind, isWrite: boolean, timeoutMs: number, read: (response: Response) => T): Promise<T> {
    if (this.order.isBlocked) {
      return this.order.next(() => this.request(kind, isWrite, timeoutMs, read));
    }
    return new Promise((resolve, reject) => {
      this.session.requireOpen();
      const response = (told: Response): void => {
        if (told.kind?.$case === "refusal") {
          reject(this.endings.refused(told.kind.value, isWrite));
          return;
        }
        try {
          resolve(read(told));
        } catch (unread) {
          reject(this.endings.unreadable(unread, isWrite));
        }
      };
      this.session.ask(new Question(kind, isWrite, timeoutMs, { response, failed: reject }));
    });
  }

  watch<T>(request: Omit<WatchRequest, "watch">, lens: Lens<T>): Watch<T> {
    this.session.requireOpen();
    const number = ++this.lastWatch;
    const watch: Watch<T> = new Watch(lens, this.endings, () => {
      this.watches.delete(watch);
      this.session.unwatch(number);
    });
    this.watches.add(watch);
    this.session.watch({ ...request, watch: number }, watch.watcher);
    return watch;
  }

  close(): Promise<void> {
    this.watches.forEach((watch) => watch.close());
    return this.order.isBlocked ? this.order.sent().then(() => this.session.close()) : this.session.close();
  }
}
