import { types } from "node:util";
import { type ElementType, type Value, fromWire, toWire, untyped } from "./element";
import { InvalidRequest, WrongType } from "./errors";
import { EvolvingType } from "./forms";
import { timeOf } from "./times";
import { type Steps, findTuples } from "./tuples";

interface Issue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

type Validated<E> = { readonly value: E; readonly issues?: undefined } | { readonly issues: readonly Issue[] };

/** A validator that implements Standard Schema, such as a schema of Zod, Valibot or ArkType. Its checks must be synchronous. */
export interface StandardSchema<E> {
  readonly "~standard": {
    readonly version: 1;
    readonly validate: (value: unknown) => Validated<E> | Promise<Validated<E>>;
    readonly types?: { readonly output: E } | undefined;
  };
}

/** Describes the elements of a CRDT, or the keys of a map. */
export type ElementSpec<E> = StandardSchema<E> | ElementType<E>;

/** The methods beyond the standard that some libraries have. */
interface Extensions<E> {
  /** Zod: reverses the conversions of a codec. */
  encode?(value: E): unknown;
  /** Yup, whose standard method always returns a promise. */
  validateSync?(value: unknown): E;
}

type Container = Record<PropertyKey, unknown>;

/** An element type learns the defaults of its schema, so each schema has only one. */
const schemaTypes = new WeakMap<object, unknown>();

/** Returns the element type of a specification. Without one, values are what the caller says they are. */
export function typed<E>(type: ElementSpec<E> | undefined): ElementType<E> {
  return type && "~standard" in type ? schemaType(type) : (type ?? (untyped as ElementType<E>));
}

/** Returns the element type of a validator. */
export function schemaType<E>(schema: StandardSchema<E> & Extensions<E>): ElementType<E> {
  if (!schemaTypes.has(schema)) {
    schemaTypes.set(schema, new SchemaType(schema));
  }
  return schemaTypes.get(schema) as ElementType<E>;
}

/** Returns the paths of the arrays in a value's encoding whose length its schema fixes. Without a schema, there are none. */
export function tuplesOf<E>(type: ElementType<E>, value: E): Steps[] {
  if (!(type instanceof SchemaType)) {
    return [];
  }
  const { schema } = type as SchemaType<E>;
  return findTuples(encode(schema, value), (probe) => {
    try {
      const result = validate(schema, probe);
      return result.issues ? { issues: result.issues.map(stepsOf) } : { issues: [], output: result.value };
    } catch {
      return { issues: [] }; // a refinement may throw for a value that the program never has
    }
  });
}

class SchemaType<E> extends EvolvingType<E> {
  constructor(readonly schema: StandardSchema<E> & Extensions<E>) {
    super({ encode: (value) => encode(schema, value) as Value, decode: (stored) => decode(schema, stored) }, (encoded) => validate(schema, encoded));
  }
}

function stepsOf(issue: Issue): Steps {
  return Array.from(issue.path ?? [], (step) => String(typeof step === "object" ? step.key : step));
}

function encode<E>(schema: Extensions<E>, value: E): unknown {
  try {
    return schema.encode ? schema.encode(value) : value;
  } catch {
    return value; // the value is invalid, or the schema is irreversible: EvolvingType finds out by reading the value back
  }
}

/**
 * Validates a stored value. A validator does not reveal its fields' types, so each part that it refuses is offered again in the
 * other types that the stored form can stand for.
 */
function decode<E>(schema: StandardSchema<E>, stored: Value): E {
  const root = { value: fromWire(toWire(stored)) }; // a copy, because parts are replaced
  const refused = new Map<string, { message: string; untried: unknown[] }>();
  for (;;) {
    const result = validate(schema, root.value);
    if (!result.issues) {
      const retried = replaceNumericTimes(root, result) ? validate(schema, root.value) : result;
      return requireRelated(stored, retried.issues ? result.value : retried.value);
    }
    const messages = new Map<string, string>();
    let isChanged = false;
    for (const issue of result.issues) {
      const path = ["value", ...stepsOf(issue)];
      const [id, key, parent] = [JSON.stringify(path), path.at(-1)!, path.slice(0, -1).reduce<unknown>(memberOf, root)];
      const part = refused.get(id) ?? { message: `${path.join(".")}: ${issue.message}`, untried: alternativesOf(memberOf(parent, key)) };
      refused.set(id, part);
      if (!messages.has(id) && isContainer(parent) && part.untried.length > 0) {
        setMember(parent, key, part.untried.shift());
        isChanged = true;
      }
      messages.set(id, part.message);
    }
    if (!isChanged) {
      throw new WrongType(`the element does not match the schema: ${[...messages.values()].slice(0, 5).join("; ")}`);
    }
  }
}

function validate<E>(schema: StandardSchema<E> & Extensions<E>, value: unknown): Validated<E> {
  let result: Validated<E> | Promise<Validated<E>>;
  try {
    result = schema.validateSync ? { value: schema.validateSync(value) } : schema["~standard"].validate(value);
  } catch (error) {
    return { issues: [{ message: error instanceof Error ? error.message : String(error) }] };
  }
  if ("then" in result) {
    result.catch(() => {}); // replaced by the error below
    throw new InvalidRequest("type", "type: the schema returned a promise. Use only synchronous checks that do not throw");
  }
  return result;
}

function alternativesOf(part: unknown): unknown[] {
  if (part === null || part === undefined) {
    return [part === null ? undefined : null];
  }
  if (isContainer(part)) {
    return [withTimes(part)]; // a union reports its whole value
  }
  return [timeOf(part), Number.isInteger(part) ? BigInt(part as number) : undefined].filter((each) => each !== undefined);
}

function withTimes(part: unknown): unknown {
  if (Array.isArray(part)) {
    return part.map(withTimes);
  }
  if (isContainer(part)) {
    return Object.fromEntries(Object.entries(part).map(([name, member]) => [name, withTimes(member)]));
  }
  return typeof part === "string" ? (timeOf(part) ?? part) : part;
}

/** A coercing validator takes seconds for milliseconds. Replaces each such number by its time, and returns true if there was one. */
function replaceNumericTimes(input: Container, output: unknown): boolean {
  let isChanged = false;
  for (const [key, part] of Object.entries(input)) {
    const converted = memberOf(output, key);
    if (typeof part === "number" && types.isDate(converted)) {
      setMember(input, key, timeOf(part));
      isChanged = true;
    } else if (isContainer(part)) {
      isChanged = replaceNumericTimes(part, converted) || isChanged;
    }
  }
  return isChanged;
}

/** Refuses an object of which the schema has ignored every member. */
function requireRelated<E>(stored: Value, value: E): E {
  if (isContainer(stored) && !Array.isArray(stored) && isContainer(value) && Object.getPrototypeOf(value) === Object.prototype) {
    const names = Object.keys(stored).filter((name) => memberOf(stored, name) !== null);
    if (names.length > 0 && Object.keys(stored).every((name) => !(name in value)) && Object.values(value).every((each) => each === null)) {
      throw new WrongType(`the schema has none of the fields ${names.join(", ")}`);
    }
  }
  return value;
}

function isContainer(part: unknown): part is Container {
  return typeof part === "object" && part !== null && !types.isUint8Array(part) && !types.isDate(part);
}

function memberOf(parent: unknown, key: string): unknown {
  return isContainer(parent) && Object.hasOwn(parent, key) ? parent[key] : undefined;
}

function setMember(parent: Container, key: string, value: unknown): void {
  if (value === undefined) {
    Reflect.deleteProperty(parent, key);
  } else {
    Object.defineProperty(parent, key, { value, enumerable: true, writable: true, configurable: true });
  }
}
