import assert from "node:assert/strict";
import { test } from "node:test";
import { ProtocolFault } from "../src/session/endings";
import { GRPC_PREFIX, LENGTH_PREFIX, MAX_MESSAGE_BYTES, MessageReader, prefixed } from "../src/session/messages";
import { randomFrom } from "./random";

for (const prefix of [GRPC_PREFIX, LENGTH_PREFIX] as const) {
  test(`a message with a prefix of ${prefix} bytes is returned as soon as it is complete, wherever the chunks are split`, () => {
    for (let seed = 1; seed <= 200; seed++) {
      const random = randomFrom(seed);
      const below = (bound: number): number => Math.floor(random() * bound);
      const messages = Array.from({ length: below(8) }, () => Buffer.from(Array.from({ length: below(4) * below(100) }, () => below(256))));
      const bytes = Buffer.concat(messages.map((message) => prefixed(prefix, message)));
      let end = 0;
      const ends = messages.map(({ length }) => (end += prefix + length));
      const reader = new MessageReader(prefix);
      const read: Buffer[] = [];
      for (let at = 0; at < bytes.length; ) {
        read.push(...reader.read(bytes.subarray(at, (at += 1 + below(seed)))));
        assert.equal(read.length, ends.filter((each) => each <= at).length, `seed ${seed}`);
      }
      assert.deepEqual(read, messages, `seed ${seed}`);
    }
  });

  test(`an oversized message is rejected by its prefix of ${prefix} bytes`, () => {
    const announcing = (length: number): Buffer => {
      const bytes = Buffer.alloc(prefix);
      bytes.writeUInt32BE(length, prefix - 4);
      return bytes;
    };
    assert.deepEqual(new MessageReader(prefix).read(announcing(MAX_MESSAGE_BYTES)), []);
    assert.throws(() => new MessageReader(prefix).read(announcing(MAX_MESSAGE_BYTES + 1)), ProtocolFault);
  });
}

test("a compressed gRPC message is rejected by its prefix", () => {
  assert.throws(() => new MessageReader(GRPC_PREFIX).read(Buffer.from([1, 0, 0, 0, 0])), ProtocolFault);
});
