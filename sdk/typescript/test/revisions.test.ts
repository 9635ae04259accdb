// A node of an earlier release would ignore some fields of later revisions, so it must not get them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import { fromWire } from "../src/element";
import { SyncScope } from "../src/generated/miso/node/v1/node";
import { ClientFrame, type Result } from "../src/generated/miso/session/v1/session";
import { scanObjects } from "../src/listing";
import { StatefulObject } from "../src/object";
import { SessionCore } from "../src/session/core";
import { Endings, ProtocolFault } from "../src/session/endings";
import type { Session } from "../src/session/session";
import { settingsFrom } from "../src/settings";
import { Direct } from "../src/way";

const LIMITS = { unanswered: 100, frameBytes: 1_000, references: 10, watches: 10, resumeMs: 300_000 };

class Client {
  private readonly endings = new Endings("node:1");
  readonly core = new SessionCore(settingsFrom({ function: "f", environment: {} }), this.endings, () => 0);
  readonly direct = new Direct({
    endings: this.endings,
    requireOpen: () => {},
    submit: (call) => this.core.submit(call, 0),
    ask: (question) => this.core.ask(question, 0),
    watch: (watch, watcher) => this.core.watch(watch, watcher),
    unwatch: (number) => this.core.unwatch(number),
  } satisfies Partial<Session> as Partial<Session> as Session, 1_000);
  readonly object = new StatefulObject(this.direct, 1_000, "f", "o");

  welcome(revision: number, sequence = true, resumed = false): void {
    this.core.hello(0);
    const value = { token: new Uint8Array([1]), resumed, node: undefined, limits: LIMITS, sequence, revision };
    this.core.received({ commit: 0n, frame: { $case: "welcome", value } }, 0);
  }

  sent(): (string | undefined)[] {
    const frame = this.core.nextFrame();
    return frame ? [ClientFrame.decode(frame).frame?.$case, ...this.sent()] : [];
  }

  newCalls(): Promise<unknown>[] {
    const { object } = this;
    return [
      object.getSortedSet("n").remove("a"),
      object.getHyperLogLog("n").add("a"),
      object.getList("n").expireAfter(1),
      object.getLog("n").watch().next(),
      object.getORSet("n").pop(),
      object.getORSet("n").scan({ reverse: true }).next(),
      object.getORMap("n").scanKeys({ limit: 1 }).next(),
      object.withTtl(1).getORMap("n").getGSet("k").addIfAbsent("a"),
      object.delivery({ timeoutMs: 1 }).getLWWRegister("n").assignIfAbsent("a"),
      object.getPNCounter("n").getAndRenew(1),
      object.getBoundedCounter("n").spread(),
      object.getBoundedCounter("n").transfer("a name", 1),
      object.batch((batch) => [batch.getGCounter("n").add(1), batch.getList("l").pushBack("a")]),
      object.delivery({ timeoutMs: 1 }).batch((batch) => [batch.getGCounter("n").add(1)]),
      object.scanNames().next(),
      scanObjects(this.direct, 1_000, "").next(),
    ];
  }
}

for (const sequence of [true, false]) {
  test(`an older node gets no new call, whether it was made before or after the welcome (${sequence ? "sequence" : "lanes"})`, async () => {
    const client = new Client();
    const queued = client.newCalls();
    client.welcome(0, sequence);
    const calls = [...queued, ...client.newCalls()];
    assert.deepEqual(client.sent(), []);
    await Promise.all(calls.map((call) => assert.rejects(call, { name: "InvalidRequest", message: /Upgrade the node/ })));
  });
}

test("a node of revision 2 gets no condition, no read of a version and no document", async () => {
  const client = new Client();
  const { object } = client;
  client.welcome(2);
  const calls = [
    object.getPNCounter("n").getVersioned(),
    object.getLock("job").tryAcquire(1),
    object.getDocument("d").getValue(),
    object.getDocument("d").watch().next(),
    object.batch((batch) => [batch.getList("l").pushBack("a"), batch.requireAbsent(batch.getGCounter("n"))]),
    object.delivery({ timeoutMs: 1 }).tryBatch((batch) => batch.once("id", 1)),
  ];
  assert.deepEqual(client.sent(), []);
  await Promise.all(calls.map((call) => assert.rejects(call, { name: "InvalidRequest", message: /Upgrade the node/ })));
});

test("an older node gets the calls that it knows", () => {
  const client = new Client();
  void client.object.getBoundedCounter("n").transfer("0".repeat(32), 1);
  client.welcome(0);
  assert.deepEqual(client.sent(), ["operations"]);
  void client.object.withTtl(1).batch((batch) => [batch.getGSet("n").add("a")]);
  assert.deepEqual(client.sent(), ["request"]);
});

