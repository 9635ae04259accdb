// Shows what each node holds. Data enters the page only as textContent or value, never as HTML.
const find = (selector, parent = document) => parent.querySelector(selector);
const clone = (template) => find(template).content.firstElementChild.cloneNode(true);
const child = (parent, id) => [...parent.children].find((element) => element.dataset.id === id);
const count = (number, noun) => `${number} ${noun}${number === 1 ? '' : 's'}`;
const say = (text) => (find('#status').textContent = text);

const places = new Map([['cloud', find('#cloud .devices')]]);
let links = {};
let events;

async function send(command) {
  const response = await fetch('commands', {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify(command),
  });
  const result = await response.json();
  if (!response.ok) throw new Error(result);
  return result;
}

/** Handles an event, and announces the text that the action returns, or its failure. */
function on(element, type, action) {
  element.addEventListener(type, (event) => {
    event.preventDefault();
    action().then(say, (error) => say(`That failed: ${error.message}`));
  });
}

/** Hides or removes a focused button without sending the keyboard back to the top of the page. */
function keepFocus(card, change) {
  const focused = card.contains(document.activeElement) && document.activeElement;
  change();
  if (focused && (focused.hidden || !focused.isConnected)) card.focus();
}

function place(name) {
  if (!places.has(name)) {
    const site = clone('#site');
    site.dataset.id = name;
    find('h2', site).textContent = name;
    find('section', site).ariaLabel = name;
    find('.label', site).textContent = `Link to ${name}`;
    on(find('[role=switch]', site), 'click', async () => {
      const action = links[name] ? 'cut' : 'restore';
      await send({ at: name, action });
      return action === 'cut' ? `${name} is cut off, and keeps working.` : `${name} reconnects within a few seconds.`;
    });
    insertSorted(find('#sites'), site);
    places.set(name, find('.devices', site));
    find('#hottest select').replaceChildren(...[...find('#sites').children].map((each) => new Option(each.dataset.id)));
  }
  return places.get(name);
}

function insertSorted(parent, element) {
  parent.insertBefore(element, [...parent.children].find((other) => other.dataset.id > element.dataset.id) ?? null);
}

function addCard(at, id, device) {
  const card = clone('#device');
  const title = `${device.site} ${device.name}`;
  const note = find('input', card);
  Object.assign(card.dataset, { id, site: device.site });
  card.ariaLabel = `${title} at ${at}`;
  find('h3', card).textContent = at === 'cloud' ? title : device.name;
  find('.overheat', card).hidden = at === 'cloud';
  find('.stale', card).hidden = true;

  note.addEventListener('input', () => note.classList.add('unsaved'));
  on(find('form', card), 'submit', async () => {
    await send({ at, id, action: 'note', note: note.value });
    note.classList.remove('unsaved');
    return `Saved the note of ${title}.`;
  });
  on(find('.inspect', card), 'click', async () => {
    await send({ at, id, action: 'inspect' });
    return `Logged an inspection of ${title}.`;
  });
  on(find('.overheat', card), 'click', async () => {
    const report = { at, id, action: 'report', report: crypto.randomUUID(), temperature: 91 + Math.floor(Math.random() * 9) };
    const applied = [await send(report), await send(report)].filter(Boolean).length;
    return `${title} sent its report twice, and the node applied ${applied}.`;
  });
  on(find('.clear', card), 'click', async () => {
    await send({ at, id, action: 'clear' });
    return `Cleared the acknowledged alarms of ${title}.`;
  });
  insertSorted(place(at), card);
  return card;
}

function addAlarm(at, id, alarm) {
  const item = clone('#alarm');
  item.dataset.id = alarm.id;
  on(find('button', item), 'click', async () =>
    (await send({ at, id, action: 'acknowledge', alarm: alarm.id })) ? 'Acknowledged the alarm.' : 'Another operator was faster.');
  return item;
}

function showAlarms(at, id, list, alarms) {
  for (const item of [...list.children]) {
    if (!alarms.some((alarm) => alarm.id === item.dataset.id)) item.remove();
  }
  alarms.forEach((alarm, index) => {
    const item = child(list, alarm.id) ?? list.insertBefore(addAlarm(at, id, alarm), list.children[index] ?? null);
    const isOpen = alarm.acknowledgedBy === null;
    item.classList.toggle('open', isOpen);
    find('span', item).textContent = isOpen ? alarm.text : `${alarm.text}, acknowledged by ${alarm.acknowledgedBy}`;
    find('button', item).hidden = !isOpen;
  });
}

function showDevice({ at, change: { kind, objectId: id, value: device } }) {
  const shown = child(place(at), id);
  if (kind === 'LEFT') return shown?.remove();
  const card = shown ?? addCard(at, id, device);
  const note = find('input', card);
  if (!note.matches('.unsaved') && note.value !== device.note) note.value = device.note;
  find('.temperature', card).textContent = `${device.temperature} °C`;
  find('.reports', card).textContent = count(device.reports, 'report');
  find('.inspections', card).textContent = count(device.inspections, 'inspection');
  keepFocus(card, () => {
    showAlarms(at, id, find('ul', card), device.alarms);
    find('.clear', card).hidden = device.alarms.every((alarm) => alarm.acknowledgedBy === null);
  });
}

function showLinks() {
  for (const [name, isUp] of Object.entries(links)) {
    const site = place(name).closest('.site');
    site.classList.toggle('cut', !isUp);
    find('[role=switch]', site).ariaChecked = isUp;
    find('[role=switch] strong', site).textContent = isUp ? 'on' : 'cut';
  }
  for (const card of place('cloud').children) find('.stale', card).hidden = links[card.dataset.site] !== false;
}

/** Starts the live queries. Each new stream repeats their whole results. */
function listen() {
  events?.close();
  events = new EventSource(find('#only-alarms').checked ? 'events?alarms' : 'events');
  events.addEventListener('open', () => {
    places.forEach((devices) => devices.replaceChildren());
    say('Live. Each panel shows what its own node holds.');
  });
  events.addEventListener('error', () => say('Disconnected: the example has stopped, or too many pages are open.'));
  events.addEventListener('device', (event) => showDevice(JSON.parse(event.data)));
  events.addEventListener('links', (event) => {
    links = JSON.parse(event.data);
    showLinks();
  });
}

on(find('#hottest'), 'submit', async () => {
  const { matches, index, examined } = await send({ at: 'cloud', action: 'hottest', site: find('#hottest select').value });
  find('#hottest output').textContent = matches.map(({ value }) => `${value.site} ${value.name}, ${value.temperature} °C`).join() || 'No device';
  return `The query examined ${count(examined, 'document')}, ${index.length > 0 ? `with the index ${index.join(', ')}` : 'without an index'}.`;
});
find('#only-alarms').addEventListener('change', listen);
listen();
