import { Batch, type Conditional, type Lease, type ObjectCrdts, type StatefulObject, type Value } from "@miso/sdk";
import type { Json } from "./values";

/** The members of a command that concern locks and `once`. */
export interface Guarded {
  readonly do: string;
  readonly object?: string;
  readonly value?: Json;
  readonly lock?: string;
  readonly lease?: number;
  readonly once?: { readonly id: string; readonly ttlMs: number };
}

const leasesByLock = new Map<string, Lease[]>();

function leasesOf({ object, lock }: Guarded): Lease[] {
  const key = JSON.stringify([object, lock]);
  const leases = leasesByLock.get(key) ?? [];
  leasesByLock.set(key, leases);
  return leases;
}

function leaseOf(command: Guarded): Lease {
  return leasesOf(command)[command.lease! - 1]!;
}

export async function onLock(object: StatefulObject, command: Guarded): Promise<Json> {
  if (command.do !== "acquire") {
    return command.do === "renew" ? leaseOf(command).renew(command.value as number) : leaseOf(command).release();
  }
  const lease = await object.getLock(command.lock!).tryAcquire(command.value as number);
  if (!lease) {
    return null;
  }
  const leases = leasesOf(command);
  leases.push(lease);
  return 1 + leases.filter(({ token }) => token < lease.token).length;
}

/** Adds the conditions that a command has beside its operations. */
export function guard(batch: Batch, command: Guarded): void {
  if (command.once) {
    batch.once(command.once.id, command.once.ttlMs);
  }
  if (command.lock) {
    batch.requireHeld(leaseOf(command));
  }
}

/** Returns `undefined` if the verb is neither a condition nor a read of the version. */
export function onCondition(batch: ObjectCrdts, crdt: () => Conditional<unknown>, verb: string, value: Value): Promise<Json> | undefined {
  if (verb === "version") {
    return crdt().getVersioned().then(({ version }) => version);
  }
  if (!(batch instanceof Batch)) {
    return undefined;
  }
  switch (verb) {
    case "requireAbsent":
      batch.requireAbsent(crdt());
      break;
    case "requireEqual":
      batch.requireEqual(crdt() as Conditional<number>, value as number); // the overloads differ only in their types
      break;
    case "requireUnchanged":
      batch.requireUnchanged(crdt(), value as string);
      break;
    default:
      return undefined;
  }
  return Promise.resolve(null);
}
