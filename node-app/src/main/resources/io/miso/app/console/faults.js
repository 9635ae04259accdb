// Notices about this node's own data, and about functions that cannot serve safely.
import { miso, problem, several, text } from './text.js';

const MAX_NOTICES = 3;

// Each of these means that the node may lack data, or that its peers may lack its writes.
export function dataNotices(data) {
  return [
    data.fault && problem('bad', ['Cannot write to disk'], ['This node rejects all writes: ', text(data.fault)],
      ['Free some space in ', text(data.directory, 'value'), ', or make it writable. The node then recovers by itself; a restart would lose its unsaved writes.']),
    data.full && problem('bad', ['The heap is full'], ['This node rejects writes and replicated data that need more memory.'],
      [data.fault ? 'Fix the disk first. Then delete' : 'Delete', ' data, or restart the node with a larger -Xmx in MISO_JAVA_OPTS.']),
    (data.damaged || data.incomplete) && problem('bad', ['Stored data is damaged'],
      [data.incomplete ? 'This node cannot tell which values it has lost.' : `This node cannot read ${several(data.damaged, 'value')}.`],
      ['Connect a peer that has the data, or restore a backup. Then replace the disk.']),
    data.reviews && problem('warning', ['This node is recovering'], ['It checks which of its values were deleted elsewhere. Its neighbours can appear offline or behind until then.'],
      ['Wait. ', miso('status'), ' shows the progress.']),
  ].filter(Boolean);
}

function remedy(primary, data) {
  if (primary.automatic) return ['If this lasts, start or reconnect its primary or standby, a second node with data, and a majority of the voters.'];
  // A takeover from a running node would leave two primaries.
  const isRunning = primary.primary === data.name || data.peers.some((node) => node.name === primary.primary && node.state === 'reachable');
  const takeOver = primary.function.startsWith('-') ? ['--force', '--', primary.function, data.name] : [primary.function, data.name, '--force'];
  return isRunning
    ? ['If this lasts, run ', miso('doctor'), ' on ', text(primary.primary), '.']
    : ['Start or reconnect ', text(primary.primary), '. If it is down and will not return, take over with ', miso('primary', ...takeOver)];
}

const unavailable = (primary, data) => problem('bad', ['Function ', text(primary.function), ' is unavailable'],
  ['Its commands fail, because ', text(primary.fault), '.'], remedy(primary, data));

const unsafe = (use) => problem('bad', ['Function ', text(use.function), ' needs a primary'],
  ['Clients of this node and of ', text(use.peer), ' use the key ', text(use.key, 'value'), ` as a ${use.pattern}.`], ['Run ', text(use.remedy, 'value')]);

export const functionNotices = (data) => [
  ...data.primaries.filter((each) => each.fault).slice(0, MAX_NOTICES).map((each) => unavailable(each, data)),
  ...data.unsafeUses.filter((use) => !data.primaries.some((each) => each.function === use.function && each.primary)).slice(0, MAX_NOTICES).map(unsafe),
];

export const recoveryNotices = (data) => [
  data.setAside && problem('warning', [`${several(data.setAside, 'value was', 'values were')} set aside`], ['A recovery has removed data that another node may have deleted.'],
    ['List it with ', miso('set-aside'), ', then add --restore or --discard.']),
  data.kept && problem('warning', ['Deleted data may have returned'], ['A recovery has kept values of which another node may have deleted a part.'],
    ['Check those that ', miso('set-aside'), ' lists as kept, then add --dismiss-kept.']),
].filter(Boolean);
