"use strict";

const { randomUUID } = require("node:crypto");
const { get } = require("node:http");
const { connect } = require("node:net");
const { setTimeout: pause } = require("node:timers/promises");

const STEP_MS = 100;
const UNREGISTERING_MS = 3_000;

/**
 * Shuts the function down in step with the watchdog.
 *
 * The watchdog forwards SIGTERM immediately, accepts requests for another `healthcheck_interval`, and exits after the last response, which stops the container.
 * The function therefore keeps serving until the watchdog closes its port. It also holds one request to itself open, which keeps the container alive until the
 * function has unregistered from the daemon.
 */
exports.Shutdown = class Shutdown {
  /** The path of the function's own request. */
  path = `/${randomUUID()}`;

  /**
   * @param {import("@miso/sdk").Miso} miso
   * @param {number} watchdog the watchdog's port
   */
  constructor(miso, watchdog) {
    this.miso = miso;
    this.watchdog = watchdog;
    this.inFlight = 0;
    /** @type {import("node:http").ServerResponse | undefined} */
    this.last = undefined;
  }

  /** @param {Promise<void>} answered */
  async watch(answered) {
    this.inFlight++;
    await answered.finally(() => this.inFlight--);
  }

  async leave() {
    const own = new Promise((resolve) => {
      get({ host: "127.0.0.1", port: this.watchdog, path: this.path }, (response) => response.resume().on("end", resolve)).on("error", (error) => {
        console.error(`Cannot reach the watchdog, so the container may stop before the shutdown completes: ${error.message}`);
        resolve();
      });
    });
    while (await this.isWatchdogOpen()) {
      await pause(STEP_MS);
    }
    await pause(STEP_MS); // give the last accepted request time to arrive
    while (this.inFlight > 0) {
      await pause(STEP_MS);
    }
    await this.unregister();
    await this.miso.close();
    this.last?.writeHead(204).end();
    await own;
    process.exit(0);
  }

  isWatchdogOpen() {
    return new Promise((resolve) => {
      const probe = connect(this.watchdog, "127.0.0.1", () => {
        probe.destroy();
        resolve(true);
      });
      probe.on("error", () => resolve(false));
    });
  }

  async unregister() {
    const late = pause(UNREGISTERING_MS, undefined, { ref: false }).then(() => Promise.reject(new Error("timed out")));
    late.catch(() => {}); // the timeout is irrelevant once the daemon has responded
    try {
      await Promise.race([this.miso.statefulObject().unregister(), late]);
    } catch (error) {
      console.error(`Cannot unregister from the MISO daemon; the registration will expire instead: ${error.message}`);
    }
  }
};
