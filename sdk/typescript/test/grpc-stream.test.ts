// The gRPC transport, against HTTP servers on 127.0.0.1.
import assert from "node:assert/strict";
import { createServer as createHttp1Server } from "node:http";
import { constants } from "node:http2";
import { test } from "node:test";
import { GrpcStream } from "../src/session/grpc-stream";
import { GRPC_PREFIX, prefixed } from "../src/session/messages";
import type { Keepalive, Stream } from "../src/session/stream";
import { Line } from "./line";
import { GRPC, listen, serve } from "./servers";

/** Opens a stream, and resolves when it closes. */
function outcome(port: number, token = "", keepalive?: Keepalive): Promise<{ frames: string[]; reason: string; isRefused: boolean }> {
  return new Promise((resolve) => {
    const frames: string[] = [];
    const owner = {
      isWaiting: false,
      received: (_: Stream, frame: Uint8Array) => void frames.push(Buffer.from(frame).toString()),
      writable: () => {},
      closed: (_: Stream, reason: string, isRefused: boolean) => resolve({ frames, reason, isRefused }),
    };
    new GrpcStream({ host: "127.0.0.1", port, address: `127.0.0.1:${port}` }, token, Buffer.from("hello"), owner, keepalive);
  });
}

test("the call carries the token, and all frames arrive before its status", async (t) => {
  const port = await serve(t, (call, { authorization }) => {
    call.respond(GRPC, { waitForTrailers: true });
    call.on("wantTrailers", () => call.sendTrailers({ "grpc-status": "0" }));
    call.once("data", (hello: Buffer) => call.end(Buffer.concat([hello, prefixed(GRPC_PREFIX, Buffer.from(authorization ?? "none"))])));
  });
  assert.deepEqual(await outcome(port, "a.b.c"), { frames: ["hello", "Bearer a.b.c"], reason: "the node closed the stream", isRefused: false });
  assert.deepEqual((await outcome(port)).frames, ["hello", "none"]);
});

for (const [headers, reason, isRefused] of [
  [{ "grpc-status": "16", "grpc-message": "no token for caf%C3%A9, 100%" }, "no token for café, 100%", true],
  [{ "grpc-status": "7", "grpc-message": "denied" }, "denied", true],
  [{ "grpc-status": "12" }, "the server there does not offer MISO sessions", false],
  [{ "grpc-status": "99" }, "gRPC status 99", false],
  [{}, "the connection was closed", false],
  [{ ":status": 404, "content-type": "text/plain" }, "the server there does not offer MISO sessions: HTTP status 404", false],
] as const) {
  test(`a response of only ${JSON.stringify(headers)} closes the stream with a reason`, async (t) => {
    const port = await serve(t, (call) => call.respond({ ...GRPC, ...headers }, { endStream: true }));
    assert.deepEqual(await outcome(port), { frames: [], reason, isRefused });
  });
}

test("a reset closes the stream", async (t) => {
  const port = await serve(t, (call) => call.close(constants.NGHTTP2_REFUSED_STREAM));
  assert.match((await outcome(port)).reason, /REFUSED_STREAM/);
});

test("an HTTP/1 server is not taken for a node", async (t) => {
  assert.match((await outcome(await listen(t, createHttp1Server()))).reason, /does not offer MISO sessions/);
});

test("a connection stays open while pings are acknowledged, and closes when it goes silent", async (t) => {
  let pings = 0;
  const port = await serve(t, (call) => {
    call.respond(GRPC);
    call.session!.on("ping", () => ++pings === 3 && line.silence());
  });
  const line = await Line.to(port);
  t.after(() => line.close());
  assert.match((await outcome(line.port, "", { intervalMs: 1, timeoutMs: 500 })).reason, /did not respond to a ping/);
  assert.equal(pings, 3);
});
