import { once } from "node:events";
import { type IncomingHttpHeaders, type ServerHttp2Stream, createServer } from "node:http2";
import type { AddressInfo, Server } from "node:net";
import type { TestContext } from "node:test";

/** The headers of a gRPC response. */
export const GRPC = { ":status": 200, "content-type": "application/grpc+proto" };

/** Listens on a free port of 127.0.0.1 until the test ends, and returns the port. */
export async function listen(t: TestContext, server: Server): Promise<number> {
  t.after(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

/** Starts an HTTP/2 server, and returns its port. */
export function serve(t: TestContext, handle: (call: ServerHttp2Stream, headers: IncomingHttpHeaders) => void): Promise<number> {
  const server = createServer().on("stream", (call, headers) => {
    call.on("error", () => {}); // the tests check what the client sees
    handle(call as ServerHttp2Stream, headers);
  });
  return listen(t, server);
}
