// The SDK beside real daemons.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { chmod, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { type CrdtChange, InsufficientRights, InvalidRequest, type Miso, NotAllowed, type SetChange, type Value, WrongType, elements } from "@miso/sdk";
import { type TestNode, startNode } from "@miso/sdk/testing";
import { compare } from "../src/order";
import { all } from "./all";
import { LONG, sharedNode } from "./daemon";

let node: TestNode;
let miso: Miso;

before(async () => {
  node = await sharedNode();
  miso = await node.connect("tests");
});

after(() => miso.close());

test("a watched object tells each CRDT by its name and type, and deletions", async () => {
  const object = miso.statefulObject("watched");
  await object.getORSet("order/tags").add("new");
  const watch = object.watch("order/");
  const told: CrdtChange[] = [];
  const telling = (async () => {
    for await (const change of watch) {
      told.push(change);
      if (told.length === 3) {
        break;
      }
    }
  })();
  await watch.completed();
  await object.getPNCounter("else").add(1);
  await object.getPNCounter("order/sum").add(7);
  while (told.length < 2) {
    await new Promise(setImmediate);
  }
  await object.deleteCrdt("order/sum");
  await telling;
  assert.deepEqual(told, [
    { name: "order/tags", type: "ORSet", value: ["new"], isDeleted: false },
    { name: "order/sum", type: "PNCounter", value: 7, isDeleted: false },
    { name: "order/sum", type: "PNCounter", value: 0, isDeleted: true },
  ]);
});

test("a loop over a watch ends with what cannot be told", async () => {
  const object = miso.statefulObject("mixed");
  await object.getGSet<number>("sizes").add(5);
  const watch = object.getGSet("sizes", elements.string).watch();
  await assert.rejects(watch.next(), WrongType);
  assert.equal((await watch.next()).done, true);
});

test("a delivery says who has the changes", async (t) => {
  const other = await startNode(t, { environment: { MISO_SEEDS: `${node.host}:${node.port}` } });
  const beside = await other.connect("tests");
  await beside.statefulObject("delivered").getPNCounter("sum").getValue();
  const delivery = miso.statefulObject("delivered").delivery({ nodes: 1, timeoutMs: 10_000 });
  assert.equal(await delivery.getPNCounter("sum").add(5), 5);
  await delivery.getORSet("tags").add("x");
  const report = await delivery.report();
  assert.deepEqual([report.enough, report.acknowledged.length, report.missing, report.unreachable], [true, 1, [], []]);
  assert.equal(await beside.statefulObject("delivered").getPNCounter("sum").getValue(), 5);
  assert.deepEqual((await miso.statefulObject("delivered").sync()).acknowledged, report.acknowledged);

  await beside.statefulObject("delivered").getBoundedCounter("seats").add(1);
  await beside.statefulObject("delivered").sync();
  const seats = miso.statefulObject("delivered").getBoundedCounter("seats");
  await seats.add(5);
  await seats.transfer(report.acknowledged[0]!.nodeId, 2);
  assert.equal(await seats.getRights(), 3);
});

test("a report fails with the change that it is about", async () => {
  const delivery = miso.statefulObject("refused").delivery({ timeoutMs: 1_000 });
  await assert.rejects(delivery.report(), /no write was made/);
  await assert.rejects(delivery.getBoundedCounter("seats").subtract(1), InsufficientRights);
  await assert.rejects(delivery.report(), InsufficientRights);
});

test("a batch is applied as a whole, or not at all", async () => {
  const object = miso.statefulObject("batched");
  await object.getBoundedCounter("seats").add(3);
  const book = (seats: number, name: string): Promise<unknown> =>
    object.batch((batch) => [
      batch.getBoundedCounter("seats").subtract(seats),
      batch.getORSet("bookings").add(name),
      batch.getORSet("bookings").getValue(),
    ]);
  assert.deepEqual(await book(2, "ann"), [1, undefined, ["ann"]]);
  await assert.rejects(book(2, "ben"), (error: Error) => {
    assert.ok(error instanceof InsufficientRights);
    assert.match(error.message, /BoundedCounter 'seats': .*nothing of the batch was applied/);
    return true;
  });
  assert.deepEqual(await object.getORSet("bookings").getValue(), ["ann"]);
  await object.batch(() => {});
  await assert.rejects(object.batch((batch) => [batch.getPNCounter("n").add(0.5)]), InvalidRequest);
});

