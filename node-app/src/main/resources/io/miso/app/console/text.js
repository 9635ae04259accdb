// How text of users and figures are shown. Nothing here or elsewhere on the page makes markup of text.

// What breaks a line, cannot be seen, or turns the text around it; and blanks at the ends.
const UNSEEN = /[\u0000-\u001f\u007f-\u009f\u061c\u200b\u200e\u200f\u2028-\u202e\u2060\u2066-\u2069\ufeff]|^ | $/g;
const ESCAPES = { '\n': '\\n', '\r': '\\r', '\t': '\\t', ' ': '\u2423' };

export function element(tag, className, ...content) {
  const made = document.createElement(tag);
  if (className) made.className = className;
  made.append(...content);
  return made;
}

// A name or a value as it is, apart from the text around it. What cannot be seen is written as an escape.
export function text(value, className = 'text') {
  const shown = element('bdi', className);
  let end = 0;
  for (const found of value.matchAll(UNSEEN)) {
    const escape = ESCAPES[found[0]] ?? '\\u' + found[0].charCodeAt(0).toString(16).padStart(4, '0');
    shown.append(value.slice(end, found.index), element('span', 'escape', escape));
    end = found.index + found[0].length;
  }
  shown.append(value.slice(end));
  return shown;
}

export const notice = (kind, head, ...rest) =>
  element('div', `notice ${kind}`, element('strong', '', ...head), element('p', '', ...rest));

// A notice of the kind 'bad' or 'warning', which always says what to do.
export function problem(kind, head, facts, remedy) {
  const made = notice(kind, head, ...facts);
  made.append(element('p', 'remedy', element('b', '', 'What to do: '), ...remedy));
  return made;
}

const shellWord = (word) => /^[\w.:/@-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;

// A command of the command line, quoted so that it is safe to paste.
export const miso = (...words) => text(['miso', ...words.map(shellWord)].join(' '), 'value');

export const count = (number) => number.toLocaleString('en');

export const several = (number, one, more = one + 's') => `${count(number)} ${number === 1 ? one : more}`;

export function duration(ms) {
  if (ms < 1000) return `${Math.round(ms)} ms`;
  const seconds = Math.floor(ms / 1000);
  if (seconds < 10) return `${Math.floor(ms / 100) / 10} s`;
  if (seconds < 60) return `${seconds} s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
  const hours = Math.floor(seconds / 3600);
  return hours < 48
    ? `${hours} h ${Math.floor(seconds / 60) % 60} min`
    : `${Math.floor(hours / 24)} days ${hours % 24} h`;
}

export function bytes(number) {
  const units = ['B', 'kB', 'MB', 'GB', 'TB'];
  let unit = 0;
  while (number >= 1000 && unit < units.length - 1) {
    number /= 1000;
    unit++;
  }
  return `${unit === 0 || number >= 100 ? Math.round(number) : number.toFixed(1)} ${units[unit]}`;
}

// With the day where that is another one.
export function time(at) {
  const moment = new Date(at);
  const clock = moment.toLocaleTimeString('en-GB');
  return moment.toDateString() === new Date().toDateString()
    ? clock
    : `${moment.toLocaleDateString('en-GB', { day: 'numeric', month: 'short' })} ${clock}`;
}
