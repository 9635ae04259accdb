import type { MisoError } from "../errors";
import type { Delivered, GroupResults, Result } from "../generated/miso/session/v1/session";
import type { CrdtRef } from "../types";
import type { Call } from "./call";
import { type Endings, ProtocolFault } from "./endings";
import { FRAME_BYTES, GROUP_BYTES, OperationsFrame } from "./frames";
import { Lane } from "./lane";
import type { Limits, Window } from "./limits";
import type { Numbering } from "./numbering";
import { References } from "./references";

/** Of a confirmation, at most. */
const CONFIRMATION_BYTES = 24;

function keyOf({ objectId, name, type }: CrdtRef): string {
  return `${type}/${objectId.length}/${objectId}${name}`;
}

/** Numbers operations per CRDT, for a node that does not offer a sequence. */
export class Lanes implements Numbering {
  private readonly lanes = new Map<string, Lane>();
  /** Those with something to wait for. */
  private readonly busy = new Set<Lane>();
  /** Those with something to send, in their turn. */
  private readonly ready = new Set<Lane>();
  /** Those with results that the node was not told to have arrived. */
  private readonly toConfirm = new Set<Lane>();
  private readonly references = new References((lane) => this.forget(lane));
  /** The highest number in a CRDT that was forgotten: where it comes again, its numbers go on above that. */
  private forgotten = 0;
  private isTimeToConfirm = false;
  unsent = 0;
  /** The lanes take turns, so the operations have no common order. */
  readonly nextPosition = Infinity;

  constructor(
    private readonly window: Window,
    private readonly endings: Endings,
    private readonly callTimeoutMs: number,
  ) {}

  get isBusy(): boolean {
    return this.busy.size > 0;
  }

  get hasToConfirm(): boolean {
    return this.toConfirm.size > 0;
  }

  add(call: Call): void {
    const key = keyOf(call.crdt);
    let lane = this.lanes.get(key);
    if (!lane) {
      lane = new Lane(call.crdt, this.forgotten);
      this.lanes.set(key, lane);
    }
    lane.add(call);
    this.unsent++;
    this.busy.add(lane);
    this.ready.add(lane);
  }

  /** A function may use any number of CRDTs, one after the other. */
  private forget(lane: Lane): void {
    if (!lane.isBusy) {
      this.lanes.delete(keyOf(lane.crdt));
      this.forgotten = Math.max(this.forgotten, lane.firstNumber - 1);
    }
  }

  begin(limits: Limits): void {
    this.references.clear(limits.references);
    this.busy.forEach((lane) => this.ready.add(lane));
  }

  lost(): void {
    this.ready.clear();
    this.toConfirm.clear();
    this.references.clear(0);
    for (const lane of this.busy) {
      lane.rewind();
      lane.deliveries.expire(Infinity, () => this.endings.notReported());
      this.settle(lane);
    }
  }

  restart(reason: string): void {
    for (const lane of this.busy) {
      const unsent = lane.unsent;
      for (const call of lane.restart()) {
        call.failed(this.endings.noAnswer(call.asked.changes, reason));
      }
      this.unsent += lane.unsent - unsent;
      this.settle(lane);
    }
    for (const [key, lane] of this.lanes) {
      if (!lane.isBusy) {
        this.lanes.delete(key);
      }
    }
  }

  newDeadline(deadline: number): void {
    this.busy.forEach((lane) => lane.newDeadline(deadline));
  }

  nextFrame(limits: Limits): Uint8Array | undefined {
    const frame = new OperationsFrame();
    let room = limits.frameBytes - FRAME_BYTES;
    let turns = this.ready.size; // each once: those that have more to send come behind
    for (const lane of this.ready) {
      if (turns-- === 0 || this.window.free <= 0) {
        break;
      }
      if (!lane.isBusy) {
        this.ready.delete(lane); // what waited was given up meanwhile
        continue;
      }
      const reference = this.references.bind(lane);
      if (reference === undefined) {
        this.isTimeToConfirm = true; // so that one becomes free
        continue;
      }
      const placed = this.place(lane, reference, frame, room, limits);
      if (placed === undefined) {
        break;
      }
      room -= placed;
      this.ready.delete(lane);
      if (lane.hasToSend) {
        this.ready.add(lane); // behind the others
      }
    }
    if (this.isTimeToConfirm) {
      this.confirm(frame, room);
    }
    return frame.finish();
  }

