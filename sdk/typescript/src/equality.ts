// The condition of requireEqual. The node compares stored forms, so the SDK sends those of a preview if they have the expected value.
import type { Gathering } from "./batch";
import type { Subject, Test } from "./conditions";
import { Content, arrayOf, objectOf } from "./content";
import { type ElementType, type Value, invalid, isPlainObject, toWire, untyped } from "./element";
import { InvalidRequest } from "./errors";
import { EvolvingType, isContainer } from "./forms";
import type { Value as WireValue } from "./generated/miso/session/v1/session";
import { identityOf } from "./seen-forms";
import { dataType } from "./types";

type Type = ElementType<unknown>;

interface Expected {
  /** The value in its current form. */
  readonly current: WireValue;
  /** Returns the value in the forms of some content. Absent if the value has no other forms. */
  readonly translate?: ((content: Content) => WireValue) | undefined;
}

/**
 * Queues the condition that a place of a batch has a value.
 *
 * @param fieldType the type of the values of a map
 */
export function requireEqual(batch: Gathering, subject: Subject, value: unknown, fieldType: Type): void {
  const { place } = subject;
  try {
    const { current, translate } = expected(subject, value, fieldType);
    const comparison: Test = { $case: "equal", value: current };
    if (translate) {
      batch.translate(place.objectId, comparison, (whole) => translate(new Content(place.type, whole)));
    }
    place.require(() => comparison);
  } catch (error) {
    void batch.reject(error);
  }
}

function expected({ place, type }: Subject, value: unknown, fieldType: Type): Expected {
  const form = dataType(place.type)?.form;
  if (fieldType !== untyped && form !== "entries") {
    throw new InvalidRequest("type", `type: only for the values of a map, not for ${String(place)}`);
  }
  if (fieldType !== untyped && !isPlainObject(value)) {
    throw new InvalidRequest("value", `value: must be a plain object with the values of ${String(place)}`);
  }
  if (!type) {
    return { current: toWire(value) };
  }
  if (form === "entries" || form === "members") {
    return expectedEntries(type, fieldType, value);
  }
  if (form === "single") {
    const current = toWire(type.encode(value));
    return { current, translate: mayDiffer(type, value, current) ? (content) => storedValue(type, content, current) : undefined };
  }
  if (!Array.isArray(value)) {
    throw new InvalidRequest("value", `value: must be an array of the elements of ${String(place)}`);
  }
  const elements = Array.from(value, (each) => toWire(type.encode(each)));
  const current = arrayOf(elements);
  const translate = (content: Content): WireValue => {
    const stored = content.elements();
    const read = stored.map((element) => reread(type, element));
    return read.every((element) => element !== undefined) && isEqual(content, arrayOf(read), current) ? arrayOf(stored) : current;
  };
  return { current, translate: elements.some((element, i) => mayDiffer(type, value[i], element)) ? translate : undefined };
}

/** The names of the value's members are the keys of a map, or the members of a sorted set. */
function expectedEntries(keyType: Type, fieldType: Type, value: unknown): Expected {
  const values = value as Record<string, unknown>;
  const whole = toWire(fieldType === untyped ? value : Object.fromEntries(Object.entries(values).map(([key, each]) => [key, fieldType.encode(each)])));
  if (whole.kind?.$case !== "object") {
    return { current: whole };
  }
  const given = [...whole.kind.value.members];
  const entries = new Map(given.map(([key, each]) => [nameOf(keyType, key), each]));
  if (entries.size < given.length) {
    throw invalid("two keys have the same stored form");
  }
  const current = objectOf(entries);
  const keyOf = (name: string): string | undefined => {
    const key = reread(keyType, toWire(name));
    return key && identityOf(key);
  };
  const translate = (content: Content): WireValue => {
    const fields = content.fields();
    const names = new Set([...fields.keys(), ...content.elements().flatMap(({ kind }) => (kind?.$case === "text" ? [kind.value] : []))]);
    const byKey = new Map(Array.from(names, (name) => [keyOf(name), name]));
    byKey.delete(undefined);
    const members = Array.from(entries, ([encoded, each]) => {
      const name = names.has(encoded) ? encoded : (byKey.get(keyOf(encoded)) ?? encoded);
      const field = fields.get(name);
      return [name, field ? storedValue(fieldType, field, each) : each] as const;
    });
    const translated = new Map(members);
    // Two forms of one key must not become one entry.
    return translated.size < entries.size ? current : objectOf(translated);
  };
  const hasOtherForms = (name: string): boolean => keyType instanceof EvolvingType && keyOf(name) !== undefined && !keyType.forms(keyType.decode(name)).isSingle;
  const needsPreview = entries.keys().some(hasOtherForms) || given.some(([key, each]) => mayDiffer(fieldType, values[key], each));
  return { current, translate: needsPreview ? translate : undefined };
}

/** Encodes a key. A string that the type rejects is a stored form, because an object cannot have a `Date` or the like as a name. */
function nameOf(keyType: Type, key: string): string {
  let encoded: Value;
  try {
    encoded = keyType.encode(key);
  } catch {
    return key; // an application's own type may throw any error
  }
  const { kind } = toWire(encoded);
  if (kind?.$case !== "text") {
    throw invalid(`the key '${key}' must be stored as a string`);
  }
  return kind.value;
}

/** Any record may be stored with members that its schema lacks. */
function mayDiffer(type: Type, value: unknown, current: WireValue): boolean {
  return type instanceof EvolvingType && (isContainer(current) || !type.forms(value).isSingle);
}

/** Translates a value that the type reads as a whole. */
function storedValue(type: Type, content: Content, current: WireValue): WireValue {
  const stored = content.value();
  const read = stored && reread(type, stored);
  return read && isEqual(content, read, current) ? stored : current;
}

function reread(type: Type, stored: WireValue): WireValue | undefined {
  return type instanceof EvolvingType ? type.reread(stored) : stored;
}

function isEqual({ form }: Content, one: WireValue, other: WireValue): boolean {
  const keyOf = (value: WireValue): string =>
    form === "elements" && value.kind?.$case === "array" ? `[${[...new Set(value.kind.value.elements.map(identityOf))].sort().join()}]` : identityOf(value);
  return keyOf(one) === keyOf(other);
}
