// Holds the client of this folder against the scenarios of the repository: does what it is told on standard input, a line for a command.
import { RequestKind, Session, fromEnvironment } from "../session.js";
import { Command, TYPES, answerOf, nameOf, nodes, operationOf } from "./command.js";
import { serve } from "./serve.js";
import { Json } from "./values.js";

const session = await Session.connect(fromEnvironment());
const supports = [...Object.keys(TYPES), "elements", "errors", "daemon", "session"];
await serve("TypeScript example", supports, (command) => (command.type ? operate(command) : ask(command)));
session.close();

async function operate(command: Command): Promise<Json> {
  const crdt = { objectId: command.object ?? "", name: command.name ?? "", type: TYPES[command.type!] };
  return answerOf(command, await session.perform(crdt, operationOf(command)));
}

async function ask(command: Command): Promise<Json> {
  const { kind } = await session.request(requestOf(command));
  switch (kind?.$case) {
    case "list":
      return kind.value.crdts.map(({ name, type }) => ({ name, type: nameOf(type) }));
    case "sync": {
      const { acknowledged, missing, unreachable } = kind.value;
      return { acknowledged: nodes(acknowledged), missing: nodes(missing), unreachable: nodes(unreachable) };
    }
    case "deleted":
    case "deletedCount":
      return kind.value;
    default:
      throw new Error(`the node answered '${command.do}' with ${kind?.$case}`);
  }
}

function requestOf(command: Command): RequestKind {
  const objectId = command.object ?? "";
  switch (command.do) {
    case "sync":
      return { $case: "sync", value: { objectId, timeoutMs: command.timeoutMs ?? 5_000 } };
    case "list":
      return { $case: "list", value: { objectId, page: undefined } };
    case "delete":
      return { $case: "deleteName", value: { objectId, name: command.name ?? "" } };
    case "deleteObject":
      return { $case: "deleteObject", value: { objectId } };
    default:
      throw new Error(`objects have no '${command.do}'`);
  }
}
