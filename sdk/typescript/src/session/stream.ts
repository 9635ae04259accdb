export interface Endpoint {
  /** A name or an IP address, without brackets. */
  readonly host: string;
  readonly port: number;
  /** `host:port`, with an IPv6 address in brackets. */
  readonly address: string;
}

/** The sending side of a stream of frames to the node. */
export interface Stream {
  /** False while a frame is being written. Operations accumulate meanwhile, and share the next frame. */
  readonly isWritable: boolean;
  send(frame: Uint8Array): void;
  /** Lets the process exit although the connection is open. */
  letProcessEnd(): void;
  /** Tells the node that this side will send nothing more. */
  halfClose(): void;
  /** Closes the connection without waiting for the node, and notifies the owner unless it was closed already. */
  close(reason: string, isRefused?: boolean): void;
}

/** Receives the events of a stream. No method is called from the stream's constructor, or after `closed`. */
export interface StreamOwner<Frame = Uint8Array> {
  /** True while a call waits for the node. */
  readonly isWaiting: boolean;
  received(stream: Stream, frame: Frame): void;
  /** The stream has become writable again. */
  writable(stream: Stream): void;
  /** @param isRefused true if the node rejected the token, or requires one */
  closed(stream: Stream, reason: string, isRefused: boolean): void;
}

export interface Keepalive {
  /** The time before a ping is sent. */
  readonly intervalMs: number;
  /** The time to wait for the response. */
  readonly timeoutMs: number;
}

/** Together less than the default call timeout, so that calls survive a connection that died silently. */
export const KEEPALIVE: Keepalive = { intervalMs: 5_000, timeoutMs: 4_000 };

export const CLOSED_BY_NODE = "the node closed the stream";
export const NOT_A_NODE = "the server there does not offer MISO sessions";

/** The gRPC status codes that the SDK distinguishes. */
const Status = { OK: 0, PERMISSION_DENIED: 7, UNIMPLEMENTED: 12, UNAUTHENTICATED: 16 } as const;

/** Closes a stream that the node has ended with a gRPC status. */
export function closeWithStatus(stream: Stream, code: number, message: string): void {
  if (code === Status.OK) {
    stream.close(CLOSED_BY_NODE);
  } else if (code === Status.UNIMPLEMENTED) {
    stream.close(NOT_A_NODE);
  } else {
    stream.close(message || `gRPC status ${code}`, code === Status.PERMISSION_DENIED || code === Status.UNAUTHENTICATED);
  }
}
