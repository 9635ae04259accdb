import { once } from "node:events";
import { createInterface } from "node:readline";
import { ConditionFailed, InvalidRequest, MisoError } from "@miso/sdk";
import type { Json } from "./values";

export function say(line: Json): void {
  process.stdout.write(`${JSON.stringify(line)}\n`);
}

/** Greets the runner, then does what it says, a line for a command, until standard input ends. */
export async function serve<C extends { id: number; times?: number }>(
  supports: string[],
  perform: (command: C) => Promise<Json>,
): Promise<void> {
  say({ driver: "@miso/sdk", supports });
  const lines = createInterface({ input: process.stdin });
  lines.on("line", (line) => {
    const command = JSON.parse(line) as C;
    const { id, times } = command;
    const act = (): Promise<Json> => perform(command);
    void outcome(times ? () => repeat(act, times) : act).then((result) => say({ id, ...result }));
  });
  await once(lines, "close"); // even while a command is under way: the runner is gone then
}

type Outcome = { answer: Json } | { error: { kind: string; [member: string]: string } };

async function outcome(perform: () => Promise<Json>): Promise<Outcome> {
  try {
    return { answer: await perform() };
  } catch (error) {
    if (error instanceof ConditionFailed) {
      return { error: { kind: error.name, message: error.message, condition: error.condition, name: error.subject } };
    }
    if (error instanceof MisoError) {
      return { error: { kind: error.name, message: error.message, field: error instanceof InvalidRequest ? error.field : "" } };
    }
    throw error; // a fault of ours: the runner shows it
  }
}

/** All at a time, as many callers would; tells how many ended how. */
async function repeat(perform: () => Promise<Json>, times: number): Promise<Json> {
  const counts: Record<string, number> = {};
  for (const each of await Promise.all(Array.from({ length: times }, () => outcome(perform)))) {
    const kind = "error" in each ? each.error.kind : "done";
    counts[kind] = (counts[kind] ?? 0) + 1;
  }
  return counts;
}