test("a batch and a deletion follow the earlier calls that were not awaited", async () => {
  const object = miso.statefulObject("overtaking");
  const set = object.getORSet("set");
  for (const calls of [1, 2, 1, 3, 3_000]) {
    const added = Array.from({ length: calls }, (_, i) => set.add(`e${i}`));
    assert.deepEqual(await object.batch((batch) => [batch.getORSet("set").size()]), [calls]);
    await Promise.all([...added, set.add("last"), object.delete()]);
    assert.deepEqual(await set.getValue(), []);
  }
});

test("an invalid operation fails its whole batch, even if the caller ignores the results", async () => {
  const object = miso.statefulObject("invalid batch");
  await assert.rejects(
    object.batch((batch) => [batch.getPNCounter("sum").add(1), batch.getLWWRegister<unknown>("status").assign(Promise.resolve())]),
    InvalidRequest,
  );
  await assert.rejects(
    object.batch((batch) => {
      void batch.getPNCounter("sum").add(0.5);
      void batch.getORSet("tags").add("new");
    }),
    InvalidRequest,
  );
  assert.deepEqual(await object.list(), []);
});

test("lasting is an alias of withTtl", async () => {
  const object = miso.statefulObject("aliases");
  await object.lasting(60_000).getPNCounter("sum").add(1);
  await object.getORMap("map").lasting(60_000).getPNCounter("sum").add(1);
  for (const crdt of [object.getPNCounter("sum"), object.getORMap("map").getPNCounter("sum")]) {
    const remainingMs = (await crdt.expiresAt())!.getTime() - Date.now();
    assert.ok(remainingMs > 30_000 && remainingMs <= 60_000, `${remainingMs} ms`);
  }
});

test("what expires is over for watches as well, and whoever writes begins anew", async () => {
  const object = miso.statefulObject("expiring");
  const cart = object.getORMap("cart");
  assert.equal(await cart.expireAfter(60_000), false);
  await cart.getPNCounter("milk").add(2);
  assert.equal(await cart.expiresAt(), undefined);
  const tomorrow = new Date(Date.now() + 86_400_000);
  assert.equal(await cart.expireAt(tomorrow), true);
  assert.deepEqual(await cart.expiresAt(), tomorrow);
  assert.equal(await cart.persist(), true);
  assert.equal(await cart.expiresAt(), undefined);
  const milk = cart.getPNCounter("milk");
  assert.equal(await milk.expireAt(new Date("2100-01-01")), true);
  assert.deepEqual(await milk.expiresAt(), new Date("2100-01-01"));
  await assert.rejects(cart.getORMap("more").getPNCounter("milk").expireAfter(1), InvalidRequest);

  await object.getBoundedCounter("seats").add(1);
  await object.getORSet("tags").add("new");
  const watch = object.getPNCounter("sum").watch();
  assert.equal((await watch.next()).value, 0);
  assert.equal(await object.withTtl(60_000).getPNCounter("sum").add(5n), 5n);
  assert.equal((await watch.next()).value, 5);
  assert.equal(await object.expireAfter(100), 3);
  assert.equal((await watch.next()).value, 0);
  watch.close();
  assert.equal(await object.withTtl(60_000).getPNCounter("sum").add(1), 1);
  await assert.rejects(object.withTtl(60_000).getBoundedCounter("seats").add(1), InvalidRequest);
});

test("an object ends with its last CRDT, and not where one stays", async () => {
  const object = miso.statefulObject("expiring object");
  const [moment, later] = [new Date("2100-01-01"), new Date("2101-01-01")];
  assert.equal(await object.expiresAt(), undefined);
  await assert.rejects(object.expireAt(new Date(0)), { field: "at_ms" });
  await Promise.all(["a", "b", "c"].map((name) => object.getPNCounter(name).add(1)));
  assert.equal(await object.expireAt(moment), 3);
  assert.deepEqual(await object.expiresAt(), moment);
  await object.getPNCounter("b").expireAt(later);
  assert.deepEqual(await object.expiresAt(), later);
  await object.getPNCounter("c").persist();
  assert.equal(await object.expiresAt(), undefined);
  assert.equal(await object.persist(), 3);
  assert.equal(await object.getPNCounter("b").expiresAt(), undefined);
  await object.getBoundedCounter("seats").add(1);
  assert.equal(await object.expireAt(moment), 3);
  assert.equal(await object.expiresAt(), undefined);
});

test("a batch sets ends with its changes", async () => {
  const object = miso.statefulObject("expiring batch");
  const [, isSet, end] = await object.batch((batch) => [
    batch.getORSet("tags").add("new"),
    batch.getORSet("tags").expireAt(new Date(4_102_444_800_000)),
    batch.getORSet("tags").expiresAt(),
  ]);
  assert.deepEqual([isSet, end], [true, new Date(4_102_444_800_000)]);
});

