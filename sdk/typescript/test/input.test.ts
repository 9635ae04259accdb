// What is refused at the call, with the name of what is wrong.
import assert from "node:assert/strict";
import { test } from "node:test";
import { runInNewContext } from "node:vm";
import { fromWire, toWire } from "../src/element";
import { elements } from "../src/elements";
import { InvalidRequest, WrongType } from "../src/errors";
import { Value as WireValue } from "../src/generated/miso/session/v1/session";
import { type MisoOptions, settingsFrom } from "../src/settings";
import { randomFrom } from "./random";

const FUNCTION = { MISO_FUNCTION_NAME: "f" };

for (const [environment, address] of [
  [{}, "127.0.0.1:5001"],
  [{ MISO_HOST_IP: " ", MISO_HOST_PORT: "" }, "127.0.0.1:5001"],
  [{ MISO_HOST_IP: "stack_miso", MISO_HOST_PORT: " 7 " }, "stack_miso:7"],
  [{ MISO_HOST_IP: "[::1]" }, "[::1]:5001"],
  [{ MISO_HOST_IP: "::1" }, "[::1]:5001"],
  [{ MISO_HOST_IP: "fe80::1%eth0" }, "[fe80::1%eth0]:5001"],
] as const) {
  test(`${JSON.stringify(environment)} leads to ${address}`, () => {
    assert.equal(settingsFrom({ environment: { ...FUNCTION, ...environment } }).address, address);
  });
}

for (const [options, field] of [
  [{ environment: {} }, "MISO_FUNCTION_NAME"],
  [{ environment: { ...FUNCTION, MISO_HOST_PORT: "65536" } }, "MISO_HOST_PORT"],
  [{ environment: { ...FUNCTION, MISO_HOST_IP: "10.0.0.1:5001" } }, "MISO_HOST_IP"],
  [{ environment: { ...FUNCTION, MISO_RESTORE_MODE: "far" } }, "MISO_RESTORE_MODE"],
  [{ function: "f", restoreMode: "far" }, "restoreMode"],
  [{ function: {} }, "function"],
  [{ function: null, environment: {} }, "MISO_FUNCTION_NAME"],
  [{ function: "f", maxInFlight: 0 }, "maxInFlight"],
  [{ function: "f", unanswered: 0 }, "unanswered"],
  [{ function: "f", maxQueued: 1, waiting: 2 }, "maxQueued"],
  [{ port: 0, function: "f" }, "port"],
  [{ function: "" }, "function"],
  [{ function: "f", nodeName: "\ud800" }, "nodeName"],
  [{ function: "f", callTimeoutMs: 0 }, "callTimeoutMs"],
  [{ function: "f", whileAway: { waitMs: -1 } }, "waitMs"],
] as [MisoOptions, string][]) {
  test(`${JSON.stringify(options)} is refused for '${field}'`, () => {
    assert.throws(() => settingsFrom(options), (error) => error instanceof InvalidRequest && error.field === field);
  });
}

test("maxInFlight and maxQueued have the aliases unanswered and waiting", () => {
  for (const options of [{ maxInFlight: 3, maxQueued: 4 }, { unanswered: 3, waiting: 4 }, { maxInFlight: 3, unanswered: 3, waiting: 4 }]) {
    const { unanswered, waiting } = settingsFrom({ environment: FUNCTION, ...options });
    assert.deepEqual([unanswered, waiting], [3, 4]);
  }
});

class Secret {
  readonly #cents = 5;

  get cents(): number {
    return this.#cents;
  }
}

const endless: unknown[] = [];
endless.push(endless);

