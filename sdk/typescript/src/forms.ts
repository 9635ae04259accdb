import { type ElementType, type Value, fromWire, toWire, toWireWith } from "./element";
import { InvalidRequest, WrongType } from "./errors";
import type { Value as WireValue } from "./generated/miso/session/v1/session";
import { SeenForms, identityOf } from "./seen-forms";
import { CURRENT, MILLISECONDS, SECONDS } from "./times";

/** The distinct forms in which a value may be stored. The first is the current one. See ADR 0054. */
export type Forms = [WireValue, ...WireValue[]];

/** Shared by all types, because programs often create a new schema for each call. */
const seen = new SeenForms();

/** An element type that reads several stored forms as one value, and can list these forms. */
export class EvolvingType<E> implements ElementType<E> {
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
    const candidates = new Map([...timed, ...timed.map(withoutNulls), ...seen.of(identity)].map((form) => [identityOf(form), form]));
    // The source needs no check, and would fail it if a missing field has a default such as the current time.
    const certain: Forms = [current, ...seen.sourceOf(value, identity)];
    certain.forEach((form) => candidates.delete(identityOf(form)));
    const isSameValue = (form: WireValue): boolean => this.identityIfValid(() => this.codec.decode(fromWire(form))) === identity;
    return [...certain, ...[...candidates.values()].filter(isSameValue)];
  }

  private identityIfValid(value: () => E): string | undefined {
    try {
      return identityOf(toWire(this.codec.encode(value())));
    } catch (error) {
      if (error instanceof WrongType || error instanceof InvalidRequest) {
        return undefined;
      }
      throw error;
    }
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

function withoutNulls(form: WireValue): WireValue {
  const { kind } = form;
  if (kind?.$case === "array") {
    return { kind: { $case: "array", value: { elements: kind.value.elements.map(withoutNulls) } } };
  }
  if (kind?.$case === "object") {
    const present = [...kind.value.members].filter(([, member]) => member.kind?.$case !== "null");
    return { kind: { $case: "object", value: { members: new Map(present.map(([name, member]) => [name, withoutNulls(member)])) } } };
  }
  return form;
}
