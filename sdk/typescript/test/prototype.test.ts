// A function as they were written for the published prototype: only what it imports is ours.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { StatefulObjectProxy, getConfig } from "@miso/sdk";
import { setEnvironment, sharedNode } from "./daemon";

interface Event {
  operation: "reduce" | "result";
  crdtName: string;
  values?: number[];
}

async function handler({ operation, crdtName, values = [] }: Event, statefulObject: StatefulObjectProxy): Promise<object> {
  const counter = statefulObject.getPNCounter(crdtName);
  if (operation === "result") {
    return { totalSum: await counter.getValue() };
  }
  const sum = values.reduce((a, b) => a + b, 0);
  await counter.add(sum);
  return { partialSum: sum };
}

let restoreEnvironment: () => void;

before(async () => {
  const node = await sharedNode();
  restoreEnvironment = setEnvironment({ ...node.environment, MISO_FUNCTION_NAME: "allreduce", MISO_NODE_NAME: "here" });
});

after(() => restoreEnvironment());

test("its counter sums what instances add, and its names and results are those of the prototype", async () => {
  const object = new StatefulObjectProxy();
  assert.deepEqual(await object.registerServerlessFunction(), { acknowledged: true });
  assert.deepEqual(await handler({ operation: "reduce", crdtName: "sum", values: [1, 2, 3] }, object), { partialSum: 6 });
  const another = new StatefulObjectProxy({ config: getConfig() });
  assert.deepEqual(await handler({ operation: "reduce", crdtName: "sum", values: [4] }, another), { partialSum: 4 });
  assert.deepEqual(await handler({ operation: "result", crdtName: "sum" }, object), { totalSum: 10 });
  assert.equal(await object.getPNCounter("sum").subtract(3), 7);
  assert.equal(object.getPNCounter("sum"), object.getPNCounter("sum"));
  assert.deepEqual(await object.deleteCrdt("sum"), { response: true });
  assert.deepEqual(await object.unregisterServerlessFunction(), { acknowledged: true });
});

test("changes of sets, registers and flags answer with what is there afterwards", async () => {
  const object = new StatefulObjectProxy({ id: "other" });
  const tags = object.getORSet<string>("tags");
  assert.deepEqual(await tags.add("a"), ["a"]);
  assert.deepEqual(await tags.add("b"), ["a", "b"]);
  assert.deepEqual(await tags.remove("a"), ["b"]);
  assert.deepEqual([await tags.has("b"), await tags.size], [true, 1]);
  for await (const tag of tags) {
    assert.equal(tag, "b");
  }
  assert.deepEqual(await object.getGSet<object>("lines").add({ id: 1 }), [{ id: 1 }]);
  assert.deepEqual(await object.getMVRegister<number>("size").assign(5), [5]);
  assert.equal(await object.getEWFlag("open").assign(true), true);
  assert.equal(await object.getGCounter("views").add(2), 2);
  assert.equal(object.getGCounter("views").config.crdtName, "views");
});
