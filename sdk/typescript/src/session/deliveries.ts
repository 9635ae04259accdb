import type { MisoError } from "../errors";
import type { Delivered } from "../generated/miso/session/v1/session";
import type { Reply } from "./call";

/** The applied writes that wait for a delivery report, by operation number. */
export class Deliveries {
  private readonly pending = new Map<number, { reply: Reply; deadline: number }>();

  get isEmpty(): boolean {
    return this.pending.size === 0;
  }

  expect(number: number, reply: Reply, deadline: number): void {
    this.pending.set(number, { reply, deadline });
  }

  /** Passes a report to its caller, unless the wait has timed out. */
  delivered(report: Delivered): void {
    const number = Number(report.number);
    const awaited = this.pending.get(number);
    this.pending.delete(number);
    awaited?.reply.delivered?.(report);
  }

  /** Fails the waits whose deadline has passed. */
  expire(now: number, error: () => MisoError): void {
    for (const [number, { reply, deadline }] of this.pending) {
      if (deadline <= now) {
        this.pending.delete(number);
        reply.notDelivered?.(error());
      }
    }
  }
}
