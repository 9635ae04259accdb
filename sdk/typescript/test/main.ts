// Runs all test files in one process, so that they share one daemon. To run one file: node --test build/test/NAME.test.js
import { readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { after, describe } from "node:test";
import { stopSharedNode } from "./daemon";

const load = createRequire(__filename);

after(stopSharedNode);

for (const file of readdirSync(__dirname).filter((name) => name.endsWith(".test.js"))) {
  void describe(file, () => void load(`./${file}`));
}
