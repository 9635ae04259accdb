// Uses examples/alarms like a visitor, and checks what each node holds.
//   check.mjs BROWSER COMMAND SCREENSHOTS
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { createInterface } from 'node:readline';
import { accessibilityViolations, openPage } from '../console/browser.mjs';

const [browserPath, command, pictures] = process.argv.slice(2);
const MARKUP = '<img src=x onerror=alert(1)> "ü" &amp;';

const { browser, page, faults, sees } = await openPage(browserPath, 60_000);
const temporary = mkdtempSync(`${tmpdir()}/miso-alarms-`);
const example = spawn(command, {
  stdio: ['ignore', 'pipe', 'inherit'],
  env: { ...process.env, JDK_JAVA_OPTIONS: `-Djava.io.tmpdir=${temporary}` },
});
const exited = once(example, 'exit');

const card = (at, id) => `${at === 'cloud' ? '#cloud' : `.site[data-id="${at}"]`} article[data-id="${id}"]`;
const [CLOUD, VIENNA] = ['cloud', 'Vienna'].map((at) => card(at, 'Vienna/Boiler'));
const press = (scope, name) => page.locator(scope).getByRole('button', { name, exact: true }).first().click();
const reports = async (scope) => parseInt(await page.locator(`${scope} .reports`).innerText());
const until = (predicate, ...values) => page.waitForFunction(predicate, values);
const hasCount = (selector, n) => until(([selector, n]) => document.querySelectorAll(selector).length === n, selector, n);
const hasNote = (scope, note) => until(([scope, note]) => document.querySelector(`${scope} input`).value === note, scope, note);
const hasReports = (scope, n) => until(([scope, n]) => parseInt(document.querySelector(`${scope} .reports`).textContent) >= n, scope, n);
const link = (checked) => page.getByRole('switch', { name: 'Link to Vienna', checked });
const post = (data, headers) => page.request.post(`${page.url()}commands`, { data, headers });

function address() {
  return new Promise((resolve, reject) => {
    createInterface(example.stdout)
      .on('line', (line) => (line.startsWith('Open ') ? resolve(line.split(' ')[1]) : console.log(line)))
      .on('close', () => reject(new Error('the example exited before it printed its address')));
  });
}

async function writeNote(scope, note) {
  await page.locator(scope).getByLabel('Note').fill(note);
  await page.keyboard.press('Enter');
  await hasCount('.unsaved', 0);
}

async function toggleLink(isUp) {
  await link(!isUp).press('Space');
  await link(isUp).waitFor();
}

async function checkAppearance(name) {
  for (const [suffix, width, colorScheme] of [['-narrow', 320, 'light'], ['-dark', 1200, 'dark'], ['', 1200, 'light']]) {
    await page.setViewportSize({ width, height: 600 });
    await page.emulateMedia({ colorScheme });
    assert.deepEqual(await accessibilityViolations(page), []);
    const { scrollWidth, scrollHeight } = await page.locator('html').evaluate(({ scrollWidth, scrollHeight }) => ({ scrollWidth, scrollHeight }));
    assert.ok(scrollWidth <= width, `the page is wider than ${width} pixels`);
    await page.setViewportSize({ width, height: scrollHeight });
    if (pictures) await page.screenshot({ path: `${pictures}/${name}${suffix}.png` });
  }
}

async function aRetriedReportRaisesOneAlarm() {
  await press(VIENNA, 'Overheat');
  await sees('#status', 'sent its report twice, and the node applied 1');
  await hasReports(CLOUD, (await reports(VIENNA)) + 2);
  assert.equal(await page.locator(`${CLOUD} li.open`).count(), 1);
}

async function bothSidesKeepWorkingAndMerge() {
  await toggleLink(false);
  await press(VIENNA, 'Overheat');
  await press(VIENNA, 'Inspect');
  await press(VIENNA, 'Inspect');
  await press(CLOUD, 'Inspect');
  await press(CLOUD, 'Acknowledge');
  await writeNote(CLOUD, 'Repair at 3 pm');
  await sees(CLOUD, 'acknowledged by cloud');
  await hasCount(`${VIENNA} li.open`, 2);

  const lastKnown = await reports(CLOUD);
  await hasReports(VIENNA, (await reports(VIENNA)) + 2);
  await hasReports(card('cloud', 'Graz/Pump'), (await reports(card('Graz', 'Graz/Pump'))) + 1);
  assert.equal(await reports(CLOUD), lastKnown);
  assert.equal(await page.locator(`${CLOUD} li`).count(), 1);
  assert.equal(await page.locator(`${VIENNA} input`).inputValue(), '');
  await checkAppearance('partition');

  await toggleLink(true);
  for (const scope of [CLOUD, VIENNA]) {
    await sees(scope, '3 inspections');
    await sees(`${scope} li:first-child`, 'acknowledged by cloud');
    await hasCount(`${scope} li.open`, 1);
    await hasNote(scope, 'Repair at 3 pm');
  }
  await hasReports(CLOUD, await reports(VIENNA));
}

