// The condition of requireEqual. The node compares stored forms, so the SDK sends the predicted ones if they have the expected value.
import type { Gathering } from "./batch";
import type { Subject } from "./conditions";
import { type ElementType, isPlainObject, toWire, untyped } from "./element";
import { InvalidRequest } from "./errors";
import { EvolvingType, isContainer } from "./forms";
import type { Value as WireValue } from "./generated/miso/session/v1/session";
import { type Content, predict } from "./prediction";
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
    if (!translate) {
      return place.require(() => ({ $case: "equal", value: current }));
    }
    const earlier = batch.operationsOn(place.root);
    place.requireAfterLookup(async (ask, path) => ({ $case: "equal", value: translate(await predict(ask, place.root.type, path, earlier)) }));
    batch.markLastAsCondition();
  } catch (invalid) {
    void batch.reject(invalid);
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
    const read = content.elements.map((element) => reread(type, element));
    return read.every((element) => element !== undefined) && isEqual(content, arrayOf(read), current) ? arrayOf(content.elements) : current;
  };
  return { current, translate: elements.some((element, i) => mayDiffer(type, value[i], element)) ? translate : undefined };
}

/** The names of the value's members are keys in any stored form. */
function expectedEntries(keyType: Type, fieldType: Type, value: unknown): Expected {
  const values = value as Record<string, unknown>;
  const current = toWire(fieldType === untyped ? value : Object.fromEntries(Object.entries(values).map(([name, each]) => [name, fieldType.encode(each)])));
  const entries = current.kind?.$case === "object" ? [...current.kind.value.members] : [];
  const keyOf = (name: string): string | undefined => {
    const key = reread(keyType, toWire(name));
    return key && identityOf(key);
  };
  const translate = (content: Content): WireValue => {
    const fields = content.fields();
    const names = new Set([...fields.keys(), ...content.elements.flatMap(({ kind }) => (kind?.$case === "text" ? [kind.value] : []))]);
    const byKey = new Map(Array.from(names, (name) => [keyOf(name), name]));
    byKey.delete(undefined);
    const members = entries.map(([given, each]) => {
      const name = names.has(given) ? given : (byKey.get(keyOf(given)) ?? given);
      const field = fields.get(name);
      return [name, field ? storedValue(fieldType, field, each) : each] as const;
    });
    const translated = new Map(members);
    // Two forms of one key must not become one entry.
    return translated.size < entries.length ? current : { kind: { $case: "object", value: { members: translated } } };
  };
  const hasOtherForms = (name: string): boolean => keyType instanceof EvolvingType && keyOf(name) !== undefined && !keyType.forms(keyType.decode(name)).isSingle;
  return { current, translate: entries.some(([name, each]) => hasOtherForms(name) || mayDiffer(fieldType, values[name], each)) ? translate : undefined };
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

function arrayOf(elements: WireValue[]): WireValue {
  return { kind: { $case: "array", value: { elements } } };
}
