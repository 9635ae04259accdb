// Checks how a template's entry point passes unusual requests and responses. `serve` runs it with a handler from echo/, without a watchdog or a daemon.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { request } from 'node:http';
import { connect } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';

const MAX_BODY_BYTES = 1000;
const { fprocess, upstream_url: upstream, TMPDIR } = process.env;
const { hostname: host, port } = new URL(upstream);
const [command, ...options] = fprocess.split(' ');
let running;
let log = '';

before(async () => {
  // The C locale, as in a base image that sets none.
  running = spawn(command, options, { env: { ...process.env, LC_ALL: 'C', MAX_BODY_BYTES } });
  for (const stream of [running.stdout, running.stderr]) stream.on('data', (text) => (log += text));
  while (!existsSync(`${TMPDIR}/.lock`)) {
    assert.equal(running.exitCode, null, log);
    await pause(20);
  }
});
after(() => running.kill('SIGKILL'));

/** Node.js sends and receives one character per byte in paths and headers. */
const utf8Bytes = (text) => Buffer.from(text).toString('latin1');

async function send(path, { headers = {}, body = '' } = {}) {
  const sent = request({ host, port, path, method: 'POST', headers, agent: false }).end(Buffer.from(body));
  const [response] = await once(sent, 'response');
  return { status: response.statusCode, headers: response.headersDistinct, text: (await buffer(response)).toString() };
}

/** Returns what the handler received. */
async function echo(target, options) {
  const { status, text } = await send(target, options);
  assert.equal(status, 200, log);
  const [path, query, header, forwardedFor, body] = JSON.parse(text);
  return { path, query, header, forwardedFor, body };
}

/** Sends the start of a request and nothing more. */
async function begin(head, body) {
  const socket = connect(port, host);
  await new Promise((resolve) => socket.write(`${head}\r\nHost: function\r\n\r\n${body}`, resolve));
  return socket;
}

// The last letter ends with the byte A0, which is white space in Latin-1.
const TEXT = 'Jürgen 東京 🙂 à';

test('non-ASCII text arrives unchanged in the path, the query, a header and the body', async () => {
  const escaped = encodeURIComponent(TEXT);
  const received = await echo(`/${escaped}?name=${escaped}`, { headers: { 'X-Name': utf8Bytes(TEXT) }, body: TEXT });
  assert.deepEqual(received, { path: `/${TEXT}`, query: TEXT, header: TEXT, forwardedFor: '', body: TEXT });
});

test('an unescaped non-ASCII query is decoded or rejected, but never garbled', async () => {
  const { status, text } = await send(utf8Bytes('/?name=Jürgen'));
  assert.ok(status === 400 || JSON.parse(text)[1] === 'Jürgen', `${status} ${text}`);
});

test('a header that is not UTF-8 is read as Latin-1', async () => {
  assert.equal((await echo('/', { headers: { 'X-Name': 'J\xfcrgen' } })).header, 'Jürgen');
});

test('a response header is sent as UTF-8', async () => {
  const { headers } = await send('/', { headers: { 'X-Name': utf8Bytes(TEXT) } });
  assert.deepEqual(headers['x-name'], [utf8Bytes(TEXT)]);
});

test("the handler's content type replaces the default, in any letter case", async () => {
  assert.deepEqual((await send('/')).headers['content-type'], ['text/x-echo']);
});

test("the handler sees the gateway's X-Forwarded-For", async () => {
  assert.equal((await echo('/', { headers: { 'X-Forwarded-For': '192.0.2.1' } })).forwardedFor, '192.0.2.1');
});

test('a path that starts with two slashes keeps its first segment', async () => {
  assert.match((await echo('//a/b')).path, /^\/\/?a\/b$/);
});

test('a request target that is not a valid URL does not end the function', async () => {
  for (const target of ['//', '//[', '/?name=%zz', '/%ff', '*']) {
    await Promise.allSettled([send(target)]); // the servers differ in how they refuse these
    assert.equal((await echo('/next')).path, '/next', target);
  }
});

if (command.startsWith('python')) {
  test("the SDK's results are sent as the body, although they are dicts", async () => {
    assert.deepEqual(JSON.parse((await send('/map-value')).text), { body: 1 });
    assert.equal(JSON.parse((await send('/record')).text).name, 'name');
  });
}

for (const path of ['/throw', '/invalid-header', '/invalid-body']) {
  test(`${path} results in 500, and the function keeps serving`, async () => {
    const { status, headers } = await send(path);
    assert.equal(status, 500);
    assert.equal(headers['x-injected'], undefined);
    assert.equal((await echo('/next')).path, '/next');
  });
}

for (const [framing, body] of [['Content-Length: 100', 'hello'], ['Transfer-Encoding: chunked', '5\r\nhello\r\n']]) {
  test(`an aborted upload with ${framing} does not reach the handler, and the function keeps serving`, async () => {
    const socket = await begin(`POST /aborted HTTP/1.1\r\n${framing}`, body);
    await once(socket.end().resume(), 'close');
    assert.equal((await echo('/next')).path, '/next');
    assert.doesNotMatch(log, /handled \/aborted/);
  });
}

test('a body of MAX_BODY_BYTES is accepted', async () => {
  const body = 'a'.repeat(MAX_BODY_BYTES);
  assert.equal((await echo('/', { body })).body, body);
});

const tooLarge = 2 * MAX_BODY_BYTES;
for (const [framing, body] of [[`Content-Length: ${MAX_BODY_BYTES + 1}`, ''], ['Transfer-Encoding: chunked', `${tooLarge.toString(16)}\r\n${'a'.repeat(tooLarge)}\r\n`]]) {
  test(`a larger body with ${framing} is refused with 413 before it ends`, { timeout: 20_000 }, async () => {
    const socket = await begin(`POST / HTTP/1.1\r\n${framing}`, body);
    const [answer] = await once(socket, 'data');
    socket.destroy();
    assert.match(answer.toString(), /^HTTP\/1\.1 413 /);
    assert.equal((await echo('/next')).path, '/next');
  });
}
