import type { Result, Value } from "./generated/miso/session/v1/session";
import { elementsOf } from "./reading";
import { Differences } from "./session/differences";
import { Told } from "./told";

/** The changes to a set since the watch last yielded. No element appears in both lists. */
export interface SetChange<E> {
  /** The elements that were added. */
  readonly added: E[];
  /** The elements that were removed. */
  readonly removed: E[];
}

/** The elements of a watched set. */
export class ToldSet extends Told<Value> {
  read(answer: Result | undefined): Differences {
    return Differences.all(answer ? elementsOf(answer) : []);
  }

  answer(): Result {
    return { kind: { $case: "values", value: { elements: this.all } } };
  }

  protected changes({ elements }: Differences): Map<string, Value | undefined> {
    return elements;
  }

  protected isSame(): boolean {
    return true;
  }
}
