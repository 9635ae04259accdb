// The tree of sites: a table, and notices about the sites that are offline or behind.
import { bytes, count, duration, element, miso, notice, problem, several, text } from './text.js';
import { cell, fill } from './table.js';

const MAX_NOTICES = 3;
const LINK_CLASSES = { online: 'reachable', behind: 'behind', offline: 'unreachable', removed: 'stopped', unknown: 'stopped' };

const isParent = (site) => site.relation === 'parent';
const subject = (site) => [isParent(site) ? 'The parent site ' : 'Site ', text(site.path)];
const quiet = (words) => element('span', 'quiet', words);

function siteNotice(site, own) {
  if (site.state === 'behind') {
    return problem('warning', [...subject(site), ' is behind'],
      [site.oldestMs ? `Connected, but changes made up to ${duration(site.oldestMs)} ago are not acknowledged yet.` : 'It is connected, and catching up.'],
      ['Wait. If this lasts, check the link, and MISO_UPLINK_BANDWIDTH and MISO_UPLINK_INTERVAL in the child site.']);
  }
  const since = site.offlineMs ? `For at least ${duration(site.offlineMs)}. ` : '';
  const fault = isParent(site) && own.uplinkFault ? [' Last error: ', text(own.uplinkFault)] : [];
  return problem('bad', [...subject(site), ' is offline'], [since, 'The sites exchange their changes when they reconnect.', ...fault],
    isParent(site) ? checkUplink() : ['Check that its nodes run, and run ', miso('doctor'), ' on one of them.']);
}

const checkUplink = () => ['Check that this machine reaches the addresses in MISO_UPLINKS, and run ', miso('doctor'), ' here.'];

// Returns the problems, or else a summary.
export function siteNotices(own) {
  const troubled = own.sites.filter((site) => site.state === 'offline' || site.state === 'behind' || (isParent(site) && site.state === 'removed'));
  const problems = troubled.slice(0, MAX_NOTICES).map((site) => siteNotice(site, own));
  const more = own.below.offline + own.below.behind + troubled.filter(isParent).length - MAX_NOTICES;
  if (more > 0) {
    problems.push(problem('warning', [`${several(more, 'more site is', 'more sites are')} offline or behind`], [], ['See the table of sites, which lists them first.']));
  }
  const parent = own.sites.find(isParent);
  if (own.uplinkFault && ['online', 'behind'].includes(parent?.state)) {
    problems.push(problem('warning', ['This node has no uplink'], ['Its changes go through another node of this site. Last error: ', text(own.uplinkFault)], checkUplink()));
  }
  const online = own.below.online + (parent?.state === 'online' ? 1 : 0);
  if (problems.length > 0 || online === 0) return { problems, summary: [] };
  const first = own.sites.find((site) => site.state === 'online');
  const head = online === 1 && first ? [...subject(first), ' is online'] : [`${count(online)} other sites are online`];
  return { problems, summary: [notice('good', head, 'No connected site is behind.')] };
}

function prefixList({ objects, keys, inAll }) {
  if (objects.includes('')) return ['all objects'];
  if (inAll === 0) return [quiet('nothing')];
  const line = (label, prefixes) => prefixes.length === 0 ? ''
    : element('div', '', label, ...prefixes.flatMap((prefix, i) => [i ? ', ' : ' ', text(`${prefix}*`, 'value')]));
  const others = inAll - objects.length - keys.length;
  return [line('objects', objects), line('keys', keys), others > 0 ? `and ${count(others)} more` : ''];
}

// The prefixes are those of the uplink's child end. A node does not know them for sites further below, or before its first uplink.
function prefixes(site) {
  if (!site.receives?.inAll) return quiet('\u2013');
  const part = (verb, list) => [element('small', '', isParent(site) ? `this site ${verb}` : verb), ...prefixList(list)];
  return JSON.stringify(site.receives) === JSON.stringify(site.writes)
    ? part('reads and writes', site.receives)
    : [...part('reads', site.receives), ...part('writes', site.writes)];
}

function siteCells(site) {
  const state = site.state === 'offline' && site.offlineMs ? `offline for ${duration(site.offlineMs)}` : site.state;
  const others = site.nodesInAll - site.nodes.length;
  const nodes = () => [...site.nodes.flatMap((node, i) => i ? [', ', text(node)] : [text(node)]), others > 0 ? ` and ${count(others)} more` : ''];
  // A node has figures only for its own uplinks.
  const traffic = (number) => cell([site.links, bytes(number)], () => site.links ? bytes(number) : quiet('\u2013'), 'number');
  return [
    cell([site.path, site.nodes, others], () => [text(site.path), element('small', '', ...(isParent(site) ? ['parent site'] : nodes()))]),
    cell([state], () => element('span', `link ${LINK_CLASSES[site.state]}`, element('span', '', state))),
    cell([site.receives, site.writes], () => prefixes(site)),
    cell([site.links, site.waiting, site.oldestMs], () => [
      site.waiting ? several(site.waiting, 'value') : quiet(site.links ? 'none' : '\u2013'),
      element('small', '', site.oldestMs ? `for ${duration(site.oldestMs)}` : ''),
    ]),
    traffic(site.sentBytes),
    traffic(site.receivedBytes),
  ];
}

function summary(own) {
  const states = Object.entries(own.below).filter(([, number]) => number > 0);
  if (states.length === 0) return '';
  const below = states.reduce((sum, [, number]) => sum + number, 0);
  const omitted = own.sitesInAll - own.sites.length;
  return `${several(below, 'site')} below this one: ${states.map(([state, number]) => `${count(number)} ${state}`).join(', ')}.`
    + (omitted > 0 ? ` ${count(omitted)} are not shown; those that are offline or behind come first.` : '');
}

// Hides the section if the node knows no other site.
export function showSites(section, own) {
  section.hidden = !own?.sitesInAll;
  if (section.hidden) return;
  section.querySelector('.note').textContent = summary(own);
  fill(section.querySelector('tbody'), own.sites.map((site) => ({ key: `${site.relation} ${site.path}`, cells: siteCells(site) })),
    ['Site', 'Uplink', 'Prefixes', 'Unacknowledged', 'Sent', 'Received']);
}
