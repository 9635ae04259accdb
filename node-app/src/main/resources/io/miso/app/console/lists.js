// Functions, the objects of one, and the values of one of these. The address of the page says which, so that it can be kept and sent.
import { bytes, count, element, several, text } from './text.js';
import { cell, fill } from './table.js';
import { entriesPreview, showEntries } from './entries.js';
import { isDatabase, keyName, showLargest, sizeCell, ttlCell, typeCell } from './keys.js';

const find = (id) => document.getElementById(id);

export const place = () => Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
const address = (parts) => '#' + new URLSearchParams(parts);

export function link(parts, ...shown) {
  const made = element('a', '', ...shown);
  made.href = address(parts);
  return made;
}

const objectName = (id, isDefault) => isDefault ? element('span', 'text', 'default object') : text(id);

function functionCells(row) {
  const here = row.runs ? 'runs here' : row.keeps ? 'replica only' : 'does not run here';
  const others = row.nodesInAll - row.nodes.length;
  const none = find('sites').hidden ? 'no other node' : 'no other node of this site';
  return [
    cell([row.name], () => link({ function: row.name }, text(row.name))),
    cell([here, row.instances], () => here + (row.instances ? `, ${several(row.instances, 'instance')}` : ''), row.runs ? '' : 'quiet'),
    cell([row.nodes, others, none], () => row.nodesInAll === 0
      ? element('span', 'quiet', none)
      : [...row.nodes.flatMap((node, i) => i ? [', ', text(node)] : [text(node)]), others > 0 ? ` and ${count(others)} more` : '']),
    cell([row.crdts], () => count(row.crdts), 'number'),
    cell([row.heapBytes, row.full], () => bytes(row.heapBytes) + (row.full === 'heap' ? ', full' : ''), 'number'),
    cell([row.diskBytes, row.quotaBytes, row.full], () => bytes(row.diskBytes)
      + (row.quotaBytes ? ` of ${bytes(row.quotaBytes)}` : '')
      + (row.full === 'disk' || row.full === 'quota' ? ', full' : ''), 'number'),
  ];
}

const objectCells = (at) => (row) => [
  cell([row.id], () => [
    link({ function: at.function, object: row.id, ...(row.isDefault && { default: 1 }) }, objectName(row.id, row.isDefault)),
    element('small', '', row.isDatabase ? 'Redis database' : ''),
  ]),
  cell([row.crdts], () => count(row.crdts), 'number'),
];

function shownValue(row) {
  if (row.text === undefined) return element('span', 'quiet', 'deleted');
  const elements = row.elements === undefined ? '' : several(row.elements, 'element');
  if (row.text === '') return element('span', 'quiet', elements);
  return [row.entries?.length ? entriesPreview(row.entries) : text(row.text, 'value'), ...(row.isCut ? [element('span', 'quiet', `\u2026 ${elements || 'more'}`)] : [])];
}

const valueName = (row) => row.redisType ? keyName(row) : text(row.name);

const nameCell = (at) => (row) => cell([at.function, at.object, row.name], () => {
  const open = element('button', 'open', valueName(row));
  open.type = 'button';
  open.addEventListener('click', () => openValue(at, row));
  return open;
});

const valueCell = (row) => cell([row.text, row.isCut, row.elements], () => shownValue(row));
const valueCells = (at) => (row) => [nameCell(at)(row), cell([row.type], () => row.type, 'quiet'), valueCell(row)];
const keyCells = (at) => (row) => [nameCell(at)(row), typeCell(row), ttlCell(row), sizeCell(row), valueCell(row)];

const KINDS = {
  functions: { heads: ['Function', 'This node', 'Also on', '>Values', '>Heap', '>Disk'], what: 'function', key: (row) => row.name, cells: () => functionCells },
  objects: { heads: ['Object', '>Values'], what: 'object', key: (row) => row.id, cells: objectCells },
  crdts: { heads: ['Name', 'Type', 'Value'], what: 'value', key: (row) => `${row.type} ${row.name}`, cells: valueCells },
  keys: {
    heads: ['Key', 'Type', '>TTL', '>Size', 'Value'], what: 'key', key: (row) => `${row.type} ${row.name}`, cells: keyCells,
    subject: 'crdts', hint: 'Search by text or pattern, such as user:*',
  },
};

const kind = (at) => at.function === undefined ? 'functions' : at.object === undefined ? 'objects' : isDatabase(at.object) ? 'keys' : 'crdts';

