/** The MISO SDK for Node.js: shared state for serverless functions, held on the machine that runs them. */
export { DWFlag, EWFlag, GSet, LWWRegister, MVRegister, MaxRegister, MinRegister, ORSet, RWSet } from "./collections";
export { BoundedCounter, type Count, type Exact, GCounter, PNCounter } from "./counters";
export { Crdts, ORMap, ObjectCrdts } from "./crdts";
export { Delivery, type DeliveryReport } from "./delivery";
export { type ElementType, type Value, elements } from "./element";
export {
  type ErrorName,
  InsufficientRights,
  InvalidRequest,
  LimitExceeded,
  MisoError,
  NotAllowed,
  OutOfRange,
  Unavailable,
  Unconfirmed,
  WrongType,
} from "./errors";
export type { Expiring } from "./expiry";
export type { MapChange } from "./maps";
export { Miso } from "./miso";
export type { Holders, NodeInfo } from "./nodes";
export { type Answers, type CrdtEntry, StatefulObject } from "./object";
export type { CrdtChange, MapEntry, Reading } from "./reading";
export type { ScanRange } from "./scan";
export type { SetChange } from "./sets";
export type { MisoOptions } from "./settings";
export type { TypeName } from "./types";
export { Watch } from "./watch";
export * from "./prototype";
