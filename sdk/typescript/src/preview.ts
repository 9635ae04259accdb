import type { Test } from "./conditions";
import { Unavailable, Unconfirmed } from "./errors";
import { type BatchOperation, type Condition, Refusal_Reason, type Response, type Result, type Value as WireValue } from "./generated/miso/session/v1/session";
import { unexpected } from "./reading";
import { typeName } from "./types";
import { type Direct, changes, operationOf } from "./way";

/** Returns the value to expect, given the stored one. */
export type Translation = (whole: Result) => WireValue;

const PREVIEW: Test = { $case: "preview", value: true };

/**
 * Asks the node for the values that the conditions of a batch will see. The node runs the batch's earlier writes, and discards them
 * (docs/adr/0060-conditions.md).
 */
export class Preview {
  /** By the identity of their test, which is kept while a lookup resolves its path. */
  private readonly translations = new Map<Test | undefined, Translation>();

  constructor(
    private readonly direct: Direct,
    private readonly objectId: string,
  ) {}

  add(comparison: Test, translation: Translation): void {
    this.translations.set(comparison, translation);
  }

  /** Returns the operations of the batch, with the expected values in their stored forms. */
  async translate(operations: readonly BatchOperation[]): Promise<BatchOperation[]> {
    const translations = operations.map((each) => this.translations.get(conditionOf(each)?.kind));
    const lastCompared = new Map(operations.flatMap(({ name }, i) => (translations[i] ? [[name, i] as const] : [])));
    const previewed: BatchOperation[] = [];
    const positions = new Map<number, number>();
    for (const [i, each] of operations.entries()) {
      if (translations[i]) {
        positions.set(i, previewed.length);
        previewed.push(withTest(each, PREVIEW));
      } else if (isWrite(each) && i < (lastCompared.get(each.name) ?? -1)) {
        previewed.push(each);
      }
    }
    const results = await this.send(previewed).catch(unsent);
    return operations.map((each, i) => {
      const translation = translations[i];
      return translation ? withTest(each, { $case: "equal", value: translation(results[positions.get(i)!]!) }) : each;
    });
  }

  private send(operations: BatchOperation[]): Promise<Result[]> {
    const { direct, objectId } = this;
    const batch = { $case: "batch", value: { objectId, operations, delivery: undefined } } as const;
    return direct.request(batch, false, direct.callTimeoutMs, (response) => this.resultsOf(operations, response));
  }

  private resultsOf(operations: BatchOperation[], { kind }: Response): Result[] {
    const { results } = kind?.$case === "batch" ? kind.value : unexpected("batch", kind);
    if (results.length !== operations.length) {
      throw new Error(`the node returned ${results.length} results for a preview of ${operations.length} operations`);
    }
    for (const [i, { kind: result }] of results.entries()) {
      if (result?.$case === "refusal" && result.value.reason !== Refusal_Reason.BATCH) {
        const { type, name } = operations[i]!;
        const message = `${typeName(type)} '${name}': ${result.value.message}; nothing of the batch was applied`;
        throw this.direct.endings.refused({ ...result.value, message, applied: false }, false);
      }
    }
    return results;
  }
}

function conditionOf({ operation }: BatchOperation): Condition | undefined {
  return operation?.kind?.$case === "condition" ? operation.kind.value : undefined;
}

function isWrite(each: BatchOperation): boolean {
  return !conditionOf(each) && changes(each.operation!.kind!);
}

function withTest(comparison: BatchOperation, kind: Test): BatchOperation {
  return { ...comparison, operation: operationOf({ $case: "condition", value: { path: conditionOf(comparison)!.path, kind } }) };
}

/** A node relays a preview like a write, but a lost one has applied nothing. */
function unsent(cause: unknown): never {
  throw cause instanceof Unconfirmed
    ? new Unavailable("the batch was not sent, because the values for its conditions could not be read. Retry later", { cause })
    : cause;
}
