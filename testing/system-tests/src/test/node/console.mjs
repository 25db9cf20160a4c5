// What a person does in the console. The tests of the package systemtests.console make the data and name the scenes.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import axe from 'axe-core';

const rows = page => page.locator('.records summary.row');
const top = async page => (await page.locator('dialog[open]').count() ? page.locator('dialog[open]') : page);

export const open = (page, path) => page.goto(new URL(path, page.url()).href);
export const see = (page, text) => page.getByText(text).filter({ visible: true }).first().waitFor();
export const miss = (page, text) => page.getByText(text).first().waitFor({ state: 'detached' });
export const press = (page, name) => page.getByRole('button', { name, exact: true }).click();
export const follow = (page, name) => page.getByRole('link', { name, exact: true }).first().click();
export const unfold = (page, text) => page.locator('summary', { hasText: text }).first().click();
export const key = (page, name) => page.keyboard.press(name);
export const type = (page, text) => page.keyboard.type(text);
export const tick = (page, label) => page.getByLabel(label).check();
export const choose = (page, name, option = '') => page.getByRole('combobox', { name }).selectOption(option);
/** A line of a schema's differences, which is "added" or "removed". */
export const changed = (page, how, text) => page.locator(`.diff .${how}`, { hasText: text }).waitFor();
export const closed = page => page.locator('dialog').waitFor({ state: 'detached' });
export const disabled = (page, name) => page.getByRole('button', { name, exact: true, disabled: true }).waitFor();

export async function fill(page, label, text) {
  await (await top(page)).getByLabel(label, { exact: true }).fill(text);
}

/** For a provider's form, whose fields may have no labels. */
export const fillNamed = (page, name, text) => page.locator(`input[name="${name}"]`).fill(text);

/** Focuses a text field and puts the caret before the character with this index. */
export async function caret(page, label, index) {
  await (await top(page)).getByLabel(label, { exact: true }).evaluate((field, at) => {
    field.focus();
    field.setSelectionRange(at, at);
  }, Number(index));
}

/** Saves the command that the open dialog shows, or else the page. */
export async function saveCommand(page, file) {
  await writeFile(file, await (await top(page)).locator('.shell:not(.finding *)').textContent());
}

export async function download(page, text, file) {
  const [saved] = await Promise.all([page.waitForEvent('download'), page.getByText(text).click()]);
  await writeFile(file, await readFile(await saved.path()));
}

/** Presses the first copy button with this name, and pastes. A page on plain HTTP cannot read the clipboard in another way. */
export async function copies(page, name, ...lines) {
  await (await top(page)).getByRole('button', { name, exact: true }).first().click();
  await see(page, /^Copied$/);
  await page.evaluate(() => {
    window.pasted = new Promise(done => addEventListener('paste', event => done(event.clipboardData.getData('text/plain')), { once: true }));
  });
  await key(page, 'ControlOrMeta+V');
  assert.equal(await page.evaluate(() => window.pasted), lines.join('\n'));
}

export async function openSecondRecordByKeys(page) {
  await rows(page).first().focus();
  await key(page, 'ArrowDown');
  await key(page, 'Enter');
  await page.locator('.records details:nth-child(2) .record').waitFor();
}

export async function pickFirstBar(page) {
  await page.getByRole('slider').click({ position: { x: 3, y: 20 } });
}

export const seeMatch = (page, pattern) => see(page, new RegExp(pattern));
export const pressMatch = (page, pattern) => press(page, new RegExp(pattern));
export const seeAlert = page => page.getByRole('alert').first().waitFor();

const tableNamed = (page, name) => page.getByRole('table', { name, exact: true });
const sortButton = (page, table, name) => tableNamed(page, table).getByRole('button', { name, exact: true });
export const sortBy = (page, table, name) => sortButton(page, table, name).click();
export const sortByKeyboard = (page, table, name) => sortButton(page, table, name).press('Enter');
export const pointAtRows = (page, table) => tableNamed(page, table).locator('tbody tr').first().hover();
export const pointAway = page => page.mouse.move(0, 0);

/** Clicks a column heading, and moves the pointer to the rows before the broker has sorted them. */
export async function sortAndPointAtRows(page, table, name) {
  let release;
  const released = new Promise(done => { release = done; });
  await page.route(/[?&]sort=/, route => released.then(() => route.continue()));
  try {
    await sortBy(page, table, name);
    await pointAtRows(page, table);
  } finally {
    release();
    await page.unrouteAll({ behavior: 'wait' });
  }
}

let heldReads;

