import { Value } from "../generated/miso/session/v1/session.js";

/** What JSON has. */
export type Json = string | number | boolean | null | Json[] | { [name: string]: Json };

/** A value of the runner as the wire has it. */
export function toValue(json: Json): Value {
  return { kind: kindOf(json) };
}

function kindOf(json: Json): Value["kind"] {
  if (json === null) {
    return { $case: "null", value: {} };
  }
  if (typeof json === "string") {
    return { $case: "text", value: json };
  }
  if (typeof json === "boolean") {
    return { $case: "boolean", value: json };
  }
  if (typeof json === "number") {
    return Number.isInteger(json) ? { $case: "whole", value: BigInt(json) } : { $case: "real", value: json };
  }
  if (Array.isArray(json)) {
    return { $case: "array", value: { elements: json.map(toValue) } };
  }
  if ("$bytes" in json) {
    return { $case: "bytes", value: Buffer.from(json.$bytes as string, "base64") };
  }
  if ("$int64" in json) {
    return { $case: "whole", value: BigInt(json.$int64 as string) };
  }
  if ("$double" in json) {
    return { $case: "real", value: Number(json.$double) };
  }
  const members = Object.entries(json).map(([name, member]) => [name, toValue(member)]);
  return { $case: "object", value: { members: Object.fromEntries(members) as Record<string, Value> } };
}

/** A value of the wire as the runner has it. */
export function toJson({ kind }: Value): Json {
  switch (kind?.$case) {
    case "whole":
      return wholeToJson(kind.value);
    case "real":
      return Number.isFinite(kind.value) ? kind.value : { $double: `${kind.value}` };
    case "bytes":
      return { $bytes: kind.value.toString("base64") };
    case "array":
      return kind.value.elements.map(toJson);
    case "object": {
      const members = Object.entries(kind.value.members).map(([name, member]) => [name, toJson(member)]);
      return Object.fromEntries(members) as Json;
    }
    case "text":
    case "boolean":
      return kind.value;
    case "null":
      return null;
    case undefined:
      throw new Error("the node returned a value of an unknown kind");
  }
}

/** Numbers of JSON are doubles in this language: beyond 2^53 they would be rounded. */
export function wholeToJson(whole: bigint): Json {
  const number = Number(whole);
  return Number.isSafeInteger(number) ? number : { $int64: `${whole}` };
}

/** A whole number, such as an amount. */
export function toWhole(json: Json | undefined): bigint {
  const value = toValue(json ?? null).kind;
  if (value?.$case !== "whole") {
    throw new Error(`no whole number: ${JSON.stringify(json)}`);
  }
  return value.value;
}
