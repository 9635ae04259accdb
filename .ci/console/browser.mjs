import axe from 'axe-core';
import { chromium } from 'playwright-core';

/** Starts a browser with one page. `faults` collects the page's uncaught errors, and `sees` waits for a text in an element. */
export async function openPage(executablePath, timeoutMs) {
  const browser = await chromium.launch({ executablePath, args: ['--disable-quic', '--disable-sync', '--no-first-run'] });
  const page = await browser.newPage({ viewport: { width: 1280, height: 900 } });
  page.setDefaultTimeout(timeoutMs);
  const faults = [];
  page.on('pageerror', (error) => faults.push(String(error)));
  const sees = (selector, text) => page.locator(selector).filter({ hasText: text }).first().waitFor();
  return { browser, page, faults, sees };
}

/** Returns the page's violations of the accessibility rules of axe-core. */
export async function accessibilityViolations(page) {
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate(() => window.axe.run());
  return violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`));
}
