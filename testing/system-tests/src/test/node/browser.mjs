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
let page;
let faults = [];

async function newPage(baseURL) {
  await page?.context().close();
  const context = await browser.newContext({
    baseURL, viewport: { width: 1200, height: 760 }, timezoneId: 'Europe/Zurich', ignoreHTTPSErrors: true,
  });
  context.setDefaultTimeout(60_000);
  page = await context.newPage();
  faults = [];
  page.on('pageerror', error => faults.push(error.stack));
  page.on('console', message => /Content Security Policy/.test(message.text()) && faults.push(message.text()));
}

for await (const line of createInterface({ input: process.stdin })) {
  const [scene, ...words] = line.split('\t');
  try {
    await (scene === 'newPage' ? newPage(...words) : scenes[scene](page, ...words));
    assert.deepEqual(faults, []);
    console.error('outcome: ok');
  } catch (failure) {
    const shown = await page?.evaluate(() => document.body.innerText.slice(0, 1500)).catch(() => '');
    console.error(`outcome: ${failure.stack}\n${faults}\nThe page: ${shown}`.replaceAll('\n', '\t'));
  }
}
await browser.close();
