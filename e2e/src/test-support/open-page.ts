import { pathToFileURL } from 'node:url';
import { chromium, type Page } from 'playwright-core';

/** The path of the browser that the bootstrap script found. If the variable is empty, Debian's Chromium is used. */
const named = process.env['MOULT_CHROMIUM'] ?? '';
const executablePath = named === '' ? '/usr/bin/chromium' : named;

/** A page in its own browser, with its errors and requests. */
interface OpenPage extends AsyncDisposable {
  readonly page: Page;
  /** Errors and warnings of the console, and errors of the page. */
  readonly errors: readonly string[];
  /** All requests other than for the file itself. They are blocked. */
  readonly requests: readonly string[];
}

/** Opens a page from disk without network access, as the recipient of a report would. */
export async function openPage(file: string): Promise<OpenPage> {
  const browser = await chromium.launch({ executablePath, args: ['--no-sandbox'], timeout: 30_000 });
  const page = await browser.newPage({ viewport: { width: 1280, height: 1024 } });
  const [errors, requests]: [string[], string[]] = [[], []];
  page.on('console', (message) => {
    if (['error', 'warning'].includes(message.type())) errors.push(message.text());
  });
  page.on('pageerror', (error) => errors.push(error.message));
  const address = pathToFileURL(file).href;
  await page.route('**', (route) => {
    if (route.request().url() === address) return route.continue();
    requests.push(route.request().url());
    return route.abort();
  });
  await page.goto(address);
  return { page, errors, requests, [Symbol.asyncDispose]: () => browser.close() };
}
