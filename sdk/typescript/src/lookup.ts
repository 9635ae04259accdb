import { CrdtType, type Field, type Value as WireValue } from "./generated/miso/session/v1/session";
import { elementsOf, flagOf, itemsOf } from "./reading";
import type { CrdtRef } from "./types";
import { type FormList, type Forms, distinct } from "./variants";
import type { Direct } from "./way";

/** A field of a map, whose key is stored in one of these forms. */
export interface Step {
  readonly keys: Forms;
  readonly type: CrdtType;
}

/** Asks the node for the stored form of each key of a path. */
export async function resolvePath(direct: Direct, root: CrdtRef, steps: readonly Step[]): Promise<Field[]> {
  const path: Field[] = [];
  for (const { keys, type } of steps) {
    const [key] = await storedForms(direct, root, path, keys);
    path.push({ key, type });
  }
  return path;
}

/**
 * Returns the forms that a set, sorted set or map has, followed by the current form if it lacks that. A call that is still queued
 * may add the current form.
 */
export async function storedForms(direct: Direct, root: CrdtRef, path: Field[], forms: Forms): Promise<FormList> {
  if (forms.isSingle) {
    return forms.known;
  }
  const has = (form: WireValue): Promise<boolean> =>
    root.type === CrdtType.SORTED_SET
      ? direct.send(
          root,
          { $case: "read", value: { path, what: { $case: "member", value: { member: form, reverse: false } } } },
          (result) => itemsOf(result).items.length > 0,
        )
      : direct.send(root, { $case: "read", value: { path, what: { $case: "contains", value: form } } }, flagOf);
  const present = async (candidates: WireValue[]): Promise<WireValue[]> => {
    const some = root.type === CrdtType.SORTED_SET ? candidates.filter(canBeMember) : candidates;
    const isStored = await Promise.all(some.map(has));
    return some.filter((_form, i) => isStored[i]);
  };
  const { current, known, variants, moreVariants } = forms;
  if (!variants) {
    return distinct([...(await present(known)), current]);
  }
  const [found, others] = await Promise.all([
    // A node of release 0.5 ignores the variants, and returns a flag.
    direct.send(root, { $case: "read", value: { path, what: { $case: "contains", value: forms.searched }, variants, moreVariants } }, (result) =>
      result.kind?.$case === "flag" ? undefined : elementsOf(result),
    ),
    present(known.slice(1)),
  ]);
  return distinct([...forms.confirmed(found ?? (await present(forms.guesses()))), ...others, current]);
}

/** Returns true if a sorted set can hold a value. */
export function canBeMember({ kind }: WireValue): boolean {
  return kind?.$case === "text" || kind?.$case === "bytes";
}
