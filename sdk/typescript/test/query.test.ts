import assert from "node:assert/strict";
import { test } from "node:test";
import { z } from "zod";
import { InvalidRequest, type Miso, WrongType, elements, field, not } from "@miso/sdk";
import { sharedNode } from "./daemon";

const Sensor = z.object({ site: z.string().nullable(), restarts: z.number() });

async function connect(name: string): Promise<Miso> {
  return (await sharedNode()).connect(name);
}

function put(miso: Miso, id: string, site: string | null, restarts: number): Promise<void> {
  return miso.statefulObject(id).getDocument("state", Sensor).set({ site, restarts });
}

test("a query filters, sorts and continues, with and without an index", async () => {
  const miso = await connect("queries");
  await Promise.all([0, 1, 2, 3, 4].map((n) => put(miso, `s${n}`, n % 2 === 0 ? "a" : null, n)));
  const sensors = miso.documents("state", Sensor);
  const worst = sensors.where(field("/site").is("a")).orderByDescending("/restarts");

  const scanned = await worst.limit(2).page();
  assert.deepEqual([scanned.matches.map(({ objectId }) => objectId), scanned.index], [["s4", "s2"], []]);
  while (!(await sensors.createIndex("/site", "-/restarts"))) {
    // The call itself waits.
  }
  assert.deepEqual(await worst.after(scanned.cursor!).page(), {
    matches: [{ objectId: "s0", value: { site: "a", restarts: 0 } }],
    cursor: undefined,
    index: ["/site", "-/restarts"],
    examined: 1,
  });
  assert.equal(await sensors.where(field("/site").is(null).or(not(field("/restarts").atLeast(1)))).count(), 3);
  await sensors.dropIndex("/site", "-/restarts");
  assert.deepEqual(await sensors.indexes(), []);
  await assert.rejects(sensors.orderBy("site").list(), InvalidRequest);
  await assert.rejects(miso.documents("state", elements.string).list(), WrongType);
});

test("a query of more than a page has each document once, up to its limit", async () => {
  const miso = await connect("many-documents");
  await Promise.all(Array.from({ length: 1_100 }, (_, n) => put(miso, `s${n}`, "a", n)));
  const found: number[] = [];
  for await (const { value } of miso.documents("state", Sensor).orderBy("/restarts").limit(1_050)) {
    found.push(value.restarts);
  }
  assert.deepEqual(found, [...Array(1_050).keys()]);
});

test("a live query yields what enters, changes and leaves", async () => {
  const miso = await connect("live-queries");
  await put(miso, "first", "a", 1);
  const watch = miso.documents("state", Sensor).where(field("/site").is("a")).watch();
  const next = async (): Promise<unknown> => (await watch.next()).value;
  assert.deepEqual(await next(), { kind: "entered", objectId: "first", value: { site: "a", restarts: 1 } });
  await put(miso, "first", "a", 2);
  assert.deepEqual(await next(), { kind: "changed", objectId: "first", value: { site: "a", restarts: 2 } });
  await put(miso, "first", "b", 3);
  assert.deepEqual(await next(), { kind: "left", objectId: "first", value: { site: "a", restarts: 2 } });
  watch.close();
});

test("an unreadable document leaves a live query, which continues", async () => {
  const miso = await connect("unreadable-documents");
  await put(miso, "first", "a", 1);
  const watch = miso.documents("state", Sensor).watch();
  const next = async (): Promise<unknown> => (await watch.next()).value;
  await next();
  const warned = new Promise<Error>((resolve) => process.once("warning", resolve));
  await miso.statefulObject("first").getDocument("state").set({ site: "a", restarts: "many" });
  assert.deepEqual(await next(), { kind: "left", objectId: "first", value: { site: "a", restarts: 1 } });
  assert.match(String(await warned), /object 'first'/);
  await put(miso, "first", "a", 2);
  assert.deepEqual(await next(), { kind: "entered", objectId: "first", value: { site: "a", restarts: 2 } });
  watch.close();
});
