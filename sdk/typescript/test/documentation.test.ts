// Runs the TypeScript examples of docs/sdk.md. A comment after console.log gives the expected output; | separates that of a loop.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, after, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import { format, promisify } from "node:util";
import type { Miso, StatefulObject } from "@miso/sdk";
import type { TestNode } from "@miso/sdk/testing";
import { setEnvironment, sharedNode } from "./daemon";

const root = join(__dirname, "../..");
const work = join(root, "build/examples");

interface Example {
  /** The first line, and where it is. */
  readonly title: string;
  readonly code: string;
  /** Whether it is a module of its own, and not the inside of a function. */
  readonly isModule: boolean;
  readonly file: string;
}

interface Log {
  log(...values: unknown[]): void;
}

interface Module {
  readonly example?: (miso: Miso, object: StatefulObject, console: Log) => Promise<void>;
}

const page = readFileSync(join(root, "../../docs/sdk.md"), "utf8");
const examples = [...page.matchAll(/^```ts\n(.*?)^```$/gms)].map(({ 1: code = "", index }): Example => {
  const line = page.slice(0, index).split("\n").length + 1;
  const title = `line ${line}: ${code.split("\n")[0]}`;
  return { title, code, isModule: /^(import|export) /m.test(code), file: join(work, `line${line}.mts`) };
});

const IMPORTS = `import { Miso, type StatefulObject } from "@miso/sdk";\n`;
const FUNCTION = "export async function example(miso: Miso, object: StatefulObject, console: { log(...values: unknown[]): void }): Promise<void> {\n";

/** Runs Node.js. The error contains the standard output, where tsc and node:test report failures. */
async function runNode(args: string[]): Promise<void> {
  const env = { ...process.env, NODE_TEST_CONTEXT: undefined };
  await promisify(execFile)(process.execPath, args, { cwd: root, env, timeout: 180_000 }).catch((error: unknown) =>
    assert.fail(`${String(error)}${(error as { stdout: string }).stdout}`),
  );
}

async function compile(): Promise<void> {
  rmSync(work, { recursive: true, force: true });
  mkdirSync(work, { recursive: true });
  for (const { code, isModule, file } of examples) {
    const imports = code.includes('from "@miso/sdk"') ? "" : IMPORTS;
    writeFileSync(file, isModule ? imports + code : `${imports}${FUNCTION}${code}}\n`);
  }
  const options = ["--ignoreConfig", "--strict", "--target", "es2025", "--lib", "es2025,esnext.disposable", "--module", "nodenext", "--skipLibCheck", "--types", "node"];
  const tsc = require.resolve("typescript/bin/tsc");
  await runNode([tsc, ...options, ...examples.map(({ file }) => file)]);
}

/** What the comments of an example say that it logs. */
function expected(code: string): string[] {
  return [...code.matchAll(/console\.log\(.*\/\/ (.*)$/gm)].flatMap(({ 1: said = "" }) => said.split(" | "));
}

let node: TestNode;
let restoreEnvironment: () => void;

async function run(context: TestContext, example: Example, logged: string[]): Promise<void> {
  const compiled = example.file.replace(/mts$/, "mjs");
  if (example.code.includes('"node:test"')) {
    // A test of its own process, which fails where the test does.
    await runNode([compiled]);
    return;
  }
  const log = (...values: unknown[]): void => void logged.push(format(...values));
  context.mock.method(console, "log", log);
  const module = (await import(pathToFileURL(compiled).href)) as Module;
  const miso = await node.connect("documentation");
  await module.example?.(miso, miso.statefulObject(example.title), { log });
  context.mock.restoreAll();
}

before(async () => {
  [node] = await Promise.all([sharedNode(), compile()]);
  restoreEnvironment = setEnvironment({ ...node.environment, MISO_FUNCTION_NAME: "documentation" });
});

after(() => restoreEnvironment());

test("the page names each data type", () => {
  const types = ["GCounter", "PNCounter", "BoundedCounter", "GSet", "ORSet", "RWSet", "ORMap", "EWFlag", "DWFlag", "SortedSet", "List", "Log", "HyperLogLog"];
  const registers = ["MVRegister", "LWWRegister", "MaxRegister", "MinRegister"];
  const missing = [...types, ...registers].filter((type) => !page.includes(`\`get${type}\``));
  assert.deepEqual(missing, []);
});

for (const example of examples) {
  test(example.title, async (context) => {
    const logged: string[] = [];
    await run(context, example, logged);
    assert.deepEqual(logged, expected(example.code));
  });
}
