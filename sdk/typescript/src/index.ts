/** The MISO SDK for Node.js: shared state for serverless functions, held on the machine that runs them. */
export { DWFlag, EWFlag, GSet, LWWRegister, MVRegister, MaxRegister, MinRegister, ORSet, RWSet } from "./collections";
export type { Conditional, Versioned } from "./conditions";
export { BoundedCounter, type Count, type Exact, GCounter, PNCounter } from "./counters";
export { Crdts, ORMap, ObjectCrdts } from "./crdts";
export type { DeliveryReport } from "./delivery";
export { Document, type Updater } from "./document";
export type { ElementType, Value } from "./element";
export { elements } from "./elements";
export {
  ConditionFailed,
  type ConditionKind,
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
export type { Expiring, Renewable } from "./expiry";
export { Field, Filter, allOf, anyOf, field, not } from "./filter";
export { HyperLogLog } from "./hyper-log-log";
export { List } from "./list";
export type { CrdtEntry } from "./listing";
export { Lease, Lock } from "./lock";
export { Log, type LogRange } from "./log";
export type { MapChange } from "./maps";
export { Miso } from "./miso";
export type { Holders, NodeInfo } from "./nodes";
export { StatefulObject } from "./object";
export { Documents, type IndexInfo, type Match, type MatchChange, Query, type QueryPage } from "./query";
export type { CrdtChange, LogEntry, MapEntry, Page, Reading, ScoredMember } from "./reading";
export type { ScanOrder, ScanRange } from "./scan";
export type { ElementSpec, StandardSchema } from "./schema";
export type { SyncScope } from "./scope";
export type { SetChange } from "./sets";
export type { MisoOptions } from "./settings";
export { type ScoreRange, SortedSet } from "./sorted-set";
export type { TypeName } from "./types";
export { type Answers, Batch, BatchDelivery, Delivery, type DeliveryOptions, ObjectView } from "./views";
export { Watch } from "./watch";
export * from "./prototype";
