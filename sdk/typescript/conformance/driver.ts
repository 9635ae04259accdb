// Holds the SDK against the scenarios of the repository: does what it is told on standard input, a line for a command. conformance/README.md in the root
// of the repository explains the commands.
import {
  BoundedCounter,
  type Conditional,
  type CrdtChange,
  type Crdts,
  type Holders,
  Miso,
  type NodeInfo,
  ORSet,
  type ObjectCrdts,
  type ObjectView,
  PNCounter,
  type Renewable,
  type ScanRange,
  type StatefulObject,
  type TypeName,
  type Value,
  type Watch,
} from "@miso/sdk";
import { all, onHyperLogLog, onList, onLog, onSortedSet, wholeValue } from "./collections";
import { type Guarded, guard, onCondition, onLock } from "./conditions";
import { onDocument } from "./documents";
import { say, serve } from "./serve";
import { type Json, fromJson, toJson } from "./values";

/** One thing to do on a CRDT. */
interface Doing {
  readonly do: string;
  readonly type: TypeName;
  readonly name: string;
  readonly at?: { readonly type: TypeName; readonly key: Json }[];
  readonly value?: Json;
  readonly to?: string;
  readonly maxLength?: number;
}

interface Command extends Doing, Guarded {
  readonly id: number;
  readonly object?: string;
  readonly times?: number;
  readonly timeoutMs?: number;
  readonly lasting?: number;
  readonly deliver?: { readonly nodes?: number; readonly timeoutMs: number };
  readonly operations?: Doing[];
  readonly watch?: number;
  readonly prefix?: string;
}

/** Nodes are killed and started again while a call is under way. */
const PATIENCE_MS = 50_000;

const TYPES: TypeName[] = [
  "GCounter",
  "PNCounter",
  "BoundedCounter",
  "GSet",
  "ORSet",
  "RWSet",
  "MVRegister",
  "LWWRegister",
  "MaxRegister",
  "MinRegister",
  "EWFlag",
  "DWFlag",
  "ORMap",
  "SortedSet",
  "List",
  "Log",
  "HyperLogLog",
  "Document",
];

const watches = new Map<number, { close(): void }>();

async function main(): Promise<void> {
  const miso = await Miso.connect({
    connectTimeoutMs: PATIENCE_MS,
    callTimeoutMs: PATIENCE_MS,
    whileAway: { waitMs: PATIENCE_MS },
  });
  const words = ["elements", "errors", "large", "daemon", "session", "watches", "deliveries", "batches", "scans", "expiry", "revision1", "conditions"];
  await serve<Command>([...TYPES, ...words], (command) => {
    const object = command.object ? miso.statefulObject(command.object) : miso.statefulObject();
    if (command.do === "scanObjects") {
      return all(miso.scanObjects(command.value as string), toJson);
    }
    if (command.lock && command.do !== "batch") {
      return onLock(object, command);
    }
    const isOperation = command.do === "batch" || (Object.hasOwn(command, "type") && command.do !== "watch");
    return isOperation ? change(object, command) : ask(object, command);
  });
  await miso.close();
}

async function change(object: StatefulObject, command: Command): Promise<Json> {
  const view = command.lasting === undefined ? object : object.withTtl(command.lasting);
  if (!command.deliver) {
    return perform(view, command);
  }
  const delivery = view.delivery(command.deliver);
  await perform(delivery, command);
  const report = await delivery.report();
  return { enough: report.enough, ...nodes(report) };
}

function perform(view: ObjectView, command: Command): Promise<Json> {
  const { operations } = command;
  if (!operations) {
    return operate(view, command);
  }
  return view.batch((batch) => {
    const answers = operations.map((doing) => operate(batch, doing));
    guard(batch, command);
    return answers;
  });
}

