// The frames of a session with a sequence. simulation.test.ts covers broken streams.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { MisoError } from "../src/errors";
import { ClientFrame, type Operations, type ServerFrame } from "../src/generated/miso/session/v1/session";
import { type Asked, Call } from "../src/session/call";
import { SessionCore } from "../src/session/core";
import { Endings, ProtocolFault } from "../src/session/endings";
import { Queue } from "../src/session/queue";
import { Question } from "../src/session/requests";
import { settingsFrom } from "../src/settings";
import { TYPES } from "../src/types";
import { randomFrom } from "./random";

const LIMITS = { unanswered: 100, frameBytes: 10_000, references: 10, watches: 1, resumeMs: 300_000 };
const ADD: Asked = { amount: 1, changes: true };
const READ: Asked = { encoded: new Uint8Array([10, 0]), changes: false };

class Client {
  readonly core = new SessionCore(settingsFrom({ function: "f", environment: {} }), new Endings("node:1"), () => 0);
  readonly outcomes: string[] = [];

  constructor(limits = LIMITS) {
    this.connect({ limits });
  }

  connect({ resumed = false, sequence = true, limits = LIMITS }): void {
    this.core.lost("cut", 0);
    this.core.hello(0);
    this.receive({ $case: "welcome", value: { token: new Uint8Array([1]), resumed, node: undefined, limits, sequence, revision: 1 } });
  }

  submit(name: string, asked = ADD, objectId = "o"): void {
    const record = (outcome: string): void => void this.outcomes.push(`${name} ${outcome}`);
    this.core.submit(
      new Call({ objectId, name, type: TYPES.PNCounter }, asked, {
        result: ({ kind }) => record(kind?.$case === "count" ? String(kind.value) : "other"),
        failed: (error: MisoError) => record(error.name),
        delivered: () => record("delivered"),
      }),
      0,
    );
  }

  ask(): void {
    this.core.ask(new Question({ $case: "deleteObject", value: { objectId: "o" } }, true, 1_000, { response: () => {}, failed: () => {} }), 0);
  }

  /** Returns the frames to send, each as `request` or as the names of its groups. */
  sent(): string[] {
    const sent: string[] = [];
    for (let bytes = this.core.nextFrame(); bytes; bytes = this.core.nextFrame()) {
      const { frame } = ClientFrame.decode(bytes);
      sent.push(frame?.$case === "operations" ? frame.value.groups.map(({ name }) => name).join() : String(frame?.$case));
    }
    return sent;
  }

  receive(frame: ServerFrame["frame"], commit = 0n): void {
    this.core.received({ frame, commit }, 0);
  }

  answer(slot: number, first: number, counts: bigint[], commit = 0n): void {
    this.receive({ $case: "results", value: { groups: [{ crdt: slot, first: BigInt(first), counts, results: [], unfinished: false }] } }, commit);
  }

  frames(): Operations[] {
    const frames: Operations[] = [];
    for (let bytes = this.core.nextFrame(); bytes; bytes = this.core.nextFrame()) {
      const { frame } = ClientFrame.decode(bytes);
      assert.equal(frame?.$case, "operations");
      frames.push(frame.value);
    }
    return frames;
  }

  /** Returns the groups to send, each as `name slot first size`. */
  groups(): string[] {
    const groups = this.frames().flatMap((frame) => frame.groups);
    return groups.map(({ name, crdt, first, additions, operations }) => `${name} ${crdt} ${first} ${additions.length + operations.length}`);
  }
}

test("only adjacent additions to one CRDT share a group, and at most 64", () => {
  const client = new Client();
  Array.from({ length: 66 }, () => client.submit("a"));
  client.submit("a", ADD, "another object");
  client.submit("b");
  client.submit("b", READ);
  client.submit("b", READ);
  client.submit("b");
  assert.deepEqual(client.groups(), ["a 0 1 64", "a 1 65 2", "a 2 67 1", "b 3 68 1", "b 4 69 1", "b 5 70 1", "b 6 71 1"]);
});

test("frames stay within the limit, whatever the names and amounts", () => {
  const client = new Client({ ...LIMITS, frameBytes: 400 });
  client.submit("€".repeat(120));
  Array.from({ length: 100 }, () => client.submit("€".repeat(60), { amount: -(2n ** 63n), changes: true }));
  let sent = 0;
  for (let bytes = client.core.nextFrame(); bytes; bytes = client.core.nextFrame()) {
    assert.ok(bytes.length <= 400);
    sent += (ClientFrame.decode(bytes).frame?.value as Operations).groups.flatMap(({ additions }) => additions).length;
  }
  assert.deepEqual([sent, client.outcomes], [100, [`${"€".repeat(120)} LimitExceeded`]]);
});

test("a call that timed out keeps its slot until it is answered, but does not keep the session busy", () => {
  const client = new Client();
  client.submit("a");
  client.groups();
  client.core.tick(10_000);
  assert.ok(!client.core.isBusy);
  client.submit("b");
  assert.deepEqual(client.groups(), ["b 1 2 1"]);
  client.answer(0, 1, [1n]);
  client.submit("c");
  assert.deepEqual(client.groups(), ["c 0 3 1"]);
  assert.deepEqual(client.outcomes, ["a Unconfirmed"]);
});

