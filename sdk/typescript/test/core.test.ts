import assert from "node:assert/strict";
import { test } from "node:test";
import {
  ClientFrame,
  RestoreMode,
  Refusal_Reason as Reason,
  type Result,
  type ServerFrame,
} from "../src/generated/miso/session/v1/session";
import { type MisoError, Unavailable } from "../src/errors";
import { Call } from "../src/session/call";
import { type CoreOptions, SessionCore } from "../src/session/core";
import { Endings, ProtocolFault } from "../src/session/endings";
import type { Patience } from "../src/session/link";
import { Question } from "../src/session/requests";
import { type MisoOptions, settingsFrom } from "../src/settings";
import { TYPES } from "../src/types";

const LIMITS = { unanswered: 4, frameBytes: 1_000, references: 10, watches: 1, resumeMs: 300_000 };
const ATTEMPT: Patience = { operations: 3, ms: 5_000, untilRefused: true };
const OPTIONS: CoreOptions = {
  function: "f",
  replica: "r",
  nodeName: "n",
  connectTimeoutMs: 5_000,
  callTimeoutMs: 10_000,
  patience: ATTEMPT,
  resume: true,
  unanswered: 4_096,
  waiting: 6,
};

function coreWith(options: Partial<CoreOptions> = {}): SessionCore {
  return new SessionCore({ ...OPTIONS, ...options }, new Endings("node:1"), () => 0);
}

interface Fixture {
  readonly welcome: ServerFrame;
  readonly connected: (options?: Partial<CoreOptions>) => SessionCore;
}

/** Runs a test with both numberings. */
function testBoth(title: string, body: (fixture: Fixture) => void): void {
  for (const sequence of [true, false]) {
    const value = { token: new Uint8Array([1]), resumed: false, node: undefined, limits: LIMITS, sequence, revision: 1 };
    const welcome: ServerFrame = { commit: 0n, frame: { $case: "welcome", value } };
    const connected = (options: Partial<CoreOptions> = {}): SessionCore => {
      const core = coreWith(options);
      core.hello(0);
      core.received(welcome, 0);
      return core;
    };
    test(`${title} (${sequence ? "sequence" : "lanes"})`, () => body({ welcome, connected }));
  }
}

/** What becomes of an operation; empty while it waits. */
function add(core: SessionCore, now = 0, changes = true): (Result | MisoError)[] {
  const outcomes: (Result | MisoError)[] = [];
  const reply = { result: (result: Result) => outcomes.push(result), failed: (error: MisoError) => outcomes.push(error) };
  const asked = changes ? { amount: 1, changes } : { encoded: new Uint8Array([10, 0]), changes };
  core.submit(new Call({ objectId: "", name: "n", type: TYPES.PNCounter }, asked, reply), now);
  return outcomes;
}

function names(outcomes: (Result | MisoError)[]): string[] {
  return outcomes.map((outcome) => ("name" in outcome ? outcome.name : outcome.kind!.$case));
}

function sent(core: SessionCore): ClientFrame["frame"][] {
  const frames = [];
  for (let frame = core.nextFrame(); frame; frame = core.nextFrame()) {
    frames.push(ClientFrame.decode(frame).frame);
  }
  return frames;
}

function results(results: Result[], unfinished = false, first = 1n): ServerFrame {
  return { commit: 7n, frame: { $case: "results", value: { groups: [{ crdt: 0, first, counts: [], results, unfinished }] } } };
}

test("the handshake has the restore mode of the options, or else that of the environment", () => {
  const modeOf = (options: MisoOptions): RestoreMode | undefined => {
    const { frame } = ClientFrame.decode(coreWith(settingsFrom({ function: "f", ...options })).hello(0));
    return frame?.$case === "hello" ? frame.value.restoreMode : undefined;
  };
  const environment = { MISO_RESTORE_MODE: "reads" };
  assert.equal(modeOf({ environment: {} }), RestoreMode.RESTORE_MODE_UNSPECIFIED);
  assert.equal(modeOf({ environment }), RestoreMode.RESTORE_MODE_READS);
  assert.equal(modeOf({ environment, restoreMode: "never" }), RestoreMode.RESTORE_MODE_NEVER);
});

