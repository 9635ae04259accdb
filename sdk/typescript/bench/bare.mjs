// The baseline: a round trip to the same daemon on a plain @grpc/grpc-js stream, using server reflection.
import { Client, Metadata, credentials } from "@grpc/grpc-js";

const PATH = "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo";
const LIST_SERVICES = Buffer.from([0x3a, 0]);
const same = (bytes) => bytes;

export function openBare(port) {
  const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure(), { "grpc.enable_http_proxy": 0 });
  const call = client.makeBidiStreamRequest(PATH, same, same, new Metadata());
  let answered = () => {};
  call.on("data", () => answered());
  call.on("error", (error) => {
    throw error;
  });
  return {
    exchange: () =>
      new Promise((resolve) => {
        answered = resolve;
        call.write(LIST_SERVICES);
      }),
    close: () => {
      call.end();
      client.close();
    },
  };
}
