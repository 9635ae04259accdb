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

test("a pop that is put back keeps the TTL of the collection that it emptied", async () => {
  const object = miso.statefulObject("emptied");
  await Promise.all([object.withTtl(3_600_000).getList("list").pushBack("a"), object.withTtl(3_600_000).getSortedSet("board").put("a", 7)]);
  const [list, board] = [object.getList("list", elements.date), object.getSortedSet("board", elements.date)];
  const expiries = [await list.expiresAt(), await board.expiresAt()];
  await assert.rejects(list.popBack(), /was put back/);
  await assert.rejects(object.batch((batch) => [batch.getList("list", elements.date).popFront()]), /was put back/);
  await assert.rejects(board.popMin(), /was put back/);
  assert.deepEqual([await list.expiresAt(), await board.expiresAt()], expiries);
});

test("an unread element that lacks members with defaults gets no duplicate", async () => {
  const object = miso.statefulObject("defaults");
  await object.getORSet<unknown>("jobs").add({ at: AT.getTime() / 1000, tries: 0, lines: [{ sku: "x" }] });
  const line = z.object({ sku: z.string(), count: z.number().default(1) });
  const jobs = object.getORSet("jobs", z.object({ at: z.date(), tries: z.number().default(0), queue: z.string().default("main"), lines: z.array(line) }));
  const job = { at: AT, tries: 0, queue: "main", lines: [{ sku: "x", count: 1 }] };
  assert.deepEqual([await jobs.has({ ...job, queue: "other" }), await jobs.addIfAbsent(job)], [false, false]);
  await jobs.remove(job);
  assert.equal(await jobs.size(), 0);
});

test("scans and registers order times in any form and position by time", async () => {
  const at = (seconds: number): Date => new Date(AT.getTime() + seconds * 1000);
  const shapes: [StandardSchema<unknown>, unitMs: number, (i: number, time: (seconds: number) => unknown) => unknown][] = [
    [z.date(), 1000, (i, time) => time(i)],
    [z.date(), 1, (i, time) => time(i)],
    [z.object({ at: z.date(), id: z.number() }), 1000, (i, time) => ({ at: time(i >> 1), id: i })],
    [z.object({ page: z.number(), times: z.array(z.date()) }), 1000, (i, time) => ({ page: i >> 3, times: [time((i % 8) >> 1), time(i)] })],
  ];
  for (const [n, [schema, unitMs, make]] of shapes.entries()) {
    const object = miso.statefulObject(`order ${n}`);
    const values = Array.from({ length: 24 }, (_, i) => make(i, at));
    const stored = values.map((_, i) => make(i, (seconds) => [at(seconds), at(seconds).getTime() / unitMs, at(seconds).toISOString()][i % 3]));
    await Promise.all(stored.map((each) => object.getGSet<unknown>("set").add(each)));
    for (let limit = 1; limit < 7; limit++) {
      for (const [from, until, reverse] of [[-1, 99, false], [-1, 99, true], [limit, 3 * limit, false], [limit, 3 * limit, true]] as const) {
        const [found, selected] = [[] as unknown[], values.slice(Math.max(0, from), until)];
        for await (const each of object.getGSet("set", schema).scan({ from: values[from], until: values[until], reverse, limit })) {
          found.push(each);
        }
        assert.deepEqual(found, (reverse ? selected.reverse() : selected).slice(0, limit));
      }
      for (const [get, step] of [["getMaxRegister", 1], ["getMinRegister", -1]] as const) {
        await object[get]<unknown>(`${get} ${limit}`).assign(stored[limit]);
        const register = object[get](`${get} ${limit}`, schema);
        await register.assign(values[limit - step]);
        assert.deepEqual(await register.getValue(), values[limit]);
        await register.assign(values[limit + step]);
        assert.deepEqual(await register.getValue(), values[limit + step]);
      }
    }
  }
});

test("scans order times with offsets by time", async () => {
  const object = miso.statefulObject("offsets");
  const stored = ["2027-01-02T13:00+05:00", "2027-01-02T01:00-08:00", "2027-01-02T23:00+13:00", "2027-01-02T12:00+01:00", "2027-01-02T02:00-10:00"];
  const values = stored.map((each) => new Date(each));
  await Promise.all(stored.map((each) => object.getGSet("set").add(each)));
  for (const [from, until, reverse] of [[-1, 9, false], [-1, 9, true], [1, 3, false], [1, 3, true]] as const) {
    const [found, selected] = [[] as Date[], values.slice(Math.max(0, from), until)];
    for await (const each of object.getGSet("set", elements.date).scan({ from: values[from], until: values[until], reverse, limit: 2 })) {
      found.push(each);
    }
    assert.deepEqual(found, (reverse ? selected.reverse() : selected).slice(0, 2));
  }
});

