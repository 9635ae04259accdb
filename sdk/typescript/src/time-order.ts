import { type Value, fromWire, toWire } from "./element";
import type { EvolvingType } from "./forms";
import type { Range, Value as WireValue } from "./generated/miso/session/v1/session";
import { requireCount } from "./names";
import { compare } from "./order";
import { MAX_TEXT, MIN_TEXT, type TimeField, isDisplaced, replaced, sortKey, sortable } from "./time-fields";
import { MAX_SECONDS } from "./times";

/** How far a local time can sort from its time: the largest offset, and a minute for omitted seconds. */
const MAX_DISPLACEMENT_MS = (18 * 60 + 1) * 60_000;

const MILLISECOND_LENGTH = "2027-01-02T08:00:00.000".length;

/** One page of a range. */
export interface RangePage {
  readonly elements: Value[];
  /** The bound of the next page, or `undefined` if this page is the last. */
  readonly next: WireValue | undefined;
  /** True if the node knows that a second pass would be empty. */
  readonly noDisplacedTimes?: boolean | undefined;
}

/** A half-open range of elements. */
interface Interval {
  readonly from?: Value | undefined;
  readonly until?: Value | undefined;
  /** Set in the second pass. */
  readonly displacedTimes?: true;
}

interface Loaded {
  readonly key: Value;
  readonly stored: Value;
  readonly firstTime: TimeField | undefined;
}

/** Invariant: the unread intervals of a pass are disjoint, and no element of an interval precedes its key. */
interface Unread {
  readonly key: Value;
  readonly interval: Interval;
}

/**
 * Scans elements that may contain times. Nodes sort a time that is stored as a number before all strings, so this splits the range
 * between the two forms, and merges the pages. A second pass reads the elements whose first time is displaced. See ADR 0054.
 */
export async function* inTimeOrder<E>(
  type: EvolvingType<E>,
  range: Range,
  fetch: (range: Range) => Promise<RangePage>,
): AsyncGenerator<Value, void, undefined> {
  const load = (stored: Value): Loaded => {
    const times = type.times(stored);
    return { key: sortKey(stored, times), stored, firstTime: times[0] };
  };
  const [first, end] = [range.from, range.until].map((each) => each && load(fromWire(each)));
  const isSelected = ({ key }: Loaded): boolean => (!first || compare(key, first.key) >= 0) && (!end || compare(key, end.key) < 0);
  const direction = range.reverse ? -1 : 1;
  let queue: (Loaded | Unread)[] = []; // the next one is last
  let loadedCount = 0;
  // A scan that meets no time does not need the second pass.
  let hasTimes = Boolean(first?.firstTime ?? end?.firstTime);
  let secondPass: Interval | undefined = { from: widened(first, -MAX_DISPLACEMENT_MS), until: widened(end, MAX_DISPLACEMENT_MS), displacedTimes: true };

  async function readPage(interval: Interval): Promise<void> {
    if (interval.from !== undefined && interval.until !== undefined && compare(interval.from, interval.until) >= 0) {
      return;
    }
    const [from, until] = [interval.from, interval.until].map((each) => (each === undefined ? undefined : toWire(each)));
    // One further element usually settles the order. If it does not, the pages grow.
    const limit = range.limit && requireCount("limit", loadedCount + range.limit + 1);
    const { elements, next, noDisplacedTimes } = await fetch({ ...range, from, until, limit, displacedTimes: interval.displacedTimes });
    const loaded = elements.map(load);
    const own = loaded.filter(({ firstTime }) => Boolean(firstTime && isDisplaced(firstTime)) === Boolean(interval.displacedTimes));
    hasTimes ||= loaded.some(({ firstTime }) => firstTime);
    loadedCount += loaded.length;
    const rest = next ? split((range.reverse ? below : above)(interval, fromWire(next)), loaded.at(-1)!, range.reverse) : [];
    queue = [...rest, ...own.filter(isSelected).reverse(), ...queue].sort((one, other) => direction * compare(other.key, one.key));
    if (noDisplacedTimes) {
      secondPass = undefined;
    } else if (hasTimes && secondPass) {
      const whole = secondPass;
      secondPass = undefined;
      await readPage(whole);
    }
  }

  for (const interval of startingAt(first).flatMap((each) => endingAt(each, end))) {
    await readPage(interval);
  }
  let remaining = range.limit || Infinity;
  for (let next = queue.pop(); next && remaining > 0; next = queue.pop()) {
    if ("interval" in next) {
      await readPage(next.interval);
    } else {
      remaining--;
      yield next.stored;
    }
  }
}

function widened(limit: Loaded | undefined, ms: number): Value | undefined {
  return limit?.firstTime ? bound(limit, sortable(limit.firstTime.ms + ms)) : limit?.stored;
}

/** Returns the intervals that can hold the elements from a bound on: in seconds, in milliseconds, and as strings. */
function startingAt(first: Loaded | undefined): Interval[] {
  if (!first?.firstTime) {
    return [{ from: first?.stored }];
  }
  const { ms } = first.firstTime;
  return [
    { from: bound(first, Math.min(ms / 1000, ms)), until: bound(first, MAX_SECONDS) },
    { from: bound(first, Math.max(ms, MAX_SECONDS)), until: bound(first, MIN_TEXT) },
    { from: bound(first, sortable(ms)) },
  ];
}

/** Returns the parts of an interval that can hold the elements before a bound. */
function endingAt(all: Interval, end: Loaded | undefined): Interval[] {
  if (!end?.firstTime) {
    return [end ? below(all, end.stored) : all];
  }
  const ms = end.firstTime.ms + 1;
  return [
    below(all, bound(end, Math.min(ms / 1000, MAX_SECONDS))),
    below(above(all, bound(end, MAX_SECONDS)), bound(end, ms)),
    below(above(all, bound(end, MIN_TEXT)), bound(end, sortable(ms))),
  ];
}

/** Splits the rest of an interval where the first time of the last element changes its form. */
function split(rest: Interval, last: Loaded, reverse: boolean): Unread[] {
  if (!last.firstTime) {
    return [{ key: last.key, interval: rest }];
  }
  const isText = typeof last.firstTime.stored === "string";
  const reached = bound(last, reachedTime(last.firstTime, rest, reverse));
  const start = bound(last, reverse ? MAX_TEXT : MIN_TEXT);
  return [
    { key: isText ? start : reached, interval: below(rest, bound(last, MIN_TEXT)) },
    { key: isText ? reached : start, interval: above(rest, bound(last, MIN_TEXT)) },
  ];
}

/** Returns a time that no unread time of a pass precedes, among those in the form of the last one. */
function reachedTime(last: TimeField, { displacedTimes }: Interval, reverse: boolean): string {
  if (isDisplaced(last) && !displacedTimes) {
    return String(last.stored).slice(0, MILLISECOND_LENGTH) + (reverse ? "~" : "");
  }
  // The last element and an unread one can be displaced in opposite directions.
  const marginMs = displacedTimes ? (isDisplaced(last) ? 2 : 1) * MAX_DISPLACEMENT_MS : 0;
  return sortable(last.ms + (reverse ? 1 + marginMs : -marginMs));
}

function bound({ stored, firstTime }: Loaded, time: Value): Value {
  return replaced(stored, firstTime!.path, time, true);
}

function above(interval: Interval, from: Value): Interval {
  return interval.from === undefined || compare(interval.from, from) < 0 ? { ...interval, from } : interval;
}

function below(interval: Interval, until: Value): Interval {
  return interval.until === undefined || compare(until, interval.until) < 0 ? { ...interval, until } : interval;
}
