import type { MisoError } from "../errors";
import { RestoreMode, type Results, type ServerFrame, type Watch, type Welcome } from "../generated/miso/session/v1/session";
import type { Call } from "./call";
import { type Endings, ProtocolFault } from "./endings";
import { MESSAGE_DEPTH, encodeFrame } from "./frames";
import { Greeters } from "./greeters";
import { Lanes } from "./lanes";
import { type Limits, Window, limitsFrom } from "./limits";
import { Link, type Patience } from "./link";
import type { Numbering } from "./numbering";
import { type Question, Requests } from "./requests";
import { LATEST_REVISION, revisionOfRequest } from "./revisions";
import { Sequence } from "./sequence";
import { type Watcher, Watches } from "./watching";

const PROTOCOL_VERSION = 1;

/** How long what is under way may take once the session is left. */
const LEAVING_MS = 1_000;

const LONGEST_TICK_MS = 50;

export interface CoreOptions {
  readonly function: string;
  readonly replica: string;
  readonly nodeName: string;
  /** Omitted for the node's setting. */
  readonly restoreMode?: RestoreMode;
  readonly connectTimeoutMs: number;
  readonly callTimeoutMs: number;
  readonly patience: Patience;
  readonly resume: boolean;
  /** How many operations are sent without an answer, where the node does not allow fewer. */
  readonly unanswered: number;
  /** How many operations wait to be sent while there is a connection. */
  readonly waiting: number;
}

/**
 * The rules of a session on the side of the client, from the first stream to the last: without gRPC, timers and clock. What callers want, what streams
 * bring and the time come in, in milliseconds from whenever; what there is to do is asked for. Callers are answered from within.
 *
 * What was sent and not answered goes to the next stream with the numbers it had, where that resumes the session. Where it does not, nobody can tell
 * what was applied, and nothing that may change something is sent again.
 */
export class SessionCore {
  private readonly link: Link;
  private readonly window = new Window();
  private operations: Numbering;
  private readonly requests: Requests;
  private readonly watches: Watches;
  private readonly greeters = new Greeters();
  private token: Uint8Array = new Uint8Array();
  /** Of the node's disk, which has all that was told in this session; 0 where that is not known. */
  private commit = 0n;
  private limits: Limits | undefined;
  /** The revision of the node in the latest welcome. */
  private revision = LATEST_REVISION;
  /** True if the latest welcome announced `Operation.variants`. */
  findsVariants: boolean = false;
  private lastPosition = 0;
  private isTurnOfRequests = false;
  private isMoving = false;
  private hasLeft = false;
  private leaveBy = Infinity;

  constructor(
    private readonly options: CoreOptions,
    private readonly endings: Endings,
    random: () => number,
  ) {
    this.link = new Link(options.patience, options.waiting, options.connectTimeoutMs, endings, random);
    this.operations = this.newNumbering(true);
    this.requests = new Requests(this.window, endings);
    this.watches = new Watches(endings);
  }

  // What callers want.

  submit(call: Call, now: number): void {
    const refusal = this.lacks(call.asked.revision) ? this.endings.unsupported() : this.link.refusal(this.waiting);
    if (refusal) {
      call.failed(refusal);
      return;
    }
    call.deadline = now + this.patienceMs;
    call.position = ++this.lastPosition;
    this.requests.registers();
    this.operations.add(call);
  }

  ask(question: Question, now: number): void {
    const refusal = this.isUnsupported(question) ? this.endings.unsupported() : this.link.refusal(this.waiting);
    if (refusal) {
      question.failed(refusal);
    } else {
      question.position = ++this.lastPosition;
      this.requests.add(question, now + (this.isUp ? question.timeoutMs : this.patienceWhileAwayMs));
    }
  }

  watch(watch: Watch, watcher: Watcher): void {
    this.watches.add(watch, watcher);
  }

  unwatch(number: bigint): void {
    this.watches.remove(number);
  }

  /** Somebody waits for the first welcome. */
  greet(welcomed: () => void, failed: (error: MisoError) => void, now: number): void {
    if (this.isUp) {
      welcomed();
    } else {
      this.greeters.add({ deadline: now + this.options.connectTimeoutMs, welcomed, failed });
    }
  }

  /** Nothing more is wanted: once everything is answered, the session says farewell. */
  leave(now: number): void {
    this.leaveBy = Math.min(this.leaveBy, now + LEAVING_MS);
  }

  // What streams bring.

  /**
   * Returns the first frame of a stream that is opened now.
   *
   * @param dialledPort the gRPC port, if the stream accepts a Redirect
   */
  hello(now: number, dialledPort: number = 0): Uint8Array {
    this.link.opened(now);
    const { function: name, replica, nodeName, restoreMode = RestoreMode.RESTORE_MODE_UNSPECIFIED } = this.options;
    const knows = { messageDepth: MESSAGE_DEPTH, parts: true, moving: true, differences: true, mapDifferences: true, sequence: true, collections: true, knownEntries: true, documents: true };
    const session = { resume: this.token, commit: this.commit };
    const value = { protocolVersion: PROTOCOL_VERSION, function: name, replica, nodeName, restoreMode, dialledPort, ...session, ...knows };
    return encodeFrame({ $case: "hello", value });
  }

