import { toWire } from "./element";
import { InvalidRequest } from "./errors";
import { type QueryFilter, QueryFilter_Kind as Kind, type Value as WireValue } from "./generated/miso/session/v1/session";
import { describe, requireText } from "./names";

const MAX_DEPTH = 16;

/**
 * An immutable condition on the fields of a document. Create one with {@link field}.
 *
 * It is true or false for every document. Each test of a missing field is false, so its negation is true.
 */
export class Filter {
  /** @internal */
  constructor(
    /** @internal */
    readonly wire: QueryFilter,
  ) {
    if (depthOf(wire) > MAX_DEPTH) {
      throw new InvalidRequest("query", `query: invalid filter: a filter can be nested ${MAX_DEPTH} levels deep`);
    }
  }

  and(other: Filter): Filter {
    return allOf(this, other);
  }

  or(other: Filter): Filter {
    return anyOf(this, other);
  }
}

/** The tests of one field. A comparison is false unless the field has the type of its value. A `Date` stands for its stored text. */
export class Field {
  /** @internal */
  constructor(private readonly path: string) {}

  /** Tests for equality. `null` matches only a field that is null, and not a missing one. */
  is(value: unknown): Filter {
    return this.test(Kind.IN, [value]);
  }

  /** Negates {@link is}, so it is true if the field is missing. */
  isNot(value: unknown): Filter {
    return not(this.is(value));
  }

  /** Tests whether the field equals one of the values. */
  in(values: readonly unknown[]): Filter {
    if (!Array.isArray(values)) {
      throw new InvalidRequest("values", `values: must be an array, not ${describe(values)}`);
    }
    return this.test(Kind.IN, values);
  }

  lessThan(value: unknown): Filter {
    return this.test(Kind.LESS, [value]);
  }

  atMost(value: unknown): Filter {
    return this.test(Kind.AT_MOST, [value]);
  }

  greaterThan(value: unknown): Filter {
    return this.test(Kind.GREATER, [value]);
  }

  atLeast(value: unknown): Filter {
    return this.test(Kind.AT_LEAST, [value]);
  }

  /** Tests whether the field is a string with a prefix. */
  startsWith(prefix: string): Filter {
    return this.test(Kind.PREFIX, [prefix]);
  }

  /** Tests whether the field is an array with an element that equals the value. */
  contains(value: unknown): Filter {
    return this.test(Kind.CONTAINS, [value]);
  }

  /** Tests whether the document has the field, even if it is null. */
  exists(): Filter {
    return this.test(Kind.EXISTS, []);
  }

  private test(kind: Kind, values: readonly unknown[]): Filter {
    return new Filter({ kind, path: this.path, operands: Array.from(values, operand), parts: [] });
  }
}

/** Starts a test of the field at a JSON pointer, such as `/owner/name`. */
export function field(path: string): Field {
  return new Field(requireText("path", path));
}

/** Returns a filter that is true if all of these are, and so also if there are none. */
export function allOf(...filters: Filter[]): Filter {
  return combine(Kind.AND, filters);
}

/** Returns a filter that is true if at least one of these is. */
export function anyOf(...filters: Filter[]): Filter {
  return combine(Kind.OR, filters);
}

export function not(filter: Filter): Filter {
  return new Filter({ kind: Kind.NOT, path: "", operands: [], parts: [wireOf(filter)] });
}

function combine(kind: Kind, filters: Filter[]): Filter {
  const parts = filters.map(wireOf).flatMap((part) => (part.kind === kind ? part.parts : [part]));
  return new Filter(parts.length === 1 ? parts[0]! : { kind, path: "", operands: [], parts });
}

function wireOf(filter: Filter): QueryFilter {
  if (!(filter instanceof Filter)) {
    throw new InvalidRequest("filter", `filter: must be a Filter, such as field("/n").is(1), not ${describe(filter)}`);
  }
  return filter.wire;
}

function operand(value: unknown): WireValue {
  return value === null ? { kind: { $case: "null", value: {} } } : toWire(value);
}

function depthOf({ parts }: QueryFilter): number {
  return 1 + parts.reduce((deepest, part) => Math.max(deepest, depthOf(part)), 0);
}
