// What a user of the console sees and clicks, from a cluster that agrees to one with a node cut off, and back.
//   look.mjs BROWSER CONSOLE UNVISITED FUNCTIONS REDIS PEER PROCESS SCREENSHOTS FILLING...
//     UNVISITED    the console of "edge-2"
//     FUNCTIONS    host and port of the same node's HTTP API
//     REDIS, PEER  host and port of the Redis ports of that node and of "edge-2"
//     PROCESS      of the node "edge-3", which is halted for a while
//     SCREENSHOTS  a folder, or nothing
//     FILLING      the command that runs Filling.java
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer, get } from 'node:http';
import { createInterface } from 'node:readline';
import { openPage } from './browser.mjs';
import { checkNotices } from './notices.mjs';
import { redisClient } from './redis.mjs';

const [browserPath, address, unvisited, functionsAddress, redisAddress, peerRedisAddress, halted, pictures, ...filling] = process.argv.slice(2);
const CUT_SEEN_MS = 15_000;
const PATIENCE_MS = 40_000;

const functions = spawn(filling[0], filling.slice(1), { stdio: ['pipe', 'pipe', 'inherit'] });
const told = createInterface({ input: functions.stdout })[Symbol.asyncIterator]();
assert.equal((await told.next()).value, 'filled');

const redis = await redisClient(redisAddress);
const peerRedis = await redisClient(peerRedisAddress);

const { browser, page, faults } = await openPage(browserPath, PATIENCE_MS);

const asked = new Set();
page.on('console', (message) => message.type() === 'error' && faults.push(message.text()));
page.on('request', (request) => asked.add(new URL(request.url()).origin));

const verdict = page.locator('#verdict');
const sees = (place, text, timeout = PATIENCE_MS) => place.filter({ hasText: text }).first().waitFor({ timeout });
const row = (text) => page.locator('#list tbody tr').filter({ has: page.getByText(text, { exact: true }) });

async function step(name, look) {
  const begin = Date.now();
  await look();
  console.log(`${((Date.now() - begin) / 1000).toFixed(1)} s  ${name}`);
}

async function picture(name) {
  if (!pictures) return;
  for (const scheme of ['light', 'dark']) {
    for (const width of [1280, 390]) {
      await page.emulateMedia({ colorScheme: scheme });
      await page.setViewportSize({ width, height: 900 });
      await page.waitForTimeout(2500); // plots are drawn anew with the next figures
      await page.screenshot({ path: `${pictures}/${name}-${width}-${scheme}.png`, fullPage: true });
    }
  }
  await page.emulateMedia({ colorScheme: 'light' });
  await page.setViewportSize({ width: 1280, height: 900 });
}

async function addOne() {
  functions.stdin.write('\n');
  assert.equal((await told.next()).done, false);
}

// What is answered to whoever asks by a name.
const statusOf = (path, headers) => new Promise((resolve, reject) =>
  get(address + path, { headers }, (answer) => resolve(answer.resume().statusCode)).on('error', reject));

