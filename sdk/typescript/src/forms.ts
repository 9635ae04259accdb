import { types } from "node:util";
import { type AbsentMember, DefaultMembers, verified } from "./default-members";
import { type ElementType, type Value, fromWire, hasToJson, toWire, toWireWith } from "./element";
import { InvalidRequest, WrongType } from "./errors";
import type { Value as WireValue } from "./generated/miso/session/v1/session";
import { SeenForms, identityOf } from "./seen-forms";
import { type TimeField, timeFields } from "./time-fields";
import { CURRENT, MAX_SECONDS, MILLISECONDS, SECONDS } from "./times";
import { Forms, Part, Variant, distinct } from "./variants";

/** Shared by all types, because programs often create a new schema for each call. */
const seen = new SeenForms();

/** An element type that reads several stored forms as one value, and can describe these forms. */
export class EvolvingType<E> implements ElementType<E> {
  private readonly defaults = new DefaultMembers((form) => this.reread(form));

  /**
   * @param codec throws only {@link InvalidRequest} and {@link WrongType}
   * @param validate passes an encoded value to the schema without copying it, and throws only these errors too
   */
  constructor(
    private readonly codec: ElementType<E>,
    private readonly validate?: (encoded: unknown) => unknown,
  ) {}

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
    const { current, hasTimes } = currentForm(encoded);
    const identity = identityOf(current);
    const isSameValue = (form: WireValue): boolean => this.identityIfValid(() => this.codec.decode(fromWire(form))) === identity;
    const root = new Part(current);
    const optional = this.defaults.optional(root, isSameValue);
    optional.forEach((member) => (member.bits |= Variant.optional));
    this.defaults.nullable(root, optional, isSameValue).forEach((member) => (member.bits |= Variant.null));
    if (hasTimes) {
      markTimes(root, toWireWith(encoded, SECONDS), isSameValue);
    }
    const dropped = this.defaults.addDropped(root, this.absentMembers(root, encoded), isSameValue);
    dropped.forEach((member) => (member.bits = Variant.optional | Variant.dropped));
    // The source needs no check, and would fail it if a missing field has a default such as the current time.
    return new Forms(distinct([current, ...seen.sourceOf(value, identity), ...[...seen.of(identity)].filter(isSameValue)]), root, dropped, isSameValue);
  }

  /** Returns the current form of a stored element, or `undefined` if the element has another type. */
  reread(form: WireValue): WireValue | undefined {
    return ifValid(() => toWire(this.codec.encode(this.codec.decode(fromWire(form)))));
  }

  /** Returns the points in time within a stored element; none if the element has another type. */
  times(stored: Value): TimeField[] {
    return ifValid(() => timeFields(stored, this.codec.encode(this.codec.decode(stored)))) ?? [];
  }

  /** A validator does not reveal its fields, so this records the names that it looks for in vain. */
  private absentMembers(root: Part, encoded: unknown): AbsentMember[] {
    const absent: AbsentMember[] = [];
    if (this.validate && isContainer(root.value)) {
      ifValid(() => this.validate?.(observed(root, encoded, absent)));
    }
    return absent;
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
  const { current, hasTimes } = currentForm(encoded);
  return new Forms(hasTimes ? [current, toWireWith(encoded, MILLISECONDS)] : [current]);
}

function currentForm(encoded: Value): { current: WireValue; hasTimes: boolean } {
  let times = 0;
  const current = toWireWith(encoded, (time) => {
    times++;
    return CURRENT(time);
  });
  return { current, hasTimes: times > 0 };
}

/** Returns true for an object or an array. */
export function isContainer({ kind }: WireValue): boolean {
  return kind?.$case === "object" || kind?.$case === "array";
}

/** Copies an encoded value. Each object of the copy reports the members that are requested from it, and that it lacks. */
function observed(owner: Part, encoded: unknown, absent: AbsentMember[]): unknown {
  if (typeof encoded !== "object") {
    return encoded;
  }
  if (!isContainer(owner.value)) {
    // A transform may change its input, so it must not get the caller's object.
    return types.isDate(encoded) ? new Date(encoded.getTime()) : fromWire(owner.value);
  }
  if (!Array.isArray(encoded) && hasToJson(encoded)) {
    return observed(owner, fromWire(owner.value), absent);
  }
  const members = Array.from(owner.inner, ([name, part]) => [name, observed(part, (encoded as Record<string, unknown>)[name], absent)] as const);
  if (Array.isArray(encoded)) {
    return members.map(([, item]) => item);
  }
  const reported = new Set<string>();
  const report = (copy: object, name: string | symbol): void => {
    if (typeof name === "string" && !(name in copy) && !reported.has(name)) {
      reported.add(name);
      absent.push({ owner, name });
    }
  };
  return new Proxy(Object.fromEntries(members), {
    has(copy, name): boolean {
      report(copy, name);
      return Reflect.has(copy, name);
    },
    get(copy, name): unknown {
      report(copy, name);
      return Reflect.get(copy, name);
    },
  });
}

/** Sets the bits of the times. A number is no form of a time in a field that also takes numbers. */
function markTimes(root: Part, inSeconds: WireValue, isSameValue: (form: WireValue) => boolean): void {
  const numbered = new Part(inSeconds).all();
  const times: Part[] = [];
  for (const [i, part] of root.all().entries()) {
    if (part.value.kind?.$case !== numbered[i]?.value.kind?.$case) {
      part.seconds = numbered[i]?.value;
      part.bits |= Variant.anyOffset;
      times.push(part);
    }
  }
  for (const time of verified(times, (some) => isSameValue(root.assemble(() => false, (part) => (some.has(part) ? part.seconds : undefined))))) {
    time.bits |= Variant.seconds | (Math.abs(Number(time.seconds?.kind?.value)) * 1000 >= MAX_SECONDS ? Variant.milliseconds : 0);
  }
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
