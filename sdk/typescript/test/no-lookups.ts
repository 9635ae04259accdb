import assert from "node:assert/strict";
import type { Way } from "../src/way";

/** Completes a fake way for a test whose elements have only one form. */
export const NO_LOOKUPS: Pick<Way, "direct" | "performPlan" | "inBatch"> = {
  direct: undefined as never,
  performPlan: () => assert.fail("unexpected lookup"),
  inBatch: () => assert.fail("unexpected batch"),
};
