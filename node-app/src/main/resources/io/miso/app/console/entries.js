// The fields of a hash or map. The node sends each member of an entry as JSON text.
import { element, text, time } from './text.js';
import { cell, fill } from './table.js';

const unquoted = (json) => json.startsWith('"') && json !== '""' ? JSON.parse(json) : json;

const COLUMNS = [
  { head: 'Field', member: 'key', show: (json) => text(unquoted(json)) },
  { head: 'Type', member: 'type', show: unquoted },
  { head: 'Value', member: 'value', show: (json) => text(json, 'value') },
  { head: 'Expires', member: 'expiresAt', show: (json) => time(unquoted(json)) },
];

export const entriesPreview = (entries) => element('span', 'entries',
  ...entries.flatMap((entry) => [text(unquoted(entry.key), 'value quiet'), text(entry.value, 'value')]));

export function showEntries(table, entries) {
  const columns = COLUMNS.filter(({ member }) => entries.some((entry) => member in entry));
  const heads = columns.map(({ head }) => head);
  table.hidden = entries.length === 0;
  table.tHead.replaceChildren(element('tr', '', ...heads.map((head) => element('th', '', head))));
  fill(table.tBodies[0], entries.map((entry) => ({
    key: `${heads} ${entry.type} ${entry.key}`,
    cells: columns.map(({ member, show }) => cell([entry[member]], () => member in entry ? show(entry[member]) : '')),
  })), heads);
}
