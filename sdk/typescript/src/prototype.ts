import { hostname } from "node:os";
import type { EWFlag, GSet, MVRegister, ORSet } from "./collections";
import type { GCounter, PNCounter } from "./counters";
import { Miso } from "./miso";
import type { StatefulObject } from "./object";

// The legacy API. Functions written for the published prototype run on it unchanged.

export const CRDTSetType = { MVREGISTER: 0, ORSET: 1, GSET: 2, GCOUNTER: 3, PNCOUNTER: 4, EWFLAG: 5, ORMAP: 6 } as const;
export const SetGenericType = { STRING: 0, NUMBER: 1, OBJECT: 2 } as const;

export interface StatefulObjectConfiguration {
  replicaId: string;
  middlewareNodeIpAddress: string;
  middlewareNodePort: number;
  middlewareNodeName: string;
  functionName: string;
}

/** Returns the configuration from the environment variables. */
export function getConfig(): StatefulObjectConfiguration {
  const { env } = process;
  const isInDocker = env.NODE_ENV === "development-local";
  return {
    replicaId: env.MISO_REPLICA_ID || hostname(),
    middlewareNodeIpAddress: isInDocker ? "host.docker.internal" : env.MISO_HOST_IP || "127.0.0.1",
    middlewareNodePort: Number(env.MISO_HOST_PORT || 5001),
    middlewareNodeName: env.MISO_NODE_NAME ?? "",
    functionName: env.MISO_FUNCTION_NAME ?? "",
  };
}

export { getConfig as createOpenfaasConfig };

/** A CRDT handle of the legacy API. `config` identifies the CRDT and the function instance. */
export interface ICrdtProxy {
  readonly type: string;
  readonly config: {
    crdtName: string;
    replicaId: string;
    statefulObjectId: string;
    crdtSetType: (typeof CRDTSetType)[keyof typeof CRDTSetType];
    serverlessFunctionName: string;
  };
}

type Config = ICrdtProxy["config"];
type Element = string | number | object;

export class GCounterProxy implements ICrdtProxy {
  readonly type: string = "GCounterProxy";

  constructor(
    readonly config: Config,
    protected readonly counter: GCounter,
  ) {}

  add(value: number): Promise<number> {
    return this.counter.add(value);
  }

  getValue(): Promise<number> {
    return this.counter.getValue();
  }
}

export class PNCounterProxy extends GCounterProxy {
  override readonly type = "PNCounterProxy";

  constructor(
    config: Config,
    protected override readonly counter: PNCounter,
  ) {
    super(config, counter);
  }

  subtract(value: number): Promise<number> {
    return this.counter.subtract(value);
  }
}

export class EWFlagProxy implements ICrdtProxy {
  readonly type = "EWFlagProxy";

  constructor(
    readonly config: Config,
    private readonly flag: EWFlag,
  ) {}

  assign(value: boolean): Promise<boolean> {
    return afterwards(this.flag.assign(value), this.flag);
  }

  getValue(): Promise<boolean> {
    return this.flag.getValue();
  }
}

export class MVRegisterProxy<T extends Element> implements ICrdtProxy {
  readonly type = "MVRegisterProxy";

  constructor(
    readonly config: Config,
    private readonly register: MVRegister<T>,
  ) {}

  assign(value: T): Promise<T[]> {
    return afterwards(this.register.assign(value), this.register);
  }

  getValue(): Promise<T[]> {
    return this.register.getValue();
  }
}

export class GSetProxy<T extends Element> implements ICrdtProxy {
  readonly type: string = "GSetProxy";

  constructor(
    readonly config: Config,
    protected readonly set: GSet<T>,
  ) {}

  get size(): Promise<number> {
    return this.set.size();
  }

  add(value: T): Promise<T[]> {
    return afterwards(this.set.add(value), this.set);
  }

  has(value: T): Promise<boolean> {
    return this.set.has(value);
  }

  getValue(): Promise<T[]> {
    return this.set.getValue();
  }

  async *values(): AsyncIterableIterator<T> {
    yield* await this.getValue();
  }

  [Symbol.asyncIterator](): AsyncIterableIterator<T> {
    return this.values();
  }
}

export class ORSetProxy<T extends Element> extends GSetProxy<T> {
  override readonly type = "ORSetProxy";

  constructor(
    config: Config,
    protected override readonly set: ORSet<T>,
  ) {
    super(config, set);
  }

  remove(value: T): Promise<T[]> {
    return afterwards(this.set.remove(value), this.set);
  }
}

/** The value after a change. Both are asked for at once, and done in this order. */
async function afterwards<T>(change: Promise<void>, changed: { getValue(): Promise<T> }): Promise<T> {
  const [, value] = await Promise.all([change, changed.getValue()]);
  return value;
}

