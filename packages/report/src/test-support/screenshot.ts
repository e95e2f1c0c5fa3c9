import { reportOf } from '../build/report-of.js';
import { renderHtml } from '../page/render-html.js';
import { desktop, TestBrowser } from './browser.js';
import { exampleParts, withFault } from './example.js';

/** Takes the screenshot of the example report for the documentation. */
const [file] = process.argv.slice(2);
if (file === undefined) throw new Error('usage: screenshot.ts FILE');
const html = renderHtml(reportOf(withFault(await exampleParts())));
await using browser = await TestBrowser.start();
const { page } = await browser.open(html, { ...desktop, height: 1020 });
await page.screenshot({ path: file });
