// Finds the arrays whose length a schema fixes. A validator does not reveal its fields' types, so it is offered shortened arrays.

/** The names and indexes that lead to a part of a value. */
export type Steps = readonly string[];

/**
 * Returns the paths of the arrays that have several elements and cannot lose one. It validates once for each level of nested arrays.
 *
 * @param refused returns the paths of a validator's issues
 */
export function findTuples(value: unknown, refused: (probe: unknown) => Steps[]): Steps[] {
  const tuples: Steps[] = [];
  for (let level = 0; ; level++) {
    const arrays: { path: Steps; length: number }[] = [];
    const probe = shortened(value, level, [], arrays);
    if (arrays.length === 0) {
      return tuples;
    }
    const candidates = arrays.filter(({ length }) => length > 1);
    const issues = new Set(candidates.length > 0 ? refused(probe).map((path) => JSON.stringify(path)) : []);
    for (const { path, length } of candidates) {
      if (issues.has(JSON.stringify(path)) || issues.has(JSON.stringify([...path, String(length - 1)]))) {
        tuples.push(path);
      }
    }
  }
}

/** Copies a value without the last element of each array that has a number of arrays around it, and lists those arrays. */
function shortened(part: unknown, level: number, path: Steps, arrays: { path: Steps; length: number }[]): unknown {
  if (Array.isArray(part) && level === 0) {
    arrays.push({ path, length: part.length });
    return part.length > 1 ? part.slice(0, -1) : part;
  }
  if (Array.isArray(part)) {
    return part.map((item, index) => shortened(item, level - 1, [...path, String(index)], arrays));
  }
  if (Object.prototype.toString.call(part) === "[object Object]") {
    return Object.fromEntries(Object.entries(part as object).map(([name, member]) => [name, shortened(member, level, [...path, name], arrays)]));
  }
  return part;
}
