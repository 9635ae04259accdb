/** The number of removed items after which the array may be compacted. */
const COMPACT_AFTER = 1_024;

/** A FIFO queue. `Array.shift` takes linear time on a long array. */
export class Queue<T> {
  private items: (T | undefined)[] = [];
  private head = 0;
  private tail = 0;

  get length(): number {
    return this.tail - this.head;
  }

  /** Returns the oldest item without removing it. */
  peek(): T | undefined {
    return this.items[this.head];
  }

  push(item: T): void {
    this.items[this.tail++] = item;
  }

  /** Removes and returns the oldest item. The queue must not be empty. */
  shift(): T {
    const item = this.items[this.head]!;
    this.items[this.head++] = undefined;
    if (this.head > COMPACT_AFTER && this.head >= this.length) {
      this.items = this.toArray();
      this.tail -= this.head;
      this.head = 0;
    } else if (this.head === this.tail) {
      this.head = this.tail = 0;
    }
    return item;
  }

  toArray(): T[] {
    return this.items.slice(this.head, this.tail) as T[];
  }

  /** Removes and returns all items. */
  drain(): T[] {
    const items = this.toArray();
    this.items = [];
    this.head = this.tail = 0;
    return items;
  }
}