try {
  await step('the address alone leads to the page, which says that all agree', async () => {
    await page.goto(address);
    assert.equal(page.url(), `${address}/console`);
    await sees(verdict, 'All 3 nodes agree');
    await sees(page.locator('#nodes'), 'edge-3');
    await page.locator('#plots canvas').first().waitFor();
    await sees(page.locator('#facts'), /Memory \(heap\)[1-9][\d.]* MB of/);
  });

  await step('a value is followed while it changes', async () => {
    await page.getByRole('link', { name: 'orders', exact: true }).click();
    await sees(row('open'), '43');
    await addOne();
    await sees(row('open'), '44');
  });

  await step('collections are shown under their types', async () => {
    await sees(row('best'), /SortedSet.*<b>Ada<\/b>.*12\.5/);
    await sees(row('queue'), /List.*first in line/);
    await sees(row('events'), /Log.*"element":"opened"/);
    await sees(row('visitors'), /HyperLogLog\s*3/);
    await picture('collections');
  });

  await step('a large value is cut, and says so', async () => {
    await sees(row('large'), 'more');
    await page.getByRole('button', { name: 'large' }).click();
    await sees(page.locator('dialog'), 'Showing the first');
    await page.getByRole('button', { name: 'Close' }).click();
  });

  await step('names with markup, line ends and turned text are text', async () => {
    await page.getByRole('link', { name: 'Functions' }).click();
    const names = [`<img src=x onerror="document.title='harmed'">`, '"quoted" & \'quoted\'', 'two\\r\\nlines', '\\u202eturned\\u202c around',
      '\u05E9\u05DC\u05D5\u05DD 123', '=HYPERLINK("http://127.0.0.1/")', '\u2423blank\u2423', 'x'.repeat(256)];
    for (const name of names) await row(name).waitFor();
    await page.getByRole('link', { name: names[0] }).click();
    await sees(row('n'), '1');
    await page.getByRole('link', { name: 'Functions' }).click();
    await page.getByRole('link', { name: 'hostile' }).click();
    for (const name of names) await row(name).waitFor();
    assert.doesNotMatch(await page.title(), /harmed/);
    assert.equal(await page.locator('main img, main script').count(), 0);
    await picture('names');
  });

  await step('among thousands of values, pages and a search find one', async () => {
    await page.getByRole('link', { name: 'Functions' }).click();
    await page.getByRole('link', { name: 'many' }).click();
    await sees(page.locator('#range'), '1 to 50 of');
    await page.getByRole('button', { name: 'Next' }).click();
    await sees(page.locator('#range'), '51 to 100 of');
    await picture('many');
    await page.getByRole('searchbox').fill('COUNTER-777');
    await sees(row('counter-777'), '777');
    await page.getByRole('link', { name: 'Functions' }).click();
  });

  await step('Redis keys have their types, TTLs and sizes, and a pattern finds them', async () => {
    await redis.call('CLIENT', 'SETNAME', '<img/src=x>');
    await redis.call('SET', 'user:1', 'Ada', 'EX', '3000');
    await redis.call('HSET', 'user:2', 'name', 'Bo');
    await redis.call('SADD', 'superuser:1', 'Cy');
    await redis.call('RPUSH', '<img src=x>', 'long '.repeat(2000));
    await page.locator('#clients tbody tr').filter({ hasText: '<img/src=x>' }).getByRole('link').click();
    await sees(row('user:1'), /string\d+ min \d+ s\d+ B"Ada"/);
    await sees(row('user:2'), /hashnone\d+ B/);
    await sees(page.locator('#largest tbody tr').first(), /<img src=x>list[\d.]+ kB/);
    await sees(page.locator('#largest'), 'Of all keys in this database (4)');
    await page.getByRole('searchbox').fill('user:*');
    await sees(page.locator('#range'), '2 keys');
    for (let times = 0; times < 2; times++) {
      await page.getByRole('button', { name: 'user:1', exact: true }).first().click();
      await sees(page.locator('dialog'), /user:1 string\s*"Ada"/);
      await page.getByRole('button', { name: 'Close' }).click();
    }
  });

  await step('a hash is a table, also if it is too large to show in full', async () => {
    await redis.call('HSET', 'user:2', '<img src=x>', 'two\nlines');
    await page.getByRole('button', { name: 'user:2', exact: true }).first().click();
    const cells = page.locator('dialog td');
    await sees(cells, '<img src=x>');
    assert.deepEqual(await cells.allInnerTexts(), ['<img src=x>', '"two\\nlines"', 'name', '"Bo"']);
    await redis.call('HSET', 'user:2', ...Array.from({ length: 1000 }, (_, i) => [`visit-${i}`, 'shop']).flat());
    await sees(page.locator('dialog'), /1,002 elements\. Showing the first \d+ fields/);
    await picture('hash');
    await page.getByRole('button', { name: 'Close' }).click();
  });

  await step('commands per second and slow commands are shown', async () => {
    await redis.call('CONFIG', 'SET', 'slowlog-log-slower-than', '0');
    await redis.call('GET', '<img src=x>2');
    await redis.call('CONFIG', 'SET', 'slowlog-log-slower-than', '10000');
    await sees(page.locator('#slow'), 'GET "<img src=x>2"');
    for (let i = 0; i < 200; i++) await redis.call('GET', 'user:1');
    await sees(page.locator('#redis-facts'), /Commands per second[1-9]/);
    await page.locator('#redis-plots canvas').waitFor();
    assert.equal(await page.locator('main img, main script').count(), 0);
    await page.getByRole('searchbox').fill('');
    await picture('redis');
    await page.getByRole('link', { name: 'Functions' }).click();
  });

  await step('a foreign page reads nothing, and cannot call the HTTP API', async () => {
    const foreign = createServer((request, answer) => answer.setHeader('Content-Type', 'text/html').end('<!doctype html>')).listen(0, '127.0.0.1');
    await once(foreign, 'listening');
    const other = await browser.newPage();
    await other.goto(`http://127.0.0.1:${foreign.address().port}/`);
    const read = await other.evaluate((url) => fetch(url).then((answer) => answer.text(), () => 'refused'), `${address}/console/data/node`);
    assert.equal(read, 'refused');
    const counter = `http://${functionsAddress}/v1/foreign/-/PNCounter/n`;
    const rejected = other.waitForResponse(`${counter}/add`);
    await other.evaluate((url) => fetch(url, { method: 'POST', mode: 'no-cors' }).then(() => 'sent'), `${counter}/add`);
    assert.equal((await rejected).status(), 403);
    assert.equal((await other.goto(counter)).status(), 403);
    assert.deepEqual(await (await fetch(counter)).json(), { value: 0 });
    await other.close();
    foreign.close();
    assert.equal(await statusOf('/console/data/node', { Host: 'rebound.example:8558' }), 403);
    assert.equal(await statusOf('/console/data/node', {}), 200);
    assert.equal(await statusOf('/ready', { Host: 'any.example' }), 200);
  });

  process.kill(halted, 'SIGSTOP');
  await step('a node that is cut off is named within 15 s', () => sees(verdict, 'edge-3 is unreachable', CUT_SEEN_MS));
  await step('and what waits for it', async () => {
    await addOne();
    await sees(verdict, /Last seen at .*1 value changed here is pending/);
    await picture('cut');
  });
  process.kill(halted, 'SIGCONT');
  await step('it is back, and has all', async () => {
    await sees(verdict, /edge-3 is back.*It has received all pending changes/);
    await sees(verdict, 'All 3 nodes agree');
    await picture('back');
  });

  await step('the first visitor of another console gets its history', async () => {
    const { samples } = await (await fetch(`${unvisited}/console/data/node`)).json();
    assert.ok(samples.length > 1, `only ${samples.length} sample`);
  });

  await step('each problem has a remedy, and no notice contradicts it', () => checkNotices(page));

  await step('a lock on two nodes is reported with its function, its key and the remedy', async () => {
    for (const client of [redis, peerRedis, redis, peerRedis]) {
      while (await client.call('SET', 'lock', 'v', 'NX', 'PX', '1000') !== 'OK') await page.waitForTimeout(100);
    }
    await sees(verdict, /Function (\S+) needs a primary.*edge-2 use the key lock as a lock\.What to do: Run miso primary \1 edge-1/);
    await picture('unsafe');
  });

  assert.deepEqual([...asked], [new URL(address).origin], 'nobody else is asked');
  assert.deepEqual(faults, []);

  await step('a page that gets no answer says so, until it does', async () => {
    await page.context().setOffline(true);
    await sees(verdict, 'This node is not responding');
    await page.context().setOffline(false);
    await sees(verdict, 'All 3 nodes agree');
  });
} catch (error) {
  console.error(await page.locator('body').innerText().catch(() => ''), faults);
  throw error;
} finally {
  redis.close();
  peerRedis.close();
  functions.stdin.end();
  await browser.close();
}