  /** Puts as much into the frame as fits, and says how many bytes that took; `undefined` where the frame has no room for it. */
  private place(lane: Lane, reference: number, frame: OperationsFrame, room: number, limits: Limits): number | undefined {
    const overhead = GROUP_BYTES + (lane.isIntroduced ? 0 : lane.referenceBytes);
    const count = lane.fitting(this.window.free, room - overhead);
    if (count === 0 && lane.hasToSend) {
      if (!frame.isEmpty) {
        return undefined;
      }
      this.refuseTooLarge(lane, overhead + lane.nextBytes, limits);
      return 0;
    }
    if (!lane.isIntroduced) {
      lane.isIntroduced = true;
      frame.reference(reference, lane.name);
    }
    if (count === 0) {
      this.toConfirm.add(lane); // another stream took its confirmation, and may have lost it
      return overhead;
    }
    const unsent = lane.unsent;
    const { number, calls } = lane.send(count);
    this.unsent += lane.unsent - unsent;
    this.window.take(count);
    frame.group(reference, number, lane.confirm(), calls);
    return overhead + calls.reduce((bytes, call) => bytes + call.bytes, 0);
  }

  private refuseTooLarge(lane: Lane, bytes: number, limits: Limits): void {
    if (!lane.isNextFresh) {
      throw new ProtocolFault("the frame limit shrank, so an operation cannot be resent");
    }
    for (const call of lane.dropUnsent(1)) {
      this.unsent--;
      call.failed(this.endings.tooLarge(bytes, limits.frameBytes - FRAME_BYTES));
    }
    this.settle(lane);
  }

  timeToConfirm(): void {
    this.isTimeToConfirm = this.hasToConfirm;
  }

  private confirm(frame: OperationsFrame, room: number): void {
    let left = room;
    for (const lane of this.toConfirm) {
      if (left <= CONFIRMATION_BYTES) {
        return;
      }
      this.toConfirm.delete(lane);
      if (!lane.isConfirmed) {
        frame.confirmation(lane.reference!, lane.confirm());
        left -= CONFIRMATION_BYTES;
      }
    }
    this.isTimeToConfirm = false;
  }

  results(told: GroupResults, now: number): void {
    const lane = this.references.lane(told.crdt);
    const { counts, results } = told;
    if (Number(told.first) !== lane.firstNumber || (counts.length === 0) === (results.length === 0)) {
      throw new ProtocolFault(
        `expected results from operation ${lane.firstNumber}, but received ${counts.length} counts and ${results.length} results from ${told.first}`,
      );
    }
    for (const value of counts) {
      this.answer(lane, { kind: { $case: "count", value } }, now);
    }
    const unfinished = told.unfinished ? results.pop() : undefined;
    for (const result of results) {
      this.answer(lane, result, now);
    }
    if (unfinished) {
      const call = lane.awaited();
      call.part(unfinished);
      call.deadline = now + this.callTimeoutMs;
    }
    this.toConfirm.add(lane);
    this.settle(lane);
  }

  private answer(lane: Lane, result: Result, now: number): void {
    const number = lane.firstNumber;
    const call = lane.answer();
    this.window.giveBack(1);
    const awaitsReport = call.result(result);
    if (awaitsReport) {
      lane.deliveries.expect(number, awaitsReport, now + call.asked.deliveryMs! + this.callTimeoutMs);
    }
  }

  delivered(report: Delivered): void {
    const lane = this.references.lane(report.crdt);
    lane.deliveries.delivered(report);
    this.settle(lane);
  }

  expire(now: number, unsentError: () => MisoError): void {
    for (const lane of this.busy) {
      const { sent, unsent } = lane.expire(now);
      sent.forEach((call) => call.failed(this.endings.noAnswer(call.asked.changes, "the call timed out")));
      this.unsent -= unsent.length;
      unsent.forEach((call) => call.failed(unsentError()));
      lane.deliveries.expire(now, () => this.endings.notReported());
      this.settle(lane);
    }
  }

  takeUnsent(): Call[] {
    this.unsent = 0;
    return [...this.busy].flatMap((lane) => {
      const calls = lane.dropUnsent();
      this.settle(lane);
      return calls;
    });
  }

  /** Takes it from those with something to wait for, unless there still is something. */
  private settle(lane: Lane): void {
    if (!lane.isBusy) {
      this.busy.delete(lane);
    }
  }
}
