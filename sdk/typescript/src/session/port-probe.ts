import { type Socket, createConnection, isIP } from "node:net";
import type { Endpoint } from "./stream";
import { clearInterval, setInterval } from "./timers";

const INTERVAL_MS = 250;

/**
 * Probes the address of a connecting socket, and calls `overtaken` if a probe connects first. A Kubernetes Service drops packets
 * while its daemon restarts, and TCP backs off for seconds. A short connect timeout would exclude slow links.
 */
export function whenOvertaken(socket: Socket, { host, port }: Endpoint, overtaken: () => void): void {
  // A lookup for each probe could fill the thread pool.
  let address = isIP(host) ? host : undefined;
  let probe: Socket | undefined;
  const timer = setInterval(dial, INTERVAL_MS).unref();
  socket.once("lookup", (_, found) => (address = found));
  socket.once("connect", stop).once("close", stop);

  function dial(): void {
    probe?.destroy();
    if (address) {
      probe = createConnection({ host: address, port }, () => {
        stop();
        overtaken();
      });
      probe.unref().on("error", () => {}); // the socket reports its own failure
    }
  }

  function stop(): void {
    clearInterval(timer);
    probe?.destroy();
  }
}
