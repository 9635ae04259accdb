import type { ServerFrame, Watch } from "../generated/miso/session/v1/session";
import type { Call } from "./call";
import { InvalidRequest } from "../errors";
import { readToken } from "../token";
import { Clock } from "./clock";
import { Connection, type ConnectionOwner } from "./connection";
import { type CoreOptions, SessionCore } from "./core";
import { Endings, ProtocolFault } from "./endings";
import type { Question } from "./requests";
import type { Endpoint, Stream } from "./stream";
import { clearInterval, clearTimeout, setInterval, setTimeout } from "./timers";
import type { Watcher } from "./watching";

const CLOSED = "this Miso client is closed";

/** A longer burst is sent in pieces, so that the node works on one piece while the function makes the next. */
const BURST_CALLS = 256;

/** Schedules microtasks. Fake timers replace `queueMicrotask`. */
const RESOLVED = Promise.resolve();

/** As long as timers go. */
const LONGEST_INTERVAL_MS = 2 ** 31 - 1;

/** Sessions that nobody closed say farewell when the process has nothing left to do. */
const open = new Set<Session>();

function leaveAll(): void {
  open.forEach((session) => void session.close());
}

/** A session with a daemon that connects at once and comes back by itself: carries out what {@link SessionCore} decides. */
export class Session implements ConnectionOwner {
  readonly endings: Endings;
  private readonly core: SessionCore;
  private readonly clock = new Clock();
  private stream: Stream | undefined;
  private isAwake = false;
  /** The number of calls since the last flush. */
  private submitted = 0;
  private timer: NodeJS.Timeout | undefined;
  private timerAt = Infinity;
  /** Keeps the process running while somebody watches. */
  private holder: NodeJS.Timeout | undefined;
  private closing: Promise<void> | undefined;
  private onEnd: () => void = () => {};
  private hasEnded = false;

  /** @param tokenFile empty if there is none */
  constructor(
    private readonly endpoint: Endpoint,
    private readonly tokenFile: string,
    options: CoreOptions,
  ) {
    this.endings = new Endings(endpoint.address);
    this.core = new SessionCore(options, this.endings, Math.random);
    if (open.size === 0) {
      process.on("beforeExit", leaveAll);
    }
    open.add(this);
    this.step();
  }

  get findsVariants(): boolean {
    return this.core.findsVariants;
  }

