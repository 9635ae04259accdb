import assert from "node:assert/strict";
import { test } from "node:test";
import * as v from "valibot";
import { z } from "zod";
import type { StatefulObject } from "@miso/sdk";
import { fromWire, toWire } from "../src/element";
import type { Value } from "../src/generated/miso/session/v1/session";
import { change } from "../src/patches";
import { type ElementSpec, tuplesOf, typed } from "../src/schema";
import { sharedNode } from "./daemon";

const Device = z.object({ online: z.boolean(), restarts: z.number(), alarms: z.array(z.object({ text: z.string(), at: z.date() })) });
const NEW = { online: true, restarts: 0, alarms: [] };

async function objectOf(id: string): Promise<StatefulObject> {
  return (await (await sharedNode()).connect("documents")).statefulObject(id);
}

test("an update sends only the members that differ", () => {
  const old = toWire({ same: "x".repeat(100), inner: { same: 1, n: 1, gone: 1 }, fresh: { a: 1, b: 1 } });
  const stored = toWire({ same: "x".repeat(100), inner: { same: 1, n: 1, gone: 1 } });
  const patch = change(stored, old, toWire({ same: "x".repeat(100), inner: { same: 1, n: 2 }, fresh: { a: 1, b: 2 } }), undefined, () => []);
  assert.deepEqual(fromWire((patch as { value: Value }).value), [
    { op: "change", path: "", old: { inner: { n: 1, gone: 1 }, fresh: { a: 1, b: 1 } }, value: { inner: { n: 2 }, fresh: { a: 1, b: 2 } } },
  ]);
});

const zodLeg = z.tuple([z.string(), z.string()]);
const valibotLeg = v.tuple([v.string(), v.string()]);
const TRIPS: Record<string, ElementSpec<unknown>> = {
  Zod: z.object({ same: zodLeg, "a/b": zodLeg.nullable(), legs: z.array(zodLeg).min(1), tags: z.array(z.string()).min(2) }),
  Valibot: v.object({ same: valibotLeg, "a/b": v.nullable(valibotLeg), legs: v.pipe(v.array(valibotLeg), v.minLength(1)), tags: v.pipe(v.array(v.string()), v.minLength(2)) }),
};

for (const [library, schema] of Object.entries(TRIPS)) {
  test(`an update marks the changed tuples of a ${library} schema, but no list`, () => {
    const leg = ["a", "b"];
    const old = toWire({ same: leg, "a/b": null, legs: [["c", "d"]], tags: [] });
    const next = { same: leg, "a/b": leg, legs: [leg], tags: leg };
    const patch = change(old, old, toWire(next), next, () => tuplesOf(typed(schema), next));
    assert.deepEqual((fromWire((patch as { value: Value }).value) as [{ shapes: object }])[0].shapes, { "/a~1b": "tuple", "/legs/0": "tuple" });
  });
}

test("an update marks a Set that a codec stores as an array", async () => {
  const Ids = z.codec(z.array(z.number()), z.set(z.number()), { decode: (ids) => new Set(ids), encode: (ids) => [...ids] });
  const patch = change(toWire({}), toWire({}), toWire({ teams: [{ ids: [2] }], list: [2] }), { teams: [{ ids: new Set([2]) }], list: [2] }, () => []);
  assert.deepEqual((fromWire((patch as { value: Value }).value) as [{ shapes: object }])[0].shapes, { "/teams/0/ids": "orderedSet" });
  const team = (await objectOf("set")).getDocument("state", z.object({ ids: Ids }));
  await team.update({ ids: new Set([1, 2]) }, ({ ids }) => ({ ids: new Set([...ids, 3].slice(1)) }));
  assert.deepEqual(await team.getValue(), { ids: new Set([2, 3]) });
});

test("a refinement that throws for a shorter array does not fail an update", async () => {
  const Tabs = z.object({ tabs: z.array(z.string()), active: z.number() }).refine(({ tabs, active }) => tabs[active]!.length > 0);
  const tabs = (await objectOf("refined")).getDocument("state", Tabs);
  await tabs.update({ tabs: ["a"], active: 0 }, () => ({ tabs: ["a", "b"], active: 1 }));
  assert.deepEqual(await tabs.getValue(), { tabs: ["a", "b"], active: 1 });
});

