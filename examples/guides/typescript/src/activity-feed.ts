import type { StatefulObject } from "@miso/sdk";

const MAX_ENTRIES = 100;

export async function post(feeds: StatefulObject, user: string, event: string): Promise<void> {
  await feeds.getLog(user, MAX_ENTRIES).append(event);
}

export async function latest(
  feeds: StatefulObject,
  user: string,
  count: number,
): Promise<string[]> {
  const entries = await feeds.getLog(user).latest(count);
  return entries.map((entry) => entry.value);
}
