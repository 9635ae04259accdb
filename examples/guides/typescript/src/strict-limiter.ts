import type { StatefulObject } from "@miso/sdk";

export async function refill(quotas: StatefulObject, client: string, limit: number): Promise<void> {
  const quota = quotas.getBoundedCounter(client);
  const used = limit - (await quota.getValue());
  if (used > 0) {
    await quota.add(used);
    await quota.spread();
  }
}

export function allow(quotas: StatefulObject, client: string): Promise<boolean> {
  return quotas.getBoundedCounter(client).trySubtract(1);
}
