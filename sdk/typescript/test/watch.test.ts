// What is told of large sets and maps, of which the node says what changed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ObjectCrdts } from "../src/crdts";
import { type Value, fromWire, toWire } from "../src/element";
import type { Change, Difference, Entry, Field, Result } from "../src/generated/miso/session/v1/session";
import { countOf } from "../src/reading";
import { Endings } from "../src/session/endings";
import { Watches } from "../src/session/watching";
import { type SetChange, ToldSet } from "../src/sets";
import { TYPES, type TypeName } from "../src/types";
import { ContentLens, type Lens, Watch } from "../src/watch";
import { LIMITS } from "./model";
import { randomFrom } from "./random";
import { NO_LOOKUPS } from "./no-lookups";

interface Told extends SetChange<Value> {
  readonly all: Value[];
}

/** A watch of one set, and the node that tells it. */
class Watched {
  private readonly watches = new Watches(new Endings("node:1"));
  readonly watch: Watch<Told>;

  constructor() {
    const lens = new ContentLens([], new ToldSet(), ({ added, removed }, { all }): Told => ({
      added: added.map(fromWire),
      removed: removed.map(fromWire),
      all: all.map(fromWire),
    }));
    this.watch = new Watch(lens, new Endings("node:1"), () => this.watches.remove(1n));
    this.watches.add({ watch: 1n, objectId: "o", what: undefined }, this.watch.watcher);
    this.watches.nextFrame(LIMITS);
  }

  lost(): void {
    this.watches.lost();
    this.watches.nextFrame(LIMITS);
  }

  differs({ beginning = false, added = [], removed = [], unfinished = false }: Partial<Record<"beginning" | "unfinished", boolean> & Told>): void {
    const ofMap = { changedFields: [], removedFields: [], fieldUnfinished: false };
    this.tell({ unfinished, difference: { beginning, added: added.map(toWire), removed: removed.map(toWire), ...ofMap } });
  }

  value(...elements: Value[]): void {
    this.tell({ value: { kind: { $case: "values", value: { elements: elements.map(toWire) } } } });
  }

  private tell(part: { value?: Result; unfinished?: boolean; difference?: Difference }): void {
    const change: Change = { name: "s", type: TYPES.ORSet, value: undefined, known: [], unfinished: false, difference: undefined, ...part };
    this.watches.changes({ watch: 1n, changes: [change], complete: false, refusal: undefined });
  }

  async next(): Promise<Told> {
    return (await this.watch.next()).value ?? assert.fail("the watch ended");
  }
}

test("a set is told once its elements are those of one moment, and a slow reader what became of each", async () => {
  const set = new Watched();
  const first = set.next();
  set.differs({ beginning: true, added: ["a", 5], unfinished: true });
  set.differs({ added: ["b"], removed: ["a"] });
  assert.deepEqual(await first, { added: [5, "b"], removed: [], all: [5, "b"] });
  set.differs({ added: ["c"], removed: [5] });
  set.differs({ added: [5, [1]], removed: ["c", "b", "never"] });
  set.differs({ removed: [[1]] });
  assert.deepEqual(await set.next(), { added: [], removed: ["b"], all: [5] });
});

test("what was not finished when the stream broke is void, and the next one begins anew", async () => {
  const set = new Watched();
  set.differs({ beginning: true, added: ["a", "b"] });
  await set.next();
  set.differs({ added: ["lost"], unfinished: true });
  set.lost();
  set.differs({ beginning: true, added: ["a"], unfinished: true });
  set.differs({ added: ["c"] });
  assert.deepEqual(await set.next(), { added: ["c"], removed: ["b"], all: ["a", "c"] });
});

test("a beginning and a value replace what waits from before", async () => {
  const set = new Watched();
  set.differs({ beginning: true, added: ["a"] });
  set.differs({ beginning: true, added: ["b"] });
  assert.deepEqual(await set.next(), { added: ["b"], removed: [], all: ["b"] });
  set.differs({ added: ["c"] });
  set.differs({ added: ["d"], unfinished: true });
  set.value("b", "e");
  set.differs({ beginning: true, added: ["b", "e"] });
  set.differs({ added: ["f"] });
  assert.deepEqual(await set.next(), { added: ["e"], removed: [], all: ["b", "e"] });
  assert.deepEqual(await set.next(), { added: ["f"], removed: [], all: ["b", "e", "f"] });
});

/** A node that tells of a map of counters and sets, and who watches it in each way. */
class WatchedMap {
  private readonly watches = new Watches(new Endings("node:1"));
  private readonly direct = {
    endings: new Endings("node:1"),
    ...NO_LOOKUPS,
    perform: () => assert.fail("an operation"),
    reject: () => assert.fail("an invalid operation"),
    watch: <T>(request: object, lens: Lens<T>): Watch<T> => {
      const number = ++this.begun;
      const watch = new Watch(lens, this.direct.endings, () => this.watches.remove(number));
      this.watches.add({ watch: number, objectId: "o", what: undefined, ...request }, watch.watcher);
      this.watches.nextFrame(LIMITS);
      return watch;
    },
  };
  private begun = 0n;
  readonly object = new ObjectCrdts(this.direct, "o");