  /** Resolves with the first welcome. */
  connected(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.core.greet(resolve, reject, this.clock.now());
      this.step();
    });
  }

  submit(call: Call): void {
    this.core.submit(call, this.clock.now());
    if (++this.submitted % BURST_CALLS === 0 && !this.clock.isCatchingUp) {
      this.pump();
    }
    this.wake();
  }

  ask(question: Question): void {
    this.core.ask(question, this.clock.now());
    this.wake();
  }

  watch(watch: Watch, watcher: Watcher): void {
    this.core.watch(watch, watcher);
    this.wake();
  }

  unwatch(number: bigint): void {
    this.core.unwatch(number);
    this.wake();
  }

  /** Throws where nothing can be asked any more. */
  requireOpen(): void {
    if (this.closing) {
      throw new Error(CLOSED);
    }
  }

  /** Says farewell once what is under way is answered, for a moment, then cuts it off. */
  close(): Promise<void> {
    this.closing ??= new Promise((resolve) => {
      this.onEnd = resolve;
      this.core.leave(this.clock.now());
      this.step();
    });
    return this.closing;
  }

  // The connection's owner.

  get isWaiting(): boolean {
    return this.core.isBusy;
  }

  hello(dialledPort: number): Uint8Array {
    return this.core.hello(this.clock.now(), dialledPort);
  }

  undecodable(from: Stream, error: unknown): void {
    if (from === this.stream) {
      this.faulted(error);
    }
  }

  received(from: Stream, frame: ServerFrame): void {
    if (from !== this.stream) {
      return;
    }
    const wasUp = this.core.isUp;
    try {
      this.core.received(frame, this.clock.now());
    } catch (fault) {
      this.faulted(fault);
      return;
    }
    if (!wasUp) {
      from.letProcessEnd();
    }
    this.step();
  }

  writable(from: Stream): void {
    if (from === this.stream) {
      this.step();
    }
  }

  closed(from: Stream, reason: string, isRefused: boolean): void {
    if (from === this.stream) {
      this.stream = undefined;
      this.core.lost(reason, this.clock.now(), isRefused);
      this.step();
    }
  }

  private dial(now: number): void {
    try {
      const token = this.tokenFile && readToken(this.tokenFile);
      this.stream = new Connection(this.endpoint, token, this);
    } catch (fault) {
      if (!(fault instanceof InvalidRequest)) {
        throw fault;
      }
      this.core.lost(fault.message, now, true);
    }
  }

  /**
   * Schedules sending. If nothing is in flight, the node is idle, so the calls leave in a microtask. Otherwise all calls of this
   * turn of the event loop share a frame.
   *
   * After a freeze, pending input is read first. It may show that the connection has ended, and a write that is sent to a node
   * that has since restarted would be unconfirmed.
   */
  private wake(): void {
    if (this.isAwake) {
      return;
    }
    this.isAwake = true;
    if (this.core.hasNothingInFlight && !this.clock.isCatchingUp) {
      void RESOLVED.then(this.flush);
    } else {
      this.clock.whenAwake(this.flush);
    }
  }

  private readonly flush = (): void => {
    this.isAwake = false;
    this.submitted = 0;
    this.step();
  };

  /** Does what there is to do by now. */
  private step(): void {
    const now = this.clock.now();
    if (this.hasEnded) {
      return;
    }
    if (this.core.isOver(now)) {
      this.end(now);
      return;
    }
    if (this.core.isStreamOverdue(now)) {
      this.stream?.close("no response within the connect timeout"); // comes back here
      return;
    }
    if (this.core.isStreamWanted(now)) {
      this.dial(now);
    }
    this.pump();
    this.keepTime(now);
  }

  private pump(): void {
    try {
      while (this.stream?.isWritable) {
        const frame = this.core.nextFrame();
        if (!frame) {
          break;
        }
        this.stream.send(frame);
      }
    } catch (fault) {
      this.faulted(fault);
      return;
    }
    if (this.core.isStreamDone) {
      this.stream?.halfClose();
    }
  }

  private faulted(fault: unknown): void {
    const stream = this.stream;
    this.stream = undefined;
    const reason = fault instanceof ProtocolFault ? fault.message : `cannot decode a frame: ${String(fault)}`;
    stream?.close(reason);
    this.core.faulted(`protocol error: ${reason}`, this.clock.now());
    this.step();
  }

  /** Comes back when something is due. The process goes on until then only if somebody waits. */
  private keepTime(now: number): void {
    const delay = this.core.nextTick(now);
    if (delay !== undefined && now + delay < this.timerAt) {
      clearTimeout(this.timer);
      this.timerAt = now + delay;
      this.clock.expect(delay);
      this.timer = setTimeout(() => this.tick(), delay);
      this.timer.unref();
    }
    if (this.core.isBusy) {
      this.timer?.ref();
    }
    if (this.core.isWatching) {
      this.holder ??= setInterval(() => {}, LONGEST_INTERVAL_MS);
    } else if (this.holder) {
      clearInterval(this.holder);
      this.holder = undefined;
    }
  }

  private tick(): void {
    this.timer = undefined;
    this.timerAt = Infinity;
    this.core.tick(this.clock.now());
    this.clock.expect(Infinity);
    this.step();
  }

  private end(now: number): void {
    this.hasEnded = true;
    const stream = this.stream;
    this.stream = undefined;
    stream?.close(CLOSED);
    this.core.end(CLOSED, now);
    clearTimeout(this.timer);
    clearInterval(this.holder);
    open.delete(this);
    if (open.size === 0) {
      process.off("beforeExit", leaveAll);
    }
    this.onEnd();
  }
}

