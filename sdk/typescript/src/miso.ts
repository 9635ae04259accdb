import { createHash } from "node:crypto";
import type { Value } from "./element";
import { scanObjects } from "./listing";
import { requireName } from "./names";
import { StatefulObject } from "./object";
import { Documents } from "./query";
import { type ElementSpec, typed } from "./schema";
import { Session } from "./session/session";
import { type MisoOptions, settingsFrom } from "./settings";
import { Direct } from "./way";

/**
 * A function's connection to the node on its machine. Open one per process and share it: concurrent calls are pipelined, and a
 * single call is sent without delay. `await using miso = await Miso.connect()` closes it at the end of the block.
 */
export class Miso implements AsyncDisposable {
  private defaultObjectId: string | undefined;

  private constructor(
    private readonly direct: Direct,
    private readonly callTimeoutMs: number,
    /** The function that owns the objects. */
    readonly functionName: string,
  ) {}

  /** Connects to the node, retrying with backoff. Fails with `Unavailable` if no node responds within `connectTimeoutMs`. */
  static async connect(options: MisoOptions = {}): Promise<Miso> {
    const miso = Miso.open(options);
    try {
      await miso.direct.session.connected();
    } catch (error) {
      await miso.close();
      throw error;
    }
    return miso;
  }

  /** Returns immediately, and connects in the background. The option `whileAway` determines how long calls wait. */
  static open(options: MisoOptions = {}): Miso {
    const settings = settingsFrom(options);
    return new Miso(new Direct(new Session(settings, settings.tokenFile, settings), settings.callTimeoutMs), settings.callTimeoutMs, settings.function);
  }

  /** Returns the object with the given id, or the function's default object. */
  statefulObject(id?: string): StatefulObject {
    const objectId = id === undefined ? (this.defaultObjectId ??= defaultObjectIdOf(this.functionName)) : requireName("object_id", id);
    return new StatefulObject(this.direct, this.callTimeoutMs, this.functionName, objectId);
  }

  /**
   * Iterates over the ids of the function's objects that have content on this node. They are fetched page by page.
   *
   * @param prefix selects the ids that start with it
   */
  scanObjects(prefix: string = ""): AsyncIterableIterator<string> {
    return scanObjects(this.direct, this.callTimeoutMs, prefix);
  }

  /** Returns the documents of one name in all objects of the function, for queries and indexes. Sends no request. */
  documents<T = Value>(name: string, type?: ElementSpec<T>): Documents<T> {
    return new Documents(this.direct, this.callTimeoutMs, name, typed(type));
  }

  /**
   * Closes the session and unregisters this instance. Operations in flight get up to one second to complete. Calling this is
   * optional: an idle connection does not keep the process running.
   */
  close(): Promise<void> {
    return this.direct.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/** The lower-case hex SHA-256 of the function's name. */
function defaultObjectIdOf(name: string): string {
  return createHash("sha256").update(name).digest("hex");
}