test("one time with an offset among times in UTC is found and sorted", async () => {
  const values = Array.from({ length: 12 }, (_, hour) => new Date(Date.UTC(2027, 2, 2, hour)));
  for (const stored of ["2027-03-02T16:45+11:45", "2027-03-01T18:00-11:00"]) {
    await miso.statefulObject("mixed").getGSet(stored).add(stored);
    const set = miso.statefulObject("mixed").getGSet(stored, elements.date);
    await Promise.all(values.map((each) => set.add(each)));
    for (const [from, until, reverse] of [[-1, 99, false], [-1, 99, true], [4, 7, false], [4, 7, true]] as const) {
      const [found, selected] = [[] as Date[], values.slice(Math.max(0, from), until)];
      for await (const each of set.scan({ from: values[from], until: values[until], reverse, limit: 7 })) {
        found.push(each);
      }
      assert.deepEqual(found, (reverse ? selected.reverse() : selected).slice(0, 7));
    }
  }
});

test("an unread element with some of many default members gets no duplicate", async () => {
  const object = miso.statefulObject("wide");
  const stored = { id: "a", f1: 0, f30: 0, f68: 0 };
  await Promise.all([object.getORSet<unknown>("set").add(stored), object.getORMap<unknown>("map").getPNCounter(stored).add(5)]);
  const schema = z.object({ id: z.string(), ...Object.fromEntries(Array.from({ length: 80 }, (_, i) => [`f${i}`, z.number().default(0)])) });
  const [set, wide] = [object.getORSet("set", schema), schema.parse({ id: "a" })];
  assert.deepEqual(await Promise.all([set.add(wide), set.addIfAbsent(wide), set.size()]), [undefined, false, 1]);
  await set.remove(wide);
  assert.equal(await set.size(), 0);
  const counter = object.getORMap("map", schema).getPNCounter(wide);
  assert.equal(await counter.add(1), 6);
  const watch = counter.watch();
  assert.equal((await watch.next()).value, 6);
  watch.close();
});

/** Stores an element and a key, and finds both without reading them. */
async function assertFound<E>(name: string, schema: StandardSchema<E>, value: E, stored: object): Promise<void> {
  const object = miso.statefulObject(name);
  await Promise.all([object.getORSet<unknown>("set").add(stored), object.getORMap<unknown>("map").getPNCounter(stored).add(5)]);
  const [set, map] = [object.getORSet("set", schema), object.getORMap("map", schema)];
  await set.add(value);
  const found = await Promise.all([set.has(value), set.addIfAbsent(value), set.size(), map.getPNCounter(value).add(1), map.size()]);
  assert.deepEqual(found, [true, false, 1, 6, 1], JSON.stringify(stored));
  await Promise.all([set.remove(value), map.remove(value)]);
  assert.deepEqual(await Promise.all([set.size(), map.size()]), [0, 0], JSON.stringify(stored));
}

const TASK = { tries: 0, queue: "main", due: AT, limit: 5 as number | null };
const zodTask = z.object({
  id: z.number(),
  tries: z.number().default(0),
  queue: z.string().default("main"),
  due: z.date().default(AT),
  limit: z.number().nullable().default(5),
});
const valibotTask = v.object({
  id: v.number(),
  tries: v.optional(v.number(), 0),
  queue: v.optional(v.string(), "main"),
  due: v.optional(v.date(), AT),
  limit: v.optional(v.nullable(v.number()), 5),
});

test("an unread element is found with any mix of null, absent and default members", async () => {
  const mixes = Object.entries({ ...TASK, due: AT.getTime() / 1000 }).reduce<object[]>(
    (smaller, [name, value]) => smaller.flatMap((mix) => [mix, { ...mix, [name]: value }, ...(name === "limit" ? [] : [{ ...mix, [name]: null }])]),
    [{}],
  );
  for (const [id, mix] of mixes.entries()) {
    await assertFound("mixes", zodTask, { id, ...TASK }, { id, ...mix });
    await assertFound("mixes", valibotTask, { id, ...TASK }, { id, ...mix });
  }
});

test("nulls are found in nested and wide records", async () => {
  const tasks = [{ id: 1, queue: null }, { id: 2, queue: "main", tries: null }];
  await assertFound("nested nulls", z.object({ tasks: z.array(zodTask) }), { tasks: [1, 2].map((id) => ({ id, ...TASK })) }, { tasks });
  const fields = Array.from({ length: 80 }, (_, i) => [`f${i + 10}`, (i === 70 ? z.number().nullable() : z.number()).default(0)] as const);
  const schema = z.object(Object.fromEntries(fields));
  const [value, stored] = [schema.parse({}), { f11: null, f40: 0, f78: null, f89: null }];
  await assertFound("wide nulls", schema, value, stored);
  const object = miso.statefulObject("wide nulls");
  await object.getORSet<unknown>("set").add({ ...stored, f80: null });
  assert.equal(await object.getORSet("set", schema).has(value), false);
});

