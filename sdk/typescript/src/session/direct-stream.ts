import { type Socket, createConnection } from "node:net";
import type { Redirect } from "../generated/miso/session/v1/session";
import { Heartbeat } from "./heartbeat";
import { LENGTH_PREFIX, MessageReader, prefixed } from "./messages";
import { CLOSED_BY_NODE, KEEPALIVE, type Keepalive, type Stream, type StreamOwner } from "./stream";
import { clearTimeout, setImmediate, setTimeout } from "./timers";

/** A Unix socket or a TCP port. */
export type DirectAddress = { readonly path: string } | { readonly host: string; readonly port: number };

export interface DirectTimes {
  readonly connectMs: number;
  readonly greetingMs: number;
  readonly idle: Keepalive;
  /** Applies while a call waits, so that the call can be resent on a new connection before it times out. */
  readonly waiting: Keepalive;
}

export const DIRECT_TIMES: DirectTimes = {
  connectMs: 200,
  greetingMs: 1_000,
  idle: { intervalMs: 20_000, timeoutMs: 20_000 },
  waiting: KEEPALIVE,
};

const READ_BUFFER_BYTES = 64 * 1024;

const PING = new Uint8Array();

/** Length-prefixed frames on a plain socket. Nothing is sent until the node's greeting has been checked. */
export class DirectStream implements Stream {
  private readonly socket: Socket;
  private readonly reader = new MessageReader(LENGTH_PREFIX);
  /** The number of bytes of the greeting that have been received. */
  private greeted = 0;
  private handshakeTimer: NodeJS.Timeout | undefined;
  /** Exists once the greeting is complete. */
  private heartbeat: Heartbeat | undefined;
  /** True while the operating system has not taken all written bytes. */
  private isBlocked = false;
  private isHalfClosed = false;
  private isClosed = false;

  constructor(
    address: DirectAddress,
    private readonly redirect: Redirect,
    private readonly hello: Uint8Array,
    private readonly owner: StreamOwner,
    private readonly times: DirectTimes,
  ) {
    // `onread` bypasses the readable stream and its allocation per read. It reuses the buffer, so each chunk is copied.
    const buffer = Buffer.allocUnsafe(READ_BUFFER_BYTES);
    const callback = (length: number): boolean => {
      const chunk = Buffer.allocUnsafe(length);
      buffer.copy(chunk, 0, 0, length);
      this.read(chunk);
      return true;
    };
    this.socket = createConnection({ ...address, noDelay: true, onread: { buffer, callback } });
    this.socket.on("connect", () => this.closeAfter(times.greetingMs, "no greeting"));
    this.socket.on("error", ({ message }) => this.close(message));
    this.socket.on("end", () => this.close(CLOSED_BY_NODE));
    this.closeAfter(times.connectMs, "no connection");
  }

  /** True once the peer has proved to be the node that sent the Redirect. */
  get isGreeted(): boolean {
    return this.heartbeat !== undefined;
  }

  get isWritable(): boolean {
    return this.isGreeted && !this.isClosed && !this.isBlocked && !this.isHalfClosed;
  }

  send(frame: Uint8Array): void {
    this.write(prefixed(LENGTH_PREFIX, frame));
  }

  letProcessEnd(): void {
    this.socket.unref();
  }

  halfClose(): void {
    if (!this.isClosed && !this.isHalfClosed) {
      this.isHalfClosed = true;
      this.socket.end();
    }
  }

  close(reason: string, isRefused = false): void {
    if (!this.isClosed) {
      this.isClosed = true;
      this.cancelHandshakeTimer();
      this.heartbeat?.stop();
      this.socket.destroy();
      this.owner.closed(this, reason, isRefused);
    }
  }

  private write(bytes: Uint8Array): void {
    this.socket.write(bytes, this.written);
    this.isBlocked = this.socket.writableLength > 0;
  }

  /** After an error the stream stays unwritable, and the socket's error event closes it. */
  private readonly written = (error?: Error | null): void => {
    if (this.isBlocked && !error && !this.isClosed && this.socket.writableLength === 0) {
      this.isBlocked = false;
      this.owner.writable(this);
    }
  };

  private read(chunk: Buffer): void {
    if (!this.heartbeat) {
      this.readGreeting(chunk);
      return;
    }
    this.heartbeat.received();
    let frames: Buffer[];
    try {
      frames = this.reader.read(chunk);
    } catch (fault) {
      this.close((fault as Error).message);
      return;
    }
    for (const frame of frames) {
      // An empty frame is the response to a ping.
      if (frame.length > 0 && !this.isClosed) {
        this.owner.received(this, frame);
      }
    }
  }

  private readGreeting(chunk: Buffer): void {
    const { greeting, ticket } = this.redirect;
    if (!chunk.equals(greeting.subarray(this.greeted, this.greeted + chunk.length))) {
      this.close("received another greeting");
      return;
    }
    this.greeted += chunk.length;
    if (this.greeted === greeting.length) {
      this.cancelHandshakeTimer();
      this.startHeartbeat();
      this.write(Buffer.concat([ticket, prefixed(LENGTH_PREFIX, this.hello)]));
    }
  }

  private startHeartbeat(): void {
    const { idle, waiting } = this.times;
    this.heartbeat = new Heartbeat(
      {
        keepalive: () => (this.owner.isWaiting ? waiting : idle),
        ping: () => {
          if (!this.isHalfClosed) {
            this.send(PING);
          }
        },
        silent: (timeoutMs) => this.close(`the node did not respond to a ping within ${timeoutMs} ms`),
      },
      waiting,
    );
  }

  private closeAfter(ms: number, failure: string): void {
    this.cancelHandshakeTimer();
    const check = (): void => {
      if (this.handshakeTimer === timer) {
        this.close(`${failure} within ${ms} ms`);
      }
    };
    // If the event loop was blocked, the awaited event may be pending. setImmediate runs after it.
    const timer = setTimeout(() => setImmediate(check), ms);
    this.handshakeTimer = timer;
  }

  private cancelHandshakeTimer(): void {
    clearTimeout(this.handshakeTimer);
    this.handshakeTimer = undefined;
  }
}