  /**
   * A frame of the stream. Throws a {@link ProtocolFault} if it is none that the node may send now; the stream has to be ended then, and
   * {@link faulted} be told.
   */
  received({ frame, commit }: ServerFrame, now: number): void {
    this.take(frame, now);
    this.commit = commit || this.commit;
  }

  private take(frame: ServerFrame["frame"], now: number): void {
    if ((frame?.$case === "welcome") === this.isUp) {
      throw new ProtocolFault(`unexpected frame '${frame?.$case ?? "unknown"}'`);
    }
    switch (frame?.$case) {
      case "welcome":
        return this.welcome(frame.value, now);
      case "results":
        return this.results(frame.value, now);
      case "response":
        return this.requests.response(frame.value);
      case "changes":
        return this.watches.changes(frame.value);
      case "delivered":
        return this.operations.delivered(frame.value);
      case "moving":
        this.isMoving = true;
        return;
      case "redirect":
      case "closed":
        throw new ProtocolFault(`unexpected frame '${frame.$case}'`);
      default:
        throw new ProtocolFault("received a frame that is empty or unknown to this SDK");
    }
  }

  /**
   * The stream is over, or no stream came about.
   *
   * @param isRefused whether the node does not serve this program
   */
  lost(reason: string, now: number, isRefused = false): void {
    this.endings.isRefused = isRefused;
    if (isRefused) {
      this.greeters.expire(Infinity, () => this.endings.notConnected(reason));
    }
    const wasUp = this.isUp;
    if (this.isMoving) {
      this.link.expect(now + this.options.callTimeoutMs);
    }
    this.isMoving = false;
    this.link.lost(reason, now);
    if (wasUp) {
      this.operations.lost();
      this.requests.lost();
      this.watches.lost();
      if (!this.options.resume) {
        this.restart(`the connection was lost (${reason})`);
      }
      this.newDeadlines(now);
    }
    if (this.link.isHopeless) {
      this.dropUnsent();
    }
  }

  /** The node broke the rules: this session is not gone on with. The stream is over. */
  faulted(reason: string, now: number): void {
    this.lost(reason, now);
    this.restart(reason);
    this.newDeadlines(now);
    if (this.link.isHopeless) {
      this.dropUnsent();
    }
  }

  // The time.

  /** Has to be called after {@link nextTick}. */
  tick(now: number): void {
    const why = (): MisoError => this.link.unsent();
    this.operations.expire(now, why);
    this.requests.expire(now, why);
    this.operations.timeToConfirm();
    this.greeters.expire(now, () => this.link.unreached(this.options.connectTimeoutMs));
  }

  /** In how many milliseconds something may be due; `undefined` where nothing is before something else happens. */
  nextTick(now: number): number | undefined {
    const pause = this.link.pause(now);
    const isWaiting = this.isBusy || this.operations.hasToConfirm || (pause === undefined && !this.isUp);
    const tick = isWaiting ? Math.min(LONGEST_TICK_MS, this.options.callTimeoutMs / 10 + 1) : undefined;
    return tick === undefined || pause === undefined ? (tick ?? pause) : Math.min(tick, pause);
  }

  /** Whether somebody waits for something. */
  get isBusy(): boolean {
    return this.operations.isBusy || this.requests.isBusy || !this.greeters.isEmpty || this.leaveBy < Infinity;
  }

  get hasNothingInFlight(): boolean {
    return this.window.isEmpty;
  }

  get isWatching(): boolean {
    return this.watches.isBusy;
  }

  get isUp(): boolean {
    return this.link.isUp;
  }

  /** Whether a stream is to be opened. */
  isStreamWanted(now: number): boolean {
    return this.link.pause(now) === 0;
  }

  /** Whether the stream has to be given up, since no welcome comes. */
  isStreamOverdue(now: number): boolean {
    return this.link.isOverdue(now);
  }

  /** Whether this stream takes nothing more: after the farewell, or where the node goes on elsewhere. */
  get isStreamDone(): boolean {
    return this.hasLeft || this.isMoving;
  }

  /** Whether the session was left, and there is nobody to hear it or nothing to wait for. */
  isOver(now: number): boolean {
    return this.leaveBy < Infinity && (!this.isUp || now >= this.leaveBy);
  }

  /** Ends everything that has no answer yet, without a word to the node. */
  end(reason: string, now: number): void {
    const why = (): MisoError => this.endings.notSent(reason);
    this.lost(reason, now);
    this.restart(reason);
    this.dropUnsent(why);
    this.watches.end(reason);
    this.greeters.expire(Infinity, why);
  }

