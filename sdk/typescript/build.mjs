// Builds dist from src. Each entry point is a single file, because a function may run for one call only, and many files are
// slow to load. There are three variants:
//
//   NAME.js           CommonJS, for require()
//   NAME.mjs          for import in Node.js. It requires NAME.js, so that both share one copy of the classes. An import
//                     statement would make Node.js parse the whole file a second time to find its exports.
//   NAME.module.mjs   a real ES module, which bundlers select by the "module" condition. An ESM bundle has no require().
import { execFileSync } from "node:child_process";
import { copyFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { build } from "esbuild";

const require = createRequire(import.meta.url);
const tsc = require.resolve("typescript/bin/tsc");
const banner = { js: "// Contains @bufbuild/protobuf, Copyright Buf Technologies, Inc., under the Apache License 2.0." };

/** Makes an entry point import the SDK from a file instead of containing another copy. */
const sdkFrom = (path) => ({
  name: "sdk",
  setup: (bundler) => bundler.onResolve({ filter: /^\.\/index$/ }, () => ({ path, external: true })),
});

rmSync("dist", { recursive: true, force: true });
copyFileSync("../../LICENSE", "LICENSE");
execFileSync(process.execPath, [tsc, "--emitDeclarationOnly"], { stdio: "inherit" });
for (const [format, suffix] of [["cjs", "js"], ["esm", "module.mjs"]]) {
  const common = { bundle: true, platform: "node", target: "node26", format };
  await build({ ...common, entryPoints: ["src/index.ts"], outfile: `dist/index.${suffix}`, banner });
  await build({ ...common, entryPoints: ["src/testing.ts"], outfile: `dist/testing.${suffix}`, plugins: [sdkFrom(`./index.${suffix}`)] });
}
for (const name of ["index", "testing"]) {
  const names = Object.keys(require(`./dist/${name}.js`)).join(", ");
  const file = `import { createRequire } from "node:module";\nexport const { ${names} } = createRequire(import.meta.url)("./${name}.js");\n`;
  writeFileSync(`dist/${name}.mjs`, file);
}