  differs(difference: Partial<Difference>, unfinished = false): void {
    const nothing = { beginning: false, added: [], removed: [], changedFields: [], removedFields: [], fieldUnfinished: false };
    const change: Change = { name: "m", type: TYPES.ORMap, value: undefined, known: [], unfinished, difference: { ...nothing, ...difference } };
    for (let watch = 1n; watch <= this.begun; watch++) {
      this.watches.changes({ watch, changes: [change], complete: false, refusal: undefined });
    }
  }
}

function field(key: Value, type: TypeName = "PNCounter"): Field {
  return { key: toWire(key), type: TYPES[type] };
}

function counted(key: Value, count: number): Entry {
  return { field: field(key), value: { kind: { $case: "count", value: BigInt(count) } } };
}

function listed(key: Value, ...elements: Value[]): Entry {
  return { field: field(key, "ORSet"), value: { kind: { $case: "values", value: { elements: elements.map(toWire) } } } };
}

test("who watches a map knows it after all differences, whatever they say again", async () => {
  const node = new WatchedMap();
  const map = node.object.getORMap<number>("m");
  const [whole, changes] = [map.watch(), map.watchChanges()];
  const held = new Map<number, number>();
  const known = new Map<number, unknown>();
  const next = randomFrom(7);
  const random = (below: number): number => Math.floor(next() * below);
  for (let step = 0; step < 300; step++) {
    const changed = Array.from({ length: random(5) }, () => counted(random(40), random(3)));
    const removed = Array.from({ length: random(3) }, () => field(random(40)));
    const beginning = step === 0 || random(10) === 0;
    if (beginning) {
      held.clear();
    }
    removed.forEach(({ key }) => held.delete(fromWire(key!) as number));
    changed.forEach(({ field, value }) => held.set(fromWire(field!.key!) as number, Number(countOf(value!))));
    node.differs({ beginning, changedFields: changed, removedFields: removed }, random(3) === 0);
    if (random(3) === 0) {
      node.differs({ changedFields: [counted(-1, step + 1)] });
      held.set(-1, step + 1);
      const { value: change } = await changes.next();
      change!.removed.forEach((key) => known.delete(key));
      change!.changed.forEach(({ key, value }) => known.set(key, value));
      const all = [...held].sort(([one], [other]) => one - other);
      assert.deepEqual([...known].sort(([one], [other]) => one - other), all);
      assert.deepEqual((await whole.next()).value!.map(({ key, value }) => [key, value]), all);
    }
  }
});

test("a field that fits no part is told whole, and a changed key with all that is under it", async () => {
  const node = new WatchedMap();
  const watch = node.object.getORMap("m").watchChanges();
  node.differs({ beginning: true, changedFields: [counted("a", 1), listed("b", "x")], fieldUnfinished: true }, true);
  node.differs({ changedFields: [listed("b", "y")], fieldUnfinished: true }, true);
  node.differs({ changedFields: [listed("b", "z")] });
  const b = { key: "b", type: "ORSet", value: ["x", "y", "z"] };
  assert.deepEqual((await watch.next()).value, { changed: [{ key: "a", type: "PNCounter", value: 1 }, b], removed: [] });
  node.differs({ changedFields: [counted("b", 5)], removedFields: [field("a"), field("never")] });
  assert.deepEqual((await watch.next()).value, { changed: [{ key: "b", type: "PNCounter", value: 5 }, b], removed: ["a"] });
});

test("who watches one field of a large map is told of no other", async () => {
  const node = new WatchedMap();
  const key = { b: 1, a: [2] };
  const counter = node.object.getORMap<Value>("m").getPNCounter(key).watch();
  const set = node.object.getORMap("m").getORSet("s").watchChanges();
  node.differs({ beginning: true, changedFields: [counted({ a: [2], b: 1 }, 1), listed("s", "x")] });
  assert.equal((await counter.next()).value, 1);
  assert.deepEqual((await set.next()).value, { added: ["x"], removed: [] });
  node.differs({ changedFields: [counted("other", 1)] });
  node.differs({ changedFields: [counted({ a: [2], b: 1 }, 2), listed("s", "y")] });
  assert.equal((await counter.next()).value, 2);
  assert.deepEqual((await set.next()).value, { added: ["y"], removed: ["x"] });
  node.differs({ beginning: true });
  assert.equal((await counter.next()).value, 0);
  assert.deepEqual((await set.next()).value, { added: [], removed: ["y"] });
});
