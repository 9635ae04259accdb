import { type Value, fromWire, toWire } from "./element";
import type { EvolvingType } from "./forms";
import type { Value as WireValue } from "./generated/miso/session/v1/session";
import { compare } from "./order";
import { inFormOf, replaced, sortKey } from "./time-fields";
import type { FormList } from "./variants";

/**
 * Returns the form to assign to a max or min register, so that it wins against the stored element exactly if its value should.
 *
 * @param sign 1 for a max register, -1 for a min register
 */
export function extremumForm<E>(type: EvolvingType<E>, forms: FormList, stored: WireValue | undefined, sign: number): WireValue {
  const current = stored && type.reread(stored);
  if (!stored || !current) {
    return forms[0];
  }
  const [element, rival] = [fromWire(forms[0]), fromWire(stored)];
  const keyOf = (each: Value): Value => sortKey(each, type.times(each));
  const wins = sign * compare(keyOf(element), keyOf(fromWire(current))) > 0;
  const rivalTimes = new Map(type.times(rival).map((time) => [JSON.stringify(time.path), time]));
  const aligned = type.times(element).reduce((form, { path, ms }) => {
    const other = rivalTimes.get(JSON.stringify(path));
    return other ? replaced(form, path, inFormOf(ms, other)) : form;
  }, element);
  const candidates = [forms[0], toWire(aligned), ...forms];
  return candidates.find((form) => sign * compare(fromWire(form), rival) > 0 === wins) ?? (wins ? forms[0] : stored);
}
