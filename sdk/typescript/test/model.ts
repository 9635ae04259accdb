import {
  ClientFrame,
  type CrdtName,
  type Group,
  type GroupResults,
  type Request,
  ServerFrame,
} from "../src/generated/miso/session/v1/session";
import { ModelSequence, amountsOf } from "./model-sequence";

export const LIMITS = { unanswered: 8, frameBytes: 400, references: 3, watches: 2, resumeMs: 300_000 };

/** What was added to one counter, in the order in which it was applied. */
export type Applied = number[];

interface Record_ {
  /** Of the last operation that was applied. */
  last: number;
  /** Results that the client has not confirmed, by their numbers. */
  readonly kept: Map<number, bigint>;
}

interface SessionRecord {
  readonly operations: Map<string, Record_>;
  /** Replaces `operations` if the session has a sequence. */
  readonly sequence: ModelSequence | undefined;
  requests: number;
  readonly responses: Map<number, number>;
}

/**
 * A node as the protocol describes it, for counters and one kind of request, so small that one sees that it is right. It is strict: whatever a client may
 * not send is an error of the test.
 */
export class ModelNode {
  readonly applied = new Map<string, Applied>();
  private sessions = new Map<string, SessionRecord>();
  private lastSession = 0;
  /** The sequence of the newest session, if that has one. */
  sequence: ModelSequence | undefined;

  /**
   * @param offersSequence decides the numbering of each new session
   * @param commit the commit number in every frame
   */
  constructor(
    private readonly offersSequence: () => boolean,
    readonly commit: bigint,
  ) {}

  /** The process starts anew: its counters are on disk, its sessions are gone. */
  restart(): void {
    this.sessions = new Map();
  }

  open(): ModelStream {
    return new ModelStream(this);
  }

  session(token: string): { token: string; record: SessionRecord; resumed: boolean } {
    const known = this.sessions.get(token);
    if (known) {
      known.sequence?.resume();
      return { token, record: known, resumed: true };
    }
    this.sequence = this.offersSequence() ? new ModelSequence(LIMITS.unanswered, (key, amount) => this.apply(key, amount)) : undefined;
    const record = { operations: new Map<string, Record_>(), sequence: this.sequence, requests: 0, responses: new Map<number, number>() };
    const fresh = `session ${++this.lastSession}`;
    this.sessions.set(fresh, record);
    return { token: fresh, record, resumed: false };
  }

  value(key: string): bigint {
    return BigInt((this.applied.get(key) ?? []).reduce((sum, amount) => sum + amount, 0));
  }

  /** Adds to a counter, or reads it if the amount is 0. */
  apply(key: string, amount: bigint): bigint {
    return amount === 0n ? this.value(key) : this.add(key, amount);
  }

  add(key: string, amount: bigint): bigint {
    const applied = this.applied.get(key) ?? [];
    this.applied.set(key, [...applied, Number(amount)]);
    return this.value(key);
  }
}

/** The side of the node of one stream. */
export class ModelStream {
  private record: SessionRecord | undefined;
  private readonly references = new Map<number, CrdtName>();

  constructor(private readonly node: ModelNode) {}

  /** Takes a frame, and answers with those that it sends. */
  receive(bytes: Uint8Array): Uint8Array[] {
    check(bytes.length <= LIMITS.frameBytes, `a frame of ${bytes.length} bytes`);
    const { frame } = ClientFrame.decode(bytes);
    switch (frame?.$case) {
      case "hello": {
        const { token, record, resumed } = this.node.session(new TextDecoder().decode(frame.value.resume));
        this.record = record;
        const value = { token: new TextEncoder().encode(token), resumed, node: undefined, limits: LIMITS, sequence: record.sequence !== undefined, revision: 1 };
        return [this.encode({ $case: "welcome", value })];
      }
      case "operations": {
        if (this.record!.sequence) {
          this.record!.sequence.receive(frame.value);
          return [];
        }
        const { references, groups, confirmations } = frame.value;
        for (const { crdt, name } of references) {
          check(crdt < LIMITS.references, `reference ${crdt}`);
          this.references.set(crdt, name!);
        }
        check(new Set(groups.map(({ crdt }) => crdt)).size === groups.length, "two groups of one CRDT");
        const results = groups.map((group) => this.group(group));
        confirmations.forEach(({ crdt, confirmed }) => this.confirm(this.recordOf(crdt), Number(confirmed)));
        return results.length === 0 ? [] : [this.encode({ $case: "results", value: { groups: results } })];
      }
      case "request":
        return [this.encode({ $case: "response", value: this.request(frame.value) })];
      default:
        throw new Error(`the model does not know '${frame?.$case}'`);
    }
  }