test("values come back as they were, deep ones and large ones as well", async () => {
  const register = miso.statefulObject("values").getMVRegister<unknown>("value");
  let deep: unknown = 1;
  for (let level = 0; level < 32; level++) {
    deep = { in: deep };
  }
  const value = { deep: 1, ["__proto__"]: [1e17, 2n ** 60n + 1n, -0.5, null, true, "", "\ufeffa", new Uint8Array([0, 255])] };
  for (const each of [deep, JSON.parse('{"__proto__": {"a": 1}}'), value, "x".repeat(1_000_000)]) {
    await register.assign(each);
    assert.deepEqual(await register.getValue(), [each]);
  }
});

test("a set that is larger than a frame comes in parts", async () => {
  const set = miso.statefulObject("large").getGSet("texts");
  const texts = Array.from({ length: 60 }, (_, i) => `${i} `.padEnd(100_000, "x"));
  await Promise.all(texts.map((text) => set.add(text)));
  assert.deepEqual((await set.getValue()).sort(), texts.sort());
});

test("a scan reads a large set part by part, from where it is asked to", async () => {
  const set = miso.statefulObject("large").getORSet<string | number>("scanned");
  const texts = Array.from({ length: 3_000 }, (_, i) => `${i} `.padStart(6, "0").padEnd(100, "x")); // 300 kB, in parts of 64
  await Promise.all([5, ...texts].map((element) => set.add(element)));
  assert.deepEqual(await all(set.scan()), [5, ...texts]);
  assert.deepEqual(await all(set.scan({ from: "00100", until: "02900" })), texts.slice(100, 2_900));
  assert.deepEqual(await all(set.scan({ startingWith: "029" })), texts.slice(2_900));
  const read = [];
  for await (const element of set.scan({ from: 6 })) {
    if (read.push(element) === 1) {
      await set.remove(texts.at(-1)!); // which is in a part that is not read yet
    }
  }
  assert.deepEqual(read, texts.slice(0, -1));
});

test("a scan of a map reads its keys, and one of a set in a map its elements", async () => {
  const map = miso.statefulObject("scanned").getORMap<string | number>("map");
  for (const key of ["b", 7, "a"]) {
    await map.getORSet(key).add("x");
    await map.getPNCounter(key).add(1);
  }
  assert.deepEqual(await all(map.scanKeys()), [7, "a", "b"]);
  assert.deepEqual(await all(map.scanKeys({ startingWith: "b" })), ["b"]);
  assert.deepEqual(await all(map.getORSet("a").scan()), ["x"]);
  assert.deepEqual(await all(map.getORSet("nobody").scan()), []);
});

test("a scan says why it cannot go on", async () => {
  const object = miso.statefulObject("scans refused");
  await object.getORSet<string | number>("set").add("a");
  await object.getORSet<string | number>("set").add(5);
  assert.throws(() => object.getORSet("set").scan({ startingWith: "\ud800" }), InvalidRequest);
  assert.throws(() => object.getORSet<unknown>("set").scan({ from: null }), InvalidRequest);
  await assert.rejects(all(object.getGSet("set").scan()), WrongType);
  const numbers = object.getORSet("set", elements.number).scan();
  assert.deepEqual(await numbers.next(), { done: false, value: 5 });
  await assert.rejects(numbers.next(), WrongType);
  await object.batch((batch) => void assert.rejects(batch.getORSet("set").scan().next(), /a batch cannot scan/));
});

test("a watch tells the value, then each change, and ends when it is closed", async () => {
  const counter = miso.statefulObject("watched alone").getPNCounter("sum");
  const watch = counter.watch();
  assert.deepEqual(await watch.next(), { done: false, value: 0 });
  await counter.add(5n);
  assert.deepEqual(await watch.next(), { done: false, value: 5 });
  const next = watch.next();
  watch.close();
  assert.deepEqual(await next, { done: true, value: undefined });
});

