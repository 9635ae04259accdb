import assert from "node:assert/strict";
import { test } from "node:test";
import type { MisoError } from "../src/errors";
import { Call } from "../src/session/call";
import { SessionCore } from "../src/session/core";
import { Endings } from "../src/session/endings";
import { decodeFrame } from "../src/session/frames";
import { Question } from "../src/session/requests";
import { TYPES } from "../src/types";
import { ModelNode, type ModelStream } from "./model.js";
import { randomFrom } from "./random";

const RUNS = process.env.MISO_TEST_LONG ? 1_000 : 50;
/** Runs of one seed each; `MISO_SEED=17` repeats one of them. */
const SEEDS = process.env.MISO_SEED ? [Number(process.env.MISO_SEED)] : Array.from({ length: RUNS }, (_, i) => i + 1);
const STEPS = 400;
const COUNTERS = ["a", "b", "c", "d", "e"]; // more than the node takes references

/** The probability that a new session has a sequence. */
const SEQUENCE_SHARE = { sequence: 1, lanes: 0, changing: 0.5 };

interface Scenario {
  readonly numbering: keyof typeof SEQUENCE_SHARE;
  readonly restarts?: boolean;
  readonly resume?: boolean;
  readonly callTimeoutMs?: number;
}

interface Asked {
  readonly counter: string;
  /** No two of one run are the same. 0 reads. */
  readonly amount: number;
  outcome?: bigint | MisoError;
}

/** A client and a node, with frames under way that are lost when the stream breaks. */
class World {
  readonly node: ModelNode;
  readonly asked: Asked[] = [];
  readonly core: SessionCore;
  private now = 0;
  private stream: ModelStream | undefined;
  private toNode: Uint8Array[] = [];
  private toClient: Uint8Array[] = [];

  constructor(
    private readonly random: () => number,
    { numbering, resume = true, callTimeoutMs = 1_000_000 }: Scenario,
  ) {
    this.node = new ModelNode(() => random() < SEQUENCE_SHARE[numbering], random() < 0.5 ? 1n : 0n);
    const patience = { operations: 1_000, ms: 1_000_000, untilRefused: false };
    const names = { function: "f", replica: "r", nodeName: "n" };
    const times = { connectTimeoutMs: 1_000, callTimeoutMs };
    const options = { ...names, ...times, patience, resume, unanswered: 100, waiting: 1_000 };
    this.core = new SessionCore(options, new Endings("node:1"), random);
  }

  submit(counter: string, amount: number): void {
    const asked: Asked = { counter, amount };
    this.asked.push(asked);
    const reply = {
      result: ({ kind }: { kind?: { $case: string; value: unknown } | undefined }) => this.settle(asked, kind?.value as bigint),
      failed: (error: MisoError) => this.settle(asked, error),
    };
    const what = amount === 0 ? { encoded: new Uint8Array([10, 0]), changes: false } : { amount, changes: true };
    this.core.submit(new Call({ objectId: "", name: counter, type: TYPES.PNCounter }, what, reply), this.now);
  }

  ask(): void {
    const asked: Asked = { counter: "deletions", amount: 1 };
    this.asked.push(asked);
    const asker = {
      response: ({ kind }: { kind?: { $case: string; value: unknown } | undefined }) => this.settle(asked, BigInt(kind?.value as number)),
      failed: (error: MisoError) => this.settle(asked, error),
    };
    this.core.ask(new Question({ $case: "deleteObject", value: { objectId: "" } }, true, 1_000_000, asker), this.now);
  }

  private settle(asked: Asked, outcome: bigint | MisoError): void {
    assert.equal(asked.outcome, undefined, "answered twice");
    asked.outcome = outcome;
  }

  step(): void {
    this.now += this.random() * 20;
    this.core.tick(this.now);
    if (!this.stream && this.core.isStreamWanted(this.now)) {
      this.stream = this.node.open();
      this.toNode = [this.core.hello(this.now)];
    }
    const frame = this.stream && this.random() < 0.7 ? this.core.nextFrame() : undefined;
    if (frame) {
      this.toNode.push(frame);
    }
    if (this.random() < 0.6) {
      const taken = this.toNode.shift();
      this.toClient.push(...(taken ? this.stream!.receive(taken) : []));
    }
    this.toClient.push(...(this.stream?.poll(this.random) ?? []));
    if (this.random() < 0.6) {
      const taken = this.toClient.shift();
      if (taken) {
        this.core.received(decodeFrame(taken), this.now);
      }
    }
  }

