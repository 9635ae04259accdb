// The triggers of this site, with the figures of the nodes that deliver them.
import { count, duration, element, miso, problem, several, text } from './text.js';
import { cell, fill } from './table.js';

const MAX_NOTICES = 3;
const BEHIND_MS = 60_000;
const LINK_CLASSES = { active: 'reachable', failing: 'unreachable', paused: 'stopped' };

function noticesOf(trigger) {
  const head = (words) => ['Trigger ', text(trigger.name), words];
  return [
    trigger.state === 'failing' && problem('bad', head(' is failing'), ['Its last error: ', text(trigger.lastError), '.'],
      ['Check the receiver at ', text(trigger.url), '. The trigger retries by itself.']),
    trigger.state === 'waiting' && problem('warning', head(' is waiting'), ['No node delivers its events.'],
      ['If this lasts, start a node that has function ', text(trigger.function), ' and may deliver.']),
    trigger.state === 'active' && trigger.lagMs > BEHIND_MS && problem('warning', head(' is behind'), [`An event has waited for ${duration(trigger.lagMs)}.`],
      ['If the lag grows, use larger batches or a faster receiver.']),
    trigger.deadLetters > 0 && problem('warning', head(` has ${several(trigger.deadLetters, 'dead letter')}`),
      [miso('trigger', 'list', trigger.name, '--dead'), ' shows the rejected events.'], ['Fix the receiver, and run ', miso('trigger', 'retry', trigger.name)]),
  ];
}

export const triggerNotices = (triggers) => triggers.flatMap(noticesOf).filter(Boolean).slice(0, MAX_NOTICES);

const small = (...content) => element('small', '', ...content);
const selection = (each) => ['objects', 'keys'].filter((kind) => each[kind]).flatMap((kind) => [`, ${kind} `, text(each[kind])]);

function errors(each) {
  const undelivered = [each.deadLetters && several(each.deadLetters, 'dead letter'), each.trimmed && `${count(each.trimmed)} trimmed before delivery`].filter(Boolean);
  if (undelivered.length === 0 && !each.lastError) return element('span', 'quiet', 'none');
  return [undelivered.join(', '), ...(each.lastError ? [small(text(each.lastError))] : [])];
}

const cells = (each) => [
  cell([each.name, each.function, each.objects, each.keys, each.url], () => [text(each.name), small('function ', text(each.function), ...selection(each)), small(text(each.url))]),
  cell([each.state, each.node], () => [element('span', `link ${LINK_CLASSES[each.state] ?? 'connecting'}`, element('span', '', each.state)),
    ...(each.node ? [small('on ', text(each.node))] : [])]),
  cell(each.delivered, () => count(each.delivered)),
  cell([each.pending, duration(each.lagMs)], () => each.pending || each.lagMs
    ? [duration(each.lagMs), small(`at least ${count(each.pending)} pending`)] : element('span', 'quiet', 'none')),
  cell([each.deadLetters, each.trimmed, each.lastError], () => errors(each)),
];

export function showTriggers(section, triggers) {
  section.hidden = triggers.length === 0;
  fill(section.querySelector('tbody'), triggers.map((each) => ({ key: each.name, cells: cells(each) })), ['Trigger', 'State', 'Delivered', 'Lag', 'Errors']);
}
