/** Types of the ES module entry point. */
export * from "./testing.js";
