import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Browser, chromium, type Page } from 'playwright-core';

/** The browser from MOULT_CHROMIUM, which bootstrap sets. If it is empty, Debian's Chromium is used. */
const named = process.env['MOULT_CHROMIUM'] ?? '';
const executablePath = named === '' ? '/usr/bin/chromium' : named;

/** The viewport and colour scheme for opening a page. */
export interface PageOptions {
  readonly width: number;
  readonly height: number;
  readonly scheme: 'light' | 'dark';
}

/** A typical desktop window. */
export const desktop: PageOptions = { width: 1280, height: 1024, scheme: 'light' };

/** The same window at 400 % zoom: the 320 CSS pixels of WCAG 2.2, success criterion 1.4.10. */
export const zoomed: PageOptions = { width: 320, height: 256, scheme: 'light' };

/** An open page, with its errors and requests. */
export interface OpenPage {
  readonly page: Page;
  /** Errors of the console and of the page. */
  readonly errors: readonly string[];
  /** All requests other than for the file itself. They are blocked. */
  readonly requests: readonly string[];
}

/** A browser that opens pages from temporary files. Disposal closes it and deletes the files. */
export class TestBrowser implements AsyncDisposable {
  readonly #browser: Browser;
  readonly #folder: string;
  #files = 0;

  private constructor(browser: Browser, folder: string) {
    this.#browser = browser;
    this.#folder = folder;
  }

  static async start(): Promise<TestBrowser> {
    const browser = await chromium.launch({
      executablePath,
      args: ['--no-sandbox', '--disable-background-networking'],
      timeout: 30_000,
    });
    return new TestBrowser(browser, await mkdtemp(join(tmpdir(), 'moult-report-')));
  }

  async open(html: string, { width, height, scheme }: PageOptions = desktop): Promise<OpenPage> {
    this.#files += 1;
    const file = join(this.#folder, `page-${this.#files}.html`);
    await writeFile(file, html);
    const address = pathToFileURL(file).href;
    const page = await this.#browser.newPage({ viewport: { width, height }, colorScheme: scheme });
    page.setDefaultTimeout(10_000);
    const errors: string[] = [];
    const requests: string[] = [];
    page.on('console', (message) => {
      if (message.type() === 'error' || message.type() === 'warning') errors.push(message.text());
    });
    page.on('pageerror', (error) => errors.push(error.message));
    await page.route('**', async (route) => {
      const url = route.request().url();
      if (url === address) return route.continue();
      requests.push(url);
      return route.abort();
    });
    await page.goto(address);
    return { page, errors, requests };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#browser.close();
    await rm(this.#folder, { recursive: true, force: true });
  }
}
