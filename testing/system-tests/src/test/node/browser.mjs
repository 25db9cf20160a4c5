// A Chromium that plays the scenes of console.mjs for Browser.java.
// A line of stdin is a scene's name and arguments, parted by tabs; its outcome is a line of stderr.
import assert from 'node:assert/strict';
import { createInterface } from 'node:readline';
import { chromium } from 'playwright-core';
import * as scenes from './console.mjs';

const browser = await chromium.launch({
  executablePath: process.argv[2],
  // Nothing leaves this machine.
  args: ['--disable-gpu', '--disable-quic', '--no-proxy-server',
    '--host-resolver-rules=MAP foreign.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'],
});
// One page serves all visits, because a new context opens a window, which takes almost two CPU seconds.
const viewport = { width: 1200, height: 760 };
const context = await browser.newContext({ viewport, timezoneId: 'Europe/Zurich', ignoreHTTPSErrors: true });
context.setDefaultTimeout(60_000);
const page = await context.newPage();
const devTools = await context.newCDPSession(page);
let faults = [];
page.on('pageerror', error => faults.push(error.stack));
page.on('console', message => /Content Security Policy/.test(message.text()) && faults.push(message.text()));

/** Opens an address without the cookies, stored preferences, window settings and pointer position of earlier visits. */
async function visit(address) {
  await page.goto('about:blank');
  await context.clearCookies();
  await devTools.send('Storage.clearDataForOrigin', { origin: new URL(address).origin, storageTypes: 'local_storage' });
  await page.setViewportSize(viewport);
  await page.emulateMedia({ colorScheme: 'light' });
  await scenes.pointAway(page);
  faults = [];
  await page.goto(address);
}

for await (const line of createInterface({ input: process.stdin })) {
  const [scene, ...words] = line.split('\t');
  try {
    await (scene === 'visit' ? visit(...words) : scenes[scene](page, ...words));
    assert.deepEqual(faults, []);
    console.error('outcome: ok');
  } catch (failure) {
    const shown = await page.evaluate(() => document.body.innerText.slice(0, 1500)).catch(() => '');
    console.error(`outcome: ${failure.stack}\n${faults}\nThe page ${page.url()}: ${shown}`.replaceAll('\n', '\t'));
  }
}
await browser.close();
