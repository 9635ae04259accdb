import type { ElementType } from "./element";
import { ConditionFailed } from "./errors";
import type { BatchOperation, Condition } from "./generated/miso/session/v1/session";
import { requireName } from "./names";
import type { Place } from "./place";
import { typeName } from "./types";

/** The prefixes of the CRDTs that `once` and locks use. All SDKs and the HTTP API have the same ones. */
export const PREFIXES = { once: "miso:once:", lock: "miso:lock:", fence: "miso:fence:" } as const;

/** A value, and the version that its CRDT had at the same moment. */
export interface Versioned<V> {
  readonly value: V;
  /** An opaque text for `requireUnchanged`. It is valid on every node, and after restarts and failovers. All absent CRDTs have the same one. */
  readonly version: string;
}

/** A CRDT or map field that the conditions of a batch can test. */
export interface Conditional<V> {
  /** Reads the value together with its version. A map field has the version of its outermost map. */
  getVersioned(): Promise<Versioned<V>>;
  /** @internal */
  readonly subject: Subject;
}

/** The place that a condition tests, and the type of its elements. */
export interface Subject {
  readonly place: Place;
  readonly type?: ElementType<unknown>;
}

export type Test = NonNullable<Condition["kind"]>;

export const IS_ABSENT: Test = { $case: "absent", value: true };

export function hasVersion(version: string): Test {
  return { $case: "version", value: requireName("version", version) };
}

/** Returns the error for the node's refusal of a condition. */
export function conditionFailed({ name, type }: BatchOperation, { kind }: Condition, reason: string): ConditionFailed {
  const end = "; nothing of the batch was applied";
  if (kind?.$case === "onceTtlMs") {
    const id = name.slice(PREFIXES.once.length);
    return new ConditionFailed("once", id, `once '${id}': ${reason}${end}`);
  }
  if (kind?.$case === "equal" && name.startsWith(PREFIXES.lock)) {
    const lock = name.slice(PREFIXES.lock.length);
    return new ConditionFailed("held", lock, `lock '${lock}': condition failed: the lease has ended${end}`);
  }
  const condition = kind?.$case === "absent" || kind?.$case === "equal" ? kind.$case : "unchanged";
  return new ConditionFailed(condition, name, `${typeName(type)} '${name}': ${reason}${end}`);
}

/** Resolves to `undefined` if a batch fails because of a condition. */
export function unlessConditionFailed<T>(batch: Promise<T>): Promise<T | undefined> {
  return batch.catch((error: unknown) => {
    if (error instanceof ConditionFailed) {
      return undefined;
    }
    throw error;
  });
}
