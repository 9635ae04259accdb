// The conformance scenarios cover the node's rules. These tests cover the parts of the API that the driver does not use.
import assert from "node:assert/strict";
import { test } from "node:test";
import { z } from "zod";
import type { StatefulObject } from "@miso/sdk";
import { sharedNode } from "./daemon";

async function objectOf(id: string): Promise<StatefulObject> {
  return (await (await sharedNode()).connect("conditions")).statefulObject(id);
}

test("concurrent read-modify-writes lose nothing", async () => {
  const object = await objectOf("race");
  const text = object.getLWWRegister("text");
  const append = async (): Promise<void> => {
    const { value = "", version } = await text.getVersioned();
    const isApplied = await object.tryBatch((batch) => void batch.requireUnchanged(text, version).getLWWRegister("text").assign(`${value}x`));
    return isApplied ? undefined : append();
  };
  await Promise.all(Array.from({ length: 10 }, append));
  assert.equal(await text.getValue(), "x".repeat(10));
});

test("an expected value is encoded by the element type, also in a view with a TTL", async () => {
  const object = await objectOf("typed");
  const due = { at: new Date(7) };
  const schema = z.object({ at: z.date() });
  const [register, set] = [object.getLWWRegister("r", schema), object.getORMap("m").getORSet("s", schema)];
  await Promise.all([register.assign(due), set.add(due)]);
  assert.ok(await object.withTtl(60_000).tryBatch((batch) => batch.requireEqual(register, due).requireEqual(set, [due])));
  assert.deepEqual((await object.withTtl(60_000).getLWWRegister("r", schema).getVersioned()).value, due);
  assert.equal(await register.ttl(), undefined);
});

test("an invalid condition fails its whole batch", async () => {
  const [object, other] = [await objectOf("invalid"), await objectOf("other")];
  const sum = object.getPNCounter("sum");
  await assert.rejects(object.tryBatch((batch) => batch.requireAbsent(other.getPNCounter("sum"))), { name: "InvalidRequest", field: "crdt" });
  await assert.rejects(object.tryBatch((batch) => void batch.requireUnchanged(sum, "").getPNCounter("sum").add(1)), { name: "InvalidRequest" });
  await assert.rejects(object.tryBatch((batch) => void batch.once("id", 0).getPNCounter("sum").add(1)), { name: "InvalidRequest" });
  assert.deepEqual(await object.list(), []);
});
