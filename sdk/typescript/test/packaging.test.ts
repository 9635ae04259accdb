// The built package under bundlers and test runners. check-package repeats this with the installed package and real Jest.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { runInNewContext } from "node:vm";
import type * as Sdk from "@miso/sdk";
import { build } from "esbuild";
import { sharedNode } from "./daemon";

const root = join(__dirname, "../..");

for (const [format, file] of [
  ["esm", "bundle.mjs"],
  ["cjs", "bundle.cjs"],
] as const) {
  test(`a minified ${format} bundle runs without node_modules, and has one copy of the classes`, async (t) => {
    const directory = mkdtempSync(join(tmpdir(), "miso-bundle-"));
    t.after(() => rmSync(directory, { recursive: true }));
    const contents = `
      import { Miso, InvalidRequest } from "@miso/sdk";
      import { startNode } from "@miso/sdk/testing";
      Miso.connect().then(async (miso) => {
        const sum = await miso.statefulObject().getPNCounter("sum").add(7);
        console.log(sum, InvalidRequest === require("@miso/sdk").InvalidRequest, typeof startNode);
      });`;
    const outfile = join(directory, file);
    await build({ stdin: { contents, resolveDir: root }, bundle: true, minify: true, platform: "node", format, outfile });
    const env = { ...process.env, ...(await sharedNode()).environment, MISO_FUNCTION_NAME: file };
    const { stdout } = await promisify(execFile)(process.execPath, [outfile], { env, timeout: 30_000 });
    assert.equal(stdout, "7 true function\n");
  });
}

test("calls work in another realm that has no global timers and no process.nextTick, as with Jest's fake timers", async () => {
  const module = { exports: {} as typeof Sdk };
  const fakeProcess = Object.create(process, { nextTick: { value: () => assert.fail("process.nextTick was used") } }) as unknown;
  const globals = { module, require: createRequire(__filename), process: fakeProcess, Buffer, TextEncoder, TextDecoder };
  runInNewContext(readFileSync(join(root, "dist/index.js"), "utf8"), globals);
  const { host, port } = await sharedNode();
  const miso = await module.exports.Miso.connect({ host, port, function: "realm", connectTimeoutMs: 30_000 });
  const register = miso.statefulObject().getLWWRegister<unknown>("value");
  await register.assign({ bytes: Buffer.from([1, 2]), empty: {} });
  assert.deepEqual(structuredClone(await register.getValue()), { bytes: new Uint8Array([1, 2]), empty: {} });
  await assert.rejects(register.assign(new Map([[1, 2]])), { name: "InvalidRequest" });
  await miso.close();
});

test("the manifest in the repository's root, which npm installs from Git, describes this package", () => {
  const read = (directory: string): Record<string, unknown> =>
    JSON.parse(readFileSync(join(directory, "package.json"), "utf8")) as Record<string, unknown>;
  const [own, outer] = [read(root), read(join(root, "../.."))];
  for (const key of ["name", "version", "description", "license", "main", "types", "exports", "sideEffects", "engines", "dependencies"]) {
    assert.equal(JSON.stringify(outer[key]), JSON.stringify(own[key]).replaceAll("./dist/", "./sdk/typescript/dist/"), key);
  }
});

test("lock files record no download addresses", () => {
  for (const file of ["package-lock.json", "../examples/typescript/package-lock.json"]) {
    assert.doesNotMatch(readFileSync(join(root, file), "utf8"), /"resolved"/, file);
  }
});
