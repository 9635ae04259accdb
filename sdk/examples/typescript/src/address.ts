import { ChannelOptions } from "@grpc/grpc-js";
import { isIPv6 } from "node:net";

/**
 * Returns the node's `host:port` from the environment. Spaces and the brackets of an IPv6 address are optional. An IPv6 zone is
 * rejected, because @grpc/grpc-js would hang on it.
 */
export function addressFrom(env: NodeJS.ProcessEnv): string {
  const host = textOf(env.MISO_HOST_IP) || "127.0.0.1";
  const port = textOf(env.MISO_HOST_PORT) || "5001";
  const plain = host.startsWith("[") && host.endsWith("]") ? host.slice(1, -1) : host;
  if (isIPv6(plain) && plain.includes("%")) {
    throw new Error(`MISO_HOST_IP: '${host}' has an IPv6 zone, which @grpc/grpc-js does not support`);
  }
  if (!isIPv6(plain) && !/^[^\s:/?#@,%[\]]+$/.test(host)) {
    throw new Error(`MISO_HOST_IP: '${host}' is not a host name or an IP address. Do not include a port`);
  }
  if (!/^[0-9]{1,5}$/.test(port) || Number(port) < 1 || Number(port) > 65535) {
    throw new Error(`MISO_HOST_PORT must be from 1 to 65535, not '${port}'`);
  }
  return `${isIPv6(plain) ? `[${plain}]` : host}:${port}`;
}

/** Trims a variable. A blank variable counts as unset. */
export function textOf(value: string | undefined): string {
  return (value ?? "").trim();
}

/** Bypasses `http_proxy`, because the node is on this machine or nearby. */
export const DIRECTLY: ChannelOptions = { "grpc.enable_http_proxy": 0 };