test("a null that reads as another value is not found", async () => {
  const object = miso.statefulObject("kept nulls");
  await object.getORSet<unknown>("set").add({ id: -1, queue: null, limit: null });
  for (const schema of [zodTask, valibotTask]) {
    const [set, task] = [object.getORSet<z.infer<typeof zodTask>>("set", schema), { id: -1, ...TASK }];
    const found = [task, { ...task, queue: "other", limit: null }, { ...task, limit: null }].map((each) => set.has(each));
    assert.deepEqual(await Promise.all(found), [false, false, true]);
  }
});

test("a watch finds a key with a null", async () => {
  const object = miso.statefulObject("null keys");
  await object.getORMap<unknown>("map").getPNCounter({ id: -2, queue: null }).add(5);
  const watch = object.getORMap("map", zodTask).getPNCounter({ id: -2, ...TASK }).watch();
  assert.equal((await watch.next()).value, 5);
  watch.close();
});

const zodNote = z.object({ id: z.number(), author: z.string().optional(), due: z.date().optional(), text: z.string().optional(), limit: z.number().nullish() });
const valibotNote = v.object({ id: v.number(), author: v.optional(v.string()), due: v.optional(v.date()), text: v.optional(v.string()), limit: v.nullish(v.number()) });

test("many mixes of dropped nulls do not hide an element", async () => {
  const names = Array.from({ length: 13 }, (_, i) => `f${i}`);
  const schema = z.object({ ...Object.fromEntries(names.map((name) => [name, z.number().optional()])), id: z.number() });
  const object = miso.statefulObject("sparse");
  const stored = object.getORSet<unknown>("set");
  const mixes = names.reduce<object[]>((smaller, name) => smaller.flatMap((mix) => [mix, { ...mix, [name]: null }]), [{}]);
  for (let from = 0; from < mixes.length; from += 512) {
    await Promise.all(mixes.slice(from, from + 512).map((mix) => stored.add({ ...mix, id: 2 })));
  }
  await stored.add({ id: 1 });
  assert.equal(await object.getORSet("set", schema).has({ id: 1 }), true);
});

test("an unread element is found with any mix of dropped nulls", async () => {
  const mixes = ["author", "due", "text"].reduce<object[]>((smaller, name) => smaller.flatMap((mix) => [mix, { ...mix, [name]: null }]), [{}]);
  for (const schema of [zodNote, zodNote.strict(), valibotNote]) {
    for (const [id, mix] of mixes.entries()) {
      await assertFound<z.infer<typeof zodNote>>("dropped", schema, { id }, { id, ...mix });
    }
    await assertFound<z.infer<typeof zodNote>>("dropped", schema, { id: 9, due: AT, text: undefined }, { id: 9, due: AT.getTime() / 1000, text: null });
  }
});

test("dropped nulls are found in nested and wide records, and in each choice of a union", async () => {
  const folder = z.object({ notes: z.array(zodNote), size: z.number().default(0) });
  const notes = [{ id: 1, text: null }, { id: 2, text: "a", author: null }];
  await assertFound("nested drops", folder, { notes: [{ id: 1 }, { id: 2, text: "a" }], size: 0 }, { notes, size: null });
  const union = z.discriminatedUnion("kind", [z.object({ kind: z.literal("a"), x: z.number().optional() }), z.object({ kind: z.literal("b"), y: z.number().optional() })]);
  await assertFound("union drops", union, { kind: "a" }, { kind: "a", x: null });
  await assertFound("union drops", union, { kind: "b" }, { kind: "b", y: null });
  const names = Array.from({ length: 80 }, (_, i) => `f${i + 10}`);
  const wide = z.object(Object.fromEntries(names.map((name) => [name, name === "f80" ? z.number().nullish() : z.number().optional()])));
  const stored = { ...Object.fromEntries(names.filter((name) => name !== "f80").map((name) => [name, null])), f40: 1 };
  await assertFound("wide drops", wide, { f40: 1 }, stored);
  const object = miso.statefulObject("wide drops");
  await object.getORSet<unknown>("set").add({ ...stored, f80: null });
  assert.equal(await object.getORSet("set", wide).has({ f40: 1 }), false);
});

test("a new element gets no nulls, and differs from one with a kept null", async () => {
  const [object, kept] = [miso.statefulObject("no drops"), { id: -1, limit: null }];
  const raw = object.getORSet<unknown>("set");
  await raw.add(kept);
  assert.equal(await object.getORSet("set", zodNote).addIfAbsent({ id: -1 }), true);
  assert.deepEqual(await Promise.all([raw.has(kept), raw.has({ id: -1 }), raw.size()]), [true, true, 2]);
});

