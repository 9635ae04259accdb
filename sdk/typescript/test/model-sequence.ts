import assert from "node:assert/strict";
import type { Group, GroupResults, Operations } from "../src/generated/miso/session/v1/session";

interface Kept {
  readonly group: Group;
  readonly counts: bigint[];
}

/** Returns the amounts of a group; 0 stands for a read. */
export function amountsOf({ additions, operations }: Group): bigint[] {
  return additions.length > 0 ? additions : operations.map(({ kind }) => (kind?.$case === "add" ? kind.value : 0n));
}

/** The model node's record of a session with a sequence. It asserts that the client keeps to the protocol. */
export class ModelSequence {
  last = 0n;
  confirmed = 0n;
  private readonly slots = new Map<number, Kept>();
  /** The results that the current stream has not sent yet, one per entry. */
  private outbox: { readonly name: string; readonly results: GroupResults }[] = [];
  private lastOnStream = 0n;

  constructor(
    private readonly maxUnanswered: number,
    private readonly apply: (name: string, amount: bigint) => bigint,
  ) {}

  resume(): void {
    this.outbox = [];
    this.lastOnStream = 0n;
  }

  receive({ references, confirmations, groups, confirmed }: Operations): void {
    assert.deepEqual([references, confirmations], [[], []]);
    assert.ok(confirmed <= this.last && this.outbox.every(({ results }) => results.first > confirmed), `${confirmed} is confirmed too early`);
    this.confirmed = confirmed > this.confirmed ? confirmed : this.confirmed;
    groups.forEach((group) => this.group(group));
    assert.ok(this.outbox.length <= this.maxUnanswered, `${this.outbox.length} operations are in flight`);
  }

  /** Returns some pending results. Those of one CRDT keep their order, and a group may be split. */
  nextResults(random: () => number): GroupResults[] {
    const groups: GroupResults[] = [];
    while (this.outbox.length > 0 && random() < 0.8) {
      const { name } = this.outbox[Math.floor(random() * this.outbox.length)]!;
      const { results } = this.outbox.splice(this.outbox.findIndex((each) => each.name === name), 1)[0]!;
      const previous = groups.at(-1);
      if (previous?.crdt === results.crdt) {
        previous.counts.push(...results.counts);
      } else {
        groups.push(results);
      }
    }
    return groups;
  }

  private group(group: Group): void {
    const { crdt: slot, first, name, additions, operations } = group;
    assert.ok(operations.length === 0 ? additions.length >= 1 && additions.length <= 64 : operations.length === 1 && additions.length === 0);
    assert.ok(slot < this.maxUnanswered && this.outbox.every(({ results }) => results.crdt !== slot), `slot ${slot} is not free`);
    assert.ok(first > this.lastOnStream && first > this.confirmed, `${first} is out of order, or confirmed`);
    this.lastOnStream = first;
    if (first > this.last) {
      assert.equal(first, this.last + 1n, "the sequence has a gap");
      const counts = amountsOf(group).map((amount) => this.apply(name, amount));
      this.slots.set(slot, { group, counts });
      this.last += BigInt(counts.length);
    }
    const kept = this.slots.get(slot);
    assert.deepEqual(group, kept?.group, "a resent group has changed");
    kept!.counts.forEach((count, i) => {
      this.outbox.push({ name, results: { crdt: slot, first: first + BigInt(i), counts: [count], results: [], unfinished: false } });
    });
  }
}
