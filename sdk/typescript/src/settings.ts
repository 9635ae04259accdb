import { hostname } from "node:os";
import { isIPv6 } from "node:net";
import { InvalidRequest } from "./errors";
import { RestoreMode } from "./generated/miso/session/v1/session";
import { describe, requireName, requirePositive, requireText } from "./names";
import { TOKEN_FILE, readToken } from "./token";
import type { CoreOptions } from "./session/core";
import type { Patience } from "./session/link";
import type { Endpoint } from "./session/stream";

/** Options of a connection to a daemon. An omitted option is read from the environment. A blank variable counts as unset. */
export interface MisoOptions {
  /** Host name or IP address of the daemon. Default: `MISO_HOST_IP`, or `127.0.0.1`. */
  host?: string;
  /** Port of the daemon. Default: `MISO_HOST_PORT`, or 5001. */
  port?: number;
  /** Name of the function that owns the objects. Required, unless `MISO_FUNCTION_NAME` is set. */
  function?: string;
  /** Label of the node in this instance's registration. Default: `MISO_NODE_NAME`. */
  nodeName?: string;
  /** Label of this instance in its registration. It has no other effect. Default: `MISO_REPLICA_ID`, or the host name. */
  replicaId?: string;
  /** Path of the function's token, if the node requires one. Read at each connection attempt. Default: `MISO_TOKEN_FILE`. */
  tokenFile?: string;
  /**
   * Which peers the node asks before this client's first operation on a name: those that are `"near"`, the same only for `"reads"`,
   * `"never"` any, or `"always"` all. Default: `MISO_RESTORE_MODE`, or the node's setting.
   */
  restoreMode?: "near" | "reads" | "never" | "always";
  /** How long `connect()` retries, and how long a call waits for a connection. Default: 5,000. */
  connectTimeoutMs?: number;
  /** How long a call may take. `sync` adds its own timeout to this. Default: 10,000. */
  callTimeoutMs?: number;
  /**
   * What happens to operations while the client is disconnected.
   *
   * - Omitted: they wait for the connection attempt in progress. Once an attempt has failed, they fail immediately with
   *   `Unavailable` until the daemon is back.
   * - `"fail"`: they fail immediately.
   * - `{ waitMs, operations }`: up to `operations` (default: 10,000) are queued for `waitMs`, even if attempts fail, and are
   *   sent in order after reconnecting.
   */
  whileAway?: "fail" | { waitMs: number; operations?: number };
  /** Whether to resume the session after a lost connection. If false, writes in flight are `Unconfirmed`. Default: true. */
  resume?: boolean;
  /** Maximum number of operations that were sent and have no response yet. The node may allow fewer. Default: 4,096. */
  maxInFlight?: number;
  /** Maximum number of operations waiting to be sent. Further ones fail immediately with `Unavailable`. Default: 100,000. */
  maxQueued?: number;
  /** Alias of {@link maxInFlight}. */
  unanswered?: number;
  /** Alias of {@link maxQueued}. */
  waiting?: number;
  /** Variables to read instead of `process.env`. */
  environment?: Record<string, string | undefined>;
}

export interface Settings extends CoreOptions, Endpoint {
  /** Empty if there is none. */
  readonly tokenFile: string;
}

const BUFFERED_OPERATIONS = 10_000;

