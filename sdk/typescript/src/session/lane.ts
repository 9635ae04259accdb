import type { CrdtRef } from "../types";
import type { Call } from "./call";
import { Deliveries } from "./deliveries";
import { ProtocolFault } from "./endings";
import { PACKED_BYTES, encodeName } from "./frames";

/** So many answered calls may stay in front of the others before they are cleared away. */
const MOST_ANSWERED = 1_024;

/** Of a reference without the name: tags, lengths and the number. */
const REFERENCE_BYTES = 24;

/**
 * What a session knows of one CRDT: the operations without an answer, in order, and their numbers. The first of them are under way on this stream.
 * Then come those that another stream of the session took, which keep their numbers, and last those that were never sent.
 */
export class Lane {
  /** Its name, encoded. */
  readonly name: Uint8Array;
  /** Its reference on this stream. */
  reference: number | undefined;
  /** Whether this stream was told what the reference stands for. */
  isIntroduced = false;
  readonly deliveries = new Deliveries();

  private calls: Call[] = [];
  /** Where the first call without an answer is. */
  private start = 0;
  /** The number of that call. */
  private first: number;
  /** How many this stream took. */
  private taken = 0;
  /** How many have a number: any stream of the session took them. */
  private numbered = 0;
  private confirmed: number;

  /** @param earlier no operation on the CRDT had a higher number before */
  constructor(
    readonly crdt: CrdtRef,
    earlier: number,
  ) {
    this.name = encodeName(crdt);
    this.first = earlier + 1;
    this.confirmed = earlier;
  }

  get referenceBytes(): number {
    return this.name.length + REFERENCE_BYTES;
  }

  private get length(): number {
    return this.calls.length - this.start;
  }

  /** Whether somebody waits for something. */
  get isBusy(): boolean {
    return this.length > 0 || !this.deliveries.isEmpty;
  }

  /** Whether this stream may tell something by its reference. */
  get isUnderWay(): boolean {
    return this.taken > 0 || !this.deliveries.isEmpty;
  }

  get hasToSend(): boolean {
    return this.taken < this.length;
  }

  /** Whether the next operation to send was never sent. */
  get isNextFresh(): boolean {
    return this.taken >= this.numbered;
  }

  /** How many were never sent. */
  get unsent(): number {
    return this.length - this.numbered;
  }

  get firstNumber(): number {
    return this.first;
  }

  get isConfirmed(): boolean {
    return this.confirmed === this.first - 1;
  }

  /** The node is told that its results have arrived; answers up to which number. */
  confirm(): number {
    return (this.confirmed = this.first - 1);
  }

  unbind(): void {
    this.reference = undefined;
    this.isIntroduced = false;
  }

  add(call: Call): void {
    this.calls.push(call);
  }

  /** Bytes of the next operation. */
  get nextBytes(): number {
    return this.at(this.taken).bytes;
  }

  /** How many of the next operations fit, by count and by bytes. */
  fitting(most: number, bytes: number): number {
    const available = Math.min(most, this.length - this.taken);
    let isPacked = true;
    let packedBytes = 0;
    let plainBytes = 0;
    for (let count = 0; count < available; count++) {
      const call = this.at(this.taken + count);
      isPacked &&= call.isAddition;
      packedBytes += PACKED_BYTES;
      plainBytes += call.bytes;
      if ((isPacked ? packedBytes : plainBytes) > bytes) {
        return count;
      }
    }
    return available;
  }

  /** The next operations are under way from now on; answers with the number of the first of them as well. */
  send(count: number): { number: number; calls: Call[] } {
    const from = this.start + this.taken;
    const number = this.first + this.taken;
    this.taken += count;
    this.numbered = Math.max(this.numbered, this.taken);
    return { number, calls: this.calls.slice(from, from + count) };
  }

  /** The first operation, which is answered next. */
  awaited(): Call {
    if (this.taken === 0) {
      throw new ProtocolFault(`received a result for operation ${this.first}, which was not sent`);
    }
    return this.at(0);
  }

  /** The first operation is answered. */
  answer(): Call {
    const call = this.awaited();
    this.start++;
    this.first++;
    this.taken--;
    this.numbered--;
    if (this.start === this.calls.length || this.start > MOST_ANSWERED) {
      this.calls.splice(0, this.start);
      this.start = 0;
    }
    return call;
  }

  /** The stream is gone: nothing is under way. */
  rewind(): void {
    if (this.length > 0) {
      this.at(0).forgetParts();
    }
    this.taken = 0;
    this.unbind();
  }

  /** The session is gone. Answers with what was sent and may have changed something; the rest, reads among it, has yet to be sent. */
  restart(): Call[] {
    const sent = this.calls.slice(this.start, this.start + this.numbered);
    const isOver = (call: Call): boolean => call.asked.changes || call.isSettled;
    this.calls = [...sent.filter((call) => !isOver(call)), ...this.calls.slice(this.start + this.numbered)];
    this.start = 0;
    this.first = 1;
    this.numbered = 0;
    this.confirmed = 0;
    this.rewind();
    return sent.filter(isOver);
  }

  /** Those whose time is over. They were sent, and stay, so that their numbers do; or they were not, and are gone. */
  expire(now: number): { sent: Call[]; unsent: Call[] } {
    const sent: Call[] = [];
    for (let i = 0; i < this.numbered && this.at(i).deadline <= now; i++) {
      sent.push(this.at(i));
    }
    let over = 0;
    while (over < this.unsent && this.at(this.numbered + over).deadline <= now) {
      over++;
    }
    return { sent, unsent: this.dropUnsent(over) };
  }

  /** They get no numbers. */
  dropUnsent(count: number = this.unsent): Call[] {
    return count === 0 ? [] : this.calls.splice(this.start + this.numbered, count);
  }

  /** Of what was never sent. */
  newDeadline(deadline: number): void {
    for (let i = this.numbered; i < this.length; i++) {
      this.at(i).deadline = deadline;
    }
  }

  private at(index: number): Call {
    return this.calls[this.start + index]!;
  }
}
