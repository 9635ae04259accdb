import { type Test, conditionFailed } from "./conditions";
import type { MisoError } from "./errors";
import { type BatchOperation, type Delivered, type Delivery, type Refusal, Refusal_Reason, type Result } from "./generated/miso/session/v1/session";
import { Preview, type Translation } from "./preview";
import { unexpected } from "./reading";
import { UnexpectedResult } from "./session/endings";
import { type Asker, Question } from "./session/requests";
import { type CrdtRef, typeName } from "./types";
import type { Watch } from "./watch";
import { type Direct, type Doing, type Reader, type Way, changes, operationOf } from "./way";

interface Gathered {
  readonly operation: BatchOperation;
  readonly changes: boolean;
  /** The operations that replace this one, which has waited for a lookup. */
  planned?: Doing[];
  readonly answered: (result: Result) => void;
  readonly failed: (error: unknown) => void;
}

/** Keeps operations until all are applied together. */
export class Gathering implements Way {
  readonly isBatch = true;
  private gathered: Gathered[] = [];
  private isApplied = false;
  /** The errors of invalid operations, of lookups and of the preview. One of them fails the whole batch. */
  private readonly invalid: unknown[] = [];
  private readonly lookups: Promise<unknown>[] = [];
  private preview: Preview | undefined;

  constructor(readonly direct: Direct) {}

  /** Gathers one batch, applies it, and returns the result of `gather`. */
  static async run<T>(direct: Direct, gather: (batch: Way) => Promise<T>, apply: (batch: Gathering) => Promise<unknown>): Promise<T> {
    const batch = new Gathering(direct);
    const result = gather(batch);
    result.catch(() => {}); // applying the batch reports the error
    await batch.whenReady(() => apply(batch));
    return result;
  }

  get endings(): Way["endings"] {
    return this.direct.endings;
  }

  perform<T>({ name, type }: CrdtRef, doing: Doing, read: Reader<T>): Promise<T> {
    const promise = new Promise<T>((resolve, reject) => {
      this.requireUnsent();
      const answered = (result: Result): void => {
        try {
          resolve(read(result));
        } catch (unread) {
          if (unread instanceof UnexpectedResult) {
            throw unread; // the outcome of the whole batch is unknown
          }
          reject(unread);
        }
      };
      const operation = { name, type, operation: operationOf(doing) };
      this.gathered.push({ operation, changes: changes(doing), answered, failed: reject });
    });
    promise.catch(() => {}); // the batch itself tells
    return promise;
  }

  performPlan<T>(crdt: CrdtRef, plan: Promise<Doing[]>, read: Reader<T>): Promise<T> {
    const promise = this.perform(crdt, 0, read);
    if (this.isApplied) {
      plan.catch(() => {}); // the promise has already failed
      return promise;
    }
    const placeholder = this.gathered.at(-1)!;
    this.lookups.push(
      plan.then(
        (doings) => (placeholder.planned = doings),
        (error: unknown) => this.invalid.push(error),
      ),
    );
    return promise;
  }

  inBatch<T>(_objectId: string, gather: (batch: Way) => Promise<T>): Promise<T> {
    return gather(this);
  }

  /** Has the expected value of a comparison translated before the batch is sent. */
  translate(objectId: string, comparison: Test, translation: Translation): void {
    this.preview ??= new Preview(this.direct, objectId);
    this.preview.add(comparison, translation);
  }

  /** Moves the last operation before all others. */
  prioritizeLast(): void {
    this.requireUnsent();
    this.gathered.unshift(...this.gathered.splice(-1));
  }

  /** Closes the batch, and calls `apply` once its lookups and its preview are complete, and all earlier calls are sent. */
  whenReady<T>(apply: () => Promise<T>): Promise<T> {
    this.isApplied = true;
    const { preview } = this;
    const applied = preview ? this.direct.order.after(this.inTurn(() => this.translateBy(preview)), apply) : this.inTurn(apply);
    applied.catch((error: unknown) => this.gathered.forEach((each) => each.failed(error)));
    return applied;
  }

  /** Makes a call once all operations are known, and the client's earlier calls are sent. */
  private inTurn<T>(call: () => Promise<T>): Promise<T> {
    const { order } = this.direct;
    if (this.lookups.length === 0) {
      return order.next(call);
    }
    const known = Promise.all(this.lookups).then(() => (this.gathered = this.gathered.flatMap(expanded)));
    return order.after(known, call);
  }

  private async translateBy(preview: Preview): Promise<void> {
    if (this.invalid.length > 0) {
      return;
    }
    try {
      const operations = await preview.translate(this.gathered.map(({ operation }) => operation));
      this.gathered = this.gathered.map((each, i) => ({ ...each, operation: operations[i]! }));
    } catch (error) {
      this.invalid.push(error);
    }
  }

