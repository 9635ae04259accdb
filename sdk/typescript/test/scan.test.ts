// Scans of a node of an earlier release, which answers with everything.
import assert from "node:assert/strict";
import { test } from "node:test";
import { GSet } from "../src/collections";
import { ORMap } from "../src/crdts";
import { type ElementType, type Value, toWire, untyped } from "../src/element";
import type { Result } from "../src/generated/miso/session/v1/session";
import { compare } from "../src/order";
import { Place } from "../src/place";
import type { ScanRange } from "../src/scan";
import { Endings } from "../src/session/endings";
import { TYPES } from "../src/types";
import type { Way } from "../src/way";
import { all } from "./all";
import { NO_LOOKUPS } from "./no-lookups";

const ANY = untyped as ElementType<Value>;

/** In their order. */
const VALUES: Value[] = [
  false, true, -Infinity, -1, 0.5, 2 ** 60, 2n ** 60n + 1n, Infinity, NaN, "", "a", "ab", "\u{1f600}", "\uffff", new Uint8Array([1]), new Uint8Array([1, 0]),
  new Uint8Array([255]), [], [null], [1], [1, 2], [2], {}, { a: 1 }, { a: 1, b: 0 }, { a: 2 }, { b: 0 },
];

function placeOf(type: keyof typeof TYPES, answer: Result): Place {
  const way: Way = {
    endings: new Endings("node:1"),
    ...NO_LOOKUPS,
    perform: (_crdt, _doing, read) => Promise.resolve(read(answer)),
    reject: (error) => Promise.reject(error),
    watch: () => assert.fail("watched"),
  };
  return Place.of(way, "o", "n", TYPES[type]);
}

test("elements have one order", () => {
  VALUES.forEach((one, i) => VALUES.forEach((other, j) => assert.equal(Math.sign(compare(one, other)), Math.sign(i - j), `${i} ${j}`)));
});

for (const [range, expected] of [
  [{}, VALUES],
  [{ from: "a", until: "b" }, ["a", "ab"]],
  [{ startingWith: "a", from: "aa" }, ["ab"]],
  [{ until: 0 }, [false, true, -Infinity, -1]],
] as [ScanRange<Value>, Value[]][]) {
  test(`of all there is, ${JSON.stringify(range)} takes its part`, async () => {
    const everything = { kind: { $case: "values", value: { elements: VALUES.map(toWire) } } } as const;
    assert.deepEqual(await all(new GSet(placeOf("GSet", everything), ANY).scan(range)), expected);
  });
}

test("of a map with all its values, each key comes once", async () => {
  const entry = (key: string, type: keyof typeof TYPES): { field: { key: ReturnType<typeof toWire>; type: number }; value: Result } => ({
    field: { key: toWire(key), type: TYPES[type] },
    value: { kind: { $case: "count", value: 1n } },
  });
  const entries = [entry("a", "GCounter"), entry("b", "GCounter"), entry("b", "PNCounter")];
  const map = new ORMap(placeOf("ORMap", { kind: { $case: "map", value: { entries } } }), ANY);
  assert.deepEqual(await all(map.scanKeys({ from: "b" })), ["b"]);
});
