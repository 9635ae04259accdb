import type { StatefulObject } from "@miso/sdk";

const RETENTION_MS = 90 * 86_400_000;

export async function visit(visitors: StatefulObject, day: string, visitor: string): Promise<void> {
  await visitors.withTtl(RETENTION_MS).getHyperLogLog(day).add(visitor);
}

export function countVisitors(visitors: StatefulObject, day: string): Promise<number> {
  return visitors.getHyperLogLog(day).count();
}
