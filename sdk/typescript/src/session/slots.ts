import type { Call } from "./call";

/** Consecutively numbered operations on one CRDT. */
export interface Group {
  readonly slot: number;
  /** The number of the first call. */
  readonly first: number;
  readonly calls: readonly Call[];
  /** An upper bound of the encoded size. */
  readonly bytes: number;
  /** The number of results received on this stream. */
  received: number;
  isSent: boolean;
  older: Group | undefined;
  newer: Group | undefined;
}

/** The groups in flight, indexed by slot and linked in the order of their numbers. */
export class Slots {
  private readonly groups: (Group | undefined)[] = [];
  /** A stack, so that few slots are ever used: the node keeps the results of a slot until the slot is reused. */
  private free: number[] = [];
  private newest: Group | undefined;
  oldest: Group | undefined;

  get(slot: number): Group | undefined {
    return this.groups[slot];
  }

  /** Puts a group that is being sent into a free slot. */
  occupy(first: number, calls: readonly Call[], bytes: number): Group {
    const slot = this.free.pop() ?? this.groups.length;
    const group: Group = { slot, first, calls, bytes, received: 0, isSent: true, older: this.newest, newer: undefined };
    if (this.newest) {
      this.newest.newer = group;
    } else {
      this.oldest = group;
    }
    this.newest = group;
    this.groups[slot] = group;
    return group;
  }

  release({ slot, older, newer }: Group): void {
    if (older) {
      older.newer = newer;
    } else {
      this.oldest = newer;
    }
    if (newer) {
      newer.older = older;
    } else {
      this.newest = older;
    }
    this.groups[slot] = undefined;
    this.free.push(slot);
  }

  /** Discards the slots from `count` on, which must be free, and makes the lowest free slot the next one. */
  limitTo(count: number): void {
    this.groups.length = Math.min(this.groups.length, count);
    this.free = this.free.filter((slot) => slot < count).sort((one, other) => other - one);
  }

  /** Returns the groups, oldest first. */
  toArray(): Group[] {
    const groups: Group[] = [];
    for (let group = this.oldest; group; group = group.newer) {
      groups.push(group);
    }
    return groups;
  }
}
