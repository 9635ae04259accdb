import { DefaultMembers, without } from "./default-members";
import { type ElementType, type Value, fromWire, toWire, toWireWith } from "./element";
import { InvalidRequest, WrongType } from "./errors";
import type { Value as WireValue } from "./generated/miso/session/v1/session";
import { SeenForms, identityOf } from "./seen-forms";
import { type TimeField, timeFields } from "./time-fields";
import { CURRENT, MILLISECONDS, SECONDS } from "./times";

/** The distinct forms in which a value may be stored. The first is the current one. See ADR 0054. */
export type Forms = [WireValue, ...WireValue[]];

/** Shared by all types, because programs often create a new schema for each call. */
const seen = new SeenForms();

/** An element type that reads several stored forms as one value, and can list these forms. */
export class EvolvingType<E> implements ElementType<E> {
  private readonly defaults = new DefaultMembers((form) => this.reread(form));

  /** @param codec throws only {@link InvalidRequest} and {@link WrongType} */
  constructor(private readonly codec: ElementType<E>) {}

  /** Refuses a value that could not be read back, because it would make every read of its set fail. */
  encode(value: E): Value {
    const encoded = this.codec.encode(value);
    try {
      this.codec.decode(fromWire(toWire(encoded)));
    } catch (error) {
      throw error instanceof WrongType ? new InvalidRequest("value", `value: ${error.message}`) : error;
    }
    return encoded;
  }

  decode(stored: Value): E {
    const form = toWire(stored);
    const value = this.codec.decode(stored);
    const identity = this.identityIfValid(() => value);
    if (identity !== undefined && identity !== identityOf(form)) {
      seen.add(value, identity, form);
    }
    return value;
  }

  forms(value: E): Forms {
    const encoded = this.encode(value);
    const current = toWire(encoded);
    const identity = identityOf(current);
    const timed = [current, toWireWith(encoded, MILLISECONDS), toWireWith(encoded, SECONDS)];
    const older = this.defaults.omissions(current).flatMap((paths) => timed.map((form) => without(form, (path) => paths.includes(path))));
    const withoutNulls = timed.map((form) => without(form, (_path, member) => member.kind?.$case === "null"));
    const candidates = new Map([...older, ...withoutNulls, ...seen.of(identity)].map((form) => [identityOf(form), form]));
    // The source needs no check, and would fail it if a missing field has a default such as the current time.
    const certain: Forms = [current, ...seen.sourceOf(value, identity)];
    certain.forEach((form) => candidates.delete(identityOf(form)));
    const isSameValue = (form: WireValue): boolean => this.identityIfValid(() => this.codec.decode(fromWire(form))) === identity;
    return [...certain, ...[...candidates.values()].filter(isSameValue)];
  }

  /** Returns the current form of a stored element, or `undefined` if the element has another type. */
  reread(form: WireValue): WireValue | undefined {
    return ifValid(() => toWire(this.codec.encode(this.codec.decode(fromWire(form)))));
  }

  /** Returns the points in time within a stored element; none if the element has another type. */
  times(stored: Value): TimeField[] {
    return ifValid(() => timeFields(stored, this.codec.encode(this.codec.decode(stored)))) ?? [];
  }

  private identityIfValid(value: () => E): string | undefined {
    return ifValid(() => identityOf(toWire(this.codec.encode(value()))));
  }
}

/** Returns the forms of a value of any element type. */
export function formsOf<E>(type: ElementType<E>, value: E): Forms {
  if (type instanceof EvolvingType) {
    return type.forms(value);
  }
  const encoded = type.encode(value);
  let times = 0;
  const current = toWireWith(encoded, (time) => {
    times++;
    return CURRENT(time);
  });
  return times > 0 ? [current, toWireWith(encoded, MILLISECONDS)] : [current];
}

function ifValid<T>(convert: () => T): T | undefined {
  try {
    return convert();
  } catch (error) {
    if (error instanceof WrongType || error instanceof InvalidRequest) {
      return undefined;
    }
    throw error;
  }
}