  requireUnsent(): void {
    if (this.isApplied) {
      throw new Error("this batch has already been sent. Add all operations before the callback returns, without awaiting them");
    }
  }

  reject(error: unknown): Promise<never> {
    this.invalid.push(error);
    const promise = this.direct.reject(error);
    if (!this.isApplied) {
      promise.catch(() => {}); // apply() reports the error
    }
    return promise;
  }

  watch<T>(): Watch<T> {
    throw new Error("a batch cannot watch. Call watch() outside the batch");
  }

  get hasWrites(): boolean {
    return this.gathered.some((each) => each.changes);
  }

  /** Sends what was gathered, and returns the delivery report if there is one. The promises of the operations are settled first. */
  apply(objectId: string, timeoutMs: number, delivery?: Delivery): Promise<Delivered | undefined> {
    this.isApplied = true;
    if (this.invalid.length > 0) {
      this.gathered.forEach((each) => each.failed(this.invalid[0]));
      return Promise.reject(this.invalid[0]);
    }
    const doesChange = this.hasWrites;
    const operations = this.gathered.map(({ operation }) => operation);
    return operations.length === 0
      ? Promise.resolve(undefined)
      : new Promise((resolve, reject) => {
          this.direct.session.requireOpen();
          const failed = (error: unknown): void => {
            this.gathered.forEach((each) => each.failed(error));
            reject(error);
          };
          const asker: Asker = {
            response: ({ kind }) => {
              try {
                if (kind?.$case === "refusal") {
                  throw this.endings.refused(kind.value, true);
                }
                const { results, delivered } = kind?.$case === "batch" ? kind.value : unexpected("batch", kind);
                this.answer(results);
                resolve(delivered);
              } catch (error) {
                failed(this.endings.unreadable(error, doesChange));
              }
            },
            failed,
          };
          const batch = { $case: "batch", value: { objectId, operations, delivery } } as const;
          this.direct.session.ask(new Question(batch, doesChange, timeoutMs + (delivery?.timeoutMs ?? 0), asker));
        });
  }

  private answer(results: Result[]): void {
    if (results.length !== this.gathered.length) {
      throw new Error(`the node returned ${results.length} results for a batch of ${this.gathered.length} operations`);
    }
    const refusals = results.map(refusalOf);
    if (this.isRefused(refusals)) {
      throw this.refusal(refusals);
    }
    this.gathered.forEach(({ answered, failed }, i) => {
      const refusal = refusals[i];
      return refusal ? failed(this.endings.refused(refusal, false)) : answered(results[i]!);
    });
  }

  /** Where one of several is refused, the others are told that it was for the batch. Of one alone, its value may be all that cannot be told. */
  private isRefused(refusals: (Refusal | undefined)[]): boolean {
    const [first] = refusals;
    if (refusals.length > 1 || !first) {
      const isFailedWrite = (refusal: Refusal | undefined, i: number): boolean =>
        refusal !== undefined && this.gathered[i]!.changes && !refusal.applied && !isAboutTheValue(refusal);
      return refusals.some(isForTheBatch) || refusals.some(isFailedWrite);
    }
    return !first.applied && (this.gathered[0]!.changes || !isAboutTheValue(first));
  }

  private refusal(refusals: (Refusal | undefined)[]): MisoError {
    const at = refusals.findIndex((refusal) => refusal && !isForTheBatch(refusal));
    const refusal = refusals[at];
    if (!refusal) {
      throw new Error("the node rejected a batch without naming the operation that caused it");
    }
    const { operation: refused } = this.gathered[at]!;
    const { name, type, operation } = refused;
    if (refusal.reason === Refusal_Reason.CONDITION && operation?.kind?.$case === "condition") {
      return conditionFailed(refused, operation.kind.value, refusal.message);
    }
    const isAtomic = refusals.every((each) => each && !each.applied);
    const message = `${typeName(type)} '${name}': ${refusal.message}${isAtomic ? "; nothing of the batch was applied" : ""}`;
    return this.endings.refused({ ...refusal, message }, true);
  }
}

/** Replaces a placeholder by its operations. They share one promise, which the first result settles. */
function expanded(gathered: Gathered): Gathered | Gathered[] {
  const { operation, planned, answered, failed } = gathered;
  return planned?.map((doing) => ({ operation: { ...operation, operation: operationOf(doing) }, changes: changes(doing), answered, failed })) ?? gathered;
}

function refusalOf({ kind }: Result): Refusal | undefined {
  return kind?.$case === "refusal" ? kind.value : undefined;
}

function isAboutTheValue({ reason }: Refusal): boolean {
  return reason === Refusal_Reason.OUT_OF_RANGE || reason === Refusal_Reason.TOO_LARGE;
}

function isForTheBatch(refusal: Refusal | undefined): boolean {
  return refusal?.reason === Refusal_Reason.BATCH;
}
