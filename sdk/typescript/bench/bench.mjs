// Compares in one run, in rounds that take turns, so that a busy machine slows both sides: bench.mjs [ROUNDS]
//   one caller's awaited add, beside a bare exchange with the same daemon by @grpc/grpc-js (p50, at most 1.5 times)
//   800 outstanding additions, beside ioredis with auto-pipelining on a Redis server (at least as many a second); left out where there is no redis-server
//   loading the SDK and connecting, beside a bare gRPC client and its first exchange (at most 1.2 times)
// MISO_COMMAND starts the daemon, as in tests. Ends with 2 where a target is missed.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { startNode } from "@miso/sdk/testing";
import { openBare } from "./bare.mjs";

const ROUNDS = Number(process.argv[2] ?? 11);
const EXCHANGES = 2_000;
const OUTSTANDING = 800;
const ROUND_MS = 500;

const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];

/** Microseconds, half of them faster. */
async function p50(call) {
  const times = [];
  for (let i = 0; i < EXCHANGES; i++) {
    const began = performance.now();
    await call();
    times.push((performance.now() - began) * 1_000);
  }
  return median(times);
}

/** Operations a second, with so many callers that each wait for their answer. */
async function rate(call) {
  const began = performance.now();
  let done = 0;
  const caller = async () => {
    while (performance.now() - began < ROUND_MS) {
      await call();
      done++;
    }
  };
  await Promise.all(Array.from({ length: OUTSTANDING }, caller));
  return (done / (performance.now() - began)) * 1_000;
}

const script = (name) => new URL(name, import.meta.url).pathname;
const start = (what, port) => Number(execFileSync(process.execPath, [script("start.mjs"), what, String(port)], { encoding: "utf8" }));

let missed = false;
async function compare(what, unit, ours, theirs, isGood, warmUp = 2) {
  const rounds = [];
  for (let i = -warmUp; i < ROUNDS; i++) {
    const round = [await ours(), await theirs()];
    if (i >= 0) rounds.push(round);
  }
  const ratio = median(rounds.map(([a, b]) => a / b));
  const [a, b] = [0, 1].map((side) => Math.round(median(rounds.map((round) => round[side]))).toLocaleString("en"));
  missed ||= !isGood(ratio);
  console.log(`${what}: ${a} ${unit}, beside it ${b}; median of ${ROUNDS} ratios ${ratio.toFixed(2)}${isGood(ratio) ? "" : ", MISSED"}`);
}

const node = await startNode();
const bare = openBare(node.port);
const counter = (await node.connect("bench")).statefulObject().getPNCounter("sum");

await compare("one caller's add", "us", () => p50(() => counter.add(1)), () => p50(bare.exchange), (ratio) => ratio <= 1.5);
await compare("loading and connecting", "ms", () => start("sdk", node.port), () => start("bare", node.port), (ratio) => ratio <= 1.2, 1);

const vacant = createServer().listen(0, "127.0.0.1");
await once(vacant, "listening");
const redisPort = vacant.address().port;
vacant.close();
const redis = spawn("redis-server", ["--port", String(redisPort), "--bind", "127.0.0.1", "--save", ""], { stdio: "ignore" });
const isThere = await once(redis, "spawn").then(() => true, () => false);
if (isThere) {
  const { Redis } = await import("ioredis");
  const client = new Redis(redisPort, "127.0.0.1", { enableAutoPipelining: true, retryStrategy: () => 100 });
  client.on("error", () => {}); // until the server is there
  await compare("800 outstanding", "a second", () => rate(() => counter.add(1)), () => rate(() => client.incrby("sum", 1)), (ratio) => ratio >= 1);
  client.disconnect();
  redis.kill();
} else {
  console.log("800 outstanding: left out, as there is no redis-server");
}
bare.close();
await node.stop();
process.exit(missed ? 2 : 0);
