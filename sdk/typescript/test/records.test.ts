// Elements that another version of a schema, another SDK or release 0.5 has stored.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { type ElementType, InvalidRequest, type Miso, type StandardSchema, WrongType, elements } from "@miso/sdk";
import * as v from "valibot";
import { z } from "zod";
import { sharedNode } from "./daemon";

let miso: Miso;

before(async () => {
  miso = await (await sharedNode()).connect("records");
});

after(() => miso.close());

const AT = new Date("2027-01-02T08:00:00.123Z");

interface Vector {
  type: string;
  value: string;
  stored: string | number | { hex: string };
  older: unknown[];
}

test("values have the forms that all SDKs share, and are found in their older forms", async () => {
  const bytes = (hex: string): Uint8Array => new Uint8Array(Buffer.from(hex, "hex"));
  const kinds: [string, ElementType<unknown>, (text: string) => unknown][] = [
    ["time", elements.date, (text) => new Date(text)],
    ["decimal", elements.number, Number],
    ["uuid", elements.uuid, String],
    ["bytes", elements.bytes, bytes],
  ];
  const vectors = JSON.parse(readFileSync(`${__dirname}/../../../../conformance/stored-forms.json`, "utf8")) as Vector[];
  const object = miso.statefulObject("vectors");
  for (const [name, type, parse] of kinds) {
    const [raw, typed] = [object.getORSet<unknown>(name), object.getORSet(name, type)];
    for (const { value, stored, older } of vectors.filter((vector) => vector.type === name)) {
      await typed.add(parse(value));
      assert.deepEqual(await raw.pop(), typeof stored === "object" ? bytes(stored.hex) : stored);
      for (const form of older) {
        await raw.add(form);
        assert.equal(await typed.addIfAbsent(parse(value)), false);
        assert.deepEqual(await typed.getValue(), [parse(value)]);
        await typed.remove(parse(value));
        assert.equal(await raw.size(), 0);
      }
    }
  }
});

test("a schema finds and removes the elements that it has read", async () => {
  const schemas: StandardSchema<unknown>[] = [
    z.object({ id: z.bigint(), lines: z.array(z.object({ at: z.date() })), note: z.string().optional(), gained: z.string().nullable() }),
    z.object({ id: z.bigint(), lines: z.array(z.object({ at: z.coerce.date() })), gained: z.string().nullable() }),
    v.object({ id: v.bigint(), lines: v.array(v.object({ at: v.date() })), note: v.optional(v.string()), gained: v.nullable(v.string()) }),
  ];
  const object = miso.statefulObject("schemas");
  for (const schema of schemas) {
    for (const at of [AT, AT.toISOString(), 1798876800.123456, "2027-01-02T08:00:00.123456789Z[Europe/Berlin]"]) {
      await object.getORSet<unknown>("orders").add({ id: 7, lines: [{ at, unknown: 1 }], note: null });
      const orders = object.getORSet("orders", schema);
      const [order] = await orders.getValue();
      assert.deepEqual(order, { id: 7n, lines: [{ at: AT }], gained: null });
      assert.deepEqual([await orders.has(order), await orders.addIfAbsent(order)], [true, false]);
      await orders.remove(order);
      assert.equal(await orders.size(), 0);
    }
  }
});

test("a schema types its elements, and refuses invalid ones", async () => {
  const object = miso.statefulObject("invalid");
  const jobs = object.getList("jobs", z.object({ id: z.string().min(2), at: z.date(), tries: z.number().default(0) }));
  await assert.rejects(jobs.pushBack({ id: "a", at: AT, tries: 0 }), { name: "InvalidRequest", message: /value\.id/ });
  await jobs.pushBack({ id: "ab", at: AT, tries: 0 });
  await assert.rejects(object.getList("jobs", z.object({ other: z.string().optional() })).popFront(), /none of the fields/);
  assert.equal((await jobs.popFront())?.at.getTime(), AT.getTime());
  await assert.rejects(object.getORSet("slow", z.string().refine(() => Promise.resolve(true))).add("a"), InvalidRequest);
});

test("a Date finds the keys and members of release 0.5, and calls keep their order", async () => {
  const object = miso.statefulObject("older");
  await object.getORMap("hits").getPNCounter(AT.toISOString()).add(5);
  await object.getSortedSet("board").put(AT.toISOString(), 5);
  assert.equal(await object.getSortedSet("board", elements.date).add(AT, 1), 6);
  const hits = object.getORMap<Date>("hits");
  const watch = hits.getPNCounter(AT).watch();
  assert.equal((await watch.next()).value, 5);
  watch.close();
  const delivery = object.delivery({ timeoutMs: 10_000 });
  const results = await Promise.all([
    delivery.getORMap<Date>("hits").getPNCounter(AT).add(1),
    delivery.report().then(({ enough }) => enough),
    hits.getPNCounter(new Date(0)).add(1),
    hits.size(),
  ]);
  assert.deepEqual(results, [6, true, 1, 2]);
  assert.deepEqual(await object.batch((batch) => [batch.getORMap<Date>("hits").remove(AT), batch.getORMap("hits").size()]), [undefined, 1]);
});

test("closing sends the calls that wait for a lookup", async () => {
  const other = await (await sharedNode()).connect("records");
  await Promise.all([other.statefulObject("closing").getGSet<Date>("times").add(AT), other.close()]);
  assert.equal(await miso.statefulObject("closing").getGSet("times").size(), 1);
});

test("a pop that cannot decode its element puts it back", async () => {
  const object = miso.statefulObject("pops");
  const [list, set, board] = [object.getList("list"), object.getORSet("set"), object.getSortedSet("board")];
  await Promise.all([list.pushBack("a"), list.pushBack("b"), set.add("a"), board.put("a", 7)]);
  const putBack = { name: "WrongType", applied: false, message: /was put back/ };
  await assert.rejects(object.getList("list", elements.date).popBack(), putBack);
  await assert.rejects(object.batch((batch) => [batch.getList("list", elements.date).popFront()]), putBack);
  await assert.rejects(object.getORSet("set", elements.date).pop(), putBack);
  await assert.rejects(object.getSortedSet("board", elements.date).popMax(), putBack);
  assert.deepEqual([await list.first(3), await set.getValue(), await board.score("a")], [["a", "b"], ["a"], 7]);

  const other = await (await sharedNode()).connect("records");
  const popped = other.statefulObject("pops").getORSet("set", elements.date).pop();
  await Promise.all([assert.rejects(popped, (error) => error instanceof WrongType && error.removed === "a"), other.close()]);
});

test("a PNCounter takes amounts of any sign", async () => {
  const sum = miso.statefulObject("signs").getPNCounter("sum");
  assert.deepEqual(await Promise.all([sum.add(0), sum.add(-5), sum.subtract(-7n), sum.subtract(0n)]), [0, -5, 2n, 2n]);
  await assert.rejects(miso.statefulObject("signs").getBoundedCounter("stock").add(-1), InvalidRequest);
});
