import { CrdtType } from "./generated/miso/session/v1/session";

/** The forms that the value of a data type can have. `reading.ts` has the empty value and the decoder of each. */
export type Form = "count" | "flag" | "elements" | "single" | "entries" | "members" | "list" | "log";

interface DataType {
  /** The name of the class, and of its getter after `get`. */
  readonly name: string;
  readonly form: Form;
  readonly canExpire: boolean;
}

type WireName = Exclude<keyof typeof CrdtType, "CRDT_TYPE_UNSPECIFIED" | "UNRECOGNIZED">;

/** The data types, by their names in the protocol. The compiler reports a type of the protocol that is missing. */
const DATA_TYPES = {
  GCOUNTER: { name: "GCounter", form: "count", canExpire: true },
  PNCOUNTER: { name: "PNCounter", form: "count", canExpire: true },
  BOUNDED_COUNTER: { name: "BoundedCounter", form: "count", canExpire: false },
  GSET: { name: "GSet", form: "elements", canExpire: true },
  OR_SET: { name: "ORSet", form: "elements", canExpire: true },
  RW_SET: { name: "RWSet", form: "elements", canExpire: true },
  MV_REGISTER: { name: "MVRegister", form: "elements", canExpire: true },
  LWW_REGISTER: { name: "LWWRegister", form: "single", canExpire: true },
  MAX_REGISTER: { name: "MaxRegister", form: "single", canExpire: true },
  MIN_REGISTER: { name: "MinRegister", form: "single", canExpire: true },
  EW_FLAG: { name: "EWFlag", form: "flag", canExpire: true },
  DW_FLAG: { name: "DWFlag", form: "flag", canExpire: true },
  OR_MAP: { name: "ORMap", form: "entries", canExpire: true },
  SORTED_SET: { name: "SortedSet", form: "members", canExpire: true },
  LIST: { name: "List", form: "list", canExpire: true },
  APPEND_LOG: { name: "Log", form: "log", canExpire: true },
  HYPER_LOG_LOG: { name: "HyperLogLog", form: "count", canExpire: true },
  DOCUMENT: { name: "Document", form: "single", canExpire: true },
} as const satisfies Record<WireName, DataType>;

export type KnownType = (typeof DATA_TYPES)[WireName];
export type TypeName = KnownType["name"];

const BY_NUMBER = new Map<CrdtType, KnownType>(Object.entries(DATA_TYPES).map(([name, type]) => [CrdtType[name as WireName], type]));

/** The numbers of the data types, by their names in this SDK. */
export const TYPES = Object.fromEntries([...BY_NUMBER].map(([number, { name }]) => [name, number])) as Record<TypeName, CrdtType>;

/** Returns `undefined` if this SDK does not know the type. */
export function dataType(type: CrdtType): KnownType | undefined {
  return BY_NUMBER.get(type);
}

/** Returns `undefined` if this SDK does not know the type. */
export function typeName(type: CrdtType): TypeName | undefined {
  return dataType(type)?.name;
}

/** One CRDT of the function. */
export interface CrdtRef {
  readonly objectId: string;
  readonly name: string;
  readonly type: CrdtType;
}

export function isSameCrdt(one: CrdtRef, other: CrdtRef): boolean {
  return one === other || (one.name === other.name && one.objectId === other.objectId && one.type === other.type);
}
