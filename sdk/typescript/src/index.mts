/** Types of the ES module entry point. It exports the same classes as the CommonJS one. */
export * from "./index.js";