/** A replacer for `JSON.stringify` that serializes the contents of a `Map` or a `Set`. */
export function jsonMapReplacer(_key: string, value: unknown): unknown {
  if (value instanceof Map) {
    return { dataType: "Map", value: [...value] };
  }
  return value instanceof Set ? [...value] : value;
}

/** One connection for each configuration, however many objects are made of it. */
const connections = new Map<string, Miso>();

function connectionOf(config: StatefulObjectConfiguration): Miso {
  const key = JSON.stringify(config);
  const known = connections.get(key);
  if (known) {
    return known;
  }
  const miso = Miso.open({
    host: config.middlewareNodeIpAddress,
    port: config.middlewareNodePort,
    function: config.functionName,
    nodeName: config.middlewareNodeName,
    replicaId: config.replicaId,
  });
  connections.set(key, miso);
  return miso;
}

export interface IStatefulObjectProxy {
  id(): string;
  getCrdts(): Map<string, ICrdtProxy>;
  getPNCounter(name: string): PNCounterProxy;
  getMVRegister<T extends Element>(name: string): MVRegisterProxy<T>;
  getORSet<T extends Element>(name: string): ORSetProxy<T>;
  getGSet<T extends Element>(name: string): GSetProxy<T>;
  getEWFlag(name: string): EWFlagProxy;
  getChannel(): undefined;
}

/**
 * A Stateful Object in the legacy API. It connects automatically, and does not keep the process running. New code uses
 * {@link Miso}.
 */
export class StatefulObjectProxy implements IStatefulObjectProxy {
  readonly config: StatefulObjectConfiguration;
  private readonly object: StatefulObject;
  private readonly crdts = new Map<string, ICrdtProxy>();
  /** The instance is registered from connecting on; who asks for it is told so once. */
  private isRegistered = false;

  /** @param options `protoFilePath` is ignored */
  constructor(options: { id?: string; config?: StatefulObjectConfiguration; protoFilePath?: string } = {}) {
    const { id, config = getConfig() } = options;
    this.config = config;
    this.object = connectionOf(config).statefulObject(id);
  }

  id(): string {
    return this.object.id;
  }

  serverlessFunctionName(): string {
    return this.config.functionName;
  }

  getCrdts(): Map<string, ICrdtProxy> {
    return this.crdts;
  }

  /** Returns `undefined`. There is no channel to monitor, because the SDK reconnects and registers again automatically. */
  getChannel(): undefined {
    return undefined;
  }

  async deleteCrdt(name: string): Promise<{ response: boolean }> {
    const response = await this.object.deleteCrdt(name);
    this.crdts.delete(name);
    return { response };
  }

  async registerServerlessFunction(): Promise<{ acknowledged: boolean }> {
    const isNew = await this.object.register();
    const acknowledged = isNew || !this.isRegistered;
    this.isRegistered = true;
    return { acknowledged };
  }

  async unregisterServerlessFunction(): Promise<{ acknowledged: boolean }> {
    this.isRegistered = false;
    return { acknowledged: await this.object.unregister() };
  }

  getGCounter(name: string): GCounterProxy {
    return this.get("GCounterProxy", name, CRDTSetType.GCOUNTER, (config) => new GCounterProxy(config, this.object.getGCounter(name)));
  }

  getPNCounter(name: string): PNCounterProxy {
    return this.get("PNCounterProxy", name, CRDTSetType.PNCOUNTER, (config) => new PNCounterProxy(config, this.object.getPNCounter(name)));
  }

  getMVRegister<T extends Element>(name: string): MVRegisterProxy<T> {
    const make = (config: Config): MVRegisterProxy<T> => new MVRegisterProxy(config, this.object.getMVRegister<T>(name));
    return this.get("MVRegisterProxy", name, CRDTSetType.MVREGISTER, make);
  }

  getGSet<T extends Element>(name: string): GSetProxy<T> {
    return this.get("GSetProxy", name, CRDTSetType.GSET, (config) => new GSetProxy(config, this.object.getGSet<T>(name)));
  }

  getORSet<T extends Element>(name: string): ORSetProxy<T> {
    return this.get("ORSetProxy", name, CRDTSetType.ORSET, (config) => new ORSetProxy(config, this.object.getORSet<T>(name)));
  }

  getEWFlag(name: string): EWFlagProxy {
    return this.get("EWFlagProxy", name, CRDTSetType.EWFLAG, (config) => new EWFlagProxy(config, this.object.getEWFlag(name)));
  }

  private get<P extends ICrdtProxy>(type: string, name: string, crdtSetType: Config["crdtSetType"], make: (config: Config) => P): P {
    const known = this.crdts.get(name);
    if (known?.type === type) {
      return known as P;
    }
    const { replicaId, functionName } = this.config;
    const ids = { replicaId, statefulObjectId: this.object.id, serverlessFunctionName: functionName };
    const made = make({ crdtName: name, crdtSetType, ...ids });
    this.crdts.set(name, made);
    return made;
  }
}
