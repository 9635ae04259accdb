// Finds the arrays whose length a schema fixes. A validator does not reveal its fields' types, so it is offered arrays of other lengths.

import { types } from "node:util";

/** The names and indexes that lead to a part of a value. */
export type Steps = readonly string[];

/** A validator's result: the paths of its issues, or else its output. */
export interface Verdict {
  readonly issues: readonly Steps[];
  readonly output?: unknown;
}

interface Found {
  readonly path: Steps;
  readonly length: number;
}

/** Returns the paths of the arrays with several elements that can neither lose nor gain one. It validates up to twice for each level of nested arrays. */
export function findTuples(value: unknown, validate: (probe: unknown) => Verdict): Steps[] {
  const tuples: Steps[][] = [];
  for (let level = 0; ; level++) {
    const arrays: Found[] = [];
    const shorter = withArrays(value, level, [], (array, path) => {
      arrays.push({ path, length: array.length });
      return array.length > 1 ? array.slice(0, -1) : array;
    });
    if (arrays.length === 0) {
      return tuples.flat();
    }
    const several = arrays.filter(({ length }) => length > 1);
    const minimal = several.length > 0 ? several.filter(refusedBy(validate(copyOf(shorter)), -1)) : [];
    if (minimal.length > 0) {
      const paths = new Set(minimal.map(({ path }) => JSON.stringify(path)));
      const longer = withArrays(value, level, [], (array, path) => (paths.has(JSON.stringify(path)) ? [...array, array.at(-1)] : array));
      const verdict = validate(copyOf(longer));
      const isRefused = refusedBy(verdict, 0);
      tuples.push(minimal.filter((array) => isRefused(array) || lengthAt(verdict.output, array.path) === array.length).map(({ path }) => path));
    }
  }
}

/** Returns a test for an issue with an array, or with its element at an offset from its length. */
function refusedBy(verdict: Verdict, offset: number): (array: Found) => boolean {
  const issues = new Set(verdict.issues.map((path) => JSON.stringify(path)));
  return ({ path, length }) => issues.has(JSON.stringify(path)) || issues.has(JSON.stringify([...path, String(length + offset)]));
}

/** Some validators drop the surplus elements of a tuple. */
function lengthAt(output: unknown, path: Steps): number | undefined {
  const part = path.reduce((parent, step) => (parent as Record<string, unknown> | null | undefined)?.[step], output);
  return Array.isArray(part) ? part.length : undefined;
}

/** A transform may change its input, so it must not get the caller's objects. Instances of other classes cannot be copied. */
function copyOf(part: unknown): unknown {
  if (Array.isArray(part)) {
    return part.map(copyOf);
  }
  if (types.isDate(part)) {
    return new Date(part.getTime());
  }
  if (types.isUint8Array(part)) {
    return Uint8Array.prototype.slice.call(part); // a Buffer's own slice shares its memory
  }
  if (typeof part === "object" && part !== null && Object.getPrototypeOf(part) === Object.prototype) {
    return Object.fromEntries(Object.entries(part).map(([name, member]) => [name, copyOf(member)]));
  }
  return part;
}

/** Copies a value, and replaces each array that has a number of arrays around it. */
function withArrays(part: unknown, level: number, path: Steps, replace: (array: unknown[], path: Steps) => unknown[]): unknown {
  if (Array.isArray(part)) {
    return level === 0 ? replace(part, path) : part.map((item, index) => withArrays(item, level - 1, [...path, String(index)], replace));
  }
  if (Object.prototype.toString.call(part) === "[object Object]") {
    return Object.fromEntries(Object.entries(part as object).map(([name, member]) => [name, withArrays(member, level, [...path, name], replace)]));
  }
  return part;
}
