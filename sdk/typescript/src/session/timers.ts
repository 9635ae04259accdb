// The SDK schedules everything through this module, never through the globals or process.nextTick. Fake timers in a
// function's tests (Jest, Vitest, Sinon, node:test) replace those, and a real connection would then stall. Some also patch
// node:timers, so the functions are copied when the SDK is loaded.
import * as timers from "node:timers";

export const { setTimeout, clearTimeout, setInterval, clearInterval, setImmediate } = timers;

/** Returns the Unix time in milliseconds. */
// eslint-disable-next-line no-restricted-properties -- copied before fake timers replace it
export const unixTimeMs = Date.now;
