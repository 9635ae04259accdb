import { fromWire } from "./element";
import type { Value as WireValue } from "./generated/miso/session/v1/session";
import { identityOf } from "./seen-forms";
import { timeOf } from "./times";

/** The bits of `Operation.variants` in the session protocol, followed by those of `moreVariants`. */
export const Variant = { optional: 1, seconds: 2, milliseconds: 4, anyOffset: 8, null: 16, dropped: 32 } as const;

const MAX_OMISSIONS = 16;
const MAX_COMBINED = 4;
const NULL: WireValue = { kind: { $case: "null", value: {} } };
const NO_PARTS: ReadonlyMap<string, Part> = new Map();
const NONE: ReadonlySet<Part> = new Set();

/** An element, or an item or member within it, and how its stored form may vary. */
export class Part {
  /** Items by index, or members in the node's order. */
  inner: ReadonlyMap<string, Part> = NO_PARTS;
  bits: number = 0;
  /** The number for a time. */
  seconds: WireValue | undefined;

  /**
   * @param path the names that lead here. It has no array indexes, because one version of a record wrote all items.
   * @param depth the number of these names
   */
  constructor(
    readonly value: WireValue,
    readonly path: string = "",
    readonly isMember: boolean = false,
    readonly depth: number = 0,
  ) {
    const { kind } = value;
    if (kind?.$case === "array") {
      this.inner = new Map(kind.value.elements.map((item, i) => [String(i), new Part(item, path, false, depth)]));
    } else if (kind?.$case === "object") {
      const { members } = kind.value;
      this.inner = new Map([...members.keys()].sort().map((name) => [name, new Part(members.get(name)!, `${path}\0${name}`, true, depth + 1)]));
    }
  }

  /** Returns this part and those within it, depth first. */
  all(parts: Part[] = []): Part[] {
    parts.push(this);
    this.inner.forEach((part) => part.all(parts));
    return parts;
  }

  /** Returns a null member that this object could have. */
  nullMember(name: string): Part {
    return new Part(NULL, `${this.path}\0${name}`, true, this.depth + 1);
  }

  addMembers(members: [string, Part][]): void {
    this.inner = new Map([...this.inner, ...members].sort(([one], [other]) => (one < other ? -1 : 1)));
  }

  /** Returns a form without some members, and with replaced parts. */
  assemble(omits: (member: Part) => boolean, replace?: (part: Part) => WireValue | undefined): WireValue {
    const replacement = replace?.(this);
    if (replacement) {
      return replacement;
    }
    const $case = this.value.kind?.$case;
    if ($case === "array") {
      return { kind: { $case, value: { elements: Array.from(this.inner.values(), (item) => item.assemble(omits, replace)) } } };
    }
    if ($case === "object") {
      const kept = [...this.inner].filter(([, member]) => !omits(member));
      return { kind: { $case, value: { members: new Map(kept.map(([name, member]) => [name, member.assemble(omits, replace)])) } } };
    }
    return this.value;
  }

  /** Returns a form in which some members are null, and some of the others omitted. */
  withNulls(nulls: readonly Part[], omits: (member: Part) => boolean = () => false): WireValue {
    const replaced = new Set(nulls);
    return this.assemble(
      (member) => !replaced.has(member) && omits(member),
      (part) => (replaced.has(part) ? NULL : undefined),
    );
  }

  /** Returns true if a stored part is a variant of this one. */
  matches(stored: Part | undefined): boolean {
    if (!stored) {
      return (this.bits & Variant.optional) !== 0;
    }
    if (this.bits & Variant.null && stored.value.kind?.$case === "null") {
      return true;
    }
    if (this.bits & Variant.anyOffset) {
      const form = fromWire(stored.value);
      return (typeof form === "string" || (this.bits & Variant.seconds) !== 0) && timeOf(form)?.getTime() === timeOf(fromWire(this.value))?.getTime();
    }
    if (this.inner.size === 0) {
      return identityOf(stored.value) === identityOf(this.value);
    }
    return (
      stored.value.kind?.$case === this.value.kind?.$case &&
      [...stored.inner.keys()].every((name) => this.inner.has(name)) &&
      [...this.inner].every(([name, part]) => part.matches(stored.inner.get(name)))
    );
  }
}

/** Distinct forms of one value. */
export type FormList = [WireValue, ...WireValue[]];

/** The forms in which a value may be stored. See ADR 0054. */
export class Forms {
  /** As `Operation.variants`; `undefined` if all forms are known. */
  readonly variants: string | undefined;
  /** As `Operation.moreVariants`. */
  readonly moreVariants: string | undefined;

