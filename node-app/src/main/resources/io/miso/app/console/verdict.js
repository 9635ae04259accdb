// The notices at the top of the page. Problems come first. A peer appears in at most one notice about replication,
// and the page claims that nodes agree only if no other notice casts doubt on that.
import { count, duration, miso, notice, problem, several, text, time } from './text.js';
import { dataNotices, functionNotices, recoveryNotices } from './faults.js';
import { failoverNotices } from './primaries.js';
import { siteNotices } from './sites.js';
import { triggerNotices } from './triggers.js';

const BEHIND_MS = 5_000;
const RETURN_SHOWN_MS = 10 * 60_000;
const MAX_NOTICES = 3;

const peer = (node) => text(node.name || node.address);
const isConnected = (node) => node.state === 'reachable';
const isCutOff = (node) => node.state === 'unreachable' || node.state === 'suspected';
const lags = (node) => node.full || node.bulkTransfers.length > 0 || node.oldestMs > BEHIND_MS;
const hasAll = (node) => node.waiting === 0 && !node.scans;

function cutOff(node, now, uptimeMs) {
  const waits = node.waiting === 0
    ? (node.scans ? 'It gets a scan when it returns.' : 'No changes from this node are pending.')
    : `${several(node.waiting, 'value')} changed here ${node.waiting === 1 ? 'is' : 'are'} pending`
      + (node.oldestMs ? `; the oldest change was made ${duration(node.oldestMs)} ago.` : '.');
  const seen = node.silentMs >= uptimeMs
    ? 'Not seen since this node started. '
    : `Last seen at ${time(now - node.silentMs)}, ${duration(node.silentMs)} ago. `;
  return problem('bad', [peer(node), ' is unreachable'], [seen, waits, node.holdsTombstones ? ' This node keeps tombstones for it.' : ''],
    ['Start that node, or check its network with ', miso('doctor'), ' on its machine. If the machine is lost, start a new one with the same name and address.']);
}

function lagging(node) {
  if (node.full) {
    return problem('warning', [peer(node), ' is full'], ['Its heap, its disk or a quota has no room for some changes.'],
      ['Run ', miso('doctor'), ' there. Then delete data, or give it more room.']);
  }
  const [scan] = node.bulkTransfers;
  if (!scan) {
    return problem('warning', [peer(node), ' is behind'], [`Connected, but changes made here up to ${duration(node.oldestMs)} ago are not acknowledged yet.`],
      ['Check the link, and run ', miso('doctor'), ' on both nodes.']);
  }
  const percent = Math.floor((100 * scan.done) / Math.max(1, scan.total));
  return problem('warning', scan.incoming ? ['This node is catching up from ', peer(node)] : [peer(node), ' is catching up'],
    ['Scan of function ', text(scan.function), `: ${count(scan.done)} of about ${several(scan.total, 'value')} (${percent} %).`],
    ['Wait. If the scan makes no progress, run ', miso('doctor'), ' on both nodes.']);
}

// The latest outage of each peer that is in good order again.
function returns(data, startedAt) {
  return data.peers.filter((node) => isConnected(node) && !lags(node)).flatMap((node) => {
    const absence = data.absences.find((each) => each.name === node.name && each.address === node.address);
    if (!absence || data.uptimeMs - absence.untilMs >= RETURN_SHOWN_MS) return [];
    return [notice('good', [peer(node), ' is back'],
      `Reconnected at ${time(startedAt + absence.untilMs)} after ${duration(absence.untilMs - absence.fromMs)} offline.`,
      hasAll(node) ? ' It has received all pending changes.' : '')];
  });
}

// The summary for a node whose connected peers all keep up. A site often has a single node, which needs none.
function overall(data) {
  if (data.peersInAll === 0) {
    return data.site?.sitesInAll ? [] : [notice('plain', ['No peers connected'], 'This node runs on its own. To join a cluster, set MISO_SEEDS to the address of one of its nodes.')];
  }
  const connected = data.peers.filter(isConnected);
  const there = data.peersInAll - data.cutOff - data.stopped - data.peers.filter((node) => node.state === 'connecting').length;
  if (there === 0) {
    return data.cutOff > 0 ? [] : [notice('plain', ['No peers connected'], 'They are stopped or still connecting. Start them, and this node sends its changes.')];
  }
  const haveAll = connected.every(hasAll);
  const onTheWay = `Changes made here are being replicated; the oldest is ${duration(Math.max(0, ...connected.map((node) => node.oldestMs)))} old.`;
  if (there < data.peersInAll) {
    const state = haveAll ? `No changes are pending for ${there === 1 ? 'it' : 'them'}.` : onTheWay;
    return [notice('plain', there === 1 && connected.length === 1 ? [peer(connected[0]), ' is connected'] : [`${count(there)} other nodes are connected`],
      state, data.stopped ? ` ${several(data.stopped, 'node is', 'nodes are')} stopped.` : '')];
  }
  const nodes = data.site?.sitesInAll ? 'nodes of this site' : 'nodes';
  return [notice('good', [`${there === 1 ? 'Both' : `All ${count(there + 1)}`} ${nodes} ${haveAll ? 'agree' : 'are connected'}`],
    haveAll ? `Every change made here has reached the ${nodes} that run its function.` : onTheWay)];
}

export const silence = (since) => problem('bad', ['This node is not responding'], [`The data below is from ${time(since)}.`],
  ['Check your connection to it, run ', miso('doctor'), ' on its machine, or open the console of another node.']);

function firstOf(notices, inAll, kind, state) {
  const more = problem(kind, [`${several(inAll - MAX_NOTICES, 'more node is', 'more nodes are')} ${state}`], [], ['See the table of nodes, or run ', miso('status')]);
  return [...notices.slice(0, MAX_NOTICES), ...(inAll > MAX_NOTICES ? [more] : [])];
}

export function verdict(data, startedAt) {
  const ownData = dataNotices(data);
  const away = data.peers.filter(isCutOff).map((node) => cutOff(node, startedAt + data.uptimeMs, data.uptimeMs));
  const behind = data.peers.filter((node) => isConnected(node) && lags(node)).map(lagging);
  const sites = data.site ? siteNotices(data.site) : { problems: [], summary: [] };
  const problems = [
    ...ownData,
    ...functionNotices(data),
    ...firstOf(away, data.cutOff, 'bad', 'unreachable'),
    ...firstOf(behind, behind.length, 'warning', 'behind'),
    ...sites.problems,
    ...recoveryNotices(data),
    ...failoverNotices(data),
    ...triggerNotices(data.triggers),
  ];
  if (ownData.length > 0) return problems;
  return [...problems, ...sites.summary, ...(behind.length > 0 ? [] : overall(data)), ...returns(data, startedAt).slice(0, MAX_NOTICES)];
}
