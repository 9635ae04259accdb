// A newer node may send results, values and types that this SDK does not know. None of them may count as success.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fromWire, toWire } from "../src/element";
import { Unavailable, Unconfirmed, WrongType } from "../src/errors";
import { CrdtType, Refusal_Reason as Reason, type Response, type Result } from "../src/generated/miso/session/v1/session";
import { StatefulObject } from "../src/object";
import type { Call } from "../src/session/call";
import { Endings } from "../src/session/endings";
import { Parts } from "../src/session/parts";
import type { Question } from "../src/session/requests";
import type { Session } from "../src/session/session";
import type { Watcher } from "../src/session/watching";
import { TYPES } from "../src/types";
import { Direct } from "../src/way";

const UNKNOWN: Result = { kind: undefined };
const DONE: Result = { kind: { $case: "done", value: {} } };

/** An object of a node that returns one result for all operations and watches, and one response for all requests. */
function objectWith(result: Result, response?: Response["kind"], type: CrdtType = TYPES.ORMap): StatefulObject {
  const session: Partial<Session> = {
    endings: new Endings("node:1"),
    requireOpen: () => {},
    submit: (call: Call) => void call.result(result),
    ask: (question: Question) => question.response({ number: 1n, kind: response }),
    watch: (_: unknown, watcher: Watcher) => watcher.changed({ name: "n", type, value: result, unfinished: false, difference: undefined, known: [] }),
    unwatch: () => {},
  };
  return new StatefulObject(new Direct(session as Session, 1_000), 1_000, "f", "o");
}

function batchOf(...results: Result[]): Promise<void> {
  return objectWith(UNKNOWN, { $case: "batch", value: { results, delivered: undefined } }).batch((batch) => {
    void batch.getORSet("a").add("x");
    void batch.getORSet("b").add("x");
  });
}

function refusal(reason: Reason): Result {
  return { kind: { $case: "refusal", value: { reason, field: "", message: "why", applied: false } } };
}

test("a write with an unknown result is unconfirmed", async () => {
  const object = objectWith(UNKNOWN);
  for (const write of [
    () => object.getORSet("n").add("x"),
    () => object.getORSet("n").remove("x"),
    () => object.getLWWRegister("n").assign("x"),
    () => object.getEWFlag("n").assign(true),
    () => object.getORMap("n").remove("x"),
    () => object.getPNCounter("n").add(1),
    () => object.getPNCounter("n").expireAfter(1),
    () => object.getBoundedCounter("n").transfer("0".repeat(32), 1),
    () => object.withTtl(1).getGSet("n").add("x"),
    () => object.deleteCrdt("n"),
    () => object.batch((batch) => void batch.getGSet("n").add("x")),
    () => objectWith(refusal(Reason.UNRECOGNIZED)).getGSet("n").add("x"),
  ]) {
    await assert.rejects(write(), Unconfirmed, String(write));
  }
});

test("a read or a watch with an unknown result fails instead of returning an empty value", async () => {
  const object = objectWith(UNKNOWN);
  await assert.rejects(object.getORSet("n").getValue(), Unavailable);
  await assert.rejects(object.list(), Unavailable);
  await assert.rejects(object.getORMap("n").watch().next(), Unavailable);
  await assert.rejects(object.getORMap("n").getPNCounter("field").watch().next(), Unavailable);
});

test("a batch fails if one of its writes has an unknown result or was rejected, even if the caller ignores the results", async () => {
  await batchOf(DONE, DONE);
  await assert.rejects(batchOf(DONE, UNKNOWN), Unconfirmed);
  await assert.rejects(batchOf(DONE, refusal(Reason.UNRECOGNIZED)), Unconfirmed);
  await assert.rejects(batchOf(refusal(Reason.UNAVAILABLE), refusal(Reason.UNAVAILABLE)), Unavailable);
});

test("a value of an unknown kind is not read as null", () => {
  assert.throws(() => fromWire({ kind: { $case: "array", value: { elements: [{ kind: undefined }] } } }), WrongType);
});

test("an unknown part of a large value is not skipped", () => {
  const parts = new Parts();
  parts.add(UNKNOWN);
  assert.deepEqual(parts.joined({ kind: { $case: "values", value: { elements: [toWire("a")] } } }), UNKNOWN);
});

test("a CRDT of an unknown type is listed and expires with its object, but has no readable value", async () => {
  const list = { $case: "list" as const, value: { crdts: [{ name: "n", type: CrdtType.UNRECOGNIZED }], next: "" } };
  const object = objectWith({ kind: { $case: "flag", value: true } }, list, CrdtType.UNRECOGNIZED);
  assert.deepEqual(await object.list(), [{ name: "n", type: "unknown" }]);
  assert.equal(await object.expireAfter(1), 1);
  const { value: change } = await object.watch().next();
  assert.throws(() => change!.value, WrongType);
});