async function ask(object: StatefulObject, command: Command): Promise<Json> {
  switch (command.do) {
    case "list":
      return (await object.list()).map(({ name, type }) => ({ name, type }));
    case "delete":
      return object.deleteCrdt(command.name);
    case "deleteObject":
      return object.delete();
    case "expireObject":
      return object.expireAfter(command.value as number);
    case "sync":
      return nodes(await object.sync(command.timeoutMs));
    case "scanNames":
      return all(object.scanNames(command.value as string), ({ name, type }) => ({ name, type }));
    case "watch":
      void tell(object, command);
      return null;
    case "unwatch":
      watches.get(command.watch!)?.close();
      return null;
    default:
      throw new Error(`objects have no '${command.do}'`);
  }
}

function nodes({ acknowledged, missing, unreachable }: Holders): { [name: string]: Json } {
  const names = (labels: NodeInfo[]): Json => labels.map(({ name, nodeId }) => ({ name, nodeId }));
  return { acknowledged: names(acknowledged), missing: names(missing), unreachable: names(unreachable) };
}

/** What an operation is about: the CRDT, or a value in a map of it. */
function innermost(crdts: ObjectCrdts, doing: Doing): { crdts: Crdts<Value>; type: TypeName; key: Value } {
  let inner = { crdts: crdts as Crdts<Value>, type: doing.type, key: doing.name as Value };
  for (const { type, key } of doing.at ?? []) {
    inner = { crdts: inner.crdts.getORMap<Value>(inner.key), type, key: fromJson(key) };
  }
  return inner;
}

/** Not async: in a batch, what it asks for has to be asked at once. */
function operate(object: ObjectCrdts, doing: Doing): Promise<Json> {
  const { crdts, type, key } = innermost(object, doing);
  const value = fromJson(doing.value ?? null);
  const amount = (): bigint => BigInt(value as number | bigint);
  const handle = (): Conditional<unknown> => (doing.at ? crdts[`get${type}` as keyof Crdts<Value>](key) : object[`get${type}`](doing.name));
  const tested = onCondition(object, handle, doing.do, value);
  if (tested) {
    return tested;
  }
  switch (type) {
    case "GCounter":
    case "PNCounter":
    case "BoundedCounter": {
      const counter =
        type === "BoundedCounter" ? object.getBoundedCounter(doing.name)
        : type === "PNCounter" ? crdts.getPNCounter(key)
        : crdts.getGCounter(key);
      switch (doing.do) {
        case "read":
          return counter.getValue({ bigint: true }).then(toJson);
        case "add":
          return counter.add(amount()).then(toJson);
        case "subtract":
          return counter instanceof PNCounter ? counter.subtract(amount()).then(toJson) : unknown(type, doing);
        default:
          return counter instanceof BoundedCounter ? onRights(counter, doing, amount) : end(counter, type, doing);
      }
    }
    case "GSet":
    case "ORSet":
    case "RWSet": {
      const set =
        type === "GSet" ? crdts.getGSet<Value>(key)
        : type === "ORSet" ? crdts.getORSet<Value>(key)
        : crdts.getRWSet<Value>(key);
      switch (doing.do) {
        case "read":
          return set.getValue().then(toJson);
        case "add":
          return set.add(value).then(done);
        case "addIfAbsent":
          return set.addIfAbsent(value);
        case "pop":
          return set instanceof ORSet ? (set as ORSet<Value>).pop().then(toJson) : unknown(type, doing);
        case "remove":
          return set instanceof ORSet ? set.remove(value).then(done) : unknown(type, doing);
        case "contains":
          return set.has(value);
        case "size":
          return set.size();
        case "scan":
          return all(set.scan(value as ScanRange<Value>), toJson);
        default:
          return end(set, type, doing);
      }
    }
    case "MVRegister":
    case "LWWRegister":
    case "MaxRegister":
    case "MinRegister": {
      const register = crdts[`get${type}`]<Value>(key);
      switch (doing.do) {
        case "assign":
          return register.assign(value).then(done);
        case "assignIfAbsent":
          return register.assignIfAbsent(value);
        case "read":
          return register.getValue().then(toJson);
        default:
          return end(register, type, doing);
      }
    }
    case "EWFlag":
    case "DWFlag": {
      const flag = crdts[`get${type}`](key);
      switch (doing.do) {
        case "assign":
          return flag.assign(value as boolean).then(done);
        case "read":
          return flag.getValue();
        default:
          return end(flag, type, doing);
      }
    }
    case "ORMap": {
      const map = crdts.getORMap<Value>(key);
      switch (doing.do) {
        case "read":
        case "keys":
          return map.keys().then(toJson);
        case "remove":
          return map.remove(value).then(done);
        case "contains":
          return map.has(value);
        case "size":
          return map.size();
        case "scan":
          return all(map.scanKeys(value as ScanRange<Value>), toJson);
        default:
          return end(map, type, doing);
      }
    }
    case "SortedSet": {
      const set = object.getSortedSet<Value>(doing.name);
      return onSortedSet(set, doing.do, value) ?? end(set, type, doing);
    }
    case "List": {
      const list = object.getList<Value>(doing.name);
      return onList(list, doing.do, value) ?? end(list, type, doing);
    }
    case "Log": {
      const log = object.getLog<Value>(doing.name, doing.maxLength);
      return onLog(log, doing.do, value) ?? end(log, type, doing);
    }
    case "Document": {
      const document = object.getDocument(doing.name);
      return onDocument(document, doing.do, value) ?? end(document, type, doing);
    }
    case "HyperLogLog": {
      const counter = object.getHyperLogLog<Value>(doing.name);
      return onHyperLogLog(counter, doing.do, value) ?? end(counter, type, doing);
    }
  }
}

