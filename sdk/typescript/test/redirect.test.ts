// The direct connection and its fallbacks, against mock nodes on 127.0.0.1.
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import net, { type Socket, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { ClientFrame, Hello, ServerFrame } from "../src/generated/miso/session/v1/session";
import { Miso } from "../src/miso";
import { Connection } from "../src/session/connection";
import { DIRECT_TIMES, type DirectTimes } from "../src/session/direct-stream";
import { encodeFrame } from "../src/session/frames";
import { GRPC_PREFIX, LENGTH_PREFIX, MessageReader, type Prefix, prefixed } from "../src/session/messages";
import type { Stream } from "../src/session/stream";
import { GRPC, listen, serve } from "./servers";

const GREETING = Buffer.from("MISO greeting");
const TICKET = Buffer.from("the ticket");
const LIMITS = { unanswered: 8, frameBytes: 64 << 20, references: 1, watches: 1, resumeMs: 1 };
const WELCOME = { $case: "welcome", value: { token: new Uint8Array([1]), resumed: false, node: undefined, limits: LIMITS, sequence: true, revision: 1 } } as const;

/** The test machine may be slow. */
const PATIENT: DirectTimes = { ...DIRECT_TIMES, connectMs: 30_000, greetingMs: 30_000 };

function encoded(frame: ServerFrame["frame"], prefix: Prefix = LENGTH_PREFIX): Buffer {
  return prefixed(prefix, ServerFrame.encode({ frame, commit: 0n }).finish());
}

/** A mock node that logs what it receives. Unless a test handles a stream, the node closes it after Welcome. */
class MockNode {
  readonly log: string[] = [];
  port = 0;

  constructor(private readonly t: TestContext) {}

  /** Starts the gRPC server, which redirects if the Hello has the server's port. */
  async redirectTo(port: number, socket = ""): Promise<void> {
    this.port = await serve(this.t, (call, { authorization }) => {
      call.once("data", (bytes: Buffer) => {
        const { dialledPort } = ClientFrame.decode(bytes.subarray(GRPC_PREFIX)).frame?.value as Hello;
        this.log.push(`gRPC ${dialledPort === this.port ? "redirect" : dialledPort} ${authorization}`);
        call.respond(GRPC);
        call.end(encoded(dialledPort ? { $case: "redirect", value: { port, socket, greeting: GREETING, ticket: TICKET } } : WELCOME, GRPC_PREFIX));
      });
    });
  }

  /** Returns a handler of direct connections, which passes every frame, including the Hello, to `handle`. */
  direct(name: string, handle: (socket: Socket, frame: Buffer) => void = (socket) => socket.end()): (socket: Socket) => void {
    return (socket) => {
      const reader = new MessageReader(LENGTH_PREFIX);
      socket.on("error", () => {}); // the tests check what the client sees
      socket.setNoDelay().write(GREETING.subarray(0, 3));
      setTimeout(() => socket.write(GREETING.subarray(3)), 1);
      socket.once("data", (bytes: Buffer) => {
        const [hello] = reader.read(bytes.subarray(TICKET.length)) as [Buffer];
        this.log.push(`${name} ${bytes.subarray(0, TICKET.length).toString()} ${(ClientFrame.decode(hello).frame?.value as Hello).dialledPort}`);
        socket.write(encoded(WELCOME));
        socket.on("data", (chunk: Buffer) => reader.read(chunk).forEach((frame) => handle(socket, frame)));
        handle(socket, hello);
      });
    };
  }

  /** Returns a handler for another program, to which the client must send nothing. */
  stranger(says: string): (socket: Socket) => void {
    return (socket) => {
      socket.on("error", () => {}); // the client may reset the connection
      socket.on("data", () => this.log.push("bytes for a stranger")).write(says);
    };
  }

  tcp(handle: (socket: Socket) => void): Promise<number> {
    return listen(this.t, createServer(handle));
  }

  /** Returns the path of a Unix socket, which exists only if there is a handler. */
  async unix(handle?: (socket: Socket) => void): Promise<string> {
    const directory = mkdtempSync(join(tmpdir(), "miso-socket-"));
    const path = join(directory, "socket");
    const server = handle && createServer(handle).listen(path);
    this.t.after(() => {
      server?.close();
      rmSync(directory, { recursive: true });
    });
    await (server && once(server, "listening"));
    return path;
  }

  /** Connects, and resolves when the connection closes. */
  outcome(times = PATIENT, isWaiting = false, next: (stream: Stream) => void = () => {}): Promise<Outcome> {
    return new Promise((resolve, reject) => {
      const frames: string[] = [];
      const endpoint = { host: "127.0.0.1", port: this.port, address: `127.0.0.1:${this.port}` };
      const owner: ConstructorParameters<typeof Connection>[2] = {
        isWaiting,
        hello: (dialledPort) => encodeFrame({ $case: "hello", value: { ...Hello.decode(new Uint8Array()), function: "f", dialledPort } }),
        received: (stream, { frame }) => {
          frames.push(String(frame?.$case));
          next(stream);
        },
        writable: (stream) => frames.length > 0 && next(stream),
        undecodable: (_, error) => reject(error),
        closed: (_, reason, isRefused) => resolve({ frames, reason, isRefused }),
      };
      new Connection(endpoint, "token", owner, times);
    });
  }
}

interface Outcome {
  readonly frames: string[];
  readonly reason: string;
  readonly isRefused: boolean;
}

const REDIRECTED = "gRPC redirect Bearer token";

test("after a Redirect the ticket and a Hello without a port go over TCP, and EOF closes the stream", async (t) => {
  const node = new MockNode(t);
  await node.redirectTo(await node.tcp(node.direct("TCP")));
  assert.deepEqual(await node.outcome(), { frames: ["welcome"], reason: "the node closed the stream", isRefused: false });
  assert.deepEqual(node.log, [REDIRECTED, "TCP the ticket 0"]);
});

for (const [title, socket, expected] of [
  ["a Unix socket is preferred", (node: MockNode) => node.unix(node.direct("Unix")), "Unix"],
  ["a missing Unix socket is skipped", (node: MockNode) => node.unix(), "TCP"],
  ["a Unix socket with another greeting is skipped", (node: MockNode) => node.unix(node.stranger("MISO greetinG")), "TCP"],
] as const) {
  test(title, async (t) => {
    const node = new MockNode(t);
    await node.redirectTo(await node.tcp(node.direct("TCP")), await socket(node));
    assert.deepEqual((await node.outcome()).frames, ["welcome"]);
    assert.deepEqual(node.log, [REDIRECTED, `${expected} the ticket 0`]);
  });
}

async function vacantPort(t: TestContext): Promise<number> {
  const server = createServer();
  const port = await listen(t, server);
  await once(server.close(), "close");
  return port;
}

for (const [title, port, greetingMs] of [
  ["is refused", (_: MockNode, t: TestContext) => vacantPort(t), 30_000],
  ["is invalid", () => Promise.resolve(70_000), 30_000],
  ["has another greeting", (node: MockNode) => node.tcp(node.stranger("SSH-2.0")), 30_000],
  ["closes without a greeting", (node: MockNode) => node.tcp((socket) => socket.end()), 30_000],
  ["is silent", (node: MockNode) => node.tcp(node.stranger("")), 20],
  ["stops within the greeting", (node: MockNode) => node.tcp(node.stranger("MISO gr")), 20],
] as const) {
  test(`if the port ${title}, the same attempt continues over gRPC`, async (t) => {
    const node = new MockNode(t);
    await node.redirectTo(await port(node, t));
    assert.deepEqual((await node.outcome({ ...PATIENT, greetingMs })).frames, ["welcome"]);
    assert.deepEqual(node.log, [REDIRECTED, "gRPC 0 Bearer token"]);
  });
}

for (const [code, message, reason, isRefused] of [
  [16, "the token has expired", "the token has expired", true],
  [7, "denied", "denied", true],
  [8, "too many sessions", "too many sessions", false],
  [14, "", "gRPC status 14", false],
] as const) {
  test(`Closed with status ${code} ends the stream like a gRPC status`, async (t) => {
    const node = new MockNode(t);
    await node.redirectTo(await node.tcp(node.direct("TCP", (socket) => socket.end(encoded({ $case: "closed", value: { code, message } })))));
    assert.deepEqual(await node.outcome(), { frames: ["welcome"], reason, isRefused });
  });
}

test("an oversized frame closes a direct connection", async (t) => {
  const node = new MockNode(t);
  await node.redirectTo(await node.tcp(node.direct("TCP", (socket) => socket.write(Buffer.from([255, 255, 255, 255])))));
  assert.match((await node.outcome()).reason, /4294967295 bytes, but the limit is/);
});

for (const isWaiting of [false, true]) {
  test(`a direct connection that is ${isWaiting ? "in use" : "idle"} stays open while pings are answered, and closes when it goes silent`, async (t) => {
    const node = new MockNode(t);
    let pings = 0;
    await node.redirectTo(await node.tcp(node.direct("TCP", (socket, { length }) => length === 0 && ++pings < 3 && socket.write(Buffer.alloc(4)))));
    const times = { ...PATIENT, idle: { intervalMs: 2, timeoutMs: 201 }, waiting: { intervalMs: 1, timeoutMs: 200 } };
    const { frames, reason } = await node.outcome(times, isWaiting);
    assert.deepEqual([frames, reason, pings], [["welcome"], `the node did not respond to a ping within ${isWaiting ? 200 : 201} ms`, 3]);
  });
}

test("a frame that exceeds the socket's buffers blocks the stream until it is written, and half-closing follows it", async (t) => {
  const node = new MockNode(t);
  const lengths: number[] = [];
  await node.redirectTo(0, await node.unix(node.direct("Unix", (_, { length }) => lengths.push(length))));
  const writable: boolean[] = [];
  const { reason } = await node.outcome(PATIENT, false, (stream) => {
    if (writable.length === 0) {
      stream.send(new Uint8Array(4 << 20));
      writable.push(stream.isWritable);
    } else {
      writable.push(stream.isWritable);
      stream.halfClose();
    }
  });
  assert.deepEqual([writable, lengths.slice(1), reason], [[false, true], [4 << 20], "the node closed the stream"]);
});

test("a fallback is not a failed attempt, which would fail the calls that wait for the connection", async (t) => {
  const node = new MockNode(t);
  await node.redirectTo(await vacantPort(t));
  const miso = Miso.open({ host: "127.0.0.1", port: node.port, function: "f", environment: {}, resume: false });
  t.after(() => miso.close());
  // The mock closes the stream without a result. Unconfirmed shows that the call was sent.
  await assert.rejects(miso.statefulObject().getPNCounter("n").add(1), { name: "Unconfirmed" });
  assert.deepEqual(node.log, ["gRPC redirect undefined", "gRPC 0 undefined"]);
});

test("an attempt to connect that gets no response is replaced once the node accepts connections", async (t) => {
  const node = new MockNode(t);
  await node.redirectTo(await node.tcp(node.direct("TCP")));
  // The lookup never ends, so the socket stays connecting, as if its packets were dropped.
  const stuck = net.createConnection({ host: "localhost", port: node.port, lookup: () => {} });
  t.mock.method(net, "createConnection", () => stuck, { times: 1 });
  await node.outcome();
  assert.deepEqual(node.log.slice(1), ["TCP the ticket 0"]);
  assert.ok(stuck.destroyed);
});
