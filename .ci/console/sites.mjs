// What the consoles of a parent site and of a child site show, while the child is online and after it has stopped.
//   sites.mjs BROWSER PARENT CHILD PROCESS SCREENSHOTS
//     PARENT, CHILD  the two consoles
//     PROCESS        of the child's node, which is stopped
//     SCREENSHOTS    a folder, or nothing
import assert from 'node:assert/strict';
import { openPage } from './browser.mjs';

const [browserPath, parent, child, childProcess, pictures] = process.argv.slice(2);

const { browser, page, faults, sees } = await openPage(browserPath, 40_000);

async function picture(name) {
  if (!pictures) return;
  for (const width of [390, 1280]) {
    await page.setViewportSize({ width, height: 900 });
    await page.screenshot({ path: `${pictures}/${name}-${width}.png`, fullPage: true });
  }
}

try {
  await page.goto(child);
  await sees('#verdict', 'The parent site (unnamed) is online');
  await sees('h1', 'site shop');
  assert.doesNotMatch(await page.locator('#verdict').innerText(), /No peers/);
  await sees('#sites', /this site reads and writes\s*objects <img>\*, shop\/\*\s*keys catalog:\*, shop:\*/);
  await picture('child-site');

  await page.goto(parent);
  await sees('#verdict', 'Site shop is online');
  await sees('#sites', '<img src=x>');
  await sees('#sites', 'keys catalog:*, shop:*');
  assert.equal(await page.locator('main img').count(), 0);

  process.kill(childProcess, 'SIGTERM');
  await sees('#verdict', 'Site shop is offline');
  await sees('#sites', '1 site below this one: 1 offline');
  await picture('offline-site');
  assert.deepEqual(faults, []);
  console.log('a child site is shown online, and then offline');
} catch (error) {
  console.error(await page.locator('body').innerText(), faults);
  throw error;
} finally {
  await browser.close();
}