test("a write in flight is not resent to a node that was downgraded, but an idle session continues", () => {
  const [idle, busy] = [new Client(), new Client()];
  idle.welcome(1);
  busy.welcome(1);
  void busy.object.getList("n").pushBack("a");
  assert.deepEqual(busy.sent(), ["operations"]);
  idle.core.lost("cut", 0);
  busy.core.lost("cut", 0);
  idle.welcome(0, true, true);
  assert.ok(idle.core.isUp);
  assert.throws(() => busy.welcome(0, true, true), ProtocolFault);
});

for (const [scope, encoded] of [["parent", SyncScope.SYNC_SCOPE_PARENT], ["all", SyncScope.SYNC_SCOPE_ALL]] as const) {
  const scopedCalls = ({ object }: Client): Promise<unknown>[] => [
    object.sync(1, { scope }),
    object.delivery({ scope, timeoutMs: 1 }).getGCounter("n").add(1),
    object.delivery({ scope, timeoutMs: 1 }).batch((batch) => [batch.getGCounter("n").add(1)]),
  ];

  test(`the scope "${scope}" is refused for a node of revision 1, and sent to a later one`, async () => {
    const [older, current] = [new Client(), new Client()];
    older.welcome(1);
    await Promise.all(scopedCalls(older).map((call) => assert.rejects(call, { name: "InvalidRequest", message: /Upgrade the node/ })));
    assert.deepEqual(older.sent(), []);

    current.welcome(2);
    void scopedCalls(current);
    const scopes = [1, 2, 3].map(() => {
      const { frame } = ClientFrame.decode(current.core.nextFrame() ?? new Uint8Array());
      const kind = frame?.$case === "request" ? frame.value.kind : frame;
      if (kind?.$case === "operations") {
        return kind.value.groups[0]?.operations[0]?.delivery?.scope;
      }
      return kind?.$case === "sync" ? kind.value.scope : kind?.$case === "batch" && kind.value.delivery?.scope;
    });
    assert.deepEqual(scopes, [encoded, encoded, encoded]);
  });
}

test("an unknown scope is refused", async () => {
  await assert.rejects(new Client().object.sync(1, { scope: "cloud" as "all" }), { name: "InvalidRequest", field: "scope" });
});

test("a combined report keeps every node, and every unreachable site", async () => {
  const client = new Client();
  client.welcome(2);
  const delivery = client.object.delivery({ scope: "all", timeoutMs: 1 });
  const acknowledged = Array.from({ length: 1_000 }, (_, i) => ({ nodeId: i.toString(16).padStart(32, "0"), name: "till", address: "" }));
  ["site a", "site b", "site a"].forEach((name, i) => {
    void delivery.batch((batch) => [batch.getGCounter("n").add(1)]);
    assert.deepEqual(client.sent(), ["request"]);
    const delivered = { crdt: 0, number: 0n, acknowledged, missing: [], unreachable: [{ nodeId: "", name, address: "" }], refusal: undefined };
    const kind = { $case: "batch" as const, value: { results: [{ kind: { $case: "count" as const, value: 1n } }], delivered } };
    client.core.received({ commit: 0n, frame: { $case: "response", value: { number: BigInt(i + 1), kind } } }, 0);
  });
  const report = await delivery.report();
  assert.equal(report.acknowledged.length, 1_000);
  assert.deepEqual(report.unreachable.map((site) => site.name), ["site a", "site b"]);
});

/** Returns the forms that an addition writes to a node that ignores variants, and has one element. */
async function formsAdded<E>(schema: z.ZodType<E>, value: E, stored: unknown): Promise<unknown[]> {
  const { direct, object } = new Client();
  const written: unknown[] = [];
  direct.send = (_crdt, operation, read) => {
    assert.ok(typeof operation === "object");
    let flag = false;
    if (operation.$case === "read" && operation.value.what?.$case === "contains") {
      flag = isDeepStrictEqual(fromWire(operation.value.what.value), stored);
    } else if (operation.$case === "addNewElement") {
      written.push(fromWire(operation.value));
    }
    return Promise.resolve(read({ kind: { $case: "flag", value: flag } } satisfies Result));
  };
  await object.getORSet("set", schema).addIfAbsent(value);
  return written;
}

test("a node that ignores variants is asked for the likely forms", async () => {
  const time = "1970-01-01T01:12:01.000Z";
  assert.deepEqual(await formsAdded(z.date(), new Date(time), time), [time]);
  const withNull = { id: 1, text: null };
  assert.deepEqual(await formsAdded(z.object({ id: z.number(), text: z.string().optional() }), { id: 1 }, withNull), [withNull]);
});
