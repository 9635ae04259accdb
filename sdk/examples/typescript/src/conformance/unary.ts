// The same scenarios over the published services (miso.middleware): a unary call for each operation, as functions of the prototype make them.
import { ChannelCredentials, ChannelOptions, Metadata, ServiceError, status } from "@grpc/grpc-js";
import { CRDTSetType, SetGenericType, SetOrRegisterValueResponse } from "../generated/miso/common/common.js";
import {
  EWFlagServiceClient,
  GCounterServiceClient,
  MVRegisterServiceClient,
  PNCounterServiceClient,
  SetServiceClient,
  StatefulObjectServiceClient,
} from "../generated/miso/middleware/middleware.js";
import { ListRequest, NodeServiceClient } from "../generated/miso/node/v1/node.js";
import { OverlayFunctionDiscoveryServiceClient } from "../generated/miso/overlay/discovery.js";
import { DIRECTLY } from "../address.js";
import { Kind, MisoError } from "../errors.js";
import { fromEnvironment } from "../session.js";
import { Command, nodes, typeNamed } from "./command.js";
import { serve } from "./serve.js";
import { Json, toWhole, wholeToJson } from "./values.js";

const { address, function: serverlessFunctionName, replica: replicaId, nodeName } = fromEnvironment();
const functionBase = { serverlessFunctionName };

const gCounters = connect(GCounterServiceClient);
const pnCounters = connect(PNCounterServiceClient);
const sets = connect(SetServiceClient);
const registers = connect(MVRegisterServiceClient);
const flags = connect(EWFlagServiceClient);
const objects = connect(StatefulObjectServiceClient);
const node = connect(NodeServiceClient);
const instances = connect(OverlayFunctionDiscoveryServiceClient);

function connect<C>(
  Client: new (address: string, credentials: ChannelCredentials, options: ChannelOptions) => C,
): C {
  return new Client(address, ChannelCredentials.createInsecure(), DIRECTLY);
}

/** A method of a stub, with all that may be left out. */
type Method<Q, A> = (
  request: Q,
  metadata: Metadata,
  options: object,
  callback: (error: ServiceError | null, answer: A) => void,
) => unknown;

function call<Q, A>(client: object, method: Method<Q, A>, request: Q): Promise<A> {
  return new Promise((resolve, reject) => {
    const metadata = new Metadata({ waitForReady: true });
    method.call(client, request, metadata, {}, (error, answer) => (error ? reject(failure(error)) : resolve(answer)));
  });
}

const KINDS: Partial<Record<status, Kind>> = {
  [status.INVALID_ARGUMENT]: "InvalidRequest",
  [status.FAILED_PRECONDITION]: "WrongType",
  [status.RESOURCE_EXHAUSTED]: "LimitExceeded",
  [status.OUT_OF_RANGE]: "OutOfRange",
};

/** Without a session nobody can tell whether a call was applied that ended in another way. */
function failure({ code, details }: ServiceError): MisoError {
  const field = /^(?:\w+\.)*(\w+): /.exec(details)?.[1] ?? ""; // the text begins with its path
  return new MisoError(KINDS[code] ?? "Unconfirmed", details, field);
}

async function registerInstance(): Promise<void> {
  const request = { functionBase, podName: replicaId, nodeName, nodeIp: "127.0.0.1" };
  await call(instances, instances.registerServerlessFunction, request);
}

interface Base {
  readonly statefulObjectBase: { statefulObjectId: string; crdtName: string };
  readonly functionBase: { serverlessFunctionName: string };
}

function perform(command: Command): Promise<Json> {
  const base = {
    statefulObjectBase: { statefulObjectId: command.object ?? "", crdtName: command.name ?? "" },
    functionBase,
  };
  switch (command.type) {
    case "GCounter":
      return counter(command, base, gCounters, gCounters.add);
    case "PNCounter":
      return counter(command, base, pnCounters, command.do === "add" ? pnCounters.add : pnCounters.subtract);
    case "GSet":
      return set(command, base, CRDTSetType.GSET);
    case "ORSet":
      return set(command, base, CRDTSetType.ORSET);
    case "MVRegister":
      return register(command, base);
    case "EWFlag":
      return flag(command, base);
    case undefined:
      return object(command, base);
    default:
      throw new Error(`the legacy services have no ${command.type}`);
  }
}

async function counter(
  command: Command,
  base: Base,
  client: GCounterServiceClient | PNCounterServiceClient,
  change: GCounterServiceClient["add"],
): Promise<Json> {
  const { value } =
    command.do === "read"
      ? await call(client, client.getValue, base)
      : await call(client, change, { ...base, replicaId, value: toWhole(command.value) });
  return wholeToJson(value!);
}

async function set(command: Command, base: Base, crdtType: CRDTSetType): Promise<Json> {
  if (command.do === "add" || command.do === "remove") {
    const method = command.do === "add" ? sets.add : sets.removeOrSet;
    const setValueType = SetGenericType.STRING;
    await call(sets, method, { ...base, replicaId, value: command.value as string, setValueType, crdtType });
    return null;
  }
  const elements = texts(await call(sets, sets.getValue, { ...base, replicaId, type: SetGenericType.STRING, crdtType }));
  switch (command.do) {
    case "contains":
      return elements.includes(command.value as string);
    case "size":
      return elements.length;
    case "read":
      return elements;
    default:
      throw new Error(`sets have no '${command.do}'`);
  }
}

async function register(command: Command, base: Base): Promise<Json> {
  const crdtType = CRDTSetType.MVREGISTER;
  if (command.do === "assign") {
    const value = command.value as string;
    await call(registers, registers.assign, { ...base, replicaId, value, setValueType: SetGenericType.STRING, crdtType });
    return null;
  }
  return texts(await call(registers, registers.getValue, { ...base, replicaId, type: SetGenericType.STRING, crdtType }));
}

function texts({ val }: SetOrRegisterValueResponse): string[] {
  if (val && val.$case !== "valuesString") {
    throw new Error(`expected strings, but the node returned ${val.$case}`);
  }
  return val?.value.values ?? [];
}

async function flag(command: Command, base: Base): Promise<Json> {
  if (command.do === "assign") {
    await call(flags, flags.assign, { ...base, replicaId, value: command.value === true });
    return null;
  }
  return (await call(flags, flags.getValue, base)).value!;
}

async function object(command: Command, base: Base): Promise<Json> {
  const whole = { object: { function: serverlessFunctionName, objectId: command.object ?? "" } };
  switch (command.do) {
    case "delete":
      return (await call(objects, objects.remove, base)).response!;
    case "deleteObject":
      return (await call(node, node.deleteObject, whole)).deleted;
    case "list": {
      const { crdts } = await call(node, node.list, { ...ListRequest.decode(new Uint8Array()), ...whole });
      return crdts.map(({ name, type }) => ({ name, type: typeNamed(type) }));
    }
    case "sync": {
      await registerInstance(); // its node may be a new one
      const { acknowledged, missing, unreachable } = await call(node, node.sync, {
        ...whole,
        timeoutMs: command.timeoutMs ?? 0,
      });
      return { acknowledged: nodes(acknowledged), missing: nodes(missing), unreachable: nodes(unreachable) };
    }
    default:
      throw new Error(`objects have no '${command.do}'`);
  }
}

const supports = ["GCounter", "PNCounter", "GSet", "ORSet", "MVRegister", "EWFlag", "errors", "daemon"];
await registerInstance();
await serve("TypeScript, published services", supports, perform);
