// What becomes of calls when the connection, the daemon or the process itself stands still.
import assert from "node:assert/strict";
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import type { Socket } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after, before, test } from "node:test";
import { promisify } from "node:util";
import { Miso, type MisoOptions, type PNCounter, Unavailable, Unconfirmed } from "@miso/sdk";
import type { TestNode } from "@miso/sdk/testing";
import { LONG, sharedNode } from "./daemon";
import { Line } from "./line";

const PATIENT: MisoOptions = { callTimeoutMs: 60_000, whileAway: { waitMs: 60_000 } };

let node: TestNode;
let line: Line;

before(async () => {
  node = await sharedNode();
  line = await Line.to(node.port);
});

after(() => line.close());

/** Many callers, each of which waits for its answer; tells how many calls had one, and how many may have counted. */
async function addAll(counter: PNCounter, callers: number, each: number, done: () => void): Promise<[number, number]> {
  let answered = 0;
  let unconfirmed = 0;
  const call = async (): Promise<void> => {
    for (let i = 0; i < each; i++) {
      try {
        await counter.add(1);
        answered++;
      } catch (error) {
        assert.ok(error instanceof Unconfirmed, String(error));
        unconfirmed++;
      }
      done();
    }
  };
  await Promise.all(Array.from({ length: callers }, call));
  return [answered, unconfirmed];
}

test("connections that break again and again cost no addition and repeat none", async () => {
  const miso = await node.connect("cuts", { ...PATIENT, port: line.port });
  const counter = miso.statefulObject().getPNCounter("sum");
  let calls = 0;
  const outcome = await addAll(counter, 16, 250, () => ++calls % 200 === 0 && line.cut());
  assert.deepEqual(outcome, [4_000, 0]);
  assert.equal(await counter.getValue(), 4_000);
});

test("the daemon redirects to a direct connection, which can break without losing or repeating an addition", async (t) => {
  const sockets: Socket[] = [];
  const opened = (message: unknown): void => void sockets.push((message as { socket: Socket }).socket);
  subscribe("net.client.socket", opened);
  t.after(() => unsubscribe("net.client.socket", opened));
  const counter = (await node.connect("direct", PATIENT)).statefulObject().getPNCounter("sum");
  const ports: (number | undefined)[] = [];
  let calls = 0;
  const outcome = await addAll(counter, 16, 50, () => {
    if (++calls % 200 === 0) {
      ports.push(sockets.at(-1)!.remotePort);
      sockets.at(-1)!.destroy(new Error("cut"));
    }
  });
  assert.deepEqual([outcome, await counter.getValue()], [[800, 0], 800]);
  assert.ok(ports.every((port) => port && port !== node.port), ports.join());
});

test("after a broken connection, who watches a large set is told what differs", async () => {
  const miso = await node.connect("follows", { ...PATIENT, port: line.port });
  const beside = (await node.connect("follows")).statefulObject();
  await Promise.all(Array.from({ length: 5_500 }, (_, i) => beside.getORSet<number>("set").add(i)));
  const watch = miso.statefulObject().getORSet<number>("set").watchChanges();
  assert.equal((await watch.next()).value?.added.length, 5_500);
  line.cut();
  await beside.batch((batch) => [batch.getORSet<number>("set").remove(0), batch.getORSet<number>("set").add(-1)]);
  assert.deepEqual((await watch.next()).value, { added: [-1], removed: [0] });
  watch.close();
});

function callerOf(child: ChildProcess): () => Promise<unknown> {
  const lines = createInterface({ input: child.stdout! })[Symbol.asyncIterator]();
  return async () => {
    child.stdin!.write("1\n");
    return (await lines.next()).value;
  };
}

test("a process that was frozen goes on over a new connection, though its old one died without a word", LONG, async (t) => {
  const env = { ...process.env, ...node.environment, MISO_HOST_PORT: String(line.port), MISO_FUNCTION_NAME: "frozen" };
  const child = spawn(process.execPath, [join(__dirname, "frozen.js")], { env, stdio: ["pipe", "pipe", "inherit"] });
  t.after(() => child.kill("SIGKILL"));
  const call = callerOf(child);
  assert.equal(await call(), "1");
  child.kill("SIGSTOP");
  line.silence();
  const next = call();
  await new Promise((resolve) => setTimeout(resolve, 1_000));
  child.kill("SIGCONT");
  assert.equal(await next, "2");
  child.stdin.end();
  assert.deepEqual(await once(child, "exit"), [0, null]);
});

test("a process that has nothing left to do ends, though nobody closed Miso, and a proxy variable leads no call astray", async () => {
  const program = `
    const { Miso } = require("@miso/sdk");
    Miso.connect().then(async (miso) => console.log(await miso.statefulObject().getPNCounter("sum").add(7)));`;
  const nowhere = "http://127.0.0.1:1";
  const proxies = { http_proxy: nowhere, https_proxy: nowhere, grpc_proxy: nowhere, no_proxy: "" };
  const env = { ...process.env, ...node.environment, ...proxies, MISO_FUNCTION_NAME: "ends" };
  const { stdout } = await promisify(execFile)(process.execPath, ["-e", program], { env, timeout: 30_000 });
  assert.equal(stdout, "7\n");
});

test("where nothing listens, connecting fails in time and says what to check", async () => {
  const vacant = await Line.to(1);
  const { port } = vacant;
  vacant.close();
  const began = performance.now();
  const connecting = Miso.connect({ host: "127.0.0.1", port, function: "f", connectTimeoutMs: 300 });
  await assert.rejects(connecting, (error: Error) => {
    assert.ok(error instanceof Unavailable);
    assert.match(error.message, new RegExp(`127.0.0.1:${port} .*connection refused; tried for 300 ms.*MISO_HOST_PORT`));
    return true;
  });
  assert.ok(performance.now() - began < 5_000);
});

test("after a restart of the daemon each call is counted or unconfirmed, and watches and frozen processes continue", async (t) => {
  const miso = await node.connect("restarts", PATIENT);
  const counter = miso.statefulObject().getPNCounter("sum");
  const watch = counter.watch();
  assert.equal((await watch.next()).value, 0);
  const env = { ...process.env, ...node.environment, MISO_FUNCTION_NAME: "woken" };
  const frozen = spawn(process.execPath, [join(__dirname, "frozen.js")], { env, stdio: ["pipe", "pipe", "inherit"] });
  t.after(() => frozen.kill("SIGKILL"));
  const call = callerOf(frozen);
  assert.equal(await call(), "1");
  frozen.kill("SIGSTOP");
  const next = call();

  let restarted: Promise<void> | undefined;
  const [answered, unconfirmed] = await addAll(counter, 16, 200, () => void (restarted ??= node.restart()));
  await restarted;
  frozen.kill("SIGCONT");
  assert.equal(await next, "2", "the frozen process must notice the restart before it sends its call");
  const value = await counter.getValue();
  assert.equal(answered + unconfirmed, 3_200);
  assert.ok(value >= answered && value <= 3_200, `${value} of ${answered} and ${unconfirmed}`);
  let told = 0;
  while (told < value) {
    told = (await watch.next()).value ?? assert.fail("the watch ended");
  }
  watch.close();
  assert.equal(told, value);
});