function showPath(at) {
  const parts = [at.function === undefined ? 'Functions' : link({}, 'Functions')];
  if (at.function !== undefined) {
    parts.push(' / ', at.object === undefined ? text(at.function) : link({ function: at.function, all: 1 }, text(at.function)));
  }
  if (at.object !== undefined) parts.push(' / ', objectName(at.object, at.default));
  find('path').replaceChildren(...parts);
}

let shown = '';

// Asks for what the address says and shows it; what comes after the address has changed is left.
export async function showList(ask) {
  const asked = location.hash;
  const at = place();
  const { heads, what, key, cells, subject = kind(at), hint = `Search ${what}s by name` } = KINDS[kind(at)];
  const from = Number(at.from ?? 0);
  const { function: name = '', object = '', search = '' } = at;
  const [answer, largest] = await Promise.all([
    ask(subject, { function: name, object, search, from }),
    kind(at) === 'keys' ? ask('largest', { function: name, object }) : null,
  ]);
  if (asked !== location.hash) return;
  if (kind(at) === 'objects' && answer.found === 1 && !search && !at.all) {
    const [only] = answer.rows;
    location.replace(address({ function: name, object: only.id, ...(only.isDefault && { default: 1 }) }));
    return;
  }
  const body = find('list').tBodies[0];
  if (shown !== asked || body.rows.length === 0) {
    shown = asked;
    showPath(at);
    find('list').className = `cards ${kind(at)}`;
    find('list').tHead.replaceChildren(element('tr', '', ...heads.map((head) =>
      element('th', head.startsWith('>') ? 'number' : '', head.replace('>', '')))));
    body.replaceChildren();
    const input = find('search').elements.search;
    if (document.activeElement !== input) input.value = search;
    input.placeholder = hint;
    input.ariaLabel = hint;
  }
  showLargest(find('largest'), largest, nameCell(at));
  fill(body, answer.rows.map((row) => ({ key: key(row), cells: cells(at)(row) })), heads.map((head) => head.replace('>', '')));
  const end = from + answer.rows.length;
  find('range').textContent = answer.found === 0
    ? (search ? `No matching ${what}s` : `No ${what}s yet`)
    : answer.found <= answer.rowsAtMost && from === 0
      ? several(answer.found, what)
      : `${count(from + 1)} to ${count(end)} of ${several(answer.found, what)}`;
  turns('previous', from > 0, { ...at, from: Math.max(0, from - answer.rowsAtMost) });
  turns('next', end < answer.found, { ...at, from: end });
}

function turns(id, isThere, to) {
  const button = find(id);
  button.hidden = !isThere;
  button.onclick = () => { location.hash = address(to); };
}

// A search begins with the first page, and is one step back.
export function search(text) {
  const { search: before, from, ...at } = place();
  const to = address({ ...at, ...(text && { search: text }), ...(at.function !== undefined && at.object === undefined && { all: 1 }) });
  if (before === undefined) location.hash = to;
  else location.replace(to);
}

let opened = null;

function openValue(at, row) {
  opened = { function: at.function, object: at.object, name: row.name, type: row.type };
  const dialog = find('value');
  dialog.querySelector('h2').replaceChildren(valueName(row), ' ', element('span', 'quiet', row.redisType ?? row.type));
  dialog.querySelector('pre').replaceChildren();
  delete dialog.querySelector('pre').dataset.given;
  dialog.querySelector('.note').textContent = '';
  showEntries(dialog.querySelector('table'), []);
  dialog.showModal();
  dispatchEvent(new Event('look'));
}

export async function showValue(ask) {
  const asked = opened;
  const dialog = find('value');
  if (!dialog.open) return;
  const answer = await ask('value', asked);
  if (asked !== opened) return;
  const shownText = answer.text ?? '';
  const pre = dialog.querySelector('pre');
  const entries = answer.entries ?? [];
  showEntries(dialog.querySelector('table'), entries);
  pre.hidden = entries.length > 0;
  if (pre.dataset.given !== shownText) {
    pre.dataset.given = shownText;
    pre.replaceChildren(text(shownText, 'value'));
  }
  const elements = answer.elements === undefined ? '' : `${several(answer.elements, 'element')}. `;
  dialog.querySelector('.note').textContent = answer.text === undefined
    ? 'This value was deleted or has expired.'
    : elements + (!answer.isCut ? '' : shownText
      ? `Showing the first ${pre.hidden ? several(entries.length, 'field') : several(shownText.length, 'character')}.`
      : 'Too many to show here.');
}
