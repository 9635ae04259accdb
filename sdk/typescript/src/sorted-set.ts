import { fromWire } from "./element";
import { InvalidRequest } from "./errors";
import { formsOf } from "./forms";
import type { Item, Result } from "./generated/miso/session/v1/session";
import { Sliced, sliceOf } from "./items";
import { canBeMember } from "./lookup";
import { describe } from "./names";
import { type ScoredMember, elementsOf, flagOf, itemsOf, unexpected } from "./reading";
import type { ScanOrder } from "./scan";
import type { Forms } from "./variants";

/** Restricts a scan of a sorted set. By default a scan returns all members, from the lowest score to the highest. */
export interface ScoreRange extends ScanOrder {
  /** The inclusive lower bound of the score. */
  readonly minScore?: number | undefined;
  /** The inclusive upper bound of the score. */
  readonly maxScore?: number | undefined;
}

/**
 * A set of members that are ordered by a score, as for a leaderboard. A member is a string or a `Uint8Array`. Members with equal
 * scores are ordered by their bytes.
 */
export class SortedSet<M> extends Sliced<M, ScoredMember<M>> {
  /** Adds a member or replaces its score. Returns true if the member is new on this node. */
  put(member: M, score: number): Promise<boolean> {
    return this.write("setScore", member, score, flagOf);
  }

  /** Adds an amount, which may be negative, to the score of a member, and returns the new score. An absent member starts at 0. */
  add(member: M, amount: number): Promise<number> {
    return this.write("addScore", member, amount, newScoreOf);
  }

  /** Removes a member. Returns true if this node had it. */
  remove(member: M): Promise<boolean> {
    return this.place.remove(() => this.forms(member), "removeElement", flagOf);
  }

  /** Returns the score of a member, or `undefined` if it is absent. */
  score(member: M): Promise<number | undefined> {
    return this.find(member, false, "score");
  }

  /** Returns the position of a member, where 0 has the lowest score, or `undefined` if it is absent. */
  rank(member: M): Promise<number | undefined> {
    return this.find(member, false, "rank");
  }

  /** Returns the position of a member, where 0 has the highest score, or `undefined` if it is absent. */
  reverseRank(member: M): Promise<number | undefined> {
    return this.find(member, true, "rank");
  }

  /** Returns up to `count` members with the highest scores, highest first. */
  top(count: number): Promise<ScoredMember<M>[]> {
    return this.take(count, true);
  }

  /** Returns up to `count` members with the lowest scores, lowest first. */
  bottom(count: number): Promise<ScoredMember<M>[]> {
    return this.take(count, false);
  }

  /**
   * Iterates over the members by score, page by page. A scan is not a snapshot: a member whose score changes during the scan may
   * be skipped or returned twice.
   */
  scan(range: ScoreRange = {}): AsyncIterableIterator<ScoredMember<M>> {
    const bound = (field: string, score: number | undefined): number | undefined => (score === undefined ? score : requireScore(field, score));
    return this.scanSlice({ ...sliceOf(range), minScore: bound("minScore", range.minScore), maxScore: bound("maxScore", range.maxScore) });
  }

  /** Removes and returns the member with the lowest score, if any. Nodes that pop concurrently can return the same member. */
  popMin(): Promise<ScoredMember<M> | undefined> {
    return this.pop(false);
  }

  /** Like {@link popMin}, for the highest score. */
  popMax(): Promise<ScoredMember<M> | undefined> {
    return this.pop(true);
  }

  /** @internal */
  protected itemOf({ element, score }: Item): ScoredMember<M> {
    return { member: this.decode(element!), score };
  }

  private pop(last: boolean): Promise<ScoredMember<M> | undefined> {
    return this.place.popWith(this.type, last, (result, decode) => {
      const scored = async ({ element, score }: Item): Promise<ScoredMember<M>> => ({
        member: await decode(element!, { $case: "setScore", value: { member: element, score } }),
        score,
      });
      return itemsOf(result).items.map(scored)[0];
    });
  }

  private find(member: M, reverse: boolean, property: "score" | "rank"): Promise<number | undefined> {
    return this.place.askElement(
      () => this.forms(member),
      (form) => ({ $case: "member", value: { member: form, reverse } }),
      (result) => itemsOf(result).items[0]?.[property],
    );
  }

  private write<T>($case: "setScore" | "addScore", member: M, score: number, read: (result: Result) => T): Promise<T> {
    return this.place.changeElement(() => this.forms(member), (form) => ({ $case, value: { member: form, score: requireScore("score", score) } }), read);
  }

  private forms(member: M): Forms {
    const forms = formsOf(this.type, member);
    const { current } = forms;
    if (!canBeMember(current)) {
      throw new InvalidRequest("member", `member: must be a string or a Uint8Array, not ${describe(fromWire(current))}`);
    }
    return forms;
  }
}

function requireScore(field: string, score: number): number {
  if (typeof score !== "number" || Number.isNaN(score)) {
    throw new InvalidRequest(field, `${field}: must be a number, not ${typeof score === "number" ? "NaN" : describe(score)}`);
  }
  return score;
}

function newScoreOf(result: Result): number {
  const [score] = elementsOf(result);
  return score ? Number(fromWire(score)) : unexpected("score", result.kind);
}