test("an update keeps the fields that its schema drops, also in array elements", async () => {
  const object = await objectOf("unknown");
  const at = new Date(7);
  await object.getDocument<unknown>("state").set({ ...NEW, firmware: "2", alarms: [{ text: "hot", at, level: 3 }] });
  await object.getDocument("state", Device).update((device) => {
    device.online = false;
    device.alarms.unshift({ text: "cold", at });
    return device;
  });
  const plain = object.getDocument("state");
  assert.deepEqual(await Promise.all(["/online", "/firmware", "/alarms/0/text", "/alarms/1/level"].map((path) => plain.getAt(path))), [false, "2", "cold", 3]);
  assert.deepEqual(await plain.getAt("/alarms/0/at", z.date()), at);
});

test("concurrent updates lose nothing, and one without an initial value creates nothing", async () => {
  const object = await objectOf("race");
  const device = object.withTtl(60_000).getDocument("state", Device);
  assert.equal(await device.update(() => assert.fail("called")), undefined);
  assert.deepEqual(await object.list(), []);
  await Promise.all(Array.from({ length: 8 }, () => device.update(NEW, (d) => ({ ...d, restarts: d.restarts + 1 }))));
  assert.deepEqual(await device.getValue(), { ...NEW, restarts: 8 });
  assert.ok(await device.ttl());
  assert.deepEqual(await object.list(), [{ name: "state", type: "Document" }]);
});

test("an update that always loses gives up, and one without a result writes nothing", async () => {
  const device = (await objectOf("contended")).getDocument("state", Device);
  await device.set(NEW);
  const losing = device.update(async (d) => (await device.increment("/restarts"), { ...d, online: false }));
  await assert.rejects(losing, { name: "ConditionFailed", condition: "unchanged", subject: "state" });
  await assert.rejects(device.update(() => undefined as never), { name: "InvalidRequest" });
  assert.deepEqual(await device.getValue(), { ...NEW, restarts: 100 });
});

test("paths are edited in a batch, which a watch sees as one change", async () => {
  const object = await objectOf("paths");
  const document = object.getDocument("state");
  await document.set({ n: 1, tags: ["b"], old: true });
  const watch = document.watch();
  await watch.next();
  const [sum] = await object.batch((batch) => {
    const state = batch.requireEqual(document, { n: 1, tags: ["b"], old: true }).getDocument("state");
    return [state.increment("/n", 1.5), state.append("/tags", "c"), state.insert("/tags", 0, "a"), state.setAt("/a~1b", null), state.remove("/old")];
  });
  assert.equal(sum, 2.5);
  assert.deepEqual((await watch.next()).value, { "n": 2.5, "tags": ["a", "b", "c"], "a/b": null });
  watch.close();
  for (const bad of [() => document.setAt("n", 1), () => document.getAt("/~2"), () => document.setAt("/n", undefined), () => document.insert("/tags", -1, 1), () => document.setAt("/no/such", 1)]) {
    await assert.rejects(bad, { name: "InvalidRequest" });
  }
  await assert.rejects(object.batch((batch) => [batch.getDocument("state").update((d) => d)]), /cannot contain an update/);
});

test("a default at a path is written only where nothing is", async () => {
  const object = await objectOf("defaults");
  const document = object.getDocument("state");
  await assert.rejects(document.setDefaultAt("/n", 0), { name: "InvalidRequest" });
  await document.set({ n: 1, unset: null });
  await Promise.all([document.setDefaultAt("/n", 0), document.setDefaultAt("/unset", 0), document.setDefaultAt("/none", null)]);
  await object.batch((batch) => [batch.getDocument("state").setDefaultAt("/seen", { at: new Date(7) })]);
  assert.deepEqual(await document.getValue(), { n: 1, unset: null, none: null, seen: { at: "1970-01-01T00:00:00.007000000Z" } });
  for (const [path, part] of [["n", 1], ["/other", undefined], ["/no/such", 1]] as const) {
    await assert.rejects(document.setDefaultAt(path, part), { name: "InvalidRequest" });
  }
});

test("the search for tuples does not let a transform change the caller's value", () => {
  const schema = v.object({
    at: v.pipe(v.date(), v.transform((at) => new Date(at.setUTCHours(0, 0, 0, 0)))),
    keys: v.tuple([v.pipe(v.instance(Uint8Array), v.transform((key) => key.sort())), v.number()]),
  });
  const create = (): v.InferOutput<typeof schema> => ({ at: new Date("2027-01-02T08:30Z"), keys: [Buffer.from([3, 1, 2]), 1] });
  const value = create();
  assert.deepEqual(tuplesOf(typed(schema), value), [["keys"]]);
  assert.deepEqual(value, create());
});
