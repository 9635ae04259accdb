import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Miso, type MisoOptions } from "./index";

const READY = /is ready: gRPC (\S+):(\d+)/;

/** Machines that run tests may be busy. */
const PATIENCE_MS = 30_000;

/** After a restart without storage, a daemon waits for as long as its peers may need to dial it again. */
const QUICK_REDIALS = "-Dmiso.peers.redial-max=200ms";

export interface TestNodeOptions {
  /** The launcher, which is run with the argument `node`. Default: `MISO_COMMAND`, or `miso` from the `PATH`. */
  command?: string;
  /**
   * Additional environment variables for the daemon, such as `MISO_SEEDS` to join another node. By default the daemon runs alone
   * on a free port, without storage.
   */
  environment?: Record<string, string>;
}

/** Registers cleanup: the context of a `node:test` test, or any object with an `after` function. */
export interface TestHooks {
  after(clean: () => Promise<void>): void;
}

/**
 * Starts a daemon for tests on a free port of 127.0.0.1. This takes a few seconds, so share one daemon between tests, and give
 * each test its own function name or object.
 *
 * ```ts
 * test("counts visits", async (t) => {
 *   const node = await startNode(t);
 *   const miso = await node.connect("shop");
 *   await miso.statefulObject().getPNCounter("visits").add(1);
 * });
 * ```
 *
 * @param hooks stops the daemon after the test. If you omit it, call `stop()` yourself.
 */
export async function startNode(hooks?: TestHooks, options: TestNodeOptions = {}): Promise<TestNode> {
  const node = await TestNode.start(options);
  hooks?.after(() => node.stop());
  return node;
}

/** A daemon in a child process, with a temporary data directory. */
export class TestNode implements AsyncDisposable {
  readonly host = "127.0.0.1";
  /** The gRPC port. It stays the same after a restart. */
  port = 0;
  private process: ChildProcess | undefined;
  private log = "";
  private readonly connections: Miso[] = [];
  /** A process that ends without a word takes the daemon along, and what that kept. */
  private readonly clean = (): void => {
    this.process?.kill("SIGKILL");
    rmSync(this.directory, { recursive: true, force: true });
  };

  private constructor(
    private readonly options: TestNodeOptions,
    private readonly directory: string,
  ) {}

  /** @internal */
  static async start(options: TestNodeOptions): Promise<TestNode> {
    const node = new TestNode(options, await mkdtemp(join(tmpdir(), "miso-test-")));
    process.once("exit", node.clean);
    try {
      await node.run();
    } catch (error) {
      await node.stop();
      throw error;
    }
    return node;
  }

  /** The environment variables that point a function to this daemon. */
  get environment(): { MISO_HOST_IP: string; MISO_HOST_PORT: string } {
    return { MISO_HOST_IP: this.host, MISO_HOST_PORT: String(this.port) };
  }

  /** Connects as an instance of a function. {@link stop} closes the connection. */
  async connect(functionName: string, options: MisoOptions = {}): Promise<Miso> {
    const address = { host: this.host, port: this.port, function: functionName };
    const miso = await Miso.connect({ ...address, connectTimeoutMs: PATIENCE_MS, callTimeoutMs: PATIENCE_MS, ...options });
    this.connections.push(miso);
    return miso;
  }

  /** Kills the daemon with SIGKILL, and starts it again with the same port and data directory. */
  async restart(): Promise<void> {
    await this.end();
    await this.run();
  }

  /** Stops the daemon and deletes its data. */
  async stop(): Promise<void> {
    await Promise.all(this.connections.splice(0).map((miso) => miso.close()));
    await this.end();
    process.off("exit", this.clean);
    await rm(this.directory, { recursive: true, force: true });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  private async run(): Promise<void> {
    const { MISO_COMMAND, ...environment } = process.env;
    const command = this.options.command ?? MISO_COMMAND ?? "miso";
    const variables = {
      MISO_GRPC_PORT: String(this.port),
      MISO_DIRECT_PORT: "0",
      MISO_SOCKET: "",
      MISO_MANAGEMENT_PORT: "0",
      MISO_STORAGE_MODE: "none",
      MISO_WARM_UP: "off",
      MISO_DATA_DIR: this.directory,
      MISO_OVERLAY_DISCOVERY_NODE_TYPE: "config",
    };
    const env: NodeJS.ProcessEnv = { ...environment, ...variables, ...this.options.environment };
    // The JVM reads these options first, so the user's own take precedence.
    env.JAVA_TOOL_OPTIONS = `${QUICK_REDIALS} ${env.JAVA_TOOL_OPTIONS ?? ""}`;
    this.log = "";
    const started = spawn(command, ["node"], {
      env,
      stdio: ["ignore", "pipe", "pipe"],
    });
    this.process = started;
    await new Promise<void>((resolve, reject) => {
      const hear = (chunk: Buffer): void => {
        this.log += chunk.toString();
        const address = READY.exec(this.log);
        if (address) {
          this.port = Number(address[2]);
          resolve();
        }
      };
      started.stdout.on("data", hear);
      started.stderr.on("data", hear);
      started.once("error", ({ message }) => {
        const help = "Install MISO, or set MISO_COMMAND to the path of its launcher";
        reject(new Error(`cannot start the daemon: ${message}. ${help}`));
      });
      started.once("exit", () => reject(new Error(`the daemon exited before it was ready:\n${this.log}`)));
    });
    // Tests may end without removing it: it must not keep them.
    started.unref();
    [started.stdout, started.stderr].forEach((stream) => (stream as unknown as { unref(): void }).unref());
  }

  private async end(): Promise<void> {
    const ending = this.process;
    this.process = undefined;
    if (ending?.pid !== undefined && ending.exitCode === null && ending.signalCode === null) {
      ending.ref();
      const exited = once(ending, "exit");
      ending.kill("SIGKILL");
      await exited;
    }
  }
}
