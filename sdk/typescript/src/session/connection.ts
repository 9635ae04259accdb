import type { Redirect, ServerFrame } from "../generated/miso/session/v1/session";
import { DIRECT_TIMES, type DirectAddress, DirectStream, type DirectTimes } from "./direct-stream";
import { decodeFrame } from "./frames";
import { GrpcStream } from "./grpc-stream";
import { type Endpoint, type Stream, type StreamOwner, closeWithStatus } from "./stream";

const MAX_PORT = 65_535;

export interface ConnectionOwner extends StreamOwner<ServerFrame> {
  /** Returns the Hello for a stream that is opened now. */
  hello(dialledPort: number): Uint8Array;
  /** Reports a frame that cannot be decoded. The owner must close the connection. */
  undecodable(connection: Stream, error: unknown): void;
}

/**
 * One attempt to connect, and the stream that results from it. The attempt starts over gRPC. After a Redirect it tries the Unix
 * socket, then the TCP port, and finally gRPC without a redirect. The owner sees these steps as one stream.
 */
export class Connection implements Stream {
  private stream: Stream;
  /** The first stream, until it has received a frame. Only that frame may be a Redirect. */
  private redirectable: GrpcStream | undefined;
  /** Opens the next stream if a direct connection fails before its greeting. */
  private fallBack: (() => Stream) | undefined;
  private readonly events: StreamOwner;

  /** @param token empty if there is none; sent only over gRPC */
  constructor(
    private readonly endpoint: Endpoint,
    private readonly token: string,
    private readonly owner: ConnectionOwner,
    private readonly times: DirectTimes = DIRECT_TIMES,
  ) {
    this.events = {
      get isWaiting() {
        return owner.isWaiting;
      },
      received: (_, bytes) => this.received(bytes),
      writable: () => owner.writable(this),
      closed: (stream, reason, isRefused) => this.closed(stream, reason, isRefused),
    };
    this.stream = this.redirectable = this.openGrpc(endpoint.port);
  }

  get isWritable(): boolean {
    return this.stream.isWritable;
  }

  send(frame: Uint8Array): void {
    this.stream.send(frame);
  }

  letProcessEnd(): void {
    this.stream.letProcessEnd();
  }

  halfClose(): void {
    this.stream.halfClose();
  }

  close(reason: string, isRefused = false): void {
    this.fallBack = undefined;
    this.stream.close(reason, isRefused);
  }

  private received(bytes: Uint8Array): void {
    let decoded: ServerFrame;
    try {
      decoded = decodeFrame(bytes);
    } catch (error) {
      this.owner.undecodable(this, error);
      return;
    }
    const { frame } = decoded;
    const { redirectable } = this;
    this.redirectable = undefined;
    if (frame?.$case === "redirect" && redirectable) {
      this.stream = this.openFirstOf(directAddresses(frame.value, redirectable.remoteAddress ?? this.endpoint.host), frame.value);
      redirectable.close("redirected");
    } else if (frame?.$case === "closed" && this.stream instanceof DirectStream) {
      closeWithStatus(this, frame.value.code, frame.value.message);
    } else {
      this.owner.received(this, decoded);
    }
  }

  private closed(stream: Stream, reason: string, isRefused: boolean): void {
    if (stream !== this.stream) {
      return;
    }
    if (this.fallBack && stream instanceof DirectStream && !stream.isGreeted) {
      this.stream = this.fallBack();
    } else {
      this.owner.closed(this, reason, isRefused);
    }
  }

  private openFirstOf([address, ...others]: DirectAddress[], redirect: Redirect): Stream {
    if (!address) {
      return this.openGrpc(0);
    }
    this.fallBack = () => this.openFirstOf(others, redirect);
    return new DirectStream(address, redirect, this.owner.hello(0), this.events, this.times);
  }

  private openGrpc(dialledPort: number): GrpcStream {
    const stream = new GrpcStream(this.endpoint, this.token, this.owner.hello(dialledPort), this.events);
    stream.whenOvertaken(this.endpoint, () => {
      const next = this.openGrpc(dialledPort);
      this.stream = next;
      this.redirectable &&= next;
      stream.close("replaced by a new attempt to connect");
    });
    return stream;
  }
}

/** @param host the IP address that gRPC reached, because another lookup of the name could return another node */
function directAddresses({ socket, port, greeting }: Redirect, host: string): DirectAddress[] {
  // Otherwise a redirect could make this client write to a program that is not a node.
  if (!Buffer.from(greeting).toString("latin1").startsWith("MISO")) {
    return [];
  }
  return [...(socket ? [{ path: socket }] : []), ...(port > 0 && port <= MAX_PORT ? [{ host, port }] : [])];
}
