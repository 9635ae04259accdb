import type { MisoError } from "../errors";
import type { Delivered, GroupResults, Result } from "../generated/miso/session/v1/session";
import { isSameCrdt } from "../types";
import type { Call } from "./call";
import { Deliveries } from "./deliveries";
import { type Endings, ProtocolFault } from "./endings";
import { FRAME_BYTES, OperationsFrame, PACKED_BYTES, namedGroupBytes } from "./frames";
import type { Limits, Window } from "./limits";
import type { Numbering } from "./numbering";
import { Queue } from "./queue";
import { type Group, Slots } from "./slots";

/** The protocol's limit for one group. */
const MAX_ADDITIONS = 64;

/**
 * Numbers all operations of a session in one sequence, and keeps no state per CRDT.
 *
 * Invariant: a group holds its slot and its share of the window until its last result has arrived, even if its calls have timed
 * out. All groups in flight therefore fit in the window together when they are resent.
 */
export class Sequence implements Numbering {
  /** The unsent calls. Their deadlines do not decrease. */
  private readonly queue = new Queue<Call>();
  private readonly deliveries = new Deliveries();
  private slots = new Slots();
  /** The oldest group that this stream has not sent yet. All newer groups follow it. */
  private nextToResend: Group | undefined;
  private nextNumber = 1;
  /** The number of calls in flight that have neither a result nor an error. */
  private awaited = 0;
  /** The highest number confirmed on this stream; infinite while there is no stream. */
  private confirmed = Infinity;
  private isTimeToConfirm = false;

  /** @param isDurable returns true if the node has sent a commit number in this session; only then does it need confirmations */
  constructor(
    private readonly window: Window,
    private readonly endings: Endings,
    private readonly callTimeoutMs: number,
    private readonly isDurable: () => boolean,
  ) {}

  get isBusy(): boolean {
    return this.awaited > 0 || this.queue.length > 0 || !this.deliveries.isEmpty;
  }

  get hasToConfirm(): boolean {
    return this.isDurable() && this.confirmed < this.answeredUpTo;
  }

  get unsent(): number {
    return this.queue.length;
  }

  get nextPosition(): number {
    return (this.nextToResend?.calls[0] ?? this.queue.peek())?.position ?? Infinity;
  }

  private get answeredUpTo(): number {
    return (this.slots.oldest?.first ?? this.nextNumber) - 1;
  }

  add(call: Call): void {
    this.queue.push(call);
  }

  begin({ unanswered, frameBytes }: Limits): void {
    const groups = this.slots.toArray();
    const operations = groups.reduce((sum, { calls }) => sum + calls.length, 0);
    if (operations > unanswered || groups.some(({ slot, bytes }) => slot >= unanswered || bytes > frameBytes - FRAME_BYTES)) {
      throw new ProtocolFault("the node's limits shrank, so the operations in flight cannot be resent");
    }
    this.slots.limitTo(unanswered);
    this.nextToResend = this.slots.oldest;
    this.confirmed = 0;
  }

  lost(): void {
    for (const group of this.slots.toArray()) {
      group.calls[group.received]!.forgetParts();
      group.received = 0;
      group.isSent = false;
    }
    this.nextToResend = undefined;
    this.confirmed = Infinity;
    this.deliveries.expire(Infinity, () => this.endings.notReported());
  }

  restart(reason: string): void {
    const sent = this.slots.toArray().flatMap(({ calls }) => calls.filter((call) => !call.isSettled));
    this.slots = new Slots();
    this.nextNumber = 1;
    this.awaited = 0;
    for (const call of [...sent.filter(({ asked }) => !asked.changes), ...this.queue.drain()]) {
      this.queue.push(call);
    }
    sent.filter(({ asked }) => asked.changes).forEach((write) => write.failed(this.endings.noAnswer(true, reason)));
  }

  nextFrame(limits: Limits): Uint8Array | undefined {
    if (this.queue.length === 0 && !this.nextToResend && !this.isTimeToConfirm) {
      return undefined;
    }
    const frame = new OperationsFrame();
    const maxBytes = limits.frameBytes - FRAME_BYTES;
    let freeBytes = maxBytes;
    while (this.window.free > 0) {
      const group = this.nextToResend ? this.resend(this.nextToResend, freeBytes) : this.nextGroup(freeBytes, maxBytes);
      if (!group) {
        break;
      }
      frame.namedGroup(group.slot, group.first, group.calls);
      this.window.take(group.calls.length);
      freeBytes -= group.bytes;
    }
    if (frame.isEmpty ? this.isTimeToConfirm && this.hasToConfirm : this.isDurable()) {
      this.confirmed = this.answeredUpTo;
      frame.confirmed(this.confirmed);
    }
    this.isTimeToConfirm = false;
    return frame.finish();
  }

