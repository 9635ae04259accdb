import { isDeepStrictEqual } from "node:util";
import { fromWire } from "./element";
import type { CrdtType, Entry, Result, Value } from "./generated/miso/session/v1/session";
import { compare } from "./order";
import { type MapEntry, entriesOf } from "./reading";
import { Differences, keyOf, keyOfField } from "./session/differences";
import { Told } from "./told";

/** The changes to a map since the watch last yielded. No key appears in both lists. */
export interface MapChange<K> {
  /** The current entries under the keys that were added or changed. */
  readonly changed: MapEntry<K>[];
  /** The keys that were removed. */
  readonly removed: K[];
}

/** The fields of a watched map, each with what is in it. */
export class ToldMap extends Told<Entry> {
  private isInOrder = true;
  /** All types so far: mostly there is one, and so one place to look under a key. */
  private readonly types = new Set<CrdtType>();

  read(answer: Result | undefined): Differences {
    return Differences.all([], answer ? entriesOf(answer) : []);
  }

  answer(): Result {
    return { kind: { $case: "map", value: { entries: this.all } } };
  }

  /** In the order of keys. */
  override get all(): Entry[] {
    if (!this.isInOrder) {
      this.items = new Map([...this.items].sort(([, one], [, other]) => compareFields(one, other)));
      this.isInOrder = true;
    }
    return super.all;
  }

  /** All that is under the keys of some fields, and the keys under which there is nothing. */
  under(fields: Entry[]): { entries: Entry[]; gone: Value[] } {
    const keys = new Map(fields.map(({ field }) => [keyOf(field!.key!), field!.key!]));
    const under = { entries: [] as Entry[], gone: [] as Value[] };
    for (const key of [...keys.values()].sort((one, other) => compare(fromWire(one), fromWire(other)))) {
      const here = [...this.types].flatMap((type) => this.items.get(keyOfField({ key, type })) ?? []);
      under.entries.push(...here);
      if (here.length === 0) {
        under.gone.push(key);
      }
    }
    return under;
  }

  protected changes({ isBeginning, fields }: Differences): Map<string, Entry | undefined> {
    const changes = new Map<string, Entry | undefined>();
    this.isInOrder &&= !isBeginning;
    for (const [key, entry] of fields) {
      this.isInOrder &&= !entry.value || this.items.has(key);
      this.types.add(entry.field!.type);
      changes.set(key, entry.value ? entry : undefined);
    }
    return changes;
  }

  protected isSame(one: Entry, other: Entry): boolean {
    return isDeepStrictEqual(one.value, other.value);
  }
}

function compareFields({ field: one }: Entry, { field: other }: Entry): number {
  return compare(fromWire(one!.key!), fromWire(other!.key!)) || one!.type - other!.type;
}
