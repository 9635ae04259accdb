// The operations of revision 1 beside a real daemon. The conformance scenarios cover their results and conflicts.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type Batch, type BatchDelivery, InvalidRequest, LimitExceeded, type Miso, type ObjectCrdts } from "@miso/sdk";
import { all } from "./all";
import { sharedNode } from "./daemon";

let miso: Miso;

before(async () => {
  miso = await (await sharedNode()).connect("collections");
});

after(() => miso.close());

/** Two of these fill a page. */
const LARGE = ["a", "b", "c", "d", "e"].map((letter) => letter.repeat(30_000));

test("scans continue across pages in both directions, up to their limit", async () => {
  const object = miso.statefulObject("pages");
  const [board, list, log, set] = [object.getSortedSet("board"), object.getList("list"), object.getLog("log"), object.getORSet("set")];
  await Promise.all(LARGE.flatMap((each) => [board.put(each, 1), list.pushBack(each), log.append(each), set.add(each)]));
  for (const order of [{}, { limit: 3 }, { limit: 4 }, { reverse: true }, { reverse: true, limit: 3 }, { limit: 2 ** 32 }]) {
    const expected = (order.reverse ? LARGE.toReversed() : LARGE).slice(0, order.limit);
    assert.deepEqual((await all(board.scan(order))).map(({ member }) => member), expected);
    assert.deepEqual(await all(list.scan(order)), expected);
    assert.deepEqual((await all(log.scan(order))).map(({ value }) => value), expected);
    assert.deepEqual(await all(set.scan(order)), expected);
  }
  assert.deepEqual(await list.getValue(), { items: LARGE.slice(0, 2), size: 5 });
  assert.deepEqual(await object.batch((batch) => [batch.getList("list").last(2)]), [LARGE.slice(3)]);
  await assert.rejects(object.batch((batch) => [batch.withTtl(1).getList("list").last(3)]), LimitExceeded);
});

test("names and objects are listed across pages", async () => {
  const names = Array.from({ length: 1_001 }, (_, i) => `many/${i}`).sort();
  const object = miso.statefulObject("names");
  await Promise.all([...names, "other"].map((name) => object.getGCounter(name).add(1)));
  assert.deepEqual(await all(object.scanNames("many/")), names.map((name) => ({ name, type: "GCounter" })));
  assert.deepEqual(await all(miso.scanObjects("name")), ["names"]);
});

test("an invalid argument is rejected with its name, and changes nothing", async () => {
  const object = miso.statefulObject("invalid");
  const board = object.getSortedSet("board");
  for (const [field, call] of [
    ["score", () => board.put("ann", NaN)],
    ["score", () => board.add("ann", "1" as never)],
    ["member", () => board.put(5 as never, 1)],
    ["limit", () => board.top(0)],
    ["limit", () => all(board.scan({ limit: 1.5 }))],
    ["minScore", () => all(board.scan({ minScore: NaN }))],
    ["reverse", () => all(object.getGSet("set").scan({ reverse: "yes" as never }))],
    ["max_length", () => object.getLog("log", -1).append("a")],
    ["after", () => all(object.getLog("log").scan({ after: "" }))],
    ["after_ms", () => board.getAndRenew(0)],
    ["prefix", () => all(miso.scanObjects(5 as never))],
    ["limit", () => object.batch((batch) => [batch.getList("list").pushBack("a"), batch.getList("list").first(-1)])],
  ] as [string, () => Promise<unknown>][]) {
    await assert.rejects(async () => call(), (error) => error instanceof InvalidRequest && error.field === field, String(call));
  }
  assert.deepEqual(await object.list(), []);
});

test("a TTL, a batch and a delivery combine in any order, and share one report", async () => {
  const object = miso.statefulObject("combined");
  const push = (name: string) => (crdts: ObjectCrdts) => [crdts.getList(name).pushBack("x")];
  const [first, second, third] = [1, 2, 3].map(() => object.withTtl(1).delivery({ timeoutMs: 1_000 }));
  await first!.withTtl(60_000).batch(push("a"));
  await second!.batch((batch) => push("b")(batch.withTtl(60_000)));
  await object.withTtl(60_000).delivery({ timeoutMs: 1_000 }).batch(push("c"));
  for (const name of ["a", "b", "c"]) {
    const ttl = await object.getList(name).ttl();
    assert.ok(ttl !== undefined && ttl > 30_000 && ttl <= 60_000, `${name}: ${ttl}`);
  }
  assert.deepEqual([(await first!.report()).enough, (await second!.report()).enough], [true, true]);
  assert.deepEqual(await third!.batch((batch) => [batch.getList("a").size()]), [1]);
  await assert.rejects(third!.report(), /no write was made/);
});

test("a delivery can start inside a batch, before or after a TTL", async () => {
  const object = miso.statefulObject("delivered inside");
  const options = { timeoutMs: 1_000 };
  const views: [string, (batch: Batch) => BatchDelivery][] = [
    ["delivery first", (batch) => batch.delivery(options).withTtl(60_000)],
    ["TTL first", (batch) => batch.withTtl(60_000).delivery(options)],
  ];
  for (const [name, viewOf] of views) {
    const [report, length] = await object.batch((batch) => {
      const view = viewOf(batch);
      return [view.report(), view.getList(name).pushBack("x")];
    });
    assert.deepEqual([report.enough, length], [true, 1]);
    assert.notEqual(await object.getList(name).ttl(), undefined);
  }
  const [, earlier] = await object.batch((batch) => [batch.getList("earlier").pushBack("x"), batch.delivery(options).report()]);
  assert.equal(earlier.enough, true);
});

test("a batch rejects a second delivery, and one that starts after it was sent", async () => {
  const object = miso.statefulObject("delivered twice");
  const options = { timeoutMs: 1_000 };
  await assert.rejects(
    object.delivery(options).batch((batch) => [batch.getList("a").pushBack("x"), batch.delivery(options)]),
    /already has a delivery/,
  );
  assert.deepEqual(await object.list(), []);
  const [sent] = await object.batch((batch) => [batch]);
  assert.throws(() => sent.delivery(options), /already been sent/);
});

test("trySubtract returns false only for a lack of rights, which still rejects a batch", async () => {
  const object = miso.statefulObject("tried");
  const seats = object.getBoundedCounter("seats");
  await seats.add(3);
  assert.deepEqual([await seats.trySubtract(2), await seats.trySubtract(2), await seats.trySubtract(1n)], [true, false, true]);
  await assert.rejects(seats.trySubtract(0), InvalidRequest);
  await assert.rejects(object.batch((batch) => [batch.getBoundedCounter("seats").trySubtract(1)]), { name: "InsufficientRights" });
  await assert.rejects(object.batch((batch) => void batch.getBoundedCounter("seats").trySubtract(0)), InvalidRequest);
});
