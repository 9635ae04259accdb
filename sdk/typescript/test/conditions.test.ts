// The conformance scenarios cover the node's rules. These tests cover the parts of the API that the driver does not use.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { z } from "zod";
import { type Batch, type StatefulObject, elements } from "@miso/sdk";
import { Refusal_Reason } from "../src/generated/miso/session/v1/session";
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

function directOf(object: StatefulObject): Direct {
  return (object as unknown as { direct: Direct }).direct;
}

/** Returns a log of the client's later requests. A batch is listed with its operations, each as `name kind`. */
function recordCalls(context: TestContext, object: StatefulObject): string[] {
  const { session } = directOf(object);
  const [submit, ask] = [session.submit.bind(session), session.ask.bind(session)];
  const calls: string[] = [];
  context.mock.method(session, "submit", (...[call]: Parameters<typeof submit>) => {
    calls.push(call.crdt.name);
    submit(call);
  });
  context.mock.method(session, "ask", (...[question]: Parameters<typeof ask>) => {
    const { operations, delivery } = question.kind.$case === "batch" ? question.kind.value : assert.fail("not a batch");
    const kinds = operations.map(({ name, operation }) => `${name} ${operation?.kind?.$case === "condition" ? operation.kind.value.kind?.$case : operation?.kind?.$case}`);
    calls.push(`${question.changes ? "write" : "read"}${delivery ? " with delivery" : ""}: ${kinds.join(", ")}`);
    ask(question);
  });
  return calls;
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

const order = (id: string, tries = 0): typeof A => ({ id, tries });

test("a comparison follows the writes of its batch to a set", async () => {
  const object = await objectOf("set writes");
  const raw = object.getORSet<unknown>("s");
  await Promise.all([{ id: "1" }, { id: "2" }, { id: "3", unknown: 1 }, { id: "4" }, { id: "5" }].map((each) => raw.add(each)));
  const isApplied = await object.withTtl(60_000).tryBatch((batch) => {
    const set = batch.getORSet("s", Order);
    void set.add(order("6"));
    void set.add(order("2")); // the node finds the stored form
    void set.add(order("3")); // it does not, so the set gets a second form
    void set.remove(order("4"));
    void set.remove(order("5"));
    void set.add(order("5"));
    batch.requireEqual(set, ["1", "2", "3", "5", "6"].map((id) => order(id)));
  });
  assert.ok(isApplied);

  await Promise.all([OLD_A, OLD_B].map((each) => object.getORSet<unknown>("popped").add(each)));
  const popped = (left: typeof A): Promise<boolean> =>
    object.tryBatch((batch) => {
      void batch.getORSet("popped").pop();
      batch.requireEqual(object.getORSet("popped", Order), [left]);
    });
  assert.deepEqual([await popped(A), await popped(B)], [false, true]);
});

test("a comparison follows the writes of its batch to a list or log", async () => {
  const object = await objectOf("list writes");
  for (const each of [OLD_A, { ...A, lost: true }, OLD_B]) {
    await Promise.all([object.getList<unknown>("list").pushBack(each), object.getLog<unknown>("log").append(each)]);
  }
  const isApplied = await object.tryBatch((batch) => {
    const [list, log] = [batch.getList("list", Order), batch.getLog("log", 3, Order)];
    void list.popFront();
    void list.pushFront(B);
    void list.pushBack(A);
    void log.append(A);
    batch.requireEqual(list, [B, A, B, A]).requireEqual(log, [A, B, A]);
  });
  assert.ok(isApplied);
});

test("a comparison follows the writes of its batch to registers", async () => {
  const object = await objectOf("register writes");
  const keys = ["kept", "assigned", "removed"];
  await Promise.all(keys.map((key) => object.getORMap("m").getLWWRegister<unknown>(key).assign(OLD_A)));
  await object.getMaxRegister<unknown>("max").assign(OLD_B);
  const isApplied = await object.tryBatch((batch) => {
    const [map, max] = [batch.getORMap("m"), batch.getMaxRegister("max", Order)];
    void map.getLWWRegister("kept", Order).assignIfAbsent(A);
    void map.getLWWRegister("assigned", Order).assign(A);
    void max.assign(A);
    void map.remove("removed");
    void map.getLWWRegister<unknown>("removed").assignIfAbsent({ ...A, lost: true });
    keys.forEach((key) => batch.requireEqual(map.getLWWRegister(key, Order), A));
    batch.requireEqual(max, B);
  });
  assert.ok(isApplied);
  const kept = object.getORMap("m").getLWWRegister("kept", Order);
  const isStillEqual = await object.tryBatch((batch) => {
    void batch.getORMap("m").getLWWRegister("kept", Order).assign(B);
    batch.requireEqual(kept, A);
  });
  assert.equal(isStillEqual, false);
});

test("a comparison follows the edits of its batch to a document", async () => {
  const object = await objectOf("document writes");
  const Cart = z.object({ orders: z.array(Order), total: z.number().default(0), note: z.string().nullable(), state: z.string().default("new") });
  await object.getDocument("d").set({ orders: [OLD_A, OLD_B], note: null, "a/b": 1, lost: 1 });
  const isApplied = await object.tryBatch((batch) => {
    const cart = batch.getDocument("d", Cart);
    void cart.increment("/total", 2);
    void cart.increment("/lost", 0.5);
    void cart.remove("/orders/0");
    void cart.remove("/a~1b");
    void cart.append("/orders", A);
    void cart.insert("/orders", 0, order("c"));
    void cart.setAt("/orders/1/tries", 7);
    void cart.setDefaultAt("/note", "ignored");
    void cart.setDefaultAt("/state", "new");
    batch.requireEqual(cart, { orders: [order("c"), order("b", 7), A], total: 2, note: null, state: "new" });
  });
  assert.ok(isApplied);
});

test("the values of a map are equal as their type reads them", async () => {
  const object = await objectOf("map");
  const [map, type] = [object.getORMap("m"), z.union([Order, z.array(Order), z.record(z.string(), Order), z.number()])];
  await Promise.all([
    map.getLWWRegister<unknown>("register").assign(OLD_A),
    map.getORSet<unknown>("set").add(OLD_A),
    map.getORMap("map").getLWWRegister<unknown>("inner").assign(OLD_B),
    map.getPNCounter("counter").add(2),
  ]);
  const values = { register: A, set: [A], map: { inner: B }, counter: 2 };
  const holds = (each: Record<string, z.infer<typeof type>>): Promise<boolean> => object.tryBatch((batch) => batch.requireEqual(map, each, type));
  assert.deepEqual(await Promise.all([values, { ...values, register: B }, { ...values, more: 1 }, { register: A }].map(holds)), [true, false, false, false]);
  const isApplied = await object.tryBatch((batch) => {
    const queued = batch.getORMap("m");
    void queued.getORSet("set", Order).add(B);
    void queued.getPNCounter("counter").add(1);
    void queued.remove("map");
    batch.requireEqual(map, { register: A, set: [B, A], counter: 3 }, type);
  });
  assert.ok(isApplied);
});

test("keys and members are equal in another form", async () => {
  const object = await objectOf("keys");
  const [first, second] = ["2027-01-01T00:00:00.000000000Z", "2027-01-02T00:00:00.000000000Z"];
  await Promise.all([object.getSortedSet("due").put("2027-01-01T00:00:00.000Z", 1), object.getORMap("m").getPNCounter("2027-01-01T05:00+05:00").add(1)]);
  const [due, counts] = [object.getSortedSet("due", elements.date), object.getORMap("m", elements.date)];
  for (const crdt of [due, counts]) {
    const holds = (values: Record<string, number>): Promise<boolean> => object.tryBatch((batch) => batch.requireEqual(crdt, values));
    assert.deepEqual(await Promise.all([{ [first]: 1 }, { [first]: 2 }, { [second]: 1 }].map(holds)), [true, false, false]);
  }
  const isApplied = await object.tryBatch((batch) => {
    const queued = batch.getSortedSet("due", elements.date);
    void queued.add(new Date(first), 1);
    void queued.put(new Date(second), 5);
    void batch.getORMap("m", elements.date).getPNCounter(new Date(first)).add(1);
    batch.requireEqual(due, { [first]: 2, [second]: 5 }).requireEqual(counts, { [first]: 2 });
  });
  assert.ok(isApplied);
});

test("a type for the values needs a map and a plain object", async () => {
  const object = await objectOf("invalid values");
  const map = object.getORMap("m");
  for (const values of [new Map([["a", A]]), 1, new Date(), [], null]) {
    await assert.rejects(object.tryBatch((batch) => batch.requireEqual(map, values as never, Order)), { name: "InvalidRequest", field: "value" });
  }
  for (const values of [{}, Object.create(null) as Record<string, never>]) {
    assert.ok(await object.tryBatch((batch) => batch.requireEqual(map, values, Order)));
  }
  for (const crdt of [object.getSortedSet("s"), object.getLWWRegister("r"), object.getPNCounter("n")]) {
    await assert.rejects(object.tryBatch((batch) => batch.requireEqual(crdt as never, {}, Order)), { name: "InvalidRequest", field: "type" });
  }
});

test("two expected forms of one key do not match one entry", async () => {
  const object = await objectOf("two forms");
  await object.getSortedSet("due").put("2027-01-01T00:00:00.000Z", 1);
  const holds = (scores: Record<string, number>): Promise<boolean> => object.tryBatch((batch) => batch.requireEqual(object.getSortedSet("due", elements.date), scores));
  assert.ok(await holds({ "2027-01-01T05:00+05:00": 1 }));
  assert.equal(await holds({ "2027-01-01T00:00:00Z": 2, "2027-01-01T05:00+05:00": 1 }), false);
});

test("a comparison follows an expiry time", async () => {
  const object = await objectOf("expiry");
  for (const [year, left] of [["2000", [B]], ["3000", [A, B]]] as const) {
    await object.getORSet<unknown>(year).add(OLD_A);
    const isApplied = await object.tryBatch((batch) => {
      void batch.getORSet(year).expireAt(new Date(year));
      void batch.getORSet<unknown>(year).add(OLD_B);
      batch.requireEqual(batch.getORSet(year, Order), left);
    });
    assert.ok(isApplied, year);
  }
});

test("a comparison sees one element that its batch adds in two forms", async () => {
  const object = await objectOf("added twice");
  const isApplied = await object.tryBatch((batch) => {
    const set = batch.getORSet("s", Order);
    void batch.getORSet<unknown>("s").add(OLD_A);
    void set.add(A);
    batch.requireEqual(set, [A]);
  });
  assert.ok(isApplied);
});

test("the writes before a comparison are applied once or not at all", async () => {
  const object = await objectOf("applied once");
  const [raw, list] = [object.getList<unknown>("list"), object.getList("list", Order)];
  for (const expected of [B, A]) {
    const isApplied = await object.tryBatch((batch) => {
      void batch.getList<unknown>("list").pushBack(OLD_A);
      batch.requireEqual(list, [expected]);
    });
    assert.equal(isApplied, expected === A);
  }
  assert.deepEqual([await raw.popFront(), await list.size()], [OLD_A, 0]);
});

test("a comparison leaves the error to the first operation that fails", async () => {
  const object = await objectOf("first error");
  await object.getDocument("d").set(OLD_A);
  for (const [expected, name] of [[A, "InvalidRequest"], [B, "ConditionFailed"]] as const) {
    const applied = object.batch((batch) => {
      const document = batch.getDocument("d", Order);
      batch.requireEqual(document, expected);
      void document.append("/id", 1);
      batch.requireEqual(document, expected);
    });
    await assert.rejects(applied, { name });
  }
});

test("a map with one large set is not compared", async () => {
  const object = await objectOf("large field");
  const map = object.getORMap("m");
  await Promise.all(Array.from({ length: 100 }, (_, i) => map.getORSet("a").add(`${i}${"x".repeat(1_000)}`)));
  await assert.rejects(object.batch((batch) => batch.requireEqual(map, { a: [A] }, z.array(Order))), { name: "LimitExceeded", message: /require its version/ });
});

test("keys and members are encoded with their type", async () => {
  const object = await objectOf("encoded keys");
  const prefixed = { encode: (key: string) => `user:${key}`, decode: (stored: unknown) => (stored as string).slice(5) };
  const codec = z.codec(z.string().startsWith("user:"), z.string(), prefixed);
  const uuid = "0A0B0C0D-0000-4000-8000-00000000000F";
  for (const [name, type, key] of [["own", prefixed, "ann"], ["codec", codec, "ann"], ["uuid", elements.uuid, uuid]] as const) {
    const [map, scores] = [object.getORMap(`map ${name}`, type), object.getSortedSet(`scores ${name}`, type)];
    await Promise.all([map.getPNCounter(key).add(1), scores.put(key, 1)]);
    for (const crdt of [map, scores]) {
      const holds = (values: Record<string, number>): Promise<boolean> => object.tryBatch((batch) => batch.requireEqual(crdt, values));
      assert.deepEqual(await Promise.all([{ [key]: 1 }, { [key]: 2 }, { "user:ann": 1 }].map(holds)), [true, false, false], name);
    }
  }
  const sameKeys = object.tryBatch((batch) => batch.requireEqual(object.getORMap("map uuid", elements.uuid), { [uuid]: 1, [uuid.toLowerCase()]: 1 }));
  await assert.rejects(sameKeys, { name: "InvalidRequest", message: /two keys have the same stored form/ });
  const numbered = object.getORMap("numbered", { encode: (key: string) => Number(key), decode: (stored) => (stored as number).toString() });
  await assert.rejects(object.tryBatch((batch) => batch.requireEqual(numbered, { 1: 1 })), { name: "InvalidRequest", message: /must be stored as a string/ });
});

test("a batch sends one preview with the earlier writes to the compared CRDTs, and later calls wait", async (context) => {
  const object = await objectOf("one preview");
  const added = order("unseen"); // no test has read it in another form, so its addition needs no lookup
  const calls = recordCalls(context, object);
  const isApplied = object.tryBatch((batch) => {
    const set = batch.delivery({ timeoutMs: 1_000 }).getORSet("s", Order);
    batch.once("id", 60_000).requireAbsent(set);
    void set.add(added);
    void set.size();
    void batch.getPNCounter("n").add(1);
    batch.requireEqual(set, [added]).requireEqual(set, [added]);
    void set.add(added);
  });
  await object.getPNCounter("later").add(1);
  assert.ok(await isApplied);
  assert.deepEqual(calls, [
    "read: s addElement, s preview, s preview",
    "write with delivery: miso:once:id onceTtlMs, s absent, s addElement, s read, n add, s equal, s equal, s addElement",
    "later",
  ]);
});

test("a failed preview fails its batch and the report, but never as unconfirmed", async (context) => {
  const object = await objectOf("failed preview");
  const { session } = directOf(object);
  const refusal = { $case: "refusal", value: { reason: Refusal_Reason.UNRECOGNIZED, field: "", message: "lost", applied: true } } as const;
  for (const kind of [refusal, { $case: "batch" as const, value: { results: [{ kind: refusal }], delivered: undefined } }]) {
    const { mock } = context.mock.method(session, "ask", (...[question]: Parameters<typeof session.ask>) => question.response({ number: 1n, kind }));
    const delivery = object.delivery({ timeoutMs: 1_000 });
    await assert.rejects(delivery.batch((batch) => void batch.requireEqual(object.getLWWRegister("r", Order), A).getPNCounter("n").add(1)), { name: "Unavailable" });
    await assert.rejects(delivery.report(), { name: "Unavailable" });
    assert.equal(mock.callCount(), 1);
    mock.restore();
  }
  assert.deepEqual(await object.list(), []);
});

test("plain and untyped values are compared without a preview, and a large set is refused after one", async (context) => {
  const object = await objectOf("reads");
  const [text, number, raw] = [object.getLWWRegister("t", z.string()), object.getORSet("n", z.number()), object.getLWWRegister<unknown>("r")];
  await Promise.all([text.assign("a"), number.add(1), raw.assign(A)]);
  const large = object.getGSet<unknown>("large");
  await Promise.all(Array.from({ length: 10_001 }, (_, i) => large.add(i)));
  const calls = recordCalls(context, object);
  assert.ok(await object.tryBatch((batch) => batch.requireEqual(text, "a").requireEqual(number, [1]).requireEqual(raw, A)));
  assert.deepEqual(calls.splice(0), ["write: t equal, n equal, r equal"]);
  await assert.rejects(object.batch((batch) => batch.requireEqual(object.getGSet("large", Order), [A])), { name: "LimitExceeded" });
  assert.deepEqual(calls, ["read: large preview", "write: large equal"]);
});
