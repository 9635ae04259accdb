import type { MisoError } from "../errors";
import type { Endings } from "./endings";

/** What becomes of operations that find no connection. */
export interface Patience {
  /** How many may wait. */
  readonly operations: number;
  /** How long each may wait. */
  readonly ms: number;
  /** Whether all end as soon as an attempt to connect has failed. */
  readonly untilRefused: boolean;
}

/**
 * - `connecting`: an attempt is under way, or begins at once, and may succeed
 * - `down`: the last attempt has failed
 */
type State = "connecting" | "up" | "down";

const AFTER_LOSS: Record<State, State> = { connecting: "down", up: "connecting", down: "down" };

const SHORTEST_PAUSE_MS = 50;
const LONGEST_PAUSE_MS = 3_000;

/** While a node is away that said it comes back: the functions of one machine are few, and wait for it. */
const LONGEST_WHILE_EXPECTED_MS = 250;

/** A pause stays near a tenth of the outage so far, and so adds little to it. */
const PAUSE_GROWTH = 1.1;

/** Whether there is a stream, when the next one is opened, and what becomes of operations meanwhile. */
export class Link {
  private state: State = "connecting";
  private reason = "no response yet";
  /** When to open the next stream; `undefined` while there is one. */
  private nextAt: number | undefined = 0;
  /** When a stream without a welcome is given up. */
  private overdueAt = Infinity;
  private failures = 0;
  /** Until when the node is expected, which said that it goes on in another process. */
  private expectedUntil: number | undefined;

  /** @param random from 0 to below 1 */
  constructor(
    private readonly patience: Patience,
    private readonly mostWaiting: number,
    private readonly connectTimeoutMs: number,
    private readonly endings: Endings,
    private readonly random: () => number,
  ) {}

  get isUp(): boolean {
    return this.state === "up";
  }

  /** How long it is until the next stream is to be opened; `undefined` while there is one. */
  pause(now: number): number | undefined {
    return this.nextAt === undefined ? undefined : Math.max(0, this.nextAt - now);
  }

  opened(now: number): void {
    this.nextAt = undefined;
    this.overdueAt = now + this.connectTimeoutMs;
  }

  /** Whether the stream has waited for its welcome for too long. */
  isOverdue(now: number): boolean {
    return !this.isUp && this.nextAt === undefined && now >= this.overdueAt;
  }

  welcomed(): void {
    this.state = "up";
    this.failures = 0;
    this.expectedUntil = undefined;
  }

  /** The node said that it goes on in another process: until then an attempt that fails is no reason to give up. */
  expect(until: number): void {
    this.expectedUntil = until;
  }

  get isExpected(): boolean {
    return this.expectedUntil !== undefined;
  }

  /** The stream is over, or none came about. */
  lost(reason: string, now: number): void {
    if (this.expectedUntil !== undefined && now >= this.expectedUntil) {
      this.expectedUntil = undefined;
    }
    this.state = this.isExpected ? "connecting" : AFTER_LOSS[this.state];
    this.reason = reason;
    // The jitter keeps clients from reconnecting all at once.
    const longest = this.isExpected ? LONGEST_WHILE_EXPECTED_MS : LONGEST_PAUSE_MS;
    const full = Math.min(SHORTEST_PAUSE_MS * PAUSE_GROWTH ** this.failures, longest);
    this.nextAt = now + full * (0.5 + this.random() / 2);
    this.failures++;
  }

  /** Whether nothing may wait now. */
  get isHopeless(): boolean {
    return !this.isUp && this.patience.untilRefused && (this.state === "down" || this.patience.operations === 0);
  }

  /** Why one more may not wait; `undefined` where it may. */
  refusal(waiting: number): MisoError | undefined {
    if (this.isHopeless) {
      return this.unsent();
    }
    if (!this.isUp) {
      return waiting < this.patience.operations
        ? undefined
        : this.endings.notConnected(`${this.reason}; the queue is full with ${waiting} operations`);
    }
    return waiting < this.mostWaiting ? undefined : this.endings.notSent(`the queue is full with ${waiting} operations`);
  }

  /** Why something that was never sent ends. */
  unsent(): MisoError {
    return this.isUp
      ? this.endings.notSent("the call timed out in the queue, because too many operations are in flight")
      : this.endings.notConnected(this.reason);
  }

  /** Why there was no connection in so much time. */
  unreached(ms: number): MisoError {
    return this.endings.notConnected(`${this.reason}; tried for ${ms} ms`);
  }
}
