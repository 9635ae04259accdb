// The gRPC transport, against HTTP servers on 127.0.0.1.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer as createHttp1Server } from "node:http";
import { type IncomingHttpHeaders, type ServerHttp2Stream, constants, createServer } from "node:http2";
import type { AddressInfo, Server } from "node:net";
import { type TestContext, test } from "node:test";
import { ProtocolFault } from "../src/session/endings";
import { MAX_MESSAGE_BYTES, MessageReader, prefixed } from "../src/session/messages";
import { type Keepalive, SessionStream } from "../src/session/stream";
import { Line } from "./line";
import { randomFrom } from "./random";

const GRPC = { ":status": 200, "content-type": "application/grpc+proto" };

async function listen(t: TestContext, server: Server): Promise<number> {
  t.after(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

function serve(t: TestContext, handle: (call: ServerHttp2Stream, headers: IncomingHttpHeaders) => void): Promise<number> {
  const server = createServer().on("stream", (call, headers) => {
    call.on("error", () => {}); // the tests check what the client sees
    handle(call, headers);
  });
  return listen(t, server);
}

/** Opens a stream, and resolves when it closes. */
function outcome(port: number, token = "", keepalive?: Keepalive): Promise<{ frames: string[]; reason: string; isRefused: boolean }> {
  return new Promise((resolve) => {
    const frames: string[] = [];
    const owner = {
      received: (_: SessionStream, frame: Uint8Array) => void frames.push(Buffer.from(frame).toString()),
      writable: () => {},
      closed: (_: SessionStream, reason: string, isRefused: boolean) => resolve({ frames, reason, isRefused }),
    };
    new SessionStream({ host: "127.0.0.1", port, address: `127.0.0.1:${port}` }, token, Buffer.from("hello"), owner, keepalive);
  });
}

test("messages are reassembled, wherever the chunks are split", () => {
  for (let seed = 1; seed <= 200; seed++) {
    const random = randomFrom(seed);
    const below = (bound: number): number => Math.floor(random() * bound);
    const messages = Array.from({ length: below(8) }, () => Buffer.from(Array.from({ length: below(4) * below(100) }, () => below(256))));
    const bytes = Buffer.concat(messages.map(prefixed));
    const reader = new MessageReader();
    const read: Buffer[] = [];
    for (let at = 0; at < bytes.length; ) {
      read.push(...reader.read(bytes.subarray(at, (at += 1 + below(seed)))));
    }
    assert.deepEqual(read, messages, `seed ${seed}`);
  }
});

test("an oversized or compressed message is rejected by its prefix", () => {
  const oversized = Buffer.alloc(5);
  oversized.writeUInt32BE(MAX_MESSAGE_BYTES + 1, 1);
  assert.throws(() => new MessageReader().read(oversized), ProtocolFault);
  assert.throws(() => new MessageReader().read(Buffer.from([1, 0, 0, 0, 0])), ProtocolFault);
});

test("the call carries the token, and all frames arrive before its status", async (t) => {
  const port = await serve(t, (call, { authorization }) => {
    call.respond(GRPC, { waitForTrailers: true });
    call.on("wantTrailers", () => call.sendTrailers({ "grpc-status": "0" }));
    call.once("data", (hello: Buffer) => call.end(Buffer.concat([hello, prefixed(Buffer.from(authorization ?? "none"))])));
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