function onRights(counter: BoundedCounter, doing: Doing, amount: () => bigint): Promise<Json> {
  switch (doing.do) {
    case "transfer":
      return counter.transfer(doing.to!, amount()).then(done);
    case "rights":
      return counter.getRights({ bigint: true }).then(toJson);
    case "spread":
    case "spreadContinuously":
      return counter[doing.do]({ bigint: true }).then(toJson);
    case "stopSpreading":
      return counter.stopSpreading().then(done);
    default:
      return unknown("BoundedCounter", doing);
  }
}

/** What can be done about the end of a CRDT. */
function end(crdt: Renewable<unknown>, type: TypeName, doing: Doing): Promise<Json> {
  switch (doing.do) {
    case "expireAfter":
      return crdt.expireAfter(doing.value as number);
    case "expireAt":
      return crdt.expireAt(new Date(doing.value as number));
    case "persist":
      return crdt.persist();
    case "expiresAt":
      return crdt.expiresAt().then((moment) => moment?.getTime() ?? null);
    case "ttl":
      return crdt.ttl().then(toJson);
    case "getAndRenew":
      return crdt.getAndRenew(doing.value as number).then((value) => wholeValue(type, value));
    default:
      return unknown(type, doing);
  }
}

function done(): null {
  return null;
}

function unknown(type: TypeName, doing: Doing): never {
  throw new Error(`${type} has no '${doing.do}'`);
}

/** Tells what is watched, unasked, until that is ended. */
async function tell(object: StatefulObject, command: Command): Promise<void> {
  const { watch: number, name, type } = command;
  const isOne = Object.hasOwn(command, "type");
  const watch = isOne ? watchOne(object, command) : object.watch(command.prefix);
  watches.set(number!, watch);
  void watch.completed().then(() => say({ watch: number!, complete: true }));
  for await (const change of watch) {
    say({ watch: number!, ...(isOne ? { name, type, value: wholeValue(command.at?.at(-1)?.type ?? type, change) } : told(change as CrdtChange)) });
  }
}

function told({ name, type, isDeleted, value }: CrdtChange): { [name: string]: Json } {
  return isDeleted ? { name, type, deleted: true } : { name, type, value: wholeValue(type, value) };
}

function watchOne(object: ObjectCrdts, command: Command): Watch<unknown> {
  const { crdts, type, key } = innermost(object, command);
  switch (type) {
    case "BoundedCounter":
      return object.getBoundedCounter(command.name).watch({ bigint: true });
    case "SortedSet":
    case "List":
    case "Log":
    case "HyperLogLog":
    case "Document":
      return object[`get${type}`](command.name).watch();
    case "GCounter":
    case "PNCounter":
      return crdts[`get${type}`](key).watch({ bigint: true });
    default:
      return crdts[`get${type}`](key).watch();
  }
}

void main();
