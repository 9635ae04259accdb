// Checks the notices for states that are hard to cause, by changing the data of a healthy node with the peers edge-2 and edge-3.
import assert from 'node:assert/strict';

const primary = (name) => [{ function: 'my jobs', primary: name, fault: 'a fault' }];
const failedOver = { function: 'jobs', primary: 'edge-2', automatic: true, lastFailoverMs: Date.now(), lastFailoverFrom: 'edge-3' };
const parent = (state) => ({ uplinkFault: 'refused', sitesInAll: 1, below: { online: 0, offline: 0, behind: 0 }, sites: [{ path: 'cloud', relation: 'parent', state }] });

// The changes to the node, those to edge-3, which has returned twice, and all resulting headings.
const CASES = [
  [{}, {}, ['All 3 nodes agree', 'edge-3 is back']],
  [{ fault: 'no space', full: true }, {}, ['Cannot write to disk', 'The heap is full']],
  [{ damaged: 2 }, {}, ['Stored data is damaged']],
  [{ reviews: 1, setAside: 1, kept: 1 }, {}, ['This node is recovering', '1 value was set aside', 'Deleted data may have returned']],
  [{ stopped: 1 }, { state: 'stopped' }, ['edge-2 is connected']],
  [{}, { state: 'connecting' }, ['edge-2 is connected']],
  [{}, { full: true }, ['edge-3 is full']],
  [{}, { oldestMs: 9000 }, ['edge-3 is behind']],
  [{}, { bulkTransfers: [{ function: 'f', done: 1, total: 2 }] }, ['edge-3 is catching up']],
  [{ cutOff: 1, primaries: primary('edge-3'), unsafeUses: [{ function: 'my jobs' }] }, { state: 'unreachable' },
    ['Function my jobs is unavailable', 'edge-3 is unreachable', 'edge-2 is connected'], /miso primary 'my jobs' edge-1 --force/],
  [{ primaries: primary('edge-2'), absences: [] }, {}, ['Function my jobs is unavailable', 'All 3 nodes agree'], /miso doctor on edge-2/],
  [{ primaries: [{ ...primary('gone')[0], automatic: true }], voters: { fault: 'no majority' }, absences: [] }, {},
    ['Function my jobs is unavailable', 'No failover is possible', 'All 3 nodes agree'], /majority of the voters\.$/],
  [{ primaries: [failedOver], voters: { nodes: [{ name: 'edge-3', state: 'waiting' }] }, absences: [] }, {},
    ['edge-3 does not vote', 'Function jobs has no standby', 'Function jobs has failed over', 'All 3 nodes agree']],
  [{ triggers: ['active', 'paused', 'waiting'].map((state) => ({ name: state, state, function: 'f', lagMs: 90_000 })), absences: [] }, {},
    ['Trigger active is behind', 'Trigger waiting is waiting', 'All 3 nodes agree']],
  [{ site: parent('online'), absences: [] }, {}, ['This node has no uplink', 'All 3 nodes of this site agree']],
  [{ site: parent('removed'), absences: [] }, {}, ['The parent site cloud is offline', 'All 3 nodes of this site agree']],
];

async function render(data) {
  const { verdict } = await import('./console/verdict.js');
  return verdict(data, Date.now()).map((notice) => ({
    head: notice.querySelector('strong').textContent,
    isProblem: notice.matches('.bad, .warning'),
    remedy: notice.querySelector('.remedy')?.textContent,
  }));
}

export async function checkNotices(page) {
  const healthy = await (await fetch(`${page.url().split('#')[0]}/data/node`)).json();
  const [second, third] = healthy.peers.map((node) => ({ ...node, waiting: 0, scans: false, bulkTransfers: [] }));
  const absence = { name: third.name, address: third.address, fromMs: 0, untilMs: healthy.uptimeMs };
  for (const [ofNode, ofPeer, heads, firstRemedy] of CASES) {
    const notices = await page.evaluate(render, { ...healthy, absences: [absence, absence], ...ofNode, peers: [second, { ...third, ...ofPeer }] });
    assert.deepEqual(notices.map((notice) => notice.head), heads);
    assert.deepEqual(notices.filter((notice) => notice.isProblem && !notice.remedy), []);
    if (firstRemedy) assert.match(notices[0].remedy, firstRemedy);
  }
}
