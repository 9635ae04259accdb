// The keys of a Redis database, in the terms of Redis, and the largest of them.
import { bytes, count, duration, element, several, text } from './text.js';
import { cell, fill } from './table.js';

export const isDatabase = (object) => /^db(\d|1[0-5])$/.test(object ?? '');

export const keyName = (row) => row.key === '' ? element('span', 'text', '(empty key)') : text(row.key);

// SDK counters, flags and registers, and HyperLogLogs, are strings to Redis clients.
export const typeCell = (row) => cell([row.type], () =>
  [row.redisType, element('small', '', row.redisType === 'string' && row.type !== 'CountingRegister' ? row.type : '')]);

export function ttlCell(row) {
  const ttl = row.ttlMs === undefined ? 'none' : duration(row.ttlMs);
  return cell([ttl], () => ttl, row.ttlMs === undefined ? 'number ticking quiet' : 'number ticking');
}

export const sizeCell = (row) => cell([row.bytes], () => row.bytes === undefined ? '' : bytes(row.bytes), 'number');

// The function nameCell makes the cell that opens a key's value.
export function showLargest(section, answer, nameCell) {
  section.hidden = !answer?.rows.length;
  if (section.hidden) return;
  fill(section.querySelector('tbody'), answer.rows.map((row) => ({
    key: `${row.type} ${row.name}`,
    cells: [nameCell(row), typeCell(row), sizeCell(row)],
  })), ['Key', 'Type', 'Size']);
  section.querySelector('.note').textContent = (answer.isSample
    ? `From a sample of ${several(answer.examined, 'key')} in memory. The database may have larger ones.`
    : `Of all keys in this database (${count(answer.examined)}).`) + ' Sizes are estimates of heap usage, as in MEMORY USAGE.';
}