test("a group that was answered in part is resent whole, and each call gets one result", () => {
  const client = new Client();
  ["a", "a", "b"].forEach((name) => client.submit(name));
  client.groups();
  client.answer(0, 1, [1n]);
  client.answer(1, 3, [7n]);
  client.submit("c");
  client.connect({ resumed: true });
  assert.deepEqual(client.groups(), ["a 0 1 2", "c 1 4 1"]);
  client.answer(0, 1, [1n, 2n]);
  assert.deepEqual(client.outcomes, ["a 1", "b 7", "a 2"]);
});

test("a request follows all earlier operations, also when they are resent", () => {
  const client = new Client();
  const large: Asked = { encoded: new Uint8Array([10, 0, 0xfa, 0x7f, 0x80, 0x30, ...new Uint8Array(6_144)]), changes: false }; // a read with an unknown field
  ["a", "b", "c"].forEach((name) => client.submit(name, large));
  client.ask();
  assert.deepEqual(client.sent(), ["a", "b", "c", "request"]);
  client.connect({ resumed: true });
  assert.deepEqual(client.sent(), ["a", "b", "c", "request"]);
});

test("a request does not wait for an operation that is too large to send", () => {
  const client = new Client();
  client.submit("a".repeat(LIMITS.frameBytes));
  client.ask();
  assert.deepEqual(client.sent(), ["request"]);
});

test("a delivery report is matched by its number, after the slot has been reused", () => {
  const client = new Client();
  client.submit("a", { ...READ, changes: true, deliveryMs: 100 });
  client.groups();
  client.answer(0, 1, [1n]);
  client.submit("b");
  assert.deepEqual(client.groups(), ["b 0 2 1"]);
  client.receive({ $case: "delivered", value: { crdt: 0, number: 1n, acknowledged: [], missing: [], unreachable: [], refusal: undefined } });
  assert.deepEqual(client.outcomes, ["a 1", "a delivered"]);
});

test("results are confirmed only after a commit number: in every frame, and once when idle", () => {
  const client = new Client();
  const confirmedAfterTick = (): bigint[] => {
    client.core.tick(0);
    return client.frames().map(({ confirmed }) => confirmed);
  };
  ["a", "b", "c"].forEach((name) => client.submit(name));
  client.groups();
  client.answer(0, 1, [1n]);
  assert.deepEqual(confirmedAfterTick(), []);
  client.answer(2, 3, [1n], 5n);
  client.submit("d");
  assert.deepEqual(confirmedAfterTick(), [1n]);
  client.answer(1, 2, [1n], 5n);
  client.answer(2, 4, [1n], 5n);
  assert.notEqual(client.core.nextTick(0), undefined);
  assert.deepEqual(confirmedAfterTick(), [4n]);
  assert.equal(client.core.nextTick(0), undefined);
});

test("if a new session has another numbering, reads in flight and unsent calls move over in order", () => {
  const client = new Client();
  client.submit("lost");
  client.submit("a", READ);
  client.groups();
  client.submit("a");
  client.connect({ sequence: false });
  const [{ references, groups }] = client.frames() as [Operations];
  assert.deepEqual(references.map(({ name }) => name?.name), ["a"]);
  assert.deepEqual(groups[0]!.operations.map(({ kind }) => kind?.$case), ["read", "add"]);
  client.submit("a");
  client.submit("a");
  client.connect({ sequence: true });
  assert.deepEqual(client.groups(), ["a 0 1 1", "a 1 2 2"]);
  assert.deepEqual(client.outcomes, ["lost Unconfirmed", "a Unconfirmed"]);
});

for (const [fault, commit] of Object.entries<(client: Client) => void>({
  "a result for a free slot": (client) => client.answer(1, 1, [1n]),
  "more results than operations": (client) => client.answer(0, 1, [1n, 2n, 3n]),
  "a resumed session with another numbering": (client) => client.connect({ resumed: true, sequence: false }),
  "a resumed session with limits below the operations in flight": (client) => client.connect({ resumed: true, limits: { ...LIMITS, unanswered: 1 } }),
})) {
  test(`${fault} is a protocol fault`, () => {
    const client = new Client();
    client.submit("a");
    client.submit("a");
    client.groups();
    assert.throws(() => commit(client), ProtocolFault);
    client.core.faulted("fault", 0);
    assert.deepEqual(client.outcomes, ["a Unconfirmed", "a Unconfirmed"]);
  });
}

test("the queue of calls behaves like an array across compactions", () => {
  const random = randomFrom(1);
  const queue = new Queue<number>();
  const array: number[] = [];
  for (let i = 0; i < 20_000; i++) {
    if (array.length === 0 || random() < (i % 10_000 < 4_000 ? 0.7 : 0.3)) {
      queue.push(i);
      array.push(i);
    } else {
      assert.equal(queue.shift(), array.shift());
    }
    assert.ok(queue.length === array.length && queue.peek() === array[0]);
  }
  assert.deepEqual(queue.drain(), array);
});
