// Calls the template's function as a platform does, from its cold start to its end: node visits.mjs MISO WATCHDOG...
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { Agent, request } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';

const [miso, ...watchdog] = process.argv.slice(2);
const answers = [];

async function ask(path, { method = 'GET', port = 8080, body = async () => {}, agent = false } = {}) {
  const asked = request({ host: '127.0.0.1', port, path, method, agent });
  const answered = once(asked, 'response');
  await body(asked);
  asked.end();
  const [response] = await answered;
  let text = '';
  for await (const part of response) text += part;
  return { status: response.statusCode, text };
}

const visit = async (options) => answers.push(await ask('/', { method: 'POST', ...options }));
const status = (path, port) => ask(path, { port }).then(({ status }) => status, () => 0);
const many = (count, one) => Promise.all(Array.from({ length: count }, one));
const instances = () => Number(execFileSync(miso, ['status'], { encoding: 'utf8' }).match(/^ +visits +(\d+) /m)[1]);

let began = Date.now();
function passed(what) {
  console.log(`${what}: ${answers.length} requests, ${Date.now() - began} ms`);
  began = Date.now();
}

const platform = spawn(watchdog[0], watchdog.slice(1), { stdio: 'inherit' });
const ended = once(platform, 'exit');
while ((await status('/_/health')) !== 200) await pause(20);
passed('cold start');

const daemon = spawn(miso, ['node'], { env: { ...process.env, MISO_WARM_UP: 'off' }, stdio: ['ignore', 'ignore', 'inherit'] });
// That is open before functions are let in.
while ((await status('/alive', 8558)) !== 200) await pause(20);
await many(20, () => visit());
passed('while the daemon comes');

// Half of the callers keep their connections, the others want them closed.
const kept = new Agent({ keepAlive: true });
await many(20, async (_, caller) => {
  for (let i = 0; i < 50; i++) await visit({ agent: caller % 2 === 0 && kept });
});
kept.destroy();
passed('at full speed');
assert.equal(instances(), 1);
began = Date.now();

// These requests are in flight from before SIGTERM until after the watchdog has closed its port.
const closed = (async () => {
  while ((await status('/_/health')) !== 0) await pause(50);
  await pause(500); // longer than the function takes to notice it
})();
const slow = many(5, () => visit({
  body: async (asked) => {
    asked.write('a');
    await closed;
  },
}));
await visit();
platform.kill('SIGTERM');
const terminated = Date.now();
while ((await status('/_/health')) === 200) await pause(20);
assert.equal(await status('/_/health'), 503);
do {
  await visit();
  await pause(20);
} while (Date.now() - terminated < parseInt(process.env.healthcheck_interval) * 500);
await slow;
assert.deepEqual(await ended, [0, null]);
passed('after SIGTERM');

const failed = answers.filter(({ status }) => status !== 200);
assert.deepEqual(failed, []);
const counted = answers.map(({ text }) => Number(text.match(/^visit (\d+)\n$/)[1])).sort((a, b) => a - b);
assert.deepEqual(counted, answers.map((_, i) => i + 1));

assert.equal(instances(), 0);
daemon.kill('SIGTERM');
await once(daemon, 'exit');
