// Whether the nodes agree, in a sentence: what is wrong comes first, and what is over stays for a while.
import { count, duration, notice, several, text, time } from './text.js';
import { siteNotices } from './sites.js';

const BEHIND_MS = 5_000;
const TOLD_MS = 10 * 60_000;
const MOST = 3;

const peer = (node) => text(node.name || node.address);

function cutOff(node, now, uptimeMs) {
  const waits = node.waiting === 0
    ? (node.scans ? 'It gets a scan when it returns.' : 'No changes from this node are pending.')
    : `${several(node.waiting, 'value')} changed here ${node.waiting === 1 ? 'is' : 'are'} pending`
      + (node.oldestMs ? `; the oldest change was made ${duration(node.oldestMs)} ago.` : '.');
  const seen = node.silentMs >= uptimeMs
    ? 'Not seen since this node started. '
    : `Last seen at ${time(now - node.silentMs)}, ${duration(node.silentMs)} ago. `;
  return notice('bad', [peer(node), ' is unreachable'], seen, waits, node.holdsTombstones ? ' This node keeps tombstones for it.' : '');
}

function back(absence, data, startedAt) {
  const node = data.peers.find((each) => each.name === absence.name && each.address === absence.address);
  const has = node?.waiting ? `${several(node.waiting, 'value')} still pending.` : 'It has received all pending changes.';
  return notice('good', [text(absence.name || absence.address), ' is back'],
    `Reconnected at ${time(startedAt + absence.untilMs)} after ${duration(absence.untilMs - absence.fromMs)} offline. `, has);
}

function catchUp(node, transfer) {
  const percent = Math.floor((100 * transfer.done) / Math.max(1, transfer.total));
  const head = transfer.incoming ? ['This node is catching up from ', peer(node)] : [peer(node), ' is catching up'];
  return notice('warning', head,
    'Scan of function ', text(transfer.function), `: ${count(transfer.done)} of about ${several(transfer.total, 'value')} (${percent} %).`);
}

const unavailable = (primary) => notice('bad', ['Function ', text(primary.function), ' is unavailable'], 'Its commands fail, because ', text(primary.fault), '.');

const unsafe = (use) => notice('bad', ['Function ', text(use.function), ' needs a primary'],
  'Clients of this node and of ', text(use.peer), ' use the key ', text(use.key, 'value'), ` as a ${use.pattern}. Run: `, text(use.remedy, 'value'));

// What this node knows: its own changes, and whether it hears the others.
function overall(data) {
  const reached = data.peers.filter((node) => node.state === 'reachable');
  const there = data.peersInAll - data.cutOff - data.stopped;
  if (there === 0) {
    return notice('plain', ['No peers connected'], data.peersInAll === 0
      ? 'This node works on its own, and connects to peers as it discovers them.'
      : 'This node keeps working, and sends its changes when its peers reconnect.');
  }
  const behind = reached.filter((node) => node.oldestMs > BEHIND_MS);
  const oldest = duration(Math.max(0, ...reached.map((node) => node.oldestMs)));
  if (behind.length > 0) {
    return notice('warning', behind.length === 1 ? [peer(behind[0]), ' is behind'] : [`${behind.length} nodes are behind`],
      `Connected, but changes made here up to ${oldest} ago are not acknowledged yet.`);
  }
  // A peer that is still connecting, or in a state that this page does not know, may lack changes too.
  const haveAll = data.peers.every((node) => (node.waiting === 0 && !node.scans) || ['unreachable', 'suspected', 'stopped'].includes(node.state));
  const onTheWay = `Changes made here are being replicated; the oldest is ${oldest} old.`;
  if (data.cutOff > 0) {
    const state = haveAll ? `No changes are pending for ${there === 1 ? 'it' : 'them'}.` : onTheWay;
    return notice('plain', there === 1 && reached.length === 1 ? [peer(reached[0]), ' is connected'] : [`${count(there)} other nodes are connected`], state);
  }
  const nodes = data.site?.sitesInAll ? 'nodes of this site' : 'nodes';
  return notice('good', [`${there === 1 ? 'Both' : `All ${count(there + 1)}`} ${nodes} ${haveAll ? 'agree' : 'are connected'}`],
    haveAll ? `Every change made here has reached the ${nodes} that run its function.` : onTheWay);
}

export const silence = (since) => notice('bad', ['This node is not responding'],
  `The data below is from ${time(since)}. Each of the other nodes has its own console.`);

export function verdict(data, startedAt) {
  const now = startedAt + data.uptimeMs;
  const notices = [];
  if (data.fault) {
    notices.push(notice('bad', ['Cannot write to disk'], 'This node rejects changes until the error is fixed: ', text(data.fault)));
  }
  if (data.full) {
    notices.push(notice('bad', ['The heap is full'], 'Writes that need more memory are rejected. Reads, removals and updates of existing counters continue.'));
  }
  notices.push(...data.primaries.filter((each) => each.fault).slice(0, MOST).map(unavailable));
  notices.push(...data.unsafeUses.slice(0, MOST).map(unsafe));
  const away = data.peers.filter((node) => node.state === 'unreachable' || node.state === 'suspected');
  notices.push(...away.slice(0, MOST).map((node) => cutOff(node, now, data.uptimeMs)));
  if (data.cutOff > MOST) {
    notices.push(notice('bad', [`${count(data.cutOff - MOST)} more are unreachable`], 'They are listed first in the table of nodes.'));
  }
  const transfers = data.peers
    .filter((node) => node.state === 'reachable')
    .flatMap((node) => (node.bulkTransfers ?? []).map((transfer) => catchUp(node, transfer)));
  if (data.site) notices.push(...siteNotices(data.site));
  // A site often has a single node.
  if (data.peersInAll > 0 || !data.site?.sitesInAll) {
    notices.push(...(transfers.length > 0 ? transfers.slice(0, MOST) : [overall(data)]));
  }
  const isAway = (absence) => away.some((node) => node.name === absence.name && node.address === absence.address);
  notices.push(...data.absences
    .filter((absence) => data.uptimeMs - absence.untilMs < TOLD_MS && !isAway(absence))
    .slice(0, MOST)
    .map((absence) => back(absence, data, startedAt)));
  return notices;
}
