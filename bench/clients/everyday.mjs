// The Node.js client of the everyday experiment: everyday.mjs miso|redis PORT FUNCTION
// Reads one turn per line of JSON and prints the number of operations that each caller completed.
// Turn.java defines the sequence of operations, and ScriptClient.java the messages.
import { createInterface } from "node:readline";
import { LimitExceeded, Miso } from "@miso/sdk";
import { Redis } from "ioredis";

/**
 * @typedef {{callers: string, action: string, ttlSeconds: number, prefix: string, keys: number, keysPerObject: number,
 *   seeds: number[], millis: number, inFlight: number, payload: string}} Turn
 * @typedef {(turn: Turn) => (key: number, isRead: boolean) => Promise<unknown>} Client
 */

const MODULUS = 2 ** 31 - 1;
const MULTIPLIER = 48_271;

/** @type {(port: number, functionName: string) => Promise<Client>} */
async function misoClient(port, functionName) {
  const miso = await Miso.connect({ host: "127.0.0.1", port, function: functionName });
  return (turn) => {
    if (turn.keys === 1 && turn.action === "ADD" && !turn.ttlSeconds) {
      const counter = miso.statefulObject(`${turn.prefix}/0`).getPNCounter("k0");
      return () => counter.add(1);
    }
    return (key, isRead) => {
      const object = miso.statefulObject(`${turn.prefix}/${Math.floor(key / turn.keysPerObject)}`);
      if (isRead) return object.getLWWRegister(`k${key}`).getValue();
      const crdts = turn.ttlSeconds ? object.withTtl(turn.ttlSeconds * 1_000) : object;
      return turn.action === "ADD" ? crdts.getPNCounter(`k${key}`).add(1) : crdts.getLWWRegister(`k${key}`).assign(turn.payload);
    };
  };
}

/** @type {(port: number) => Client} */
function redisClient(port) {
  const redis = new Redis(port, "127.0.0.1");
  // Automatic pipelining raises throughput with several callers, but delays a single caller.
  const pipelining = new Redis(port, "127.0.0.1", { enableAutoPipelining: true });
  return (turn) => {
    const connection = turn.callers === "ONE" ? redis : pipelining;
    return (key, isRead) => {
      const name = `${turn.prefix}:${key}`;
      if (isRead) return connection.get(name);
      if (turn.action !== "ADD") return connection.set(name, turn.payload, "EX", turn.ttlSeconds);
      return turn.ttlSeconds ? Promise.all([connection.incr(name), connection.expire(name, turn.ttlSeconds)]) : connection.incr(name);
    };
  };
}

/** @type {(turn: Turn, client: Client) => Promise<number[]>} */
async function run(turn, client) {
  const call = client(turn);
  const end = performance.now() + turn.millis;
  const callers = turn.seeds.map((random) => ({ random, completed: 0 }));
  /** @param {{random: number, completed: number}} caller */
  const keepCalling = async (caller) => {
    do {
      caller.random = (caller.random * MULTIPLIER) % MODULUS;
      await call(caller.random % turn.keys, turn.action === "READ_OR_ASSIGN" && caller.random <= MODULUS / 2);
      caller.completed++;
    } while (performance.now() < end);
  };
  const length = turn.callers === "PIPELINED" ? turn.inFlight : 1;
  const outcomes = await Promise.allSettled(callers.flatMap((caller) => Array.from({ length }, () => keepCalling(caller))));
  for (const outcome of outcomes) {
    if (outcome.status === "rejected") throw outcome.reason;
  }
  return callers.map((caller) => caller.completed);
}

const [store, port, functionName] = process.argv.slice(2);
const client = store === "miso" ? await misoClient(Number(port), functionName) : redisClient(Number(port));
console.log("ready");
for await (const line of createInterface({ input: process.stdin })) {
  try {
    console.log(JSON.stringify({ operations: await run(JSON.parse(line), client) }));
  } catch (error) {
    if (!(error instanceof LimitExceeded)) throw error;
    console.log(JSON.stringify({ operations: [], refused: error.message }));
  }
}
process.exit();
