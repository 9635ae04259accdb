// Verifies the requests of a trigger, and books their sales.
import { type IncomingHttpHeaders, type IncomingMessage, createServer } from "node:http";
import { text } from "node:stream/consumers";
import { Miso, MisoError } from "@miso/sdk";
import { HTTP } from "cloudevents";
import { Webhook, WebhookVerificationError } from "standardwebhooks";
import { type Sale, book } from "./ledger.js";

const MAX_BODY_BYTES = 4 << 20;

const webhook = new Webhook(process.env.WEBHOOK_SECRET!);
const miso = await Miso.connect({ connectTimeoutMs: 60_000 });
const days = miso.statefulObject("ledger");

/** Prefers the attributes of binary mode, which also pass through a broker. */
function signatureOf(headers: IncomingHttpHeaders): Record<string, string> {
  return {
    "webhook-id": String(headers["ce-id"] ?? headers["webhook-id"]),
    "webhook-timestamp": String(headers["ce-webhooktimestamp"] ?? headers["webhook-timestamp"]),
    "webhook-signature": String(headers["ce-webhooksignature"] ?? headers["webhook-signature"]),
  };
}

async function receive(request: IncomingMessage): Promise<number> {
  const { method, headers } = request;
  if (method === "GET") {
    return 200; // a platform's probe
  }
  if (Number(headers["content-length"] ?? Infinity) > MAX_BODY_BYTES) {
    return 413;
  }
  try {
    const body = await text(request);
    webhook.verify(body, signatureOf(headers));
    const events = [HTTP.toEvent({ headers, body })].flat();
    const sales = events.filter((event) => event.type === "io.miso.entry.added") as Sale[];
    await Promise.all(sales.map((sale) => book(days, sale)));
    return 204;
  } catch (error) {
    if (error instanceof WebhookVerificationError) {
      return 401;
    }
    console.error(`cannot book a sale: ${String(error)}`);
    // 503 asks the trigger to try again later. After 422, the sale becomes a dead letter.
    return error instanceof MisoError ? 503 : 422;
  }
}

createServer((request, response) => {
  void receive(request).then((status) => response.writeHead(status).end());
}).listen(Number(process.env.PORT ?? 8080));