  private resend(group: Group, freeBytes: number): Group | undefined {
    if (group.bytes > freeBytes) {
      return undefined;
    }
    group.isSent = true;
    this.nextToResend = group.newer;
    return group;
  }

  /** Makes a group of the oldest unsent calls, if it fits in `freeBytes`. Fails calls that fit in no frame. */
  private nextGroup(freeBytes: number, maxBytes: number): Group | undefined {
    for (let call = this.queue.peek(); call; call = this.queue.peek()) {
      const bytes = namedGroupBytes(call);
      if (bytes <= maxBytes) {
        return bytes <= freeBytes ? this.takeGroup(bytes, freeBytes) : undefined;
      }
      this.queue.shift().failed(this.endings.tooLarge(bytes, maxBytes));
    }
    return undefined;
  }

  /** Numbers the oldest unsent call and, if it is an addition, the adjacent additions to the same CRDT. */
  private takeGroup(firstBytes: number, freeBytes: number): Group {
    const first = this.queue.shift();
    const calls = [first];
    let bytes = firstBytes;
    const maxCalls = first.isAddition ? Math.min(MAX_ADDITIONS, this.window.free) : 1;
    while (calls.length < maxCalls && bytes + PACKED_BYTES <= freeBytes) {
      const next = this.queue.peek();
      if (!next?.isAddition || !isSameCrdt(next.crdt, first.crdt)) {
        break;
      }
      calls.push(this.queue.shift());
      bytes += PACKED_BYTES;
    }
    const group = this.slots.occupy(this.nextNumber, calls, bytes);
    this.nextNumber += calls.length;
    this.awaited += calls.length;
    return group;
  }

  timeToConfirm(): void {
    this.isTimeToConfirm = this.hasToConfirm;
  }

  results({ crdt: slot, first, counts, results, unfinished }: GroupResults, now: number): void {
    const group = this.slots.get(slot);
    if (!group?.isSent) {
      throw new ProtocolFault(`received results for slot ${slot}, which is not in use`);
    }
    const expected = group.first + group.received;
    const missing = group.calls.length - group.received;
    if (Number(first) !== expected || (counts.length === 0) === (results.length === 0) || counts.length + results.length > missing) {
      throw new ProtocolFault(
        `expected up to ${missing} results from operation ${expected}, but received ${counts.length} counts and ${results.length} results from ${first}`,
      );
    }
    for (const value of counts) {
      this.answer(group, { kind: { $case: "count", value } }, now);
    }
    const part = unfinished ? results.pop() : undefined;
    for (const result of results) {
      this.answer(group, result, now);
    }
    if (part) {
      const call = group.calls[group.received]!;
      call.part(part);
      call.deadline = now + this.callTimeoutMs;
    } else if (group.received === group.calls.length) {
      this.slots.release(group);
      this.window.giveBack(group.calls.length);
    }
  }

  private answer(group: Group, result: Result, now: number): void {
    const number = group.first + group.received;
    const call = group.calls[group.received++]!;
    if (call.isSettled) {
      return; // it timed out, or an earlier stream brought its result
    }
    this.awaited--;
    const awaitsReport = call.result(result);
    if (awaitsReport) {
      this.deliveries.expect(number, awaitsReport, now + call.asked.deliveryMs! + this.callTimeoutMs);
    }
  }

  delivered(report: Delivered): void {
    this.deliveries.delivered(report);
  }

  newDeadline(deadline: number): void {
    this.queue.toArray().forEach((call) => (call.deadline = deadline));
  }

  expire(now: number, unsentError: () => MisoError): void {
    for (let group = this.slots.oldest; group; group = group.newer) {
      for (const call of group.calls) {
        if (call.deadline <= now && !call.isSettled) {
          this.awaited--;
          call.failed(this.endings.noAnswer(call.asked.changes, "the call timed out"));
        }
      }
    }
    while (this.queue.length > 0 && this.queue.peek()!.deadline <= now) {
      this.queue.shift().failed(unsentError());
    }
    this.deliveries.expire(now, () => this.endings.notReported());
  }

  takeUnsent(): Call[] {
    return this.queue.drain();
  }
}
