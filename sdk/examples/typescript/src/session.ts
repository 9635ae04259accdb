import { ChannelCredentials, ClientDuplexStream, Metadata, StatusObject } from "@grpc/grpc-js";
import {
  ClientFrame,
  CrdtName,
  Group,
  Hello,
  Limits,
  Operation,
  Operations,
  Request,
  Response,
  Result,
  Results,
  ServerFrame,
  SessionServiceClient,
  Welcome,
} from "./generated/miso/session/v1/session.js";
import { DIRECTLY, addressFrom, textOf } from "./address.js";
import { MisoError, refused } from "./errors.js";
import { Queue, Resumable } from "./queue.js";

const PROTOCOL_VERSION = 1;
const PAUSE_MS = 50;

/** An upper bound for the bytes that an operation adds to a frame, including its group and the CRDT's name. */
const OVERHEAD_BYTES = 1_024;

export interface Options {
  /** `host:port` of the node. */
  readonly address: string;
  readonly function: string;
  /** Names this instance of the function, for registrations. */
  readonly replica: string;
  readonly nodeName: string;
}

/** Options from the variables that every MISO client reads. */
export function fromEnvironment(env: NodeJS.ProcessEnv = process.env): Options {
  const name = textOf(env.MISO_FUNCTION_NAME);
  if (!name) {
    throw new Error("MISO_FUNCTION_NAME is missing");
  }
  return {
    address: addressFrom(env),
    function: name,
    replica: textOf(env.MISO_REPLICA_ID) || textOf(env.HOSTNAME),
    nodeName: textOf(env.MISO_NODE_NAME),
  };
}

/** A request without its sequence numbers. */
export type RequestKind = NonNullable<Request["kind"]>;

/** One CRDT in this session. */
interface Lane {
  /** Replaces the name in frames. */
  readonly reference: number;
  readonly name: CrdtName;
  readonly operations: Queue<Operation, Result>;
  /** True once the reference has been sent on the current stream. */
  introduced: boolean;
}

/** A function instance's session with its node. It continues on a new stream after a lost connection. */
export class Session {
  private readonly client: SessionServiceClient;
  private readonly lanes = new Map<string, Lane>();
  private readonly byReference: Lane[] = [];
  private readonly requests = new Queue<RequestKind, Response>();
  private stream: ClientDuplexStream<ClientFrame, ServerFrame> | undefined;
  private token: Buffer = Buffer.alloc(0);
  /** The latest commit that the node reported. */
  private commit = 0n;
  private limits: Limits = { unanswered: 0, frameBytes: 0, references: 0, watches: 0, resumeMs: 0 };
  /** True after the handshake on the current stream. Only the `Hello` may be sent before. */
  private up = false;
  private flushing = false;
  private closed = false;
  private onWelcome: () => void = () => {};

  private constructor(private readonly options: Options) {
    this.client = new SessionServiceClient(options.address, ChannelCredentials.createInsecure(), {
      ...DIRECTLY,
      "grpc.initial_reconnect_backoff_ms": 100,
      "grpc.max_reconnect_backoff_ms": 1_000,
    });
  }

  /** Resolves after the handshake. */
  static connect(options: Options): Promise<Session> {
    const session = new Session(options);
    return new Promise((resolve) => {
      session.onWelcome = () => resolve(session);
      session.open();
    });
  }

  /** Performs one operation. The node applies it at most once, even if it is resent. */
  async perform(name: CrdtName, operation: Operation): Promise<Result> {
    const changes = operation.kind?.$case !== "read";
    const bytes = Operation.encode(operation).finish().length + OVERHEAD_BYTES;
    if (bytes > this.limits.frameBytes) {
      throw new MisoError("LimitExceeded", `the operation has ${bytes} bytes, but the node accepts at most ${this.limits.frameBytes}`);
    }
    const answer = this.lane(name).operations.add(operation, changes, bytes);
    this.flushSoon();
    const result = await answer;
    if (result.kind?.$case === "refusal") {
      throw refused(result.kind.value, changes);
    }
    return result;
  }

  /** Sends a request that concerns the object rather than one CRDT. */
  async request(kind: RequestKind): Promise<Response> {
    const changes = kind.$case !== "list" && kind.$case !== "sync";
    const answer = this.requests.add(kind, changes);
    this.flushSoon();
    const response = await answer;
    if (response.kind?.$case === "refusal") {
      throw refused(response.kind.value, changes);
    }
    return response;
  }

  /** Closes the session permanently, and unregisters this instance. */
  close(): void {
    this.closed = true;
    if (this.up) {
      this.send({ $case: "farewell", value: {} });
      this.stream?.end();
    } else {
      this.stream?.cancel(); // there is no connection for a farewell
    }
    this.client.close();
  }

  // The stream.