  /**
   * @param known the current form, and then others, such as those that were read
   * @param root describes the variants of the current form
   * @param dropped the null members of the root that the current form lacks
   */
  constructor(
    readonly known: FormList,
    private readonly root?: Part,
    private readonly dropped: ReadonlySet<Part> = NONE,
    private readonly isSameValue?: (form: WireValue) => boolean,
  ) {
    const parts = root?.all() ?? [];
    this.variants = hexDigits(parts.map(({ bits }) => bits & 0xf));
    this.moreVariants = hexDigits(parts.map(({ bits }) => bits >> 4));
  }

  get current(): WireValue {
    return this.known[0];
  }

  get isSingle(): boolean {
    return this.known.length === 1 && !this.variants;
  }

  /** Whether the value has no other forms than those with dropped nulls. */
  get isSingleWithoutNulls(): boolean {
    return this.known.length === 1 && !this.root?.all().some((part) => part.bits !== 0 && !this.dropped.has(part));
  }

  /** The element that the variants describe: the current form, with the dropped nulls. */
  get searched(): WireValue {
    return this.dropped.size > 0 ? this.root!.assemble(() => false) : this.current;
  }

  /** Whether the variants describe all other forms as variants of the current one, so that an addition can carry them. */
  get isDescribed(): boolean {
    return this.variants !== undefined && this.known.length === 1 && this.dropped.size === 0;
  }

  isVariant(stored: WireValue): boolean {
    return this.variants !== undefined && this.root!.matches(new Part(stored)) && this.confirmed([stored]).length > 0;
  }

  /** Returns those variants that have this value, the current form first. It decodes them, because the dropped nulls were not verified for this value. */
  confirmed(variants: WireValue[]): WireValue[] {
    if (this.dropped.size === 0) {
      return variants;
    }
    const current = identityOf(this.current);
    const others = variants.filter((form) => identityOf(form) !== current);
    const known = new Set(this.known.map(identityOf));
    return [...(others.length < variants.length ? [this.current] : []), ...others.filter((form) => known.has(identityOf(form)) || this.isSameValue!(form))];
  }

  /** Returns the known forms and the likeliest variants. These have no dropped nulls, so a caller may store them. */
  likely(): FormList {
    return this.withVariants([this.dropped]);
  }

  /** Returns the likely forms, and then those with the dropped nulls, for a caller that cannot let the node search. It must confirm those that it finds. */
  guesses(): FormList {
    return this.withVariants(this.dropped.size > 0 ? [this.dropped, NONE] : [NONE]);
  }

  /** Appends the variants that lack each selection of members to the known forms. */
  private withVariants(selections: ReadonlySet<Part>[]): FormList {
    const { root, dropped } = this;
    if (!root || !this.variants) {
      return this.known;
    }
    const times = [undefined, inMilliseconds, (part: Part): WireValue | undefined => (part.bits & Variant.seconds ? part.seconds : undefined)];
    const optional = omissions(root.all().filter((part) => part.bits & Variant.optional && !dropped.has(part)));
    const subsets = selections.flatMap((selection) => optional.map((omitted) => omitted.union(selection)));
    const guesses = subsets.flatMap((omitted) => times.map((time) => root.assemble((member) => omitted.has(member), time)));
    return distinct([...this.known, ...guesses]);
  }
}

/** Removes the repetitions from at least one form. */
export function distinct(forms: WireValue[]): FormList {
  return (forms.length === 1 ? forms : [...new Map(forms.map((form) => [identityOf(form), form])).values()]) as FormList;
}

/** Groups parts by their paths. */
export function byPath(parts: Part[], maxGroups: number): Part[][] {
  return [...new Set(parts.map(({ path }) => path))].slice(0, maxGroups).map((path) => parts.filter((part) => part.path === path));
}

function hexDigits(bits: number[]): string | undefined {
  return bits.some(Boolean) ? bits.map((each) => each.toString(16)).join("") : undefined;
}

function inMilliseconds({ bits, value: { kind } }: Part): WireValue | undefined {
  return bits & Variant.anyOffset && kind?.$case === "text" ? { kind: { $case: "text", value: kind.value.replace("000000Z", "Z") } } : undefined;
}

/** Returns all subsets of a few members; of more, none, all and single ones. The nulls are a further subset. */
function omissions(optional: Part[]): Set<Part>[] {
  const groups = byPath(optional, MAX_OMISSIONS - 2);
  const subsets =
    groups.length > MAX_COMBINED
      ? [[], optional, ...groups]
      : groups.reduce<Part[][]>((smaller, group) => [...smaller, ...smaller.map((subset) => [...subset, ...group])], [[]]);
  return [...subsets, optional.filter(({ value }) => value.kind?.$case === "null")].map((subset) => new Set(subset));
}