for (const [what, value] of [
  ["null", null],
  ["undefined", undefined],
  ["undefined in an array", [undefined]],
  ["a function", () => {}],
  ["a symbol", Symbol()],
  ["a Map", new Map()],
  ["a Set", new Set([1])],
  ["a Map of another realm with a property", runInNewContext("Object.assign(new Map([[1, 2]]), { a: 1 })") as unknown],
  ["a WeakMap", new WeakMap()],
  ["a WeakRef", new WeakRef({})],
  ["a Promise", Promise.resolve("paid")],
  ["an Error", new Error("no stock")],
  ["an Error with a code", Object.assign(new Error("no stock"), { code: 5 })],
  ["a RegExp", /a+/],
  ["URLSearchParams", new URLSearchParams("a=1")],
  ["Headers", new Headers({ a: "1" })],
  ["a Response", new Response("body")],
  ["a Blob", new Blob(["body"])],
  ["an iterator", new Map([[1, 2]]).keys()],
  ["a boxed number", Object(5) as unknown],
  ["a boxed string", Object("ab") as unknown],
  ["a Float64Array", new Float64Array(1)],
  ["a SharedArrayBuffer", new SharedArrayBuffer(1)],
  ["an invalid Date", [new Date(NaN)]],
  ["an object whose JSON is null", { toJSON: () => null }],
  ["an object with only private fields", new Secret()],
  ["an object with only inherited properties", Object.create({ a: 1 }) as unknown],
  ["an object with only symbol keys", { [Symbol()]: 1 }],
  ["an array with only named properties", Object.assign([], { a: 1 })],
  ["a whole number beyond 64 bits", 2n ** 63n],
  ["half of a character", "\ud800"],
  ["what contains itself", endless],
] as const) {
  test(`${what} is no element`, () => {
    assert.throws(() => toWire(value), (error) => error instanceof InvalidRequest && error.field === "value");
  });
}

test("elements come back as they were, and as a bigint only where a number would lose digits", () => {
  const kept = ["", 0, -1.5, NaN, 1e300, 2 ** 60, 2n ** 60n + 1n, true, new Uint8Array([1]), [1, [null]], { a: { b: "" } }];
  kept.forEach((value) => assert.deepEqual(fromWire(toWire(value)), value));
  assert.equal(fromWire(toWire(5n)), 5);
  assert.equal(fromWire(toWire(new Date(0))), "1970-01-01T00:00:00.000000000Z");
  assert.deepEqual(fromWire(toWire({ a: 1, b: undefined })), { a: 1 });
});

test("the error says where the value is, and what to do", () => {
  assert.throws(() => toWire({ ok: [1], lines: [1, { total: Promise.resolve(5) }] }), {
    message: "value: cannot store an instance of Promise at value.lines[1].total. Await it first",
  });
});

test("class instances with public fields or toJSON, and empty dictionaries, are stored", () => {
  class Order {
    id = 7;
  }
  class Money extends Secret {
    toJSON(): number {
      return this.cents;
    }
  }
  assert.deepEqual(fromWire(toWire([new Order(), new Money(), new URL("a:b")])), [{ id: 7 }, 5, "a:b"]);
  for (const empty of [{}, Object.create(null), Object.create(Object.create(null) as object), runInNewContext("({})")] as unknown[]) {
    assert.deepEqual(fromWire(toWire(empty)), {});
  }
});

test("random values survive encoding and decoding", () => {
  const leaves = ["", "\ufeffa", "\0", "\u{1f600}", 0, -1, 0.1, NaN, -Infinity, 2 ** 63, -(2 ** 63), 2n ** 63n - 1n, false, null, new Uint8Array([0])];
  const names = ["", "a", "0", "__proto__", "constructor", "toJSON", "then", "\ufeff"];
  for (let seed = 1; seed <= 300; seed++) {
    const random = randomFrom(seed);
    const pick = <T>(items: T[]): T => items[Math.floor(random() * items.length)]!;
    const valueOf = (depth: number): unknown => {
      const items = (): unknown[] => Array.from({ length: pick([0, 1, 2, 3]) }, () => valueOf(depth - 1));
      const object = (): unknown => Object.fromEntries(items().map((item) => [pick(names), item]));
      return depth === 0 ? pick(leaves) : pick([() => pick(leaves), items, object])();
    };
    const value = [valueOf(4)];
    assert.deepEqual(fromWire(WireValue.decode(WireValue.encode(toWire(value)).finish())), value, `seed ${seed}`);
  }
});

test("element types refuse what is of another type, when written and when read", () => {
  assert.throws(() => elements.number.encode("5" as unknown as number), InvalidRequest);
  assert.throws(() => elements.object.encode(new Date() as never), InvalidRequest); // would be stored as a string
  assert.throws(() => elements.string.decode(5), WrongType);
  assert.throws(() => elements.number.decode(2n ** 60n + 1n), WrongType);
  assert.equal(elements.bigint.decode(5), 5n);
});
