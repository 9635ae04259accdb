import type { MisoError } from "../errors";
import type { Request, Response } from "../generated/miso/session/v1/session";
import { type Endings, ProtocolFault } from "./endings";
import { FRAME_BYTES, encodeFrame } from "./frames";
import type { Limits, Window } from "./limits";

export type RequestKind = NonNullable<Request["kind"]>;

/** Who waits for a response. One of them is called, once; neither may throw. */
export interface Asker {
  /** A refusal as well. */
  response(response: Response): void;
  failed(error: MisoError): void;
}

/** A request about more than one CRDT, from its caller to its response. */
export class Question {
  /** 0 until it is sent. */
  number = 0;
  deadline = 0;
  /** The position among the operations and requests of the session. */
  position = 0;
  isUnderWay = false;

  /**
   * @param changes whether it may change something; what does not may be asked again
   * @param timeoutMs how long it may take
   */
  constructor(
    readonly kind: RequestKind,
    readonly changes: boolean,
    readonly timeoutMs: number,
    private asker: Asker | undefined,
  ) {}

  /** As how many operations it counts. */
  get weight(): number {
    return this.kind.$case === "batch" ? Math.max(1, this.kind.value.operations.length) : 1;
  }

  get isForsaken(): boolean {
    return this.asker === undefined;
  }

  response(response: Response): void {
    this.take()?.response(response);
  }

  failed(error: MisoError): void {
    this.take()?.failed(error);
  }

  private take(): Asker | undefined {
    const asker = this.asker;
    this.asker = undefined;
    return asker;
  }
}

/** The requests of a session, which are counted over all of it and answered in any order. */
export class Requests {
  /** Sent at any time in this session, and not answered; in the order of their numbers. */
  private numbered = new Map<number, Question>();
  /** To be sent: first those with a number, in its order, then those without. */
  private queue: Question[] = [];
  /** Of those sent, the changes whose responses the node keeps, as far as is known here, and as how many operations they count. */
  private readonly kept = new Map<number, number>();
  private keptWeight = 0;
  /** Changes without an answer. Responses are confirmed up to the first of them; reads are done again, so that none holds that up. */
  private readonly changing = new Set<number>();
  private highest = 0;
  /** The user took the instance from the node; a new session, which registers it, takes it away again. */
  private isUnregistered = false;

  constructor(
    private readonly window: Window,
    private readonly endings: Endings,
  ) {}

  /** How many wait to be sent. */
  get waiting(): number {
    return this.queue.length;
  }

  get isBusy(): boolean {
    return this.numbered.size > 0 || this.queue.length > 0;
  }

  get hasUnanswered(): boolean {
    return this.numbered.size > 0;
  }

  add(question: Question, deadline: number): void {
    question.deadline = deadline;
    this.queue.push(question);
  }

  /** Something registers the instance again. */
  registers(): void {
    this.isUnregistered = false;
  }

  lost(): void {
    const sent = [...this.numbered.values()];
    sent.forEach((question) => (question.isUnderWay = false));
    this.queue = [...sent, ...this.unsent()];
  }

  /** Another session; between two streams. */
  restart(reason: string): void {
    const sent = [...this.numbered.values()];
    const isOver = (question: Question): boolean => question.changes || question.isForsaken;
    const again = sent.filter((question) => !isOver(question));
    const unsent = this.unsent();
    again.forEach((question) => (question.number = 0));
    this.queue = [...again, ...unsent];
    this.numbered = new Map();
    this.kept.clear();
    this.keptWeight = 0;
    this.changing.clear();
    this.highest = 0;
    sent.filter(isOver).forEach((question) => question.failed(this.endings.noAnswer(true, reason)));
    if (this.isUnregistered) {
      this.queue.unshift(new Question({ $case: "unregister", value: {} }, true, Infinity, undefined));
    }
  }

  private unsent(): Question[] {
    return this.queue.filter(({ number }) => number === 0);
  }

  /**
   * Returns `undefined` if there is nothing to send, or nothing may be sent yet.
   *
   * @param nextOperation the position of the next operation to send. Later requests wait for it.
   */
  nextFrame(limits: Limits, nextOperation: number): Uint8Array | undefined {
    while (this.queue.length > 0 && this.window.free > 0 && this.queue[0]!.position < nextOperation) {
      const question = this.queue[0]!;
      const [firstChanging] = this.changing;
      const confirmed = firstChanging === undefined ? this.highest : firstChanging - 1;
      this.confirm(confirmed);
      if (question.number === 0 && this.keptWeight >= limits.unanswered) {
        return undefined; // until the first change is answered: the node keeps what came after it
      }
      this.queue.shift();
      const number = question.number || this.highest + 1;
      const request = { number: BigInt(number), confirmed: BigInt(Math.min(confirmed, number - 1)), kind: question.kind };
      const frame = encodeFrame({ $case: "request", value: request });
      // What goes out again may have a longer number of what is confirmed.
      if (frame.length > limits.frameBytes - (question.number === 0 ? FRAME_BYTES : 0)) {
        this.refuseTooLarge(question, frame.length, limits);
        continue;
      }
      if (question.number === 0) {
        this.count(question, number);
      }
      question.isUnderWay = true;
      this.window.take(question.weight);
      return frame;
    }
    return undefined;
  }

  private count(question: Question, number: number): void {
    question.number = number;
    this.highest = number;
    this.numbered.set(number, question);
    if (question.changes) {
      this.changing.add(number);
      this.kept.set(number, question.weight);
      this.keptWeight += question.weight;
    }
  }

  private confirm(upTo: number): void {
    for (const [number, weight] of this.kept) {
      if (number > upTo) {
        return;
      }
      this.kept.delete(number);
      this.keptWeight -= weight;
    }
  }

  private refuseTooLarge(question: Question, bytes: number, limits: Limits): void {
    if (question.number > 0) {
      throw new ProtocolFault("the frame limit shrank, so a request cannot be resent");
    }
    question.failed(this.endings.tooLarge(bytes, limits.frameBytes - FRAME_BYTES));
  }

  response(response: Response): void {
    const number = Number(response.number);
    const question = this.numbered.get(number);
    if (!question?.isUnderWay) {
      throw new ProtocolFault(`received a response to request ${number}, which was not sent`);
    }
    this.numbered.delete(number);
    this.changing.delete(number);
    this.window.giveBack(question.weight);
    this.isUnregistered ||= response.kind?.$case === "unregistered";
    question.response(response);
  }

  /**
   * Tells those whose time is over.
   *
   * @param why what was never sent ends
   */
  expire(now: number, why: () => MisoError): void {
    for (const question of this.numbered.values()) {
      if (question.deadline <= now) {
        question.failed(this.endings.noAnswer(question.changes, "the call timed out"));
      }
    }
    this.drop(({ deadline }) => deadline <= now, why);
  }

  /** Ends all that was never sent. */
  dropUnsent(why: () => MisoError): void {
    this.drop(() => true, why);
  }

  /** Fails the unsent requests that match. */
  drop(isOver: (question: Question) => boolean, why: () => MisoError): void {
    const dropped = this.queue.filter((question) => question.number === 0 && !question.isForsaken && isOver(question));
    if (dropped.length > 0) {
      this.queue = this.queue.filter((question) => !dropped.includes(question));
      dropped.forEach((question) => question.failed(why()));
    }
  }

  /** Of what was never sent: while there is a connection, its own time; else the same for all. */
  newDeadline(now: number, patienceMs: number): void {
    this.unsent().forEach((question) => (question.deadline = now + Math.min(patienceMs, question.timeoutMs)));
  }
}
