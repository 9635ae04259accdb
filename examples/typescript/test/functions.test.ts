import assert from "node:assert/strict";
import { fork, spawn } from "node:child_process";
import { once } from "node:events";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { type TestNode, startNode } from "@miso/sdk/testing";

let node: TestNode;

before(async () => {
  node = await startNode(undefined, { environment: { MISO_STORAGE_MODE: "sync" } });
});

after(() => node.stop());

function fileOf(name: string): string {
  return fileURLToPath(new URL(name, import.meta.url));
}

test("the handler works after a freeze during which the daemon restarted", async (t) => {
  const env = { ...process.env, ...node.environment, MISO_FUNCTION_NAME: "allreduce" };
  const platform = fork(fileOf("platform.js"), { env });
  t.after(() => platform.kill("SIGKILL"));
  await once(platform, "message");
  const call = async (event: object): Promise<unknown> => {
    platform.send(event);
    const [answer] = (await once(platform, "message")) as unknown[];
    return answer;
  };
  assert.deepEqual(await call({ name: "sum", values: [1, 2, 3] }), { partialSum: 6 });
  platform.kill("SIGSTOP");
  await node.restart();
  platform.kill("SIGCONT");
  assert.deepEqual(await call({ name: "sum", values: [4] }), { partialSum: 4 });
  assert.deepEqual(await call({ name: "sum" }), { totalSum: 10 });
});

test("the server counts visits, and exits on SIGTERM", async (t) => {
  const env = { ...process.env, ...node.environment, MISO_FUNCTION_NAME: "visits", PORT: "0" };
  const server = spawn(process.execPath, [fileOf("../src/server.js")], { env, stdio: ["ignore", "pipe", "inherit"] });
  t.after(() => server.kill("SIGKILL"));
  const [said] = (await once(server.stdout, "data")) as [Buffer];
  const port = /port: (\d+)/.exec(said.toString())?.[1];
  for (const visit of [1, 2]) {
    const answer = await fetch(`http://127.0.0.1:${port}/`, { headers: { connection: "close" } });
    assert.equal(await answer.text(), `visit ${visit}\n`);
  }
  server.kill("SIGTERM");
  assert.deepEqual(await once(server, "exit"), [0, null]);
});
