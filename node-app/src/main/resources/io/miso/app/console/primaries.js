// The functions that have a primary, and the voters that decide their failovers.
import { element, miso, notice, problem, text, time } from './text.js';
import { cell, fill } from './table.js';

const MAX_NOTICES = 3;
const FAILOVER_SHOWN_MS = 10 * 60_000;
const LINK_CLASSES = { voting: 'reachable', waiting: 'suspected', unreachable: 'unreachable' };

const quiet = (words) => element('span', 'quiet', words);
const listed = (names) => names.flatMap((name, i) => i ? [', ', text(name)] : [text(name)]);

function voterNotice(voters) {
  if (voters.fault) {
    return problem('bad', ['No failover is possible'], ['A failed primary or standby cannot be replaced, because ', text(voters.fault), '.'],
      ['Start or reconnect the voters. ', miso('doctor'), ' checks each of them.']);
  }
  const absent = voters.nodes.filter((node) => node.state !== 'voting').map((node) => node.name);
  return absent.length > 0 && problem('warning', [...listed(absent), absent.length > 1 ? ' do not vote' : ' does not vote'],
    ['The other voters still have a majority.'], ['Start or reconnect a missing voter, and check its disk. A new machine with the same node name replaces it.']);
}

export function failoverNotices(data) {
  const serving = data.primaries.filter((each) => each.automatic && !each.fault);
  return [
    data.voters && voterNotice(data.voters),
    ...serving.filter((each) => !each.standby).slice(0, MAX_NOTICES).map((each) => problem('warning', ['Function ', text(each.function), ' has no standby'],
      ['Its writes are only on the disk of ', text(each.primary), '.'], ['Start or reconnect another node with storage.'])),
    ...serving.filter((each) => Date.now() - each.lastFailoverMs < FAILOVER_SHOWN_MS).slice(0, MAX_NOTICES).map((each) =>
      notice('', ['Function ', text(each.function), ' has failed over'], 'Its standby took over from ', text(each.lastFailoverFrom), ` at ${time(each.lastFailoverMs)}.`)),
  ].filter(Boolean);
}

const primaryCells = (each) => [
  cell(each.function, () => text(each.function)),
  cell([each.primary, each.epoch, each.fault], () => [text(each.primary), element('small', '', each.fault ? 'unavailable' : `epoch ${each.epoch}`)]),
  cell([each.automatic, each.standby, each.candidates], () => [
    each.standby ? text(each.standby) : quiet(each.automatic ? 'none' : 'no automatic failover'),
    element('small', '', ...(each.candidates.length > 0 ? ['next: ', ...listed(each.candidates)] : [])),
  ]),
  cell(time(each.lastFailoverMs), () => each.lastFailoverMs ? [time(each.lastFailoverMs), element('small', '', 'from ', text(each.lastFailoverFrom))] : quiet('\u2013')),
];

export function showPrimaries(section, primaries) {
  section.hidden = primaries.length === 0;
  fill(section.querySelector('tbody'), primaries.map((each) => ({ key: each.function, cells: primaryCells(each) })), ['Function', 'Primary', 'Standby', 'Last failover']);
}

const voterCells = (node, leads) => [
  cell(node.name, () => text(node.name)),
  cell([node.state, leads], () => element('span', `link ${LINK_CLASSES[node.state]}`, element('span', '', leads ? `${node.state}, leader` : node.state))),
];

export function showVoters(section, voters) {
  section.hidden = !voters;
  if (section.hidden) return;
  fill(section.querySelector('tbody'), voters.nodes.map((node) => ({ key: node.name, cells: voterCells(node, node.name === voters.leader) })), ['Voter', 'State']);
}
