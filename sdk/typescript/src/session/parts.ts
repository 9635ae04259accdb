import { isDeepStrictEqual } from "node:util";
import type { Entry, Result } from "../generated/miso/session/v1/session";

/** A large value that comes in parts, between which others are told. */
export class Parts {
  private parts: Result[] = [];

  get isEmpty(): boolean {
    return this.parts.length === 0;
  }

  add(part: Result): void {
    this.parts.push(part);
  }

  clear(): void {
    this.parts = [];
  }

  /** The whole value, with its last part; nothing is left. */
  joined(last: Result): Result {
    const whole = join([...this.parts, last]);
    this.clear();
    return whole;
  }
}

function join(parts: Result[]): Result {
  const last = parts.at(-1)!;
  if (parts.length === 1) {
    return last;
  }
  if (last.kind?.$case === "refusal") {
    return last; // replaces the rest of the value
  }
  const values = parts.flatMap(({ kind }) => (kind?.$case === "values" ? [kind.value.elements] : []));
  if (values.length === parts.length) {
    return { kind: { $case: "values", value: { elements: values.flat() } } };
  }
  const maps = parts.flatMap(({ kind }) => (kind?.$case === "map" ? [kind.value.entries] : []));
  if (maps.length === parts.length) {
    return { kind: { $case: "map", value: { entries: joinFields(maps.flat()) } } };
  }
  return { kind: undefined }; // an unknown result, which every reader rejects
}

/** A field that comes again at once goes on. */
function joinFields(entries: Entry[]): Entry[] {
  const joined: { field: Entry["field"]; values: Result[] }[] = [];
  for (const { field, value } of entries) {
    const before = joined.at(-1);
    if (before && isDeepStrictEqual(before.field, field)) {
      before.values.push(value!);
    } else {
      joined.push({ field, values: [value!] });
    }
  }
  return joined.map(({ field, values }) => ({ field, value: join(values) }));
}