/** Delays the page's requests until `releaseReads`, so that it misses what happens meanwhile. */
export async function holdReads(page) {
  heldReads = Promise.withResolvers();
  await page.route(/\/api\//, route => heldReads.promise.then(() => route.continue()));
}

export async function releaseReads(page) {
  heldReads.resolve();
  await page.unrouteAll({ behavior: 'wait' });
}

/** The runbook shows this entry at the top of the window, and has no Markdown left in its text. */
export async function runbookShows(page, cause) {
  await page.waitForFunction(title => [...document.querySelectorAll('h3')]
    .some(heading => heading.textContent === title && Math.abs(heading.getBoundingClientRect().top) < 40), cause);
  assert.doesNotMatch(await page.locator('.runbook').innerText(), /`|\*\*|\]\(|<!--|^[#|>]/m);
}

/** The loaded page has buttons for exactly these dialogs. */
export const offers = (page, ...labels) => page.waitForFunction(expected => {
  const offered = [...document.querySelectorAll('main button')].map(button => button.textContent).filter(text => text.endsWith('…'));
  const loaded = document.querySelector('header form > *') && document.querySelector('h1') && !document.querySelector('.loading');
  return loaded && [...new Set(offered)].join() === expected;
}, labels.join());

/** Closes the dialog before the broker receives its command. */
export async function pressAndEscape(page, button, command) {
  const { promise: held, resolve } = Promise.withResolvers();
  await page.route(new RegExp(`/api/${command}`), resolve, { times: 1 });
  await press(page, button);
  const request = await held;
  await key(page, 'Escape');
  await closed(page);
  await request.continue();
}

export async function iconLoads(page) {
  const response = await page.request.get(await page.evaluate(() => document.querySelector('link[rel=icon]').href));
  assert.match(response.headers()['content-type'], /^image/);
}

export async function noTable(page) {
  assert.equal(await page.getByRole('table').count(), 0);
}

/** Waits until the elements that match a selector begin with these texts. */
const firstTexts = (page, selector, texts) => page.waitForFunction(([all, expected]) =>
  expected.every((text, at) => document.querySelectorAll(all)[at]?.textContent.trim() === text), [selector, texts]);

export const firstRows = (page, table, ...texts) => firstTexts(page, `table[aria-label="${table}"] td:first-child`, texts);
export const firstRecords = (page, ...values) => firstTexts(page, '.records summary.row > :last-child', values);

/** The keys and the values or columns of the first records, row by row. */
export const firstCells = (page, ...texts) => firstTexts(page, '.records summary.row > :nth-child(n + 3)', texts);
export const highlights = (page, kind, ...texts) => firstTexts(page, `.record .json-${kind}`, texts);
export const reload = page => page.reload();

export async function noClipboardApi(page) {
  assert.equal(await page.evaluate(() => 'clipboard' in navigator), false);
}

export const firstHeadings = (page, ...texts) => firstTexts(page, 'main h2', texts);
export const titled = (page, title) => firstTexts(page, 'head title', [title]);
export const seeRow = (page, pattern) => page.getByRole('row', { name: new RegExp(pattern) }).first().waitFor();
export const upload = (page, label, file) => page.getByLabel(label).setInputFiles(file);

export async function barHeights(page, ...expected) {
  const heights = await page.locator('.volume rect:not(.column)').evaluateAll(bars => bars.map(bar => bar.getAttribute('height')));
  assert.deepEqual(heights.filter(Number), expected);
}

/** The page has exactly these findings, by cause. */
export const findingCards = (page, ...causes) => page.waitForFunction(expected =>
  [...document.querySelectorAll('.cause')].map(card => card.ariaLabel).join() === expected, causes.join());

/** Saves the command of the finding with this cause. */
export async function saveRemedy(page, cause, file) {
  await writeFile(file, await page.getByRole('group', { name: cause }).locator('.shell').textContent());
}

/** Makes the browser report UTC as its own zone, until the next page is loaded. */
export const liveInUtc = page => page.evaluate(() => {
  Intl.DateTimeFormat.prototype.resolvedOptions = () => ({ timeZone: 'UTC' });
  dispatchEvent(new Event('popstate'));
});

/** Calls a function of format.js with the arguments of a JSON array. */
export async function formats(page, name, json, expected) {
  assert.equal(await page.evaluate(async ([call, values]) => (await import('/console/format.js'))[call](...values), [name, JSON.parse(json)]), expected);
}

export async function countsOfRecords(page, expected) {
  const count = /\d (records?|match(es)?|offsets?)\b(?! per)/g;
  let found = null;
  // A search that is starting again shows no count.
  while (!found) {
    await page.locator('main').getByText(new RegExp(count.source)).filter({ visible: true }).first().waitFor();
    found = (await page.locator('main').innerText()).match(count);
  }
  assert.equal(found.length, Number(expected));
}

const chart = (page, title) => page.getByRole('figure', { name: title });

/** The chart is drawn, and its legend has a value that matches. */
export async function chartShows(page, title, pattern) {
  await chart(page, title).locator('canvas').waitFor();
  await chart(page, title).getByRole('listitem').filter({ hasText: new RegExp(pattern) }).waitFor();
}

/** The same for any of the last intervals, which the arrow keys reach. */
export async function chartHad(page, title, pattern) {
  await chart(page, title).locator('canvas').waitFor();
  const slider = chart(page, title).getByRole('slider');
  for (let step = 0; step < 1000; step++) {
    await slider.press(step % 20 ? 'ArrowLeft' : 'End');
    if (new RegExp(pattern).test(await slider.getAttribute('aria-valuetext'))) return;
    if (step % 20 === 19) await page.waitForTimeout(2000); // The chart refreshes no more often.
  }
  assert.fail(`${title} never had ${pattern}`);
}

/** The line of the first disk is drawn at the height that its percentage has on an axis from 0 to 100. */
export async function diskIsDrawnToScale(page) {
  await chart(page, 'Disk use').getByRole('slider').press('End');
  const box = selector => chart(page, 'Disk use').locator(selector).first().boundingBox();
  await chart(page, 'Disk use').locator('.u-cursor-pt').first().waitFor();
  const [plot, point] = [await box('.u-over'), await box('.u-cursor-pt')];
  const drawn = 100 * (1 - (point.y + point.height / 2 - plot.y) / plot.height);
  const stated = parseInt(await chart(page, 'Disk use').locator('li strong').first().textContent(), 10);
  assert.ok(Math.abs(drawn - stated) < 3, `${stated} % is drawn at ${drawn} %`);
}

export async function hoverShowsAnEarlierTime(page, title) {
  await chart(page, title).locator('.u-over').hover({ position: { x: 20, y: 40 } });
  await chart(page, title).getByText(/^\d\d-\d\d \d\d:\d0:00$/).waitFor();
  await chartShows(page, title, '–');
}

/** At the width of a phone, each word of a table is on one line. */
export async function noWordIsBroken(page) {
  await page.setViewportSize({ width: 320, height: 760 });
  const broken = await page.evaluate(() => [...document.querySelectorAll('th, td')].flatMap(({ firstChild: text }) =>
    [...text.data.matchAll(/[\w,]+/g)].filter(({ 0: word, index }) => {
      const range = new Range();
      range.setStart(text, index);
      range.setEnd(text, index + word.length);
      return range.getClientRects().length > 1;
    }).map(([word]) => word)));
  assert.deepEqual(broken, []);
}

export async function noMarkupRan(page) {
  assert.equal(await page.locator('main :is(img, script, b)').count(), 0);
  assert.equal(await page.evaluate(() => window.ran), undefined);
  await assert.rejects(page.evaluate(() => { document.body.innerHTML = '<b>'; }), /TrustedHTML/);
}

/** By axe-core, light on a desk and dark on a phone; and nothing is wider than the window. */
export async function accessible(page) {
  await page.locator('.loading').first().waitFor({ state: 'detached' });
  if (!await page.evaluate(() => 'axe' in window)) await page.evaluate(axe.source);
  for (const [colorScheme, width] of [['dark', 390], ['light', 1200]]) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 760 });
    const found = await page.evaluate(async () => (await axe.run({ resultTypes: ['violations'], preload: false }))
      .violations.map(rule => `${rule.id}: ${rule.nodes[0].html} ${rule.nodes[0].failureSummary}`));
    assert.deepEqual(found, []);
    for (const dialog of await page.locator('dialog[open]').all()) assert.ok(await dialog.isVisible(), `a dialog is hidden at ${width} pixels`);
    const overflows = () => [...document.querySelectorAll('html, dialog')].some(box => box.scrollWidth > box.clientWidth);
    assert.equal(await page.evaluate(overflows), false, `wider than ${width} pixels`);
    if (process.env.CONSOLE_PICTURES) await page.screenshot({ path: `${process.env.CONSOLE_PICTURES}/${Date.now()}-${width}.png`, fullPage: true });
  }
}

export async function picture(page, path, colorScheme) {
  await page.emulateMedia({ colorScheme });
  const { height } = await page.locator('body').boundingBox();
  await page.screenshot({ path, fullPage: true, clip: { x: 0, y: 0, width: 1200, height: Math.min(height, 900) } });
}

export async function withoutJavaScript(page, address) {
  const plain = await page.context().browser().newPage({ javaScriptEnabled: false });
  await plain.goto(address, { waitUntil: 'commit' });
  await plain.waitForURL('**/status');
  await see(plain, 'This port serves');
  await plain.close();
}

/** A page of another port reads, and sends a command by script and by form. */
export async function foreignPage(page, read, command) {
  const server = createServer((_, answer) => answer.setHeader('content-type', 'text/html')
    .end(`<form method="post" enctype="text/plain" action="${command}"><button>Send</button></form>`));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    await page.goto(`http://127.0.0.1:${server.address().port}/`);
    await assert.rejects(page.evaluate(address => fetch(address), read));
    await page.evaluate(address => fetch(address, { method: 'POST', mode: 'no-cors' }).catch(() => {}), command);
    await press(page, 'Send');
    await see(page, "only from the console's own pages");
  } finally {
    server.close().closeAllConnections();
  }
}

export async function refused(page, command) {
  assert.equal(await page.evaluate(async path => (await fetch(path, { method: 'POST' })).status, command), 403);
}

/** Cookies of another application on the same host, of about this size in total. */
export async function addCookies(page, bytes) {
  const url = new URL('/', page.url()).href;
  await page.context().addCookies([0, 1, 2, 3].map(n => ({ name: `sso${n}`, value: 'x'.repeat(bytes / 4), url })));
}

export async function sessionCookieIsSecure(page) {
  const cookies = await page.context().cookies();
  assert.deepEqual(cookies.filter(cookie => cookie.name.includes('mlog')).map(cookie => cookie.secure), [true]);
}