testBoth("the next stream names the last commit of its session", ({ connected, welcome }) => {
  const commitOf = (core: SessionCore): bigint => {
    const { frame } = ClientFrame.decode(core.hello(0));
    return frame?.$case === "hello" ? frame.value.commit : -1n;
  };
  const core = connected();
  add(core);
  sent(core);
  core.received(results([{ kind: { $case: "count", value: 1n } }]), 0);
  core.lost("cut", 0);
  assert.equal(commitOf(core), 7n);
  core.received(welcome, 0); // which resumes nothing
  core.lost("cut", 0);
  assert.equal(commitOf(core), 0n);
});

const BUFFER: Patience = { operations: 2, ms: 60_000, untilRefused: false };
const FAIL: Patience = { operations: 0, ms: 0, untilRefused: true };

for (const [title, patience, state, expected] of [
  ["waits for the first attempt", ATTEMPT, "connecting", []],
  ["is unavailable once an attempt has failed", ATTEMPT, "refused", ["Unavailable"]],
  ["waits for the next attempt after a broken connection", ATTEMPT, "broken", []],
  ["is unavailable once that has failed as well", ATTEMPT, "broken, refused", ["Unavailable"]],
  ["never waits where it is to fail", FAIL, "broken", ["Unavailable"]],
  ["waits through failed attempts where it is to wait", BUFFER, "broken, refused", []],
] as const) {
  testBoth(`an operation without a connection ${title}`, ({ connected }) => {
    const core = state.startsWith("broken") ? connected({ patience }) : coreWith({ patience });
    if (state.startsWith("broken")) {
      core.lost("cut", 0);
    }
    const before = add(core);
    if (state.endsWith("refused")) {
      core.hello(0);
      core.lost("refused", 0);
    }
    assert.deepEqual(names(before), expected);
    assert.deepEqual(names(add(core)), expected);
  });
}

testBoth("what waits is bounded, with and without a connection", ({ connected }) => {
  const away = coreWith();
  const waiting = [1, 2, 3].map(() => add(away));
  assert.deepEqual(names(add(away)), ["Unavailable"]);
  assert.deepEqual(waiting, [[], [], []]);

  const core = connected();
  [1, 2, 3, 4, 5, 6].forEach(() => assert.deepEqual(add(core), []));
  assert.deepEqual(names(add(core)), ["Unavailable"]);
  sent(core); // four of them: the node takes no more without an answer
  assert.deepEqual(add(core), []);
});

for (const [what, changes, isSent, expected] of [
  ["a change that was sent", true, true, "Unconfirmed"],
  ["a read that was sent", false, true, "Unavailable"],
  ["a change that was not", true, false, "Unavailable"],
] as const) {
  testBoth(`after the call timeout ${what} is ${expected}`, ({ connected }) => {
    const core = connected();
    const outcomes = add(core, 0, changes);
    if (isSent) {
      sent(core);
    }
    core.tick(9_999);
    assert.deepEqual(outcomes, []);
    core.tick(10_000);
    assert.deepEqual(names(outcomes), [expected]);
  });
}

for (const [reason, name] of [
  [Reason.INVALID, "InvalidRequest"],
  [Reason.BATCH, "InvalidRequest"],
  [Reason.WRONG_TYPE, "WrongType"],
  [Reason.OUT_OF_RANGE, "OutOfRange"],
  [Reason.RIGHTS, "InsufficientRights"],
  [Reason.LIMIT, "LimitExceeded"],
  [Reason.TOO_LARGE, "LimitExceeded"],
  [Reason.UNAVAILABLE, "Unavailable"],
  [Reason.INTERNAL, "Unconfirmed"],
] as const) {
  test(`a refusal for the reason ${Reason[reason]} is ${name}`, () => {
    const refusal = { reason, field: "value", message: "why", applied: false };
    const error = new Endings("node:1").refused(refusal, true);
    assert.equal(error.name, name);
    assert.match(error.message, /why/);
  });
}

