import { CrdtType, Operation } from "./generated/miso/session/v1/session.js";
import { Session } from "./session.js";

/** A counter that can be incremented and decremented. An SDK has such a class for each data type. */
export class PNCounter {
  constructor(
    private readonly session: Session,
    private readonly name: string,
    /** Empty for the default object of the function. */
    private readonly objectId = "",
  ) {}

  /** Adds an amount, or subtracts a negative one, and returns the new value on this node. */
  add(amount: bigint): Promise<bigint> {
    return this.perform({ $case: "add", value: amount });
  }

  value(): Promise<bigint> {
    return this.perform({ $case: "read", value: { path: [], what: undefined } });
  }

  private async perform(kind: Operation["kind"]): Promise<bigint> {
    const crdt = { objectId: this.objectId, name: this.name, type: CrdtType.PNCOUNTER };
    const result = await this.session.perform(crdt, { kind, delivery: undefined });
    if (result.kind?.$case !== "count") {
      throw new Error(`expected a count, but the node returned ${result.kind?.$case}`);
    }
    return result.kind.value;
  }
}
