// The commands of sorted sets, lists, logs and HyperLogLogs.
import type { HyperLogLog, List, Log, LogEntry, LogRange, Page, ScanOrder, ScoreRange, ScoredMember, SortedSet, Value } from "@miso/sdk";
import { type Json, toJson } from "./values";

// Each function returns `undefined` for a command that all types share.

export function onSortedSet(set: SortedSet<Value>, verb: string, value: Value): Promise<Json> | undefined {
  switch (verb) {
    case "put":
    case "add": {
      const [member, number] = value as [Value, number];
      return set[verb](member, number).then(toJson);
    }
    case "remove":
    case "score":
    case "rank":
    case "reverseRank":
      return set[verb](value).then(toJson);
    case "top":
    case "bottom":
      return set[verb](value as number).then((members) => members.map(pair));
    case "scan":
      return all(set.scan(value as ScoreRange), pair);
    case "popMin":
    case "popMax":
      return set[verb]().then((member) => (member ? pair(member) : null));
    case "size":
      return set.size();
    default:
      return undefined;
  }
}

export function onList(list: List<Value>, verb: string, value: Value): Promise<Json> | undefined {
  switch (verb) {
    case "pushBack":
    case "pushFront":
      return list[verb](value);
    case "popFront":
    case "popBack":
    case "size":
      return list[verb]().then(toJson);
    case "first":
    case "last":
      return list[verb](value as number).then(toJson);
    case "scan":
      return all(list.scan(value as ScanOrder), toJson);
    default:
      return undefined;
  }
}

export function onLog(log: Log<Value>, verb: string, value: Value): Promise<Json> | undefined {
  switch (verb) {
    case "append":
      return log.append(value);
    case "latest":
      return log.latest(value as number).then((entries) => entries.map(withoutId));
    case "scan":
      return all(log.scan(value as LogRange), withoutId);
    case "size":
      return log.size();
    default:
      return undefined;
  }
}

export function onHyperLogLog(counter: HyperLogLog<Value>, verb: string, value: Value): Promise<Json> | undefined {
  if (verb === "add") {
    return counter.add(value).then(() => null);
  }
  return verb === "read" ? counter.count() : undefined;
}

/** Returns the whole value of a CRDT in the form that the kit expects. */
export function wholeValue(type: string, value: unknown): Json {
  switch (type) {
    case "SortedSet":
      return (value as Page<ScoredMember<Value>>).items.map(pair);
    case "List":
      return toJson((value as Page<Value>).items);
    case "Log":
      return (value as Page<LogEntry<Value>>).items.map(withoutId);
    case "ORMap":
      return (value as { key: Value }[]).map(({ key }) => toJson(key));
    default:
      return toJson(value as Value);
  }
}

export async function all<T>(scan: AsyncIterable<T>, convert: (item: T) => Json): Promise<Json> {
  const items: Json[] = [];
  for await (const item of scan) {
    items.push(convert(item));
  }
  return items;
}

function pair({ member, score }: ScoredMember<Value>): Json {
  return toJson([member, score]);
}

function withoutId({ value }: LogEntry<Value>): Json {
  return toJson(value);
}
