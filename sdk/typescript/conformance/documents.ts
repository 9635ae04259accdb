import type { Document, Value } from "@miso/sdk";
import { type Json, toJson } from "./values";

/** Returns `undefined` if the verb is not specific to documents. */
export function onDocument(document: Document<Value>, verb: string, value: Value): Promise<Json> | undefined {
  const [first = null, second = null, third = null] = Array.isArray(value) ? value : [];
  const path = first as string;
  const putting = (members: Value) => (old: Value): Value => ({ ...(old as object), ...(members as object) });
  const done = (): null => null;
  switch (verb) {
    case "read":
      return document.getValue().then(toJson);
    case "get":
      return document.getAt(value as string).then(toJson);
    case "assign":
      return document.set(value).then(done);
    case "setDefault":
      return document.setDefault(value).then(done);
    case "remove":
      return document.remove(value as string).then(done);
    case "set":
      return document.setAt(path, second).then(done);
    case "setDefaultAt":
      return document.setDefaultAt(path, second).then(done);
    case "append":
      return document.append(path, second).then(done);
    case "insert":
      return document.insert(path, second as number, third).then(done);
    case "increment":
      return document.increment(path, second as number).then(toJson);
    case "update":
      return document.update(putting(value)).then(toJson);
    case "updateOrCreate":
      return document.update(first, putting(second)).then(toJson);
    default:
      return undefined;
  }
}