testBoth("calls of one turn leave in one frame, with one group for each counter", ({ connected }) => {
  const core = connected();
  add(core);
  add(core);
  const [frame] = sent(core);
  assert.equal(frame?.$case, "operations");
  assert.deepEqual(frame.value.groups.map(({ additions }) => additions), [[1n, 1n]]);
});

testBoth("a value that comes in parts is put together, and a part moves the deadline", ({ connected }) => {
  const core = connected();
  const outcomes = add(core, 0, false);
  sent(core);
  const part = (text: string): Result => ({
    kind: { $case: "values", value: { elements: [{ kind: { $case: "text", value: text } }] } },
  });
  core.received(results([part("a")], true), 9_000);
  core.tick(15_000);
  core.received(results([part("b")]), 15_000);
  const [whole] = outcomes as Result[];
  assert.equal(whole?.kind?.$case === "values" && whole.kind.value.elements.length, 2);
});

testBoth("a stream that moves takes nothing more, and what waits goes to the next one", ({ connected, welcome }) => {
  const core = connected();
  core.received({ commit: 0n, frame: { $case: "moving", value: {} } }, 0);
  const outcomes = add(core);
  assert.deepEqual(sent(core), []);
  assert.ok(core.isStreamDone);
  core.lost("the node ended the stream", 0);
  core.hello(0);
  core.received(welcome, 0);
  assert.equal(sent(core).length, 1);
  assert.deepEqual(outcomes, []);
});

testBoth("a node that said it goes on is waited for through failed attempts, for as long as a call may take", ({ connected }) => {
  const core = connected();
  core.received({ commit: 0n, frame: { $case: "moving", value: {} } }, 0);
  const outcomes = add(core);
  core.lost("the node ended the stream", 0);
  for (let now = 100; now < 10_000; now += 250) {
    core.hello(now);
    core.lost("refused", now);
    assert.ok(core.isStreamWanted(now + 250));
    core.tick(now);
  }
  const later = add(core, 9_900);
  assert.deepEqual([...outcomes, ...later], []);
  core.hello(10_000);
  core.lost("refused", 10_000);
  assert.deepEqual(names([...outcomes, ...later]), ["Unavailable", "Unavailable"]);
});

testBoth("an answer that was not asked for is a fault of the node, after which nothing is repeated", ({ connected }) => {
  const core = connected();
  const outcomes = add(core);
  sent(core);
  assert.throws(() => core.received(results([{ kind: { $case: "count", value: 1n } }], false, 2n), 0), ProtocolFault);
  core.faulted("fault", 0);
  assert.deepEqual(names(outcomes), ["Unconfirmed"]);
});

testBoth("an operation that is larger than a frame is refused alone", ({ connected }) => {
  const core = connected();
  const failed: string[] = [];
  const reply = { result: () => assert.fail("answered"), failed: ({ name }: MisoError) => failed.push(name) };
  core.submit(new Call({ objectId: "", name: "n", type: TYPES.GSet }, { encoded: new Uint8Array(1_000), changes: true }, reply), 0);
  const other = add(core);
  assert.equal(sent(core).length, 1);
  assert.deepEqual([failed, other], [["LimitExceeded"], []]);
});

testBoth("pauses between attempts grow to three seconds and begin anew after a welcome", ({ welcome }) => {
  const core = coreWith();
  const pauses = Array.from({ length: 50 }, () => {
    core.hello(0);
    core.lost("refused", 0);
    return core.nextTick(0);
  });
  assert.deepEqual(pauses.slice(0, 3).map(Number).map(Math.floor), [25, 27, 30]);
  assert.equal(pauses.at(-1), 1_500); // half of the longest one, as the dice fell
  core.hello(0);
  core.received(welcome, 0);
  core.lost("cut", 0);
  assert.equal(core.nextTick(0), 25);
});