async function clearingKeepsAConcurrentAlarm() {
  // The cloud clears one of the boiler's two alarms, and the pump's only one.
  const [cloudPump, viennaPump] = ['cloud', 'Vienna'].map((at) => card(at, 'Vienna/Pump'));
  await press(viennaPump, 'Overheat');
  await press(cloudPump, 'Acknowledge');
  await sees(viennaPump, 'acknowledged by cloud');
  await toggleLink(false);
  for (const [inCloud, atSite, before] of [[CLOUD, VIENNA, 2], [cloudPump, viennaPump, 1]]) {
    await press(atSite, 'Overheat');
    await hasCount(`${atSite} li`, before + 1);
    await press(inCloud, 'Clear acknowledged');
    await hasCount(`${inCloud} li`, before - 1);
  }
  await toggleLink(true);
  for (const [scope, open] of [[CLOUD, 2], [VIENNA, 2], [cloudPump, 1], [viennaPump, 1]]) {
    await hasCount(`${scope} li`, open);
    await hasCount(`${scope} li.open`, open);
  }
}

async function oneOfManyOperatorsTakesAnAlarm() {
  const alarm = await page.locator(`${CLOUD} li.open`).first().getAttribute('data-id');
  const acknowledge = async () => (await post({ at: 'cloud', id: 'Vienna/Boiler', action: 'acknowledge', alarm })).json();
  const results = await Promise.all(Array.from({ length: 8 }, acknowledge));
  assert.deepEqual(results.sort(), [...Array(7).fill(false), true]);
  await hasCount(`${VIENNA} li.open`, 1);
}

async function textStaysText() {
  await writeNote(VIENNA, MARKUP);
  await hasNote(CLOUD, MARKUP);
  await post({ at: 'Vienna', id: 'Vienna/Boiler', action: 'report', report: MARKUP, temperature: 120 });
  await sees(CLOUD, 'Hot: 120 °C');
  assert.equal(await page.locator('img').count(), 0);
}

async function theQueryUsesItsIndex() {
  await page.getByLabel('Hottest device in').selectOption('Vienna');
  await press('#hottest', 'Find');
  await sees('#hottest output', /^Vienna (Boiler|Pump), \d+ °C$/);
  await sees('#status', 'with the index /site, -/temperature');
  console.log(await page.locator('#status').innerText());
}

async function devicesEnterAndLeaveTheLiveQuery() {
  const [inCloud, inGraz] = ['cloud', 'Graz'].map((at) => card(at, 'Graz/Pump'));
  await page.getByLabel('Only devices with alarms').check();
  await hasCount('article', 4);
  await post({ at: 'Graz', id: 'Graz/Pump', action: 'report', report: 'hot', temperature: 95 });
  await press(inGraz, 'Acknowledge');
  await press(inCloud, 'Clear acknowledged');
  await hasCount('article[data-id="Graz/Pump"]', 0);
  assert.equal(await page.locator('article').count(), 4);
}

async function badCommandsAreRefused() {
  const note = { at: 'Vienna', id: 'Vienna/Boiler', action: 'note', note: 'x' };
  for (const [status, data, headers] of [
    [400, Buffer.from('{'), { 'Content-Type': 'application/json' }],
    [400, JSON.stringify(note), { 'Content-Type': 'text/plain' }],
    [400, { ...note, note: 'x'.repeat(101) }],
    [400, { ...note, padding: 'x'.repeat(5000) }],
    [400, { ...note, at: 'Linz' }],
    [400, { ...note, action: 'report', report: 'r', temperature: 'hot' }],
    [400, { ...note, action: 'inspect', id: 'Vienna/Kettle' }],
    [400, { at: 'cloud', action: 'cut' }],
    [404, { ...note, at: 'Graz' }],
  ]) {
    const response = await post(data, headers);
    assert.equal(response.status(), status, await response.text());
  }
  await hasNote(VIENNA, MARKUP);
}

async function ctrlCStopsEverything() {
  const nodes = execFileSync('ps', ['-o', 'pid=', '--ppid', `${example.pid}`], { encoding: 'utf8' }).trim().split(/\s+/);
  const runDirectories = () => readdirSync(temporary).filter((name) => name.startsWith('miso-demo-'));
  assert.equal(nodes.length, 3);
  assert.equal(runDirectories().length, 1);
  example.kill('SIGINT');
  await exited;
  for (const node of nodes) assert.throws(() => process.kill(Number(node), 0), { code: 'ESRCH' });
  assert.deepEqual(runDirectories(), []);
  await sees('#status', 'Disconnected');
}

try {
  await page.goto(await address());
  await hasCount('article', 8);
  for (const check of [
    aRetriedReportRaisesOneAlarm,
    bothSidesKeepWorkingAndMerge,
    clearingKeepsAConcurrentAlarm,
    oneOfManyOperatorsTakesAnAlarm,
    textStaysText,
    theQueryUsesItsIndex,
    devicesEnterAndLeaveTheLiveQuery,
    badCommandsAreRefused,
    ctrlCStopsEverything,
  ]) {
    await check();
    console.log(`ok: ${check.name}`);
  }
  assert.deepEqual(faults, []);
} catch (error) {
  console.error(await page.locator('body').innerText(), faults);
  throw error;
} finally {
  example.kill();
  await Promise.all([exited, browser.close()]);
  rmSync(temporary, { recursive: true });
}