  // What streams take.

  /** The next frame to send; `undefined` where there is none, or none may be sent. */
  nextFrame(): Uint8Array | undefined {
    const { limits } = this;
    if (!limits || !this.isUp || this.isStreamDone) {
      return undefined;
    }
    // In turns, so that neither takes the whole window for ever.
    this.isTurnOfRequests = !this.isTurnOfRequests;
    const frame =
      (this.isTurnOfRequests ? this.nextRequest(limits) : undefined) ??
      this.operations.nextFrame(limits) ??
      this.nextRequest(limits) ?? // also after its turn, because the operation that it waited for may just have been refused as too large
      this.watches.nextFrame(limits, this.revision);
    if (frame || this.leaveBy === Infinity || this.operations.isBusy || this.requests.isBusy) {
      return frame;
    }
    this.hasLeft = true;
    return encodeFrame({ $case: "farewell", value: {} });
  }

  private nextRequest(limits: Limits): Uint8Array | undefined {
    return this.requests.nextFrame(limits, this.operations.nextPosition);
  }

  private welcome({ token, resumed, limits, sequence, revision, variants }: Welcome, now: number): void {
    const told = limitsFrom(limits);
    if (token.length === 0 || (resumed && this.token.length === 0)) {
      throw new ProtocolFault("the handshake does not identify a session");
    }
    if (!resumed) {
      this.restart("the node restarted, or the session expired");
    }
    if (resumed && revision < this.revision && this.hasUnanswered()) {
      throw new ProtocolFault("the node was downgraded, so the operations in flight cannot be resent");
    }
    if (sequence !== (this.operations instanceof Sequence)) {
      if (resumed) {
        throw new ProtocolFault("the resumed session has changed its numbering");
      }
      const unsent = this.operations.takeUnsent().sort((one, other) => one.position - other.position);
      this.operations = this.newNumbering(sequence);
      unsent.forEach((call) => this.operations.add(call));
    }
    this.token = token.slice();
    this.limits = told;
    this.revision = revision;
    this.findsVariants = variants === true;
    this.link.welcomed();
    this.dropUnsupported();
    this.window.open(Math.min(told.unanswered, this.options.unanswered));
    this.operations.begin(told);
    this.newDeadlines(now);
    this.greeters.welcomed();
  }

  /** Returns whether the node lacks a revision. Without a connection, the next welcome decides. */
  private lacks(revision: number = 0): boolean {
    return revision > this.revision && this.isUp;
  }

  private isUnsupported({ kind }: Question): boolean {
    return this.revision < LATEST_REVISION && this.lacks(revisionOfRequest(kind));
  }

  /** Fails the queued calls and requests that the node does not support. */
  private dropUnsupported(): void {
    if (this.revision < LATEST_REVISION) {
      const why = (): MisoError => this.endings.unsupported();
      this.operations.takeUnsent().forEach((call) => (this.lacks(call.asked.revision) ? call.failed(why()) : this.operations.add(call)));
      this.requests.drop((question) => this.isUnsupported(question), why);
    }
  }

  /** Returns whether an operation or request was sent, and still waits for its result. */
  private hasUnanswered(): boolean {
    const unsent = this.operations.takeUnsent();
    const { isBusy } = this.operations;
    unsent.forEach((call) => this.operations.add(call));
    return isBusy || this.requests.hasUnanswered;
  }

  private newNumbering(isSequence: boolean): Numbering {
    const { window, endings, options } = this;
    return isSequence
      ? new Sequence(window, endings, options.callTimeoutMs, () => this.commit !== 0n)
      : new Lanes(window, endings, options.callTimeoutMs);
  }

  private results({ groups }: Results, now: number): void {
    groups.forEach((group) => this.operations.results(group, now));
  }

  private restart(reason: string): void {
    this.token = new Uint8Array();
    this.commit = 0n;
    this.operations.restart(reason);
    this.requests.restart(reason);
  }

  private newDeadlines(now: number): void {
    this.operations.newDeadline(now + this.patienceMs);
    this.requests.newDeadline(now, this.isUp ? Infinity : this.patienceWhileAwayMs);
  }

  /** How long something that is to be sent may wait for its answer. */
  private get patienceMs(): number {
    return this.isUp ? this.options.callTimeoutMs : this.patienceWhileAwayMs;
  }

  /** A node that said it goes on is waited for like an answer. */
  private get patienceWhileAwayMs(): number {
    const { patience, callTimeoutMs } = this.options;
    return this.link.isExpected ? Math.max(callTimeoutMs, patience.ms) : patience.ms;
  }

  private get waiting(): number {
    return this.operations.unsent + this.requests.waiting;
  }

  private dropUnsent(why = (): MisoError => this.link.unsent()): void {
    this.operations.takeUnsent().forEach((call) => call.failed(why()));
    this.requests.dropUnsent(why);
  }
}