test("of a watched large set is told what changed, to each watch in its way", async () => {
  const object = miso.statefulObject("followed");
  const set = object.getORSet<Value>("set");
  const before: Value[] = [5, ...Array.from({ length: 5_500 }, (_, i) => `${i}`), { a: [1, 2], b: null }].sort(compare);
  await Promise.all(before.map((element) => set.add(element)));
  const whole = set.watch();
  const changes = set.watchChanges();
  const everything = object.watch();
  const next = async (): Promise<unknown[]> => {
    const [all, change, crdt] = await Promise.all([whole.next(), changes.next(), everything.next()]);
    assert.deepEqual(all.value!.sort(compare), (crdt.value!.value as Value[]).sort(compare));
    return [all.value!.length, change.value];
  };
  const [length, first] = (await next()) as [number, SetChange<Value>];
  assert.equal(length, before.length);
  assert.deepEqual([first.added.sort(compare), first.removed], [before, []]);
  await set.remove({ b: null, a: [1, 2] });
  assert.deepEqual(await next(), [length - 1, { added: [], removed: [{ a: [1, 2], b: null }] }]);
  await set.add(5); // is there
  await set.add("new");
  assert.deepEqual(await next(), [length, { added: ["new"], removed: [] }]);
  await object.deleteCrdt("set");
  const [none, last] = (await next()) as [number, SetChange<Value>];
  assert.deepEqual([none, last.added, last.removed.length], [0, [], length]);
  await set.add("again");
  assert.deepEqual(await next(), [1, { added: ["again"], removed: [] }]);
  [whole, changes, everything].forEach((watch) => watch.close());
});

test("of a watched map with many keys is told what changed, to each watch in its way", async () => {
  const object = miso.statefulObject("followed");
  const map = object.getORMap("many keys");
  const keys = Array.from({ length: 5_500 }, (_, i) => `${i}`).sort();
  await Promise.all(keys.map((key) => map.getPNCounter(key).add(1)));
  const watches = [map.watch(), map.watchChanges(), map.getPNCounter("7").watch(), object.watch("many")] as const;
  const [whole, changes, counter, everything] = watches;
  assert.deepEqual((await whole.next()).value?.map(({ key }) => key), keys);
  const first = (await changes.next()).value;
  assert.deepEqual([first?.changed.map(({ key }) => key), first?.removed], [keys, []]);
  assert.equal((await counter.next()).value, 1);
  assert.equal(((await everything.next()).value?.value as unknown[]).length, keys.length);

  await map.getPNCounter("7").add(1);
  const now = { key: "7", type: "PNCounter", value: 2 };
  assert.deepEqual((await changes.next()).value, { changed: [now], removed: [] });
  assert.deepEqual((await whole.next()).value?.find(({ key }) => key === "7"), now);
  assert.equal((await counter.next()).value, 2);
  await map.remove("70");
  assert.deepEqual((await changes.next()).value, { changed: [], removed: ["70"] });
  assert.equal((await whole.next()).value?.length, keys.length - 1);
  watches.forEach((watch) => watch.close());
});

test("a set in a map tells its changes as well, and starts with an empty change if it is absent", async () => {
  const set = miso.statefulObject("followed").getORMap("map").getORSet("inside");
  const watch = set.watchChanges();
  assert.deepEqual((await watch.next()).value, { added: [], removed: [] });
  await set.add("a");
  assert.deepEqual((await watch.next()).value, { added: ["a"], removed: [] });
  watch.close();
});

test("a function proves which it is by a token", LONG, async (t) => {
  const directory = await mkdtemp(join(tmpdir(), "miso-tokens-"));
  t.after(() => rm(directory, { recursive: true }));
  const ca = (...args: string[]): string =>
    execFileSync(process.env.MISO_COMMAND ?? "miso", ["ca", ...args], { encoding: "utf8" });
  const files = join(directory, "ca");
  ca("new", files);
  ca("node", files, "one");
  const [orders, reports] = [join(directory, "orders.token"), join(directory, "reports.token")];
  ca("function", files, "orders", "--output", orders);
  ca("function", files, "reports", "--read", "orders", "--output", reports);
  const secure = await startNode(t, {
    environment: { MISO_SECURITY_DIR: join(files, "one"), MISO_PEER_HOST: "127.0.0.1", MISO_PEER_PORT: "0" },
  });
  await assert.rejects(secure.connect("orders"), NotAllowed);
  const own = await secure.connect("orders", { tokenFile: orders });
  await own.statefulObject().getPNCounter("sum").add(5);
  const other = await secure.connect("orders", { tokenFile: reports });
  const counter = other.statefulObject().getPNCounter("sum");
  assert.equal(await counter.getValue(), 5);
  await assert.rejects(counter.add(1), NotAllowed);
  await assert.rejects(secure.connect("books", { tokenFile: reports }), /does not grant reading objects of 'books'/);
  await chmod(orders, 0o644);
  await assert.rejects(secure.connect("orders", { tokenFile: orders }), /chmod 600/);
});
