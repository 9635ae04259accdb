import type { Value as WireValue } from "./generated/miso/session/v1/session";
import { keyOf } from "./session/differences";

const MAX_RECENT = 1_000;
const MAX_FORMS_PER_VALUE = 64;

/** The forms of one value, by their identities. */
type Entry = Map<string, WireValue>;

/**
 * Remembers the stored elements that differ from the encoding of the values that were decoded from them. An entry lasts while
 * such a value is a reachable object, or while the entry is among the most recent ones.
 */
export class SeenForms {
  private readonly entries = new Map<string, WeakRef<Entry>>();
  private readonly recent = new Map<string, Entry>();
  private readonly holders = new WeakMap<object, { entry: Entry; identity: string; stored: WireValue }>();
  private readonly cleaner = new FinalizationRegistry<string>((identity) => {
    if (!this.entries.get(identity)?.deref()) {
      this.entries.delete(identity);
    }
  });

  /** @param identity that of the value's encoding */
  add(value: unknown, identity: string, stored: WireValue): void {
    let entry = this.entries.get(identity)?.deref();
    if (!entry) {
      entry = new Map();
      this.entries.set(identity, new WeakRef(entry));
      this.cleaner.register(entry, identity);
    }
    setLast(entry, identityOf(stored), stored, MAX_FORMS_PER_VALUE);
    setLast(this.recent, identity, entry, MAX_RECENT);
    if (typeof value === "object" && value !== null) {
      this.holders.set(value, { entry, identity, stored });
    }
  }

  /** Returns the element that this very object was decoded from, unless the object has changed. */
  sourceOf(value: unknown, identity: string): WireValue[] {
    const holder = this.holders.get(value as object);
    return holder?.identity === identity ? [holder.stored] : [];
  }

  of(identity: string): Iterable<WireValue> {
    return this.entries.get(identity)?.deref()?.values() ?? [];
  }
}

function setLast<V>(map: Map<string, V>, key: string, value: V, max: number): void {
  map.delete(key);
  map.set(key, value);
  if (map.size > max) {
    map.delete(map.keys().next().value!);
  }
}

/** Returns a text that is equal exactly for equal elements, whatever the order of their members. */
export function identityOf(element: WireValue): string {
  const { kind } = element;
  if (kind?.$case === "array") {
    return `[${kind.value.elements.map(identityOf).join()}]`;
  }
  if (kind?.$case === "object") {
    return `{${Array.from(kind.value.members, ([name, member]) => JSON.stringify(name) + identityOf(member)).sort().join()}}`;
  }
  return JSON.stringify(keyOf(element));
}
