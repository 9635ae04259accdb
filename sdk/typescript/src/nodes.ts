import type { NodeLabel } from "./generated/miso/node/v1/node";

/** Identifies a node. */
export interface NodeInfo {
  /** The unique id of the node: 32 hex digits. Empty if this entry stands for a whole site. */
  readonly nodeId: string;
  readonly name: string;
  /** `host:port` */
  readonly address: string;
}

/** The replication status of the other nodes that run the function. */
export interface Holders {
  /** Nodes that have received all the writes. */
  readonly acknowledged: NodeInfo[];
  /** Nodes that are connected, but did not respond in time or have no capacity for the writes. */
  readonly missing: NodeInfo[];
  /** Nodes that could not be reached and were not waited for. They receive the writes when they reconnect. */
  readonly unreachable: NodeInfo[];
}

export function holdersOf(told: { acknowledged: NodeLabel[]; missing: NodeLabel[]; unreachable: NodeLabel[] }): Holders {
  const { acknowledged, missing, unreachable } = told;
  return { acknowledged, missing, unreachable };
}