test("a key that is also stored with a dropped null keeps its values", async () => {
  const object = miso.statefulObject("two keys");
  const [raw, map] = [object.getORMap<unknown>("map"), object.getORMap("map", zodNote)];
  await Promise.all([raw.getPNCounter({ id: -2, author: null, due: null, text: null }).add(5), raw.getPNCounter({ id: -2 }).add(7)]);
  assert.equal(await map.getPNCounter({ id: -2 }).add(1), 8);
  await map.remove({ id: -2 });
  assert.equal(await map.size(), 0);
});

test("a transform cannot change the caller's dates and bytes", async () => {
  const schema = v.object({
    at: v.pipe(v.date(), v.transform((at) => new Date(at.setUTCHours(0, 0, 0, 0)))),
    keys: v.array(v.pipe(v.instance(Uint8Array), v.transform((key) => key.sort()))),
  });
  const value = { at: new Date(AT), keys: [Buffer.from([3, 1, 2])] };
  await miso.statefulObject("transforms").getORSet("set", schema).add(value);
  assert.deepEqual(value, { at: AT, keys: [Buffer.from([3, 1, 2])] });
});

test("a min register gets no dropped null", async () => {
  const object = miso.statefulObject("min drops");
  const schema = z.object({ author: z.string().optional(), id: z.number().default(1), time: z.date() });
  // The unknown member sorts before the known ones, and after a null author.
  const stored = { extra: 1, id: 1, time: 1_900_000_000 };
  await object.getMinRegister<unknown>("min").assign(stored);
  await object.getMinRegister("min", schema).assign({ id: 1, time: AT });
  assert.equal(Object.hasOwn((await object.getMinRegister<object>("min").getValue())!, "author"), false);
});

test("the node compares a value whose only other forms have dropped nulls", async () => {
  const object = miso.statefulObject("no read");
  await object.getMinRegister<unknown>("min").assign({ id: -5, text: null });
  await object.getMinRegister("min", zodNote).assign({ id: -5 });
  assert.deepEqual(await object.getMinRegister<unknown>("min").getValue(), { id: -5 });
});

test("a watch finds a key with a dropped null", async () => {
  const object = miso.statefulObject("dropped keys");
  await object.getORMap<unknown>("map").getPNCounter({ id: -3, text: null }).add(5);
  const watch = object.getORMap("map", zodNote).getPNCounter({ id: -3 }).watch();
  try {
    assert.equal((await watch.next()).value, 5);
  } finally {
    watch.close();
  }
});

test("an addition needs no lookup if the schema drops no null, so it sees an older form from the same batch", async () => {
  const object = miso.statefulObject("one trip");
  const schemas = [z.object({ at: z.date(), limit: z.number().nullish() }), v.object({ at: v.date(), limit: v.nullish(v.number()) })];
  for (const [i, schema] of schemas.entries()) {
    await object.batch((batch) => [
      batch.getORSet<unknown>(`set${i}`).add({ at: 8_888 }),
      batch.getORSet<{ at: Date }>(`set${i}`, schema).add({ at: new Date(8_888_000) }),
    ]);
    assert.equal(await object.getORSet(`set${i}`).size(), 1);
  }
});

test("an unread sorted set member with an offset keeps its score", async () => {
  const [object, at] = [miso.statefulObject("scores"), new Date("1970-01-03")];
  await object.getSortedSet("due").add("1970-01-03T05:45+05:45", 5);
  const due = object.getSortedSet("due", elements.date);
  assert.deepEqual(await Promise.all([due.add(at, 1), due.remove(at), due.size()]), [6, true, 0]);
});

test("an addition needs no lookup, so it sees an older form from the same batch", async () => {
  const added = await miso
    .statefulObject("atomic")
    .batch((batch) => [batch.getGSet<number>("set").addIfAbsent(77), batch.getGSet("set", elements.date).addIfAbsent(new Date(77_000))]);
  assert.deepEqual(added, [true, false]);
});

test("a max register compares a time with an offset by time", async () => {
  const object = miso.statefulObject("offset");
  await object.getMaxRegister<string>("max").assign("2027-01-02T12:00+05:00");
  await object.getMaxRegister("max", elements.date).assign(AT);
  assert.deepEqual(await object.getMaxRegister("max", elements.date).getValue(), AT);
});

test("a PNCounter takes amounts of any sign", async () => {
  const sum = miso.statefulObject("signs").getPNCounter("sum");
  assert.deepEqual(await Promise.all([sum.add(0), sum.add(-5), sum.subtract(-7n), sum.subtract(0n)]), [0, -5, 2n, 2n]);
  await assert.rejects(miso.statefulObject("signs").getBoundedCounter("stock").add(-1), InvalidRequest);
});
