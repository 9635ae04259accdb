// The Redis port: its counters, its clients, and the slow commands of one function.
import { count, duration, element, several, text, time } from './text.js';
import { cell, fill } from './table.js';
import { link, place } from './lists.js';
import { rate } from './plots.js';

const COMMANDS_COLUMN = 7;
const STATES = { relayed: 'relayed to the primary', blocked: 'blocked', subscribed: 'subscribed', monitoring: 'monitoring' };

const find = (id) => document.getElementById(id);

// The list of keys is elsewhere on the page.
function keysLink(at, ...shown) {
  const made = link(at, ...shown);
  made.addEventListener('click', () => find('contents').scrollIntoView());
  return made;
}

function facts(data, samples) {
  const perSecond = rate(samples.slice(-2), COMMANDS_COLUMN).at(-1);
  const reads = data.hits + data.misses;
  const all = {
    Address: data.address,
    Clients: count(data.connectedClients) + (data.blockedClients ? ` (${count(data.blockedClients)} blocked)` : ''),
    'Commands per second': perSecond == null ? 'measuring' : count(Math.round(perSecond)),
    Commands: count(data.commands),
    Errors: count(data.errors),
    'Hit rate': reads ? `${Math.floor((100 * data.hits) / reads)} %` : 'no reads',
    'Expired keys': count(data.expiredKeys),
  };
  return Object.entries(all).map(([name, value]) => element('div', '', element('dt', '', name), element('dd', '', value)));
}

const who = (client) => cell([client.name, client.address, client.library], () =>
  [text(client.name || client.address), element('small', '', text([client.name && client.address, client.library].filter(Boolean).join(', ')))]);

const seconds = (number) => number === 0 ? '0 s' : duration(number * 1000);

const clientCells = (client) => [
  who(client),
  cell([client.function, client.database], () => client.function
    ? keysLink({ function: client.function, object: `db${client.database}` }, text(client.function), ` / db${client.database}`)
    : element('span', 'quiet', 'not logged in')),
  cell([client.lastCommand, client.state], () => [
    client.lastCommand === 'NULL' ? element('span', 'quiet', 'none') : element('code', '', client.lastCommand.replace('|', ' ').toUpperCase()),
    element('small', '', STATES[client.state] ?? ''),
  ]),
  cell([client.commands], () => count(client.commands), 'number'),
  cell([client.ageSeconds], () => seconds(client.ageSeconds), 'number'),
  cell([client.idleSeconds], () => seconds(client.idleSeconds), 'number'),
];

// Quotes show where an argument ends.
const argument = (word) => /^[^\s"]+$/.test(word) ? word : `"${word.replaceAll('"', '\\"')}"`;

const slowCells = (command) => [
  cell([command.arguments], () => text(command.arguments.map(argument).join(' '), 'value')),
  who(command),
  cell([command.atSeconds], () => time(command.atSeconds * 1000), 'number'),
  cell([command.micros], () => command.micros < 1000 ? `${command.micros} \u00b5s` : duration(command.micros / 1000), 'number'),
];

function showTable(section, rows, cells, note) {
  const table = section.querySelector('table');
  fill(table.tBodies[0], rows.map((row) => ({ key: String(row.id), cells: cells(row) })), [...table.tHead.rows[0].cells].map((head) => head.textContent));
  table.hidden = rows.length === 0;
  section.querySelector('.note').textContent = note;
  section.hidden = false;
}

export async function showRedis(ask, samples) {
  const data = await ask('redis', { function: place().function ?? '' });
  find('redis-facts').replaceChildren(...facts(data, samples));
  if (!find('redis-keys').firstChild) find('redis-keys').append(keysLink({ function: data.defaultFunction }, 'Show the keys of function ', text(data.defaultFunction)));
  find('redis-busy').hidden = !data.isBusy;
  if (data.isBusy) return;
  find('slow').querySelector('h2').replaceChildren('Slow commands of function ', text(data.function));
  showTable(find('slow'), data.slowCommands, slowCells, data.slowCommands.length === 0
    ? 'The slow log is empty. CONFIG SET slowlog-log-slower-than sets its threshold.'
    : `The latest ${several(data.slowCommands.length, 'entry', 'entries')} of SLOWLOG GET.`);
  showTable(find('clients'), data.clients, clientCells, data.clientsInAll === 0 ? 'No Redis client is connected.'
    : data.clientsInAll > data.clients.length ? `The ${count(data.clients.length)} oldest of ${several(data.clientsInAll, 'connection')}.` : '');
}
