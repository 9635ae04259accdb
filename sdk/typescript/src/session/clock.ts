import { performance } from "node:perf_hooks";
import { setImmediate } from "./timers";

/** What may come late on a busy machine. */
const SLACK_MS = 500;

/** After so many turns of the event loop everybody has heard what came while the process stood still, the end of a connection too. */
const TURNS_OF_NEWS = 5;

/**
 * The time in which this process ran, in milliseconds. Platforms freeze a function between two calls, and what it waited for is then there when it goes
 * on: no deadline passes meanwhile, nor while the function computes without a pause.
 */
export class Clock {
  private time = 0;
  private last = performance.now();
  private longestStep = Infinity;
  private turnsOfNews = 0;

  now(): number {
    const real = performance.now();
    if (real - this.last > SLACK_MS) {
      if (this.turnsOfNews === 0) {
        setImmediate(() => this.turnIsOver());
      }
      this.turnsOfNews = TURNS_OF_NEWS;
    }
    this.time += Math.min(real - this.last, this.longestStep);
    this.last = real;
    return this.time;
  }

  /** True from a freeze until the input that arrived during it has been read. */
  get isCatchingUp(): boolean {
    return this.turnsOfNews > 0;
  }

  /** Runs the step at the end of this turn of the event loop or, if the process was just frozen, after pending input was read. */
  whenAwake(step: () => void): void {
    setImmediate(this.isCatchingUp ? () => this.whenAwake(step) : step);
  }

  /** It is read again within so many milliseconds, unless the process stands still. */
  expect(ms: number): void {
    this.longestStep = ms + SLACK_MS;
  }

  private turnIsOver(): void {
    this.turnsOfNews--;
    if (this.turnsOfNews > 0) {
      setImmediate(() => this.turnIsOver());
    }
  }
}