  private open(): void {
    const stream = this.client.open(new Metadata({ waitForReady: true }));
    this.stream = stream;
    stream.on("data", (frame: ServerFrame) => this.received(frame));
    stream.on("error", () => {}); // its status follows
    stream.on("status", (status: StatusObject) => this.lost(status));
    const { function: name, replica, nodeName } = this.options;
    const usual = Hello.decode(new Uint8Array()); // defaults for all fields, including ones added later
    const session = { resume: this.token, commit: this.commit };
    const hello = { ...usual, protocolVersion: PROTOCOL_VERSION, function: name, replica, nodeName, ...session };
    this.send({ $case: "hello", value: hello });
  }

  private send(frame: ClientFrame["frame"]): void {
    this.stream?.write({ frame });
  }

  private received({ frame, commit }: ServerFrame): void {
    if (commit > 0n || (frame?.$case === "welcome" && !frame.value.resumed)) {
      this.commit = commit;
    }
    switch (frame?.$case) {
      case "welcome":
        return this.welcome(frame.value);
      case "results":
        return this.results(frame.value);
      case "response":
        return this.response(frame.value);
      default:
        throw new Error(`unexpected frame: ${frame?.$case}`);
    }
  }

  private welcome(welcome: Welcome): void {
    if (!welcome.resumed) {
      this.queues().forEach((queue) => queue.restart());
    }
    this.token = welcome.token;
    this.limits = welcome.limits ?? this.limits;
    this.up = true;
    this.onWelcome();
    this.flushSoon();
  }

  private results({ groups }: Results): void {
    for (const { crdt, counts, results } of groups) {
      // Counter results are packed.
      const answers = counts.length > 0 ? counts.map(count) : results;
      const answered = this.byReference[crdt]!.operations.answered(answers.length);
      answered.forEach((operation, i) => operation.resolve(answers[i]!));
    }
    this.flushSoon(); // more operations may be in flight now
  }

  private response(response: Response): void {
    this.requests.answered(1).forEach((request) => request.resolve(response));
    this.flushSoon();
  }

  /** Opens a new stream, which resumes the session if the node still has it. */
  private lost(status: StatusObject): void {
    this.up = false;
    this.queues().forEach((queue) => queue.rewind());
    this.byReference.forEach((lane) => (lane.introduced = false));
    if (!this.closed) {
      console.error(`no connection to ${this.options.address}: ${status.details}`);
      setTimeout(() => this.closed || this.open(), PAUSE_MS);
    }
  }

  private queues(): Resumable[] {
    return [this.requests, ...this.byReference.map((lane) => lane.operations)];
  }

  // Sending.

  /** Sends all operations from this turn of the event loop in one frame. */
  private flushSoon(): void {
    if (!this.flushing) {
      this.flushing = true;
      setImmediate(() => {
        this.flushing = false;
        this.flush();
      });
    }
  }

  private flush(): void {
    if (!this.up) {
      return; // the next welcome flushes
    }
    if (this.requests.waiting > 0 && this.requests.underWay === 0) {
      const { first, whats } = this.requests.take(1);
      this.send({ $case: "request", value: { number: first, confirmed: this.requests.confirmed, kind: whats[0] } });
    }
    const frame = this.nextOperations();
    if (frame.groups.length > 0) {
      this.send({ $case: "operations", value: frame });
      this.flushSoon(); // for the operations that did not fit
    }
  }

  private nextOperations(): Operations {
    const frame = Operations.decode(new Uint8Array()); // an empty message
    const defaults = Group.decode(new Uint8Array());
    let free = this.limits.unanswered - this.queues().reduce((sum, queue) => sum + queue.underWay, 0);
    let room = this.limits.frameBytes;
    for (const lane of this.byReference.filter((each) => each.operations.waiting > 0)) {
      const { first, whats, bytes } = lane.operations.take(free, room);
      if (whats.length === 0) {
        break;
      }
      if (!lane.introduced) {
        lane.introduced = true;
        frame.references.push({ crdt: lane.reference, name: lane.name });
      }
      frame.groups.push({ ...defaults, crdt: lane.reference, first, confirmed: lane.operations.confirmed, ...packed(whats) });
      free -= whats.length;
      room -= bytes;
    }
    return frame;
  }

  private lane(name: CrdtName): Lane {
    const key = JSON.stringify([name.objectId, name.name, name.type]);
    let lane = this.lanes.get(key);
    if (!lane) {
      if (this.byReference.length === this.limits.references) {
        throw new MisoError("LimitExceeded", "too many CRDTs: this client does not reuse references");
      }
      lane = { reference: this.byReference.length, name, operations: new Queue(), introduced: false };
      this.lanes.set(key, lane);
      this.byReference.push(lane);
    }
    return lane;
  }
}

function count(value: bigint): Result {
  return { kind: { $case: "count", value } };
}

/** Uses the packed encoding if all operations are additions. */
function packed(operations: Operation[]): { additions: bigint[]; operations: Operation[] } {
  const additions = operations.flatMap(({ kind }) => (kind?.$case === "add" ? [kind.value] : []));
  return additions.length === operations.length ? { additions, operations: [] } : { additions: [], operations };
}
