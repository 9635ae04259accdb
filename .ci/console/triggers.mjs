// Checks how the console shows a trigger whose receiver is unavailable, then rejects an event, and then accepts it.
//   triggers.mjs BROWSER CONSOLE MISO NODE SCREENSHOTS
//     MISO, NODE   the command, and the gRPC address of the console's node
//     SCREENSHOTS  a folder, or nothing
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { openPage } from './browser.mjs';

const [browserPath, address, command, node, pictures] = process.argv.slice(2);
const miso = (line) => promisify(execFile)(command, [...line.split(' '), '--node', node]);

let status = 503;
const receiver = createServer(async (request, response) => response.writeHead((await text(request)).includes('sold') ? status : 204).end()).listen(0, '127.0.0.1');
await once(receiver, 'listening');

const { browser, page, faults, sees } = await openPage(browserPath, 60_000);

try {
  await miso(`trigger add sales --function pos --objects <img>* --attempts 1 --url http://127.0.0.1:${receiver.address().port}/accounts?key=private`);
  await miso('add pos sold 1 -o <img>1');
  await page.goto(address);
  await sees('#verdict', 'Trigger sales is failing');
  await sees('#triggers', /objects <img>\*.*at least 1 pending.*503/);
  assert.equal(await page.locator('main img').count(), 0);
  assert.doesNotMatch(await (await fetch(`${page.url().split('#')[0]}/data/node`)).text(), /whsec_|key=private/);
  for (const width of pictures ? [390, 1280] : []) {
    await page.setViewportSize({ width, height: 900 });
    await page.screenshot({ path: `${pictures}/trigger-${width}.png` });
  }

  status = 400;
  // A failure counts only if the receiver accepts another event.
  await miso('add pos returned 1 -o <img>2');
  await sees('#verdict', 'Trigger sales has 1 dead letter');

  status = 204;
  await miso('trigger retry sales');
  await sees('#triggers td[data-label=Delivered]', /^2$/);
  await page.locator('#verdict').filter({ hasNotText: 'Trigger' }).waitFor();
  assert.deepEqual(faults, []);
  console.log('a trigger is shown failing, with a dead letter, and recovered');
} catch (error) {
  console.error(await page.locator('body').innerText(), faults);
  throw error;
} finally {
  receiver.close().closeAllConnections();
  await browser.close();
}
