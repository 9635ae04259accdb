// The condition of requireEqual. The node compares stored forms, so the SDK looks up the form of a typed value first.
import type { Gathering } from "./batch";
import type { Subject, Test } from "./conditions";
import { toWire } from "./element";
import { InvalidRequest } from "./errors";
import { EvolvingType, isContainer } from "./forms";
import { CrdtType, type Value as WireValue } from "./generated/miso/session/v1/session";
import type { Ask } from "./lookup";
import { countOf, elementsOf, itemsOf } from "./reading";
import { identityOf } from "./seen-forms";
import { type Form, dataType } from "./types";

/** A larger set is not read, because the node refuses to compare more than about 64 KiB anyway. */
const MAX_SET_SIZE = 10_000;

/** Queues the condition that a place of a batch has a value. */
export function requireEqual(batch: Gathering, { place, type }: Subject, value: unknown): void {
  const form = dataType(place.type)?.form;
  if (!type || form === "members") {
    return place.require(() => isEqual(toWire(value)));
  }
  try {
    const values = form === "single" ? [value] : value;
    if (!Array.isArray(values)) {
      throw new InvalidRequest("value", `value: must be an array of the elements of ${String(place)}`);
    }
    const expected = Array.from(values, (each) => toWire(type.encode(each)));
    if (!(type instanceof EvolvingType) || !expected.some((current, i) => mayDiffer(type, values[i], current))) {
      return place.require(() => hasElements(form, expected));
    }
    // The condition sees the earlier writes of its batch, and a lookup does not.
    const isWritten = batch.writes(place.name);
    place.requireAfterLookup(async (ask) => {
      const stored = (await isWritten) ? undefined : await storedElements(ask, place.type, form);
      return hasElements(form, stored && decodesTo(type, form, stored, expected) ? stored : expected);
    });
  } catch (invalid) {
    void batch.reject(invalid);
  }
}

function isEqual(value: WireValue): Test {
  return { $case: "equal", value };
}

function hasElements(form: Form | undefined, elements: WireValue[]): Test {
  return isEqual(form === "single" ? elements[0]! : { kind: { $case: "array", value: { elements } } });
}

/** Any record may be stored with members that its schema lacks. */
function mayDiffer(type: EvolvingType<unknown>, value: unknown, current: WireValue): boolean {
  return isContainer(current) || !type.forms(value).isSingle;
}

/** Returns `undefined` for a set that is too large. */
async function storedElements(ask: Ask, type: CrdtType, form: Form | undefined): Promise<WireValue[] | undefined> {
  if (form === "list" || form === "log") {
    return (await ask(undefined, itemsOf)).items.map(({ element }) => element!);
  }
  const isSet = form === "elements" && type !== CrdtType.MV_REGISTER;
  return isSet && (await ask({ $case: "count", value: {} }, countOf)) > MAX_SET_SIZE ? undefined : ask(undefined, elementsOf);
}

function decodesTo(type: EvolvingType<unknown>, form: Form | undefined, stored: WireValue[], expected: WireValue[]): boolean {
  const keyOf = (elements: WireValue[]): string => {
    const identities = elements.map(identityOf);
    return (form === "elements" ? [...new Set(identities)].sort() : identities).join();
  };
  const current = stored.map((element) => type.reread(element));
  return current.every((element) => element !== undefined) && keyOf(current) === keyOf(expected);
}
