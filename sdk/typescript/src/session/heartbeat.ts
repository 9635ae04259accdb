import { performance } from "node:perf_hooks";
import type { Keepalive } from "./stream";
import { clearTimeout, setImmediate, setTimeout } from "./timers";

/** The connection that a heartbeat monitors. */
export interface Monitored {
  /** Returns the times that apply now. */
  keepalive(): Keepalive;
  ping(): void;
  /** Reports that nothing was received within `timeoutMs` after a ping. */
  silent(timeoutMs: number): void;
}

/** Pings a connection on which nothing has been received for some time. Receiving does not touch a timer. */
export class Heartbeat {
  private receivedAt = performance.now();
  private pingedAt: number | undefined;
  private timer: NodeJS.Timeout | undefined;

  /** @param shortest the shortest times that the connection's `keepalive` may change to */
  constructor(
    private readonly connection: Monitored,
    private readonly shortest: Keepalive,
  ) {
    this.checkIn(shortest.intervalMs);
  }

  received(): void {
    this.receivedAt = performance.now();
    this.pingedAt = undefined;
  }

  stop(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
  }

  private checkIn(ms: number): void {
    // If the process was frozen, the response may be unread. setImmediate runs after pending input has been read.
    this.timer = setTimeout(() => setImmediate(() => this.timer && this.check()), ms).unref();
  }

  private check(): void {
    const now = performance.now();
    const { intervalMs, timeoutMs } = this.connection.keepalive();
    if (this.pingedAt === undefined && now - this.receivedAt >= intervalMs) {
      this.pingedAt = now;
      this.connection.ping();
    }
    if (this.pingedAt === undefined) {
      this.checkIn(Math.min(this.receivedAt + intervalMs - now, this.shortest.intervalMs));
    } else if (now - this.pingedAt < timeoutMs) {
      this.checkIn(Math.min(this.pingedAt + timeoutMs - now, this.shortest.timeoutMs));
    } else {
      this.connection.silent(timeoutMs);
    }
  }
}
