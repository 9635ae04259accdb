// Asks the node every two seconds while somebody looks, and shows what it says.
import { bytes, count, duration, element, several, text, time } from './text.js';
import { cell, fill } from './table.js';
import { silence, verdict } from './verdict.js';
import { showPrimaries, showVoters } from './primaries.js';
import { showSites } from './sites.js';
import { showTriggers } from './triggers.js';
import { showPlots } from './plots.js';
import { showRedis } from './redis.js';
import { search, showList, showValue } from './lists.js';

const EVERY_MS = 2000;
const TIMEOUT_MS = 8000;
const KEPT_MS = 30 * 60_000;

const find = (id) => document.getElementById(id);

let samples = [];
let startedAt = 0;
let uptimeMs = 0;
let answeredAt = Date.now();

async function ask(subject, parameters) {
  const answer = await fetch(`console/data/${subject}?${new URLSearchParams(parameters)}`, { signal: AbortSignal.timeout(TIMEOUT_MS) });
  if (!answer.ok) throw new Error((await answer.text()).trim());
  return answer.json();
}

const STATES = { reachable: 'connected', connecting: 'connecting', suspected: 'not responding', unreachable: 'unreachable', stopped: 'stopped' };

function nodeCells(node) {
  const away = node.state !== 'reachable';
  const lag = node.changes ? `\u2264 ${duration(node.usualLagMs)}` : 'connected';
  const label = away ? `${STATES[node.state] ?? node.state} for ${duration(node.silentMs)}` : lag;
  const longest = node.changes && !away ? `max ${duration(node.longestLagMs)}` : '';
  // Under load, a connected peer is always a few commits behind.
  const lags = away || node.scans || node.full;
  const details = [
    node.oldestMs ? `for ${duration(node.oldestMs)}` : '',
    lags && node.commitsBehind ? `${several(node.commitsBehind, 'commit')} behind` : '',
    node.scans ? 'needs a scan' : '',
    lags && node.holdsTombstones ? 'holds tombstones back' : '',
    node.full ? 'peer is full' : '',
  ].filter(Boolean).join(', ');
  return [
    cell([node.name, node.address], () => [text(node.name || '?'), element('small', '', node.address)]),
    cell([label, longest], () => [element('span', `link ${node.state}`, element('span', '', label)), element('small', '', longest)]),
    cell([node.waiting, node.scans, details], () => [
      node.waiting ? several(node.waiting, 'value') : element('span', 'quiet', node.scans ? 'unknown' : 'none'),
      element('small', '', details),
    ]),
    cell([bytes(node.sentBytes)], () => bytes(node.sentBytes), 'number'),
    cell([bytes(node.receivedBytes)], () => bytes(node.receivedBytes), 'number'),
  ];
}

function facts(data) {
  const memory = `${bytes(data.heapBytes)} of ${bytes(data.mostHeapBytes)}`;
  const all = {
    Functions: count(data.functions),
    Values: count(data.crdts),
    Operations: count(data.operations),
    Refused: count(data.refused.reduce((sum, limit) => sum + limit.times, 0)),
    'Memory (heap)': memory,
    Storage: data.storage === 'none' ? 'memory only' : `disk, ${data.storage}`,
    Uptime: duration(data.uptimeMs),
  };
  return Object.entries(all).map(([name, value]) => element('div', '', element('dt', '', name), element('dd', '', value)));
}

function remember(data) {
  if (data.uptimeMs < uptimeMs) samples = []; // it was started anew
  if (samples.length === 0) startedAt = Date.now() - data.uptimeMs;
  uptimeMs = data.uptimeMs;
  samples = [...samples, ...data.samples].filter((sample) => sample[0] > uptimeMs - KEPT_MS);
}

// What goes on is read out once, and not each time that it has gone on for longer.
function say(notices) {
  find('verdict').replaceChildren(...notices);
  const heads = notices.map((each) => each.querySelector('strong').textContent).join('. ');
  if (find('spoken').textContent !== heads) find('spoken').textContent = heads;
}

async function showNode() {
  const data = await ask('node', { after: samples.at(-1)?.[0] ?? 0 });
  remember(data);
  document.title = `${data.cutOff ? `(${data.cutOff} unreachable) ` : ''}${data.name} \u00b7 MISO`;
  const cluster = data.cluster === 'miso' ? [] : [', cluster ', text(data.cluster)];
  const site = data.site ? [', site ', text(data.site.name)] : [];
  find('node').replaceChildren(text(data.name), element('small', '', data.address, ...cluster, ...site));
  say(verdict(data, startedAt));
  find('facts').replaceChildren(...facts(data));
  fill(find('nodes').tBodies[0], data.peers.map((node) => ({ key: node.id, cells: nodeCells(node), className: node.state })),
    ['Node', 'Link and lag', 'Unacknowledged', 'Sent', 'Received']);
  find('nodes').hidden = data.peersInAll === 0;
  find('more-nodes').textContent = data.peersInAll === 0 ? 'No peers found yet.'
    : data.peersInAll > data.peers.length ? `${count(data.peersInAll - data.peers.length)} more nodes are not shown. Unreachable nodes are listed first.` : '';
  showPrimaries(find('primaries'), data.primaries);
  showVoters(find('voters'), data.voters);
  showTriggers(find('triggers'), data.triggers);
  showSites(find('sites'), data.site);
  fill(find('refused').tBodies[0], data.refused.map((limit) => ({
    key: limit.setting,
    cells: [cell(limit.setting, () => element('code', '', limit.setting)), cell(limit.times, () => count(limit.times), 'number')],
  })), ['Limit', 'Refused']);
  find('refused').hidden = data.refused.length === 0;
  find('nothing-refused').hidden = data.refused.length > 0;
  if (!data.hasRedis) ['slow', 'clients'].forEach((id) => { find(id).hidden = true; });
  find('redis').hidden = !data.hasRedis;
  showPlots(samples, startedAt);
  if (data.hasRedis) await showRedis(ask, samples);
}

let timer = 0;
let isAsking = false;
let isAskedAgain = false;

async function look() {
  if (isAsking) {
    isAskedAgain = true;
    return;
  }
  clearTimeout(timer);
  isAsking = true;
  isAskedAgain = false;
  const results = await Promise.allSettled([showNode(), showList(ask), showValue(ask)]);
  isAsking = false;
  const failed = results.find((result) => result.status === 'rejected');
  if (results[0].status === 'rejected') say([silence(answeredAt)]);
  if (!failed) answeredAt = Date.now();
  document.body.classList.toggle('stale', Boolean(failed));
  find('live').className = failed ? 'bad' : '';
  find('live').textContent = failed
    ? `No response since ${time(answeredAt)}${failed.reason instanceof TypeError || failed.reason.name === 'TimeoutError' ? '' : `: ${failed.reason.message}`}`
    : 'live';
  if (!document.hidden) timer = setTimeout(look, isAskedAgain ? 0 : EVERY_MS);
}

document.addEventListener('visibilitychange', () => document.hidden || look());
addEventListener('hashchange', look);
addEventListener('look', look);
find('search').addEventListener('submit', (event) => event.preventDefault());
find('search').elements.search.addEventListener('input', (event) => search(event.target.value));
look();
