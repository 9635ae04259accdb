// Sends commands to a Redis port, on one connection.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';

export async function redisClient(address) {
  const colon = address.lastIndexOf(':');
  const socket = connect(Number(address.slice(colon + 1)), address.slice(0, colon));
  await once(socket, 'connect');
  const lines = createInterface({ input: socket, crlfDelay: Infinity })[Symbol.asyncIterator]();
  return {
    // Returns the reply, which must be a status, a number or a string of one line.
    async call(...words) {
      socket.write(`*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`);
      const { value } = await lines.next();
      assert.match(value, /^[+:$]/, words.join(' '));
      return /^\$\d/.test(value) ? (await lines.next()).value : value.slice(1);
    },
    close: () => socket.destroy(),
  };
}
