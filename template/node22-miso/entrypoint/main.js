"use strict";

// The process that the watchdog starts: an HTTP server that passes requests to the function's handler.
const { writeFileSync } = require("node:fs");
const { createServer } = require("node:http");
const { createRequire } = require("node:module");
const { hostname } = require("node:os");
const { join } = require("node:path");
const { pathToFileURL } = require("node:url");
const { Shutdown } = require("./shutdown");
const { functionName } = require("./name");
const { answering } = require("./requests");

/** How long a request waits for the daemon. Shorter than `exec_timeout`, so that the caller gets a 503 with the reason. */
const DAEMON_TIMEOUT_MS = 15_000;

const DEFAULT_MAX_BODY_BYTES = 32 << 20;

const fromFunction = createRequire(join(__dirname, "../function/package.json"));

/** @param {Record<string, string | undefined>} environment */
function maxBodyBytes(environment) {
  const text = environment.MAX_BODY_BYTES?.trim() || String(DEFAULT_MAX_BODY_BYTES);
  if (!/^[0-9]{1,9}$/.test(text)) {
    throw new Error(`MAX_BODY_BYTES must be a number from 0 to 999999999, not '${text}'`);
  }
  return Number(text);
}

async function main() {
  const { env } = process;
  // Use the function's own copy of the SDK, so that instanceof works on its errors.
  const { Miso } = fromFunction("@miso/sdk");
  const miso = Miso.open({ function: functionName(env, hostname()), whileAway: { waitMs: DAEMON_TIMEOUT_MS } });
  const { default: handler } = await import(pathToFileURL(fromFunction.resolve("./")).href);
  const shutdown = new Shutdown(miso, Number(env.port ?? 8080));
  const answer = answering(handler, miso, maxBodyBytes(env));
  const server = createServer((request, response) => {
    if (request.url === shutdown.path) {
      shutdown.last = response;
    } else {
      void shutdown.watch(answer(request, response));
    }
  });
  process.once("SIGTERM", () => void shutdown.leave());
  const upstream = new URL(env.upstream_url ?? "http://127.0.0.1:8082");
  server.listen(Number(upstream.port), upstream.hostname, () => {
    // Report the function as healthy. With suppress_lock, the watchdog leaves the lock file to the function.
    writeFileSync(join(env.TMPDIR ?? "/tmp", ".lock"), "");
  });
}

main().catch((error) => {
  console.error("The function failed to start:", error);
  process.exit(1);
});