testBoth("who unregistered stays so in a new session, until the next operation", ({ connected, welcome }) => {
  const core = connected();
  core.ask(new Question({ $case: "unregister", value: {} }, true, 1_000, { response: () => {}, failed: () => {} }), 0);
  sent(core);
  core.received({ commit: 0n, frame: { $case: "response", value: { number: 1n, kind: { $case: "unregistered", value: true } } } }, 0);
  const again = (): string[] => {
    core.lost("cut", 0);
    core.hello(0);
    core.received(welcome, 0);
    return sent(core).map((frame) => (frame?.$case === "request" ? frame.value.kind!.$case : frame!.$case));
  };
  assert.deepEqual(again(), ["unregister"]);
  add(core);
  assert.deepEqual(again(), ["operations"]);
});

testBoth("a watch tells after a broken connection what is gone, and of two the node takes one", ({ connected, welcome }) => {
  const core = connected();
  const told: string[] = [];
  const watcher = {
    changed: ({ name, value }: { name: string; value: Result | undefined }) => told.push(`${name} ${value!.kind!.$case}`),
    differs: () => assert.fail("a difference"),
    complete: () => told.push("complete"),
    ended: ({ name }: MisoError) => told.push(name),
  };
  const everything = { objectId: "o", what: { $case: "everything", value: {} } } as const;
  core.watch({ watch: 1n, ...everything }, watcher);
  core.watch({ watch: 2n, ...everything }, { ...watcher, changed: () => assert.fail("two") });
  const tell = (...changed: string[]): void => {
    const changes = changed.map((name) => ({
      name,
      type: TYPES.PNCounter,
      value: { kind: { $case: "count", value: 1n } } as const,
      unfinished: false,
      difference: undefined,
      known: [],
    }));
    sent(core);
    core.received({ commit: 0n, frame: { $case: "changes", value: { watch: 1n, changes, complete: true, refusal: undefined } } }, 0);
  };
  tell("a", "b");
  core.lost("cut", 0);
  core.hello(0);
  core.received(welcome, 0);
  tell("b");
  assert.deepEqual(told, ["LimitExceeded", "a count", "b count", "complete", "b count", "a done"]);
});

testBoth("who left says farewell once all is answered, and is let go after a second", ({ connected }) => {
  const core = connected();
  const outcomes = add(core);
  core.leave(0);
  assert.deepEqual(sent(core).map((frame) => frame?.$case), ["operations"]);
  core.received(results([{ kind: { $case: "count", value: 1n } }]), 0);
  assert.deepEqual(names(outcomes), ["count"]);
  assert.deepEqual(sent(core).map((frame) => frame?.$case), ["farewell"]);
  assert.ok(!core.isOver(999));
  assert.ok(core.isOver(1_000));
});

test("who waits for the first welcome hears after the connect timeout why there is none", () => {
  const core = coreWith();
  let failure: MisoError | undefined;
  core.greet(() => assert.fail("welcomed"), (error) => (failure = error), 0);
  core.hello(0);
  core.lost("the connection was refused", 10);
  core.tick(5_000);
  assert.ok(failure instanceof Unavailable);
  assert.match(failure.message, /node:1 \(the connection was refused; tried for 5000 ms\)/);
});

test("a CRDT that gave its reference away is forgotten, and goes on above all numbers that were", () => {
  const core = coreWith();
  core.hello(0);
  const limits = { ...LIMITS, references: 1 };
  core.received({ commit: 0n, frame: { $case: "welcome", value: { token: new Uint8Array([1]), resumed: false, node: undefined, limits, sequence: false, revision: 0 } } }, 0);
  const groups = ["often", "often", "often", "once", "other", "once"].map((name, i) => {
    const reply = { result: () => 0, failed: (error: MisoError) => assert.fail(error) };
    core.submit(new Call({ objectId: "", name, type: TYPES.PNCounter }, { amount: 1, changes: true }, reply), i * 1_000);
    const frame = sent(core)[0];
    assert(frame?.$case === "operations");
    const group = frame.value.groups[0]!;
    core.received(results([{ kind: { $case: "count", value: 1n } }], false, group.first), i * 1_000);
    core.tick(i * 1_000 + 500);
    sent(core); // confirms it
    return group;
  });
  assert.deepEqual([groups[5]!.first, groups[5]!.confirmed], [4n, 3n]);
});
