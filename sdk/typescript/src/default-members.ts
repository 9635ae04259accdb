import type { Value as WireValue } from "./generated/miso/session/v1/session";
import { identityOf } from "./seen-forms";

const MAX_MEMBERS = 64;
const MAX_OMISSIONS = 16;
const MAX_COMBINED = 4;
const MAX_CACHED = 1_000;

/**
 * Finds the members that an older version of a record may lack: those that have the value which the schema gives a missing member.
 * A member is named by its path without array indexes, because one version wrote all items.
 */
export class DefaultMembers {
  /** `undefined` for a required member. A stale entry can only hide an omission. */
  private readonly defaults = new Map<string, string | undefined>();

  /** @param reread decodes and encodes an element; returns `undefined` if the schema refuses it */
  constructor(private readonly reread: (form: WireValue) => WireValue | undefined) {}

  /** Returns sets of members without which the element probably has the same value. The first set is empty. */
  omissions(element: WireValue): string[][] {
    const optional = [...membersOf(element)]
      .slice(0, MAX_MEMBERS)
      .filter(([path, values]) => values.size === 1 && [...values][0] === this.defaultOf(element, path))
      .map(([path]) => path);
    return optional.length > MAX_COMBINED
      ? [[], optional, ...optional.map((path) => [path])].slice(0, MAX_OMISSIONS)
      : optional.reduce<string[][]>((subsets, path) => [...subsets, ...subsets.map((subset) => [...subset, path])], [[]]);
  }

  private defaultOf(element: WireValue, path: string): string | undefined {
    // The top-level names distinguish the choices of a union.
    const key = path + (element.kind?.$case === "object" ? [...element.kind.value.members.keys()].slice(0, MAX_MEMBERS).join() : "");
    if (!this.defaults.has(key)) {
      const completed = this.reread(without(element, (each) => each === path));
      if (this.defaults.size >= MAX_CACHED) {
        this.defaults.clear();
      }
      this.defaults.set(key, completed && [...(membersOf(completed).get(path) ?? [])][0]);
    }
    return this.defaults.get(key);
  }
}

/** Removes the members that pass a test, at any depth. */
export function without(form: WireValue, omits: (path: string, member: WireValue) => boolean, path = ""): WireValue {
  const { kind } = form;
  if (kind?.$case === "array") {
    return { kind: { $case: "array", value: { elements: kind.value.elements.map((item) => without(item, omits, path)) } } };
  }
  if (kind?.$case === "object") {
    const kept = [...kind.value.members].filter(([name, member]) => !omits(child(path, name), member));
    return { kind: { $case: "object", value: { members: new Map(kept.map(([name, member]) => [name, without(member, omits, child(path, name))])) } } };
  }
  return form;
}

/** Returns the identities of the values at each path, outermost members first. */
function membersOf(element: WireValue): Map<string, Set<string>> {
  const found = new Map<string, Set<string>>();
  const parts: [string, WireValue][] = [["", element]];
  for (const [path, { kind }] of parts) {
    if (kind?.$case === "array") {
      kind.value.elements.forEach((item) => parts.push([path, item]));
    } else if (kind?.$case === "object") {
      for (const [name, member] of kind.value.members) {
        const inner = child(path, name);
        found.set(inner, (found.get(inner) ?? new Set<string>()).add(identityOf(member)));
        parts.push([inner, member]);
      }
    }
  }
  return found;
}

function child(path: string, name: string): string {
  return path + JSON.stringify(name);
}
