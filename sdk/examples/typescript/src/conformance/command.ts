import { NodeLabel } from "../generated/miso/node/v1/node.js";
import { CrdtType, Field, Operation, Read, Result } from "../generated/miso/session/v1/session.js";
import { Json, toJson, toValue, toWhole, wholeToJson } from "./values.js";

/** What the runner says; `conformance/README.md` of the repository explains it. */
export interface Command {
  readonly id: number;
  readonly do: string;
  readonly object?: string;
  readonly type?: keyof typeof TYPES;
  readonly name?: string;
  readonly at?: { readonly type: keyof typeof TYPES; readonly key: Json }[];
  readonly value?: Json;
  readonly to?: string;
  readonly times?: number;
  readonly timeoutMs?: number;
}

export const TYPES = {
  GCounter: CrdtType.GCOUNTER,
  PNCounter: CrdtType.PNCOUNTER,
  BoundedCounter: CrdtType.BOUNDED_COUNTER,
  GSet: CrdtType.GSET,
  ORSet: CrdtType.OR_SET,
  RWSet: CrdtType.RW_SET,
  MVRegister: CrdtType.MV_REGISTER,
  LWWRegister: CrdtType.LWW_REGISTER,
  MaxRegister: CrdtType.MAX_REGISTER,
  MinRegister: CrdtType.MIN_REGISTER,
  EWFlag: CrdtType.EW_FLAG,
  DWFlag: CrdtType.DW_FLAG,
  ORMap: CrdtType.OR_MAP,
};

export function nameOf(type: CrdtType): string {
  return Object.entries(TYPES).find(([, number]) => number === type)?.[0] ?? "unknown";
}

/** By the name that the node service has for it, such as `OR_SET`. */
export function typeNamed(name: string): string {
  return nameOf(CrdtType[name as keyof typeof CrdtType]);
}

export function nodes(labels: NodeLabel[]): Json {
  return labels.map(({ name, nodeId }) => ({ name, nodeId }));
}

/** The type that a command is about: that of the innermost field of a map, where it names any. */
function typeOf(command: Command): string {
  return command.at?.at(-1)?.type ?? command.type ?? "";
}

/** The operation that a command asks for. */
export function operationOf(command: Command): Operation {
  const path = (command.at ?? []).map(({ type, key }): Field => ({ key: toValue(key), type: TYPES[type] }));
  const what = questionOf(command);
  if (what) {
    return { kind: { $case: "read", value: { path, what } }, delivery: undefined };
  }
  // A change of a field is wrapped once for each map around it.
  return path.reduceRight<Operation>(
    (operation, field) => ({ kind: { $case: "updateField", value: { field, operation } }, delivery: undefined }),
    { kind: changeOf(command), delivery: undefined },
  );
}

function questionOf(command: Command): Read["what"] {
  switch (command.do) {
    case "read":
    case "keys":
      return { $case: "whole", value: {} };
    case "size":
      return { $case: "count", value: {} };
    case "contains":
      return { $case: "contains", value: toValue(command.value ?? null) };
    default:
      return undefined;
  }
}

function changeOf(command: Command): Operation["kind"] {
  const type = typeOf(command);
  const value = command.value ?? null;
  switch (command.do) {
    case "add":
      return type.endsWith("Counter")
        ? { $case: "add", value: toWhole(value) }
        : { $case: "addElement", value: toValue(value) };
    case "subtract":
      return { $case: "add", value: -toWhole(value) };
    case "remove":
      return type === "ORMap"
        ? { $case: "removeKey", value: toValue(value) }
        : { $case: "removeElement", value: toValue(value) };
    case "assign":
      return type.endsWith("Flag")
        ? { $case: "enable", value: value === true }
        : { $case: "assign", value: toValue(value) };
    case "transfer":
      return { $case: "transfer", value: { toNodeId: command.to ?? "", amount: toWhole(value) } };
    default:
      throw new Error(`${type} has no '${command.do}'`);
  }
}

/** What the runner wants to hear of a result. */
export function answerOf(command: Command, { kind }: Result): Json {
  switch (kind?.$case) {
    case "count":
      return wholeToJson(kind.value);
    case "flag":
      return kind.value;
    case "values": {
      const values = kind.value.elements.map(toJson);
      const one = ["LWWRegister", "MaxRegister", "MinRegister"].includes(typeOf(command));
      return one ? (values[0] ?? null) : values;
    }
    case "map": {
      const keys = kind.value.entries.map(({ field }) => JSON.stringify(toJson(field!.key!)));
      return [...new Set(keys)].map((key) => JSON.parse(key) as Json); // two types may be under one key
    }
    case "done":
      return null;
    default:
      throw new Error(`unexpected result: ${kind?.$case}`);
  }
}
