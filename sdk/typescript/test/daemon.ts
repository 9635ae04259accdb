import { type TestNode, startNode } from "@miso/sdk/testing";

/** Options of a slow test, which only check-long runs. */
export const LONG = { skip: process.env.MISO_TEST_LONG ? false : "slow; set MISO_TEST_LONG=1" };

let shared: Promise<TestNode> | undefined;

/** Returns the daemon that all tests share. It keeps its data across restarts, and is killed when the process exits. */
export function sharedNode(): Promise<TestNode> {
  return (shared ??= startNode(undefined, { environment: { MISO_STORAGE_MODE: "sync" } }));
}

export async function stopSharedNode(): Promise<void> {
  await (await shared)?.stop();
}

/** Sets environment variables, and returns a function that restores the environment. */
export function setEnvironment(variables: Record<string, string>): () => void {
  const original = process.env;
  process.env = { ...original, ...variables };
  return () => void (process.env = original);
}
