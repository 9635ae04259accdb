// The session's one gRPC call, made directly on node:http2. @grpc/grpc-js is not used, because it cannot be loaded from an
// ESM bundle, stalls under fake timers, and has no public way to let the process exit while a call is open.
import { lookup } from "node:dns";
import { type ClientHttp2Session, type ClientHttp2Stream, type IncomingHttpHeaders, connect } from "node:http2";
import { type LookupFunction, type Socket, createConnection } from "node:net";
import { unescape } from "node:querystring";
import { GRPC_PREFIX, MessageReader, prefixed } from "./messages";
import { whenOvertaken } from "./port-probe";
import { type Endpoint, KEEPALIVE, NOT_A_NODE, type Stream, type StreamOwner, closeWithStatus } from "./stream";
import { clearTimeout, setImmediate, setTimeout } from "./timers";

const OPEN = "/miso.session.v1.SessionService/Open";
const CONTENT_TYPE = "application/grpc";

/** Node.js resets streams once a connection buffers this much. The default of 10 MB is less than a frame may have. */
const MAX_BUFFERED_MB = 512;

/** By default, "localhost" does not resolve to 127.0.0.1 on a machine whose other addresses are all IPv6. */
const lookUpAllFamilies: LookupFunction = (host, options, callback) => lookup(host, { ...options, hints: 0 }, callback);

/** One stream on a connection of its own. It never uses a proxy. */
export class GrpcStream implements Stream {
  private readonly socket: Socket;
  private readonly connection: ClientHttp2Session;
  private readonly call: ClientHttp2Stream;
  private readonly reader = new MessageReader(GRPC_PREFIX);
  /** The latest headers or trailers of the response. The last ones contain the status. */
  private headers: IncomingHttpHeaders = {};
  private pingTimer: NodeJS.Timeout | undefined;
  private isSending = false;
  private isHalfClosed = false;
  private isClosed = false;

  /** @param token empty if there is none */
  constructor(
    { host, port, address }: Endpoint,
    token: string,
    hello: Uint8Array,
    private readonly owner: StreamOwner,
    private readonly keepalive = KEEPALIVE,
  ) {
    this.socket = createConnection({ host, port, noDelay: true, lookup: lookUpAllFamilies });
    // The URL is a placeholder: the socket is given, and a URL cannot hold an IPv6 zone.
    this.connection = connect("http://miso", { createConnection: () => this.socket, maxSessionMemory: MAX_BUFFERED_MB });
    this.connection.on("error", (error: Error) => this.close(reasonOf(error)));
    this.call = this.connection.request({
      ":method": "POST",
      ":path": OPEN,
      ":authority": address.replace(/%.*]/, "]"),
      "content-type": CONTENT_TYPE,
      te: "trailers",
      ...(token && { authorization: `Bearer ${token}` }),
    });
    this.call.on("response", (headers) => this.responded(headers));
    this.call.on("data", (chunk: Buffer) => this.read(chunk));
    this.call.on("trailers", (trailers: IncomingHttpHeaders) => (this.headers = trailers));
    this.call.on("error", (error: Error) => this.ended(reasonOf(error)));
    this.call.on("end", () => this.ended());
    this.call.on("close", () => this.ended());
    this.send(hello);
  }

  /** The node's IP address, once the socket is connected. */
  get remoteAddress(): string | undefined {
    return this.socket.remoteAddress;
  }

  /** Calls `redial` if the node accepts connections while this one still waits for TCP's next retransmission. */
  whenOvertaken(endpoint: Endpoint, redial: () => void): void {
    whenOvertaken(this.socket, endpoint, () => {
      if (!this.isClosed) {
        redial();
      }
    });
  }

  get isWritable(): boolean {
    return !this.isClosed && !this.isSending && !this.isHalfClosed;
  }

  send(frame: Uint8Array): void {
    this.isSending = true;
    this.call.write(prefixed(GRPC_PREFIX, frame), (error) => {
      // After an error the stream stays unwritable, and one of its events reports the reason.
      if (!error && !this.isClosed) {
        this.isSending = false;
        this.owner.writable(this);
      }
    });
  }

  letProcessEnd(): void {
    this.connection.unref();
  }

  halfClose(): void {
    if (!this.isClosed && !this.isHalfClosed) {
      this.isHalfClosed = true;
      this.call.end();
    }
  }

  close(reason: string, isRefused = false): void {
    if (!this.isClosed) {
      this.isClosed = true;
      clearTimeout(this.pingTimer);
      // Deno blocks for seconds if a connection is destroyed within one of its data events, as after a Redirect.
      setImmediate(() => {
        this.connection.destroy();
        this.socket.destroy();
      });
      this.owner.closed(this, reason, isRefused);
    }
  }

  private responded(headers: IncomingHttpHeaders): void {
    this.headers = headers;
    if (headers["content-type"]?.startsWith(CONTENT_TYPE)) {
      this.schedulePing();
    } else {
      this.close(`${NOT_A_NODE}: HTTP status ${String(headers[":status"])}`);
    }
  }

  private read(chunk: Buffer): void {
    let frames: Buffer[];
    try {
      frames = this.reader.read(chunk);
    } catch (fault) {
      this.close((fault as Error).message);
      return;
    }
    for (const frame of frames) {
      if (!this.isClosed) {
        this.owner.received(this, frame);
      }
    }
  }

  /** @param withoutStatus the reason if the node sent no status */
  private ended(withoutStatus = "the connection was closed"): void {
    const { "grpc-status": status, "grpc-message": message } = this.headers;
    if (status === undefined) {
      this.close(withoutStatus);
    } else {
      closeWithStatus(this, Number(status), unescape(String(message ?? "")));
    }
  }

  private schedulePing(): void {
    clearTimeout(this.pingTimer);
    this.pingTimer = setTimeout(() => this.ping(), this.keepalive.intervalMs).unref();
  }

  private ping(): void {
    // After a GOAWAY, Node.js sends no pings. Call timeouts still apply until the node closes the stream.
    if (this.connection.closed || this.connection.destroyed) {
      return;
    }
    let isAcknowledged = false;
    const check = (): void => {
      if (!isAcknowledged) {
        this.close(`the node did not respond to a ping within ${this.keepalive.timeoutMs} ms`);
      }
    };
    // If the process was frozen, the acknowledgement may be unread. setImmediate runs after pending input has been read.
    this.pingTimer = setTimeout(() => setImmediate(check), this.keepalive.timeoutMs).unref();
    this.connection.ping((error) => {
      if (!error && !this.isClosed) {
        isAcknowledged = true;
        this.schedulePing();
      }
    });
  }
}

/** Explains a network error. Node.js wraps a failure to connect in an error about the canceled stream. */
function reasonOf(error: Error): string {
  const { code, message } = (error.cause ?? error) as NodeJS.ErrnoException;
  switch (code) {
    case "ECONNREFUSED":
      return "connection refused";
    case "ENOTFOUND":
    case "EAI_AGAIN":
      return "the host name cannot be resolved";
    case "ERR_HTTP2_ERROR":
      return `${NOT_A_NODE}: HTTP/2 protocol error`;
    default:
      return message || String(code);
  }
}
