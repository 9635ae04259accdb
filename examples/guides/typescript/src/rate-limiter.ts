import type { StatefulObject } from "@miso/sdk";

const LIMIT = 12;
const WINDOW_MS = 3_600_000;

export async function allow(requests: StatefulObject, client: string, now: Date): Promise<boolean> {
  const window = Math.floor(now.getTime() / WINDOW_MS);
  const count = requests.withTtl(WINDOW_MS).getGCounter(`${client}/${window}`);
  return (await count.add(1)) <= LIMIT;
}
