import { toWire } from "./element";
import type { Value as WireValue } from "./generated/miso/session/v1/session";
import { identityOf } from "./seen-forms";
import { Part, byPath } from "./variants";

/** Bounds the members that are decoded one by one, because an element can contain a large map. */
const MAX_PROBED = 64;
const MAX_CACHED = 1_000;
/** Bounds the size of a lookup, because an element can contain a long array of records. */
const MAX_DROPPED = 1_000;
const USUAL_DEFAULTS: ReadonlySet<string> = new Set([0, false, "", [], {}].map((each) => identityOf(toWire(each))));

/** A member that a schema declares, and that an object lacks. */
export interface AbsentMember {
  readonly owner: Part;
  readonly name: string;
}

/** Finds the members that an older version of a record may lack, or that a writer may have left null: those that have the value which the schema gives a missing member. */
export class DefaultMembers {
  /** `undefined` for a required member. A stale entry can only hide an omission, because each is verified. */
  private readonly defaults = new Map<string, string | undefined>();
  /** Whether a null reads as the default. A stale entry can only hide a null. */
  private readonly nullsAsDefault = new Map<string, boolean>();

  /** @param reread decodes and encodes an element; returns `undefined` if the schema refuses it */
  constructor(private readonly reread: (form: WireValue) => WireValue | undefined) {}

  /** Returns the members without which an element has the same value. */
  optional(root: Part, isSameValue: (form: WireValue) => boolean): Part[] {
    const record = recordOf(root);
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

  /** Returns those of the optional members that have the same value if they are null. */
  nullable(root: Part, optional: Part[], isSameValue: (form: WireValue) => boolean): Part[] {
    const candidates = optional.filter(({ value }) => value.kind?.$case !== "null");
    if (candidates.length === 0) {
      return [];
    }
    const [record, isOptional] = [recordOf(root), new Set(optional)];
    const groups = [...Map.groupBy(candidates, ({ path }) => path).values()];
    const probed = groups.slice(0, MAX_PROBED).filter((group) => this.nullReadsAsMissing(record + group[0]!.path, () => isSameValue(root.withNulls(group))));
    const levels = new Map<number, Part[]>();
    for (const some of [probed, groups.slice(MAX_PROBED)]) {
      for (const [depth, level] of Map.groupBy(some, (group) => group[0]!.depth)) {
        // The form with the fewest values is the likeliest to read as another choice of a union.
        const omits = (member: Part): boolean => member.depth === depth && isOptional.has(member);
        levels.set(depth, extended(levels.get(depth) ?? [], level, (nulls) => isSameValue(root.withNulls(nulls, omits))));
      }
    }
    return [...levels.values()].flat();
  }

  /** Adds a null for each absent member whose null the schema drops, and returns these members. The caller must verify each form that it finds with them. */
  addDropped(root: Part, absent: AbsentMember[], isSameValue: (form: WireValue) => boolean): Set<Part> {
    if (absent.length === 0) {
      return new Set();
    }
    const record = recordOf(root);
    const nulls = absent.slice(0, MAX_DROPPED).map(({ owner, name }) => ({ owner, name, part: owner.nullMember(name) }));
    const add = (some: typeof nulls): void => {
      Map.groupBy(some, ({ owner }) => owner).forEach((members, owner) => owner.addMembers(members.map(({ name, part }) => [name, part])));
    };
    const probe = (group: typeof nulls): boolean => {
      const originals = new Map(group.map(({ owner }) => [owner, owner.inner]));
      add(group);
      const form = root.assemble(() => false);
      originals.forEach((inner, owner) => (owner.inner = inner));
      return isSameValue(form);
    };
    const dropped = [...Map.groupBy(nulls, ({ part }) => part.path)]
      .filter(([path, group], i) => i >= MAX_PROBED || this.nullReadsAsMissing(record + path, () => probe(group)))
      .flatMap(([, group]) => group);
    add(dropped);
    return new Set(dropped.map(({ part }) => part));
  }

  private nullReadsAsMissing(key: string, probe: () => boolean): boolean {
    if (this.nullsAsDefault.size >= MAX_CACHED) {
      this.nullsAsDefault.clear();
    }
    const isDefault = this.nullsAsDefault.get(key) ?? probe();
    this.nullsAsDefault.set(key, isDefault);
    return isDefault;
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

/** Returns the top-level names, which distinguish the choices of a union. */
function recordOf(root: Part): string {
  return root.value.kind?.$case === "object" ? [...root.inner.keys()].slice(0, MAX_PROBED).join() : "";
}

/** Adds the groups that can be null together with the accepted members: usually all, and otherwise one by one. */
function extended(accepted: Part[], groups: Part[][], canBeNull: (some: Part[]) => boolean): Part[] {
  const all = [...accepted, ...groups.flat()];
  return canBeNull(all) ? all : groups.slice(0, MAX_PROBED).reduce((some, group) => (canBeNull([...some, ...group]) ? [...some, ...group] : some), accepted);
}

/** Tests the candidates together, which usually succeeds, and otherwise path by path. */
export function verified(candidates: Part[], canVary: (some: ReadonlySet<Part>) => boolean): Part[] {
  if (candidates.length === 0 || canVary(new Set(candidates))) {
    return candidates;
  }
  return byPath(candidates, MAX_PROBED).filter((group) => canVary(new Set(group))).flat();
}
