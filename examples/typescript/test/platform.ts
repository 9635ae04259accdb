// Simulates a platform such as AWS Lambda: loads the handler once, and invokes it for each event.
import { handler } from "../src/allreduce.js";

process.on("message", (event: Parameters<typeof handler>[0]) => {
  void handler(event).then((answer) => process.send?.(answer));
});
process.send?.("ready");
