import { toWire } from "./element";
import type { Value as WireValue } from "./generated/miso/session/v1/session";
import { identityOf } from "./seen-forms";
import { Part, byPath } from "./variants";

/** Bounds the members that are decoded one by one, because an element can contain a large map. */
const MAX_PROBED = 64;
const MAX_CACHED = 1_000;
const USUAL_DEFAULTS: ReadonlySet<string> = new Set([0, false, "", [], {}].map((each) => identityOf(toWire(each))));

/** Finds the members that an older version of a record may lack: those that have the value which the schema gives a missing member. */
export class DefaultMembers {
  /** `undefined` for a required member. A stale entry can only hide an omission, because each is verified. */
  private readonly defaults = new Map<string, string | undefined>();

  /** @param reread decodes and encodes an element; returns `undefined` if the schema refuses it */
  constructor(private readonly reread: (form: WireValue) => WireValue | undefined) {}

  /** Returns the members without which an element has the same value. */
  optional(root: Part, isSameValue: (form: WireValue) => boolean): Part[] {
    // The top-level names distinguish the choices of a union.
    const record = root.value.kind?.$case === "object" ? [...root.inner.keys()].slice(0, MAX_PROBED).join() : "";
    const probed = new Set<string>();
    const hasDefault = ({ path, value }: Part): boolean => {
      if (probed.size < MAX_PROBED) {
        probed.add(path);
      }
      if (value.kind?.$case === "null") {
        return true;
      }
      return probed.has(path) ? this.defaultOf(root, record, path) === identityOf(value) : USUAL_DEFAULTS.has(identityOf(value));
    };
    let optional: Part[] = [];
    // Each depth is verified separately, because an omitted member hides those within it.
    for (let level = [...root.inner.values()]; level.length > 0; level = level.filter(({ inner }) => inner.size).flatMap(({ inner }) => [...inner.values()])) {
      const candidates = level.filter((part) => part.isMember && hasDefault(part));
      optional = optional.concat(verified(candidates, (some) => isSameValue(root.assemble((member) => some.has(member)))));
    }
    return optional;
  }

  private defaultOf(root: Part, record: string, path: string): string | undefined {
    const key = record + path;
    if (!this.defaults.has(key)) {
      const completed = this.reread(root.assemble((member) => member.path === path));
      const member = completed && new Part(completed).all().find((part) => part.path === path);
      if (this.defaults.size >= MAX_CACHED) {
        this.defaults.clear();
      }
      this.defaults.set(key, member && identityOf(member.value));
    }
    return this.defaults.get(key);
  }
}

/** Tests the candidates together, which usually succeeds, and otherwise path by path. */
export function verified(candidates: Part[], canVary: (some: ReadonlySet<Part>) => boolean): Part[] {
  if (candidates.length === 0 || canVary(new Set(candidates))) {
    return candidates;
  }
  return byPath(candidates, MAX_PROBED).filter((group) => canVary(new Set(group))).flat();
}
