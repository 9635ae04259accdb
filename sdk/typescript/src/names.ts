import { InvalidRequest } from "./errors";

const MAX_COUNT = 2 ** 31 - 1;

/** Returns the name if it is valid. The empty name has a special meaning for the node. */
export function requireName(field: string, name: string): string {
  if (requireText(field, name) === "") {
    throw new InvalidRequest(field, `${field}: must not be empty`);
  }
  return name;
}

/** Returns the text if it is a string that UTF-8 can encode. */
export function requireText(field: string, text: string): string {
  if (typeof text !== "string") {
    throw new InvalidRequest(field, `${field}: must be a string, not ${describe(text)}`);
  }
  if (!text.isWellFormed()) {
    throw new InvalidRequest(field, `${field}: contains a lone surrogate (half of a character), which UTF-8 cannot encode`);
  }
  return text;
}

/** Returns the number if it is a positive integer. */
export function requirePositive(field: string, number: number): number {
  if (!Number.isSafeInteger(number) || number < 1) {
    const given = typeof number === "number" ? number : describe(number);
    throw new InvalidRequest(field, `${field}: must be a positive integer, not ${given}`);
  }
  return number;
}

/** Returns the number if it is a positive integer. A number beyond the protocol's range is reduced, because nothing is that long. */
export function requireCount(field: string, count: number): number {
  return Math.min(requirePositive(field, count), MAX_COUNT);
}

/** Names the type of a value for a message, without quoting the value. */
export function describe(value: unknown): string {
  if (value === undefined || value === null) {
    return String(value);
  }
  if (typeof value !== "object") {
    return `a ${typeof value}`;
  }
  if (Array.isArray(value)) {
    return "an array";
  }
  const name = (Object.getPrototypeOf(value) as { constructor?: { name?: string } } | null)?.constructor?.name;
  return !name || name === "Object" ? "an object" : `an instance of ${name}`;
}
