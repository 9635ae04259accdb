// The conformance scenarios cover the node's rules. These tests cover the parts of the API that the driver does not use.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { z } from "zod";
import { type Batch, type StatefulObject, elements } from "@miso/sdk";
import type { Direct } from "../src/way";
import { sharedNode } from "./daemon";

async function objectOf(id: string): Promise<StatefulObject> {
  return (await (await sharedNode()).connect("conditions")).statefulObject(id);
}

test("concurrent read-modify-writes lose nothing", async () => {
  const object = await objectOf("race");
  const text = object.getLWWRegister("text");
  const append = async (): Promise<void> => {
    const { value = "", version } = await text.getVersioned();
    const isApplied = await object.tryBatch((batch) => void batch.requireUnchanged(text, version).getLWWRegister("text").assign(`${value}x`));
    return isApplied ? undefined : append();
  };
  await Promise.all(Array.from({ length: 10 }, append));
  assert.equal(await text.getValue(), "x".repeat(10));
});

test("an expected value is encoded by the element type, also in a view with a TTL", async () => {
  const object = await objectOf("typed");
  const due = { at: new Date(7) };
  const schema = z.object({ at: z.date() });
  const [register, set] = [object.getLWWRegister("r", schema), object.getORMap("m").getORSet("s", schema)];
  await Promise.all([register.assign(due), set.add(due)]);
  assert.ok(await object.withTtl(60_000).tryBatch((batch) => batch.requireEqual(register, due).requireEqual(set, [due])));
  assert.deepEqual((await object.withTtl(60_000).getLWWRegister("r", schema).getVersioned()).value, due);
  assert.equal(await register.ttl(), undefined);
});

test("an invalid condition fails its whole batch", async () => {
  const [object, other] = [await objectOf("invalid"), await objectOf("other")];
  const sum = object.getPNCounter("sum");
  await assert.rejects(object.tryBatch((batch) => batch.requireAbsent(other.getPNCounter("sum"))), { name: "InvalidRequest", field: "crdt" });
  await assert.rejects(object.tryBatch((batch) => void batch.requireUnchanged(sum, "").getPNCounter("sum").add(1)), { name: "InvalidRequest" });
  await assert.rejects(object.tryBatch((batch) => void batch.once("id", 0).getPNCounter("sum").add(1)), { name: "InvalidRequest" });
  assert.deepEqual(await object.list(), []);
});

const Order = z.object({ id: z.string(), tries: z.number().default(0) });
const [A, B] = [{ id: "a", tries: 0 }, { id: "b", tries: 0 }];
const [OLD_A, OLD_B] = [{ id: "a" }, { id: "b", tries: 0, lost: true }];

/** Returns a function that counts the operations that were sent outside batches since this call. */
function countCalls(context: TestContext, object: StatefulObject): () => number {
  const { mock } = context.mock.method((object as unknown as { direct: Direct }).direct, "send");
  return () => mock.callCount();
}

test("a single value is equal in another stored form", async () => {
  const object = await objectOf("single");
  const at = new Date("2027-01-02T08:00:00.123Z");
  await object.getLWWRegister<unknown>("r").assign(OLD_A);
  await object.getDocument("d").set(OLD_B);
  await object.getORMap("m").getMaxRegister(at.toISOString()).assign(at.getTime() / 1000);
  const [register, document] = [object.getLWWRegister("r", Order), object.getDocument("d", Order)];
  const field = object.getORMap("m", elements.date).getMaxRegister(at, elements.date);
  assert.ok(await object.tryBatch((batch) => batch.requireEqual(register, A).requireEqual(document, B).requireEqual(field, at)));
  await assert.rejects(object.batch((batch) => batch.requireEqual(register, B)), { name: "ConditionFailed", condition: "equal", subject: "r" });
  assert.equal(await object.tryBatch((batch) => batch.requireEqual(object.getLWWRegister("absent", Order), A)), false);
  await assert.rejects(object.batch((batch) => batch.requireEqual(register, { id: 1 } as never)), { name: "InvalidRequest" });
});

test("a set or MV register is equal in any order, and several forms of a value count once", async () => {
  const object = await objectOf("unordered");
  const [raw, set] = [object.getORSet<unknown>("s"), object.getORSet("s", Order)];
  await Promise.all([raw.add(OLD_A), raw.add(A), raw.add(OLD_B), object.getMVRegister<unknown>("r").assign(OLD_B)]);
  const holds = (orders: (typeof A)[]): Promise<boolean> => object.tryBatch((batch) => batch.requireEqual(set, orders));
  assert.deepEqual(await Promise.all([[A, B], [B, A], [A], []].map(holds)), [true, true, false, false]);
  assert.ok(await object.tryBatch((batch) => batch.requireEqual(object.getMVRegister("r", Order), [B])));
  await raw.add("no order");
  assert.equal(await holds([A, B]), false);
});

test("a list or log in other stored forms is equal only in its order", async () => {
  const object = await objectOf("ordered");
  for (const order of [OLD_A, OLD_B]) {
    await Promise.all([object.getList<unknown>("list").pushBack(order), object.getLog<unknown>("log").append(order)]);
  }
  for (const crdt of [object.getList("list", Order), object.getLog("log", 0, Order)]) {
    const holds = (orders: (typeof A)[]): Promise<boolean> => object.tryBatch((batch) => batch.requireEqual(crdt, orders));
    assert.deepEqual(await Promise.all([[A, B], [B, A], [A, B, B]].map(holds)), [true, false, false]);
  }
});

test("a comparison sees earlier writes, and a read or condition is no write", async () => {
  const object = await objectOf("written");
  const [register, set] = [object.getLWWRegister("r", Order), object.getORSet("s", Order)];
  await Promise.all([object.getLWWRegister<unknown>("r").assign(OLD_A), object.getORSet<unknown>("s").add(OLD_A)]);
  const holds = (gather: (batch: Batch) => unknown): Promise<boolean> => object.tryBatch((batch) => void gather(batch));
  assert.ok(await holds((batch) => [batch.getORSet("s", Order).has(A), batch.getPNCounter("n").add(1), batch.requireEqual(set, [A]).requireEqual(set, [A])]));
  assert.ok(await holds((batch) => [batch.getLWWRegister("r", Order).assign(A), batch.requireEqual(register, A)]));
  assert.ok(await holds((batch) => [batch.getORSet("s", Order).remove(A), batch.getORSet<unknown>("s").add(A), batch.requireEqual(set, [A])]));
  await object.getORSet<unknown>("s").add(OLD_B);
  const removed = set.remove(A); // waits for a lookup
  assert.ok(await holds((batch) => batch.requireEqual(set, [B]).getORSet("s", Order).remove(B)));
  await removed;
});

test("plain and untyped values are compared without a read, and of a large set only the size is read", async (context) => {
  const object = await objectOf("reads");
  const [text, number, raw] = [object.getLWWRegister("t", z.string()), object.getORSet("n", z.number()), object.getLWWRegister<unknown>("r")];
  await Promise.all([text.assign("a"), number.add(1), raw.assign(A)]);
  const large = object.getGSet<unknown>("large");
  await Promise.all(Array.from({ length: 10_001 }, (_, i) => large.add(i)));
  const calls = countCalls(context, object);
  assert.ok(await object.tryBatch((batch) => batch.requireEqual(text, "a").requireEqual(number, [1]).requireEqual(raw, A)));
  assert.equal(calls(), 0);
  await assert.rejects(object.batch((batch) => batch.requireEqual(object.getGSet("large", Order), [A])), { name: "LimitExceeded" });
  assert.equal(calls(), 1);
});
