// What a node is asked where something is to expire, and how its answers are read.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ObjectCrdts } from "../src/crdts";
import { InvalidRequest } from "../src/errors";
import { after } from "../src/expiry";
import type { Expire, Result } from "../src/generated/miso/session/v1/session";
import { Renewing } from "../src/lasting";
import { Endings } from "../src/session/endings";
import { type Doing, type Way, operationOf } from "../src/way";
import { NO_LOOKUPS } from "./no-lookups";

/** The CRDTs of an object whose operations have one answer, and what was asked of them. */
function objectWith(answer: Result["kind"], wayTo: (direct: Way) => Way = (direct) => direct): { object: ObjectCrdts; asked: Doing[] } {
  const asked: Doing[] = [];
  const direct: Way = {
    endings: new Endings("node:1"),
    ...NO_LOOKUPS,
    perform: (_crdt, doing, read) => {
      asked.push(doing);
      return Promise.resolve({ kind: answer }).then(read);
    },
    reject: (error) => Promise.reject(error),
    watch: () => assert.fail("watched"),
  };
  return { object: new ObjectCrdts(wayTo(direct), "o"), asked };
}

function end(value: Partial<Expire>): Doing {
  return { $case: "expire", value: { afterMs: 0n, atMs: 0n, ...value } };
}

test("each type has an end that is set and taken away", async () => {
  const { object, asked } = objectWith({ $case: "flag", value: true });
  for (const type of ["GCounter", "PNCounter", "RWSet", "MVRegister", "MinRegister", "DWFlag", "ORMap"] as const) {
    const crdt = object[`get${type}`]("n");
    assert.deepEqual([await crdt.expireAfter(500), await crdt.expireAt(new Date(7)), await crdt.persist()], [true, true, true]);
    assert.deepEqual(asked.splice(0), [end({ afterMs: 500n }), end({ atMs: 7n }), end({})]);
  }
});

for (const [count, expected] of [
  [0n, undefined],
  [7n, new Date(7)],
  [2n ** 63n - 1n, new Date(8.64e15)],
] as const) {
  test(`an end at ${count} is read as ${String(expected)}`, async () => {
    const { object } = objectWith({ $case: "count", value: count });
    assert.deepEqual(await object.getORSet("n").expiresAt(), expected);
  });
}

test("a field of a map has an end of its own", async () => {
  const { object, asked } = objectWith({ $case: "count", value: 7n });
  const visits = object.getORMap("visits");
  await visits.withTtl(500).getPNCounter("ann").add(1);
  await visits.getPNCounter("ann").expiresAt();
  const [change, read] = asked.map(operationOf).map(({ kind }) => kind);
  assert.ok(change?.$case === "updateField" && read?.$case === "readEnd");
  assert.deepEqual(change.value.operation?.kind, { $case: "lasting", value: { operation: operationOf(1), end: after(500) } });
  assert.deepEqual(read.value.path, [change.value.field]);
});

test("times that cannot be are refused, and not sent", async () => {
  const { object, asked } = objectWith(undefined);
  const refused = (field: string) => (error: unknown) => error instanceof InvalidRequest && error.field === field;
  for (const timeMs of [0, -1, 0.5, NaN, Infinity]) {
    await assert.rejects(object.getEWFlag("n").expireAfter(timeMs), refused("after_ms"));
  }
  for (const moment of [0, -1, NaN]) {
    await assert.rejects(object.getEWFlag("n").expireAt(new Date(moment)), refused("at_ms"));
  }
  await assert.rejects(object.getEWFlag("n").expireAt(Date.now() as unknown as Date), refused("at_ms"));
  assert.deepEqual(asked, []);
});

test("a change that is to last sets the end, and nothing else does", async () => {
  const renewing = (direct: Way): Way => new Renewing(direct, after(500));
  const { object, asked } = objectWith({ $case: "count", value: 1n }, renewing);
  await object.getPNCounter("n").subtract(2);
  await object.getORMap("n").getPNCounter("milk").add(1);
  const lasting = asked.splice(0).map((doing) => (typeof doing === "object" && doing.$case === "lasting" ? doing.value : undefined));
  assert.deepEqual(lasting.map((each) => each?.end), [after(500), after(500)]);
  assert.deepEqual(lasting.map((each) => each?.operation?.kind?.$case), ["add", "updateField"]);
  assert.deepEqual(lasting[0]?.operation, operationOf(-2));

  await object.getPNCounter("n").getValue();
  await object.getBoundedCounter("n").getRights();
  await object.getBoundedCounter("n").transfer("0".repeat(32), 1);
  await assert.rejects(object.getPNCounter("n").persist());
  assert.deepEqual(asked.map((doing) => typeof doing === "object" && doing.$case), ["read", "readRights", "transfer", "expire"]);
});