  /** Returns the frames that a session with a sequence sends in its own time. */
  poll(random: () => number): Uint8Array[] {
    const groups = this.record?.sequence?.nextResults(random) ?? [];
    return groups.length === 0 ? [] : [this.encode({ $case: "results", value: { groups } })];
  }

  private encode(frame: NonNullable<ServerFrame["frame"]>): Uint8Array {
    return ServerFrame.encode({ frame, commit: this.node.commit }).finish();
  }

  private group(group: Group): GroupResults {
    const { crdt, first, confirmed } = group;
    const key = this.nameOf(crdt).name;
    const record = this.recordOf(crdt);
    record.last = Math.max(record.last, Number(confirmed)); // of a client that had forgotten the CRDT
    this.confirm(record, Number(confirmed));
    check(Number(first) <= record.last + 1, `a gap before ${first}, where ${record.last} is the last`);
    check(Number(first) > Number(confirmed), `${first} is sent again though confirmed`);
    const amounts = amountsOf(group);
    check(amounts.length > 0 && amounts.length <= LIMITS.unanswered, `${amounts.length} operations`);
    const counts = amounts.map((amount, i) => {
      const number = Number(first) + i;
      if (number > record.last) {
        record.last = number;
        record.kept.set(number, this.node.apply(key, amount));
      }
      const kept = record.kept.get(number);
      check(kept !== undefined, `${number} is asked for though confirmed`);
      return kept!;
    });
    return { crdt, first, counts, results: [], unfinished: false };
  }

  private request({ number, confirmed, kind }: Request): ReturnType<typeof responseOf> {
    const record = this.record!;
    const key = Number(number);
    if (key > record.requests) {
      check(key === record.requests + 1, `request ${key} after ${record.requests}`);
      record.requests = key;
      check(kind?.$case === "deleteObject", "the model only counts deletions");
      record.responses.set(key, Number(this.node.add("deletions", 1n)));
    }
    const response = record.responses.get(key);
    check(response !== undefined, `request ${key} is asked for though confirmed`);
    [...record.responses.keys()].filter((kept) => kept <= Number(confirmed)).forEach((kept) => record.responses.delete(kept));
    return responseOf(number, response!);
  }

  private confirm(record: Record_, confirmed: number): void {
    check(confirmed <= record.last, `${confirmed} is confirmed where ${record.last} is the last`);
    [...record.kept.keys()].filter((number) => number <= confirmed).forEach((number) => record.kept.delete(number));
  }

  private nameOf(crdt: number): CrdtName {
    const name = this.references.get(crdt);
    check(name !== undefined, `reference ${crdt} is unknown`);
    return name!;
  }

  private recordOf(crdt: number): Record_ {
    const { name } = this.nameOf(crdt);
    const { operations } = this.record!;
    const record = operations.get(name) ?? { last: 0, kept: new Map<number, bigint>() };
    operations.set(name, record);
    return record;
  }
}

function responseOf(number: bigint, value: number): { number: bigint; kind: { $case: "deletedCount"; value: number } } {
  return { number, kind: { $case: "deletedCount", value } };
}

function check(isRight: boolean, what: string): void {
  if (!isRight) {
    throw new Error(`the client broke the protocol: ${what}`);
  }
}