export function settingsFrom(options: MisoOptions): Settings {
  const variables = options.environment ?? process.env;
  const variable = (name: string): string => (variables[name] ?? "").trim();
  /** What was chosen, and where, for messages. */
  const chosen = (option: keyof MisoOptions, name: string, otherwise = ""): [string, string] => {
    const value: unknown = options[option];
    if (value === undefined || value === null) {
      return [name, variable(name) || otherwise];
    }
    if (typeof value !== "string" && typeof value !== "number") {
      throw new InvalidRequest(option, `${option}: must be ${option === "port" ? "a number" : "a string"}, not ${describe(value)}`);
    }
    return [option, String(value)];
  };
  const connectTimeoutMs = requirePositive("connectTimeoutMs", options.connectTimeoutMs ?? 5_000);
  const waiting = limit(options, "maxQueued", "waiting") ?? 100_000;
  return {
    ...endpoint(chosen("host", "MISO_HOST_IP", "127.0.0.1"), chosen("port", "MISO_HOST_PORT", "5001")),
    function: requireName(...chosen("function", "MISO_FUNCTION_NAME")),
    nodeName: requireText(...chosen("nodeName", "MISO_NODE_NAME")),
    replica: requireText(...chosen("replicaId", "MISO_REPLICA_ID", variable("HOSTNAME") || hostname())),
    tokenFile: tokenFile(requireText(...chosen("tokenFile", TOKEN_FILE))),
    restoreMode: restoreMode(...chosen("restoreMode", "MISO_RESTORE_MODE")),
    connectTimeoutMs,
    callTimeoutMs: requirePositive("callTimeoutMs", options.callTimeoutMs ?? 10_000),
    patience: patience(options.whileAway, waiting, connectTimeoutMs),
    resume: options.resume ?? true,
    unanswered: limit(options, "maxInFlight", "unanswered") ?? 4_096,
    waiting,
  };
}

const RESTORE_MODES = new Map([
  ["", RestoreMode.RESTORE_MODE_UNSPECIFIED],
  ["near", RestoreMode.RESTORE_MODE_NEAR],
  ["reads", RestoreMode.RESTORE_MODE_READS],
  ["never", RestoreMode.RESTORE_MODE_NEVER],
  ["always", RestoreMode.RESTORE_MODE_ALWAYS],
]);

function restoreMode(source: string, text: string): RestoreMode {
  const mode = RESTORE_MODES.get(text);
  if (mode === undefined) {
    throw new InvalidRequest(source, `${source}: must be near, reads, never or always, not '${text}'`);
  }
  return mode;
}

/** Reads a limit that has two names. An error uses the name that the caller used. */
function limit(options: MisoOptions, name: "maxQueued" | "maxInFlight", alias: "waiting" | "unanswered"): number | undefined {
  const [value, aliased] = [name, alias].map((each) => {
    const given = options[each] as number | null | undefined; // JavaScript callers also pass null
    return given === undefined || given === null ? undefined : requirePositive(each, given);
  });
  if (value !== undefined && aliased !== undefined && value !== aliased) {
    throw new InvalidRequest(name, `${name}: is ${value}, but its alias ${alias} is ${aliased}. Set only ${name}`);
  }
  return value ?? aliased;
}

function tokenFile(file: string): string {
  if (file) {
    readToken(file);
  }
  return file;
}

function patience(whileAway: MisoOptions["whileAway"], waiting: number, connectTimeoutMs: number): Patience {
  if (whileAway === undefined) {
    return { operations: waiting, ms: connectTimeoutMs, untilRefused: true };
  }
  if (whileAway === "fail") {
    return { operations: 0, ms: 0, untilRefused: true };
  }
  return {
    operations: requirePositive("operations", whileAway.operations ?? BUFFERED_OPERATIONS),
    ms: requirePositive("waitMs", whileAway.waitMs),
    untilRefused: false,
  };
}

/** Ignores spaces around the host, and brackets around an IPv6 address. */
function endpoint([hostField, givenHost]: [string, string], [portField, port]: [string, string]): Endpoint {
  const host = givenHost.trim().replace(/^\[(.*)\]$/, "$1").trim();
  if (!isIPv6(host) && !/^[^\s:/?#@,%[\]]+$/.test(host)) {
    throw new InvalidRequest(hostField, `${hostField}: '${host}' is not a host name or an IP address. Do not include a port`);
  }
  if (!/^[0-9]{1,5}$/.test(port) || Number(port) < 1 || Number(port) > 65_535) {
    throw new InvalidRequest(portField, `${portField} must be from 1 to 65535, not '${port}'`);
  }
  return { host, port: Number(port), address: `${isIPv6(host) ? `[${host}]` : host}:${port}` };
}