  /** What is on its way to either side is lost. */
  cut(): void {
    if (this.stream) {
      this.stream = undefined;
      this.toNode = [];
      this.toClient = [];
      this.core.lost("cut", this.now);
    }
  }

  finish(): void {
    for (let steps = 0; this.core.isBusy; steps++) {
      assert.ok(steps < 100_000, "it never ends");
      this.step();
    }
  }

  /** Returns true if a node with commits has every result confirmed once the session is idle. */
  confirmsAll(): boolean {
    for (let steps = 0; steps < 100; steps++) {
      this.step();
    }
    return this.node.sequence?.confirmed === (this.node.commit ? this.node.sequence?.last : 0n);
  }
}

function run(seed: number, scenario: Scenario): World {
  const random = randomFrom(seed);
  const world = new World(random, scenario);
  let counter = COUNTERS[0]!;
  for (let i = 1; i <= STEPS; i++) {
    const dice = random();
    if (dice < 0.4) {
      counter = random() < 0.5 ? counter : COUNTERS[Math.floor(random() * COUNTERS.length)]!; // repeats form groups
      world.submit(counter, random() < 0.2 ? 0 : i);
    } else if (dice < 0.45) {
      world.ask();
    } else if (dice < 0.5) {
      world.cut();
    } else if (dice < 0.51 && scenario.restarts) {
      world.node.restart();
      world.cut();
    }
    world.step();
  }
  world.finish();
  return world;
}

/** Whatever happened, what callers were told is what the node did. */
function check({ asked, node }: World, { callTimeoutMs }: Scenario): void {
  for (const counter of [...COUNTERS, "deletions"]) {
    const applied = node.applied.get(counter) ?? [];
    const changes = asked.filter((each) => each.counter === counter && each.amount > 0);
    const isAnswered = ({ outcome }: Asked): boolean => typeof outcome === "bigint";
    if (counter !== "deletions") {
      assert.equal(new Set(applied).size, applied.length, "something was applied twice");
      const answered = changes.filter(isAnswered).map(({ amount }) => amount);
      assert.deepEqual(applied.filter((amount) => answered.includes(amount)), answered, "lost, or out of order");
      for (const { amount, outcome } of changes.filter(isAnswered)) {
        const upTo = applied.slice(0, applied.indexOf(amount) + 1);
        assert.equal(outcome, BigInt(upTo.reduce((sum, each) => sum + each, 0)), "the answer to another operation");
      }
    }
    const unconfirmed = changes.filter((each) => !isAnswered(each));
    for (const { amount, outcome } of unconfirmed) {
      const timedOutInQueue = callTimeoutMs !== undefined && (outcome as MisoError).name === "Unavailable" && !applied.includes(amount);
      assert.ok(timedOutInQueue || (outcome as MisoError).name === "Unconfirmed", (outcome as MisoError).message);
    }
    const answered = changes.length - unconfirmed.length;
    assert.ok(applied.length >= answered && applied.length <= changes.length, "neither applied nor unconfirmed");
  }
}

function seeded(scenario: Scenario, also: (world: World) => void): void {
  for (const seed of SEEDS) {
    try {
      const world = run(seed, scenario);
      check(world, scenario);
      also(world);
    } catch (error) {
      throw new Error(`MISO_SEED=${seed} repeats this: ${(error as Error).message}`, { cause: error });
    }
  }
}

function failures({ asked }: World): Asked[] {
  return asked.filter(({ outcome }) => typeof outcome !== "bigint");
}

for (const numbering of ["sequence", "lanes"] as const) {
  test(`connections that break at any moment cost no operation and repeat none (${numbering})`, () => {
    seeded({ numbering }, (world) => {
      assert.deepEqual(failures(world), []);
      assert.ok(numbering === "lanes" || world.confirmsAll());
    });
  });

  test(`a session that is not to be resumed leaves changes unconfirmed, and repeats none (${numbering})`, () => {
    seeded({ numbering, resume: false }, () => {});
  });

  test(`calls that time out do not disturb the results of others (${numbering})`, () => {
    let timedOut = 0;
    seeded({ numbering, callTimeoutMs: 150 }, (world) => (timedOut += failures(world).length));
    assert.ok(timedOut > 0, "no call timed out");
  });
}

test("if the node restarts with either numbering, each write was applied once or is unconfirmed, and reads are answered", () => {
  let unconfirmed = 0;
  seeded({ numbering: "changing", restarts: true }, (world) => {
    unconfirmed += failures(world).length;
    assert.deepEqual(failures(world).filter(({ amount }) => amount === 0), []);
  });
  assert.ok(unconfirmed > 0, "the runs never lost an answer");
});
