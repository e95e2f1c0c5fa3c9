import { afterAll, beforeAll, expect, test } from 'vitest';
import { reportOf } from '../build/report-of.js';
import type { NodeRow } from '../model/node-row.js';
import { desktop, TestBrowser } from '../test-support/browser.js';
import { exampleParts } from '../test-support/example.js';
import { renderHtml } from './render-html.js';

let browser: TestBrowser;
let html: string;

/** The simulator's ids are short. These have the lengths that AWS and Consul use. */
function withRealIds(node: NodeRow, index: number): NodeRow {
  const kept = (value: string): NodeRow['volume'] => ({ before: value, after: value });
  return {
    ...node,
    node: `postgres-${String(index + 1)}`,
    zone: 'ap-southeast-2a',
    instance: { before: 'i-017d271f3d78e644a', after: 'i-0e5539e0ad5d16147' },
    volume: kept('vol-014b179591902bab7'),
    address: kept('172.131.200.116'),
    nodeId: kept('b13f370d-e3dc-fe02-eff5-af0547445d78'),
    version: { before: '1.9.17', after: '1.10.1' },
    replacedMs: 137_492,
    outMs: 79_699,
    termIncrements: 2,
  };
}

beforeAll(async () => {
  const report = reportOf(await exampleParts());
  html = renderHtml({ ...report, nodes: report.nodes.map(withRealIds) });
  browser = await TestBrowser.start();
});

afterAll(() => browser[Symbol.asyncDispose]());

test('at 1,280 pixels with a scroll bar no table is cut off', async () => {
  const { page } = await browser.open(html, { ...desktop, width: 1280 - 17 });
  const regions = await page.evaluate(() => {
    for (const details of document.querySelectorAll('details')) details.open = true;
    return [...document.querySelectorAll('.scrolls')].map((region) => ({
      name: region.getAttribute('aria-label'),
      hiddenPixels: region.scrollWidth - region.clientWidth,
    }));
  });
  expect(regions.length).toBeGreaterThan(10);
  expect(regions.filter(({ hiddenPixels }) => hiddenPixels > 0)).toEqual([]);
  await page.close();
});

test.each(['light', 'dark'] as const)(
  'in %s mode the colours of the legend differ clearly, and every segment has one of them',
  async (scheme) => {
    const { page } = await browser.open(html, { ...desktop, scheme });
    const fills = (selector: string): Promise<string[]> =>
      page.locator(selector).evaluateAll((all) => all.map((rect) => getComputedStyle(rect).fill));
    // Leave the write pause swatch (`.gap`) out of the colour comparison: it is a translucent band that is recognized by its outline.
    const swatches = await fills('.legend rect:not(.gap)');
    const channels = (fill: string): number[] => (fill.match(/\d+/g) ?? []).map(Number);
    const distance = (a: string, b: string): number =>
      Math.hypot(...channels(a).map((value, index) => value - (channels(b)[index] ?? 0)));
    const alike = swatches.flatMap((a, index) =>
      swatches.slice(index + 1).flatMap((b) => (distance(a, b) < 55 ? [[a, b]] : [])),
    );
    expect(swatches).toHaveLength(9);
    expect(alike).toEqual([]);
    expect(swatches).toEqual(expect.arrayContaining(await fills('.chart .span rect')));
    await page.close();
  },
);
