import { appendFileSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { ignoreFolder } from '@moult/aws/internal';
import { terminalLine } from '@moult/image-builder/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';

/** Where the short output is printed. `columns` is absent if it is not a terminal. */
interface Screen {
  readonly columns?: number;
  write(text: string): unknown;
}

/** Prints summaries in place of details, and writes the full output to a log file. The file is created when the first detail is omitted. */
export class ShortOutput {
  /** Terraform's changes as the preview printed them, until they are applied. */
  previewedChanges: string | undefined;
  readonly #log: string;
  readonly #screen: Screen;
  readonly #home: string | undefined;
  #unsaved = '';
  #state: 'no-log' | 'logging' | 'log-failed' = 'no-log';
  #isOmitting = false;
  #lastSummary: readonly string[] = [];

  constructor(log: string, screen: Screen, home?: string) {
    this.#home = home;
    this.#log = log;
    this.#screen = screen;
  }

  /** Takes a line of the full output. */
  write(line: string): void {
    this.#unsaved += `${new Date().toISOString()}  ${line}\n`;
    if (this.#isOmitting || this.#state !== 'no-log') this.#save();
    if (!this.#isOmitting || this.#state === 'log-failed') this.#print(line);
  }

  /** Prints `summary` in place of the lines that `sayDetails` writes. Of a plan that was just approved, it prints only new warnings. */
  summarize(sayDetails: () => void, summary: readonly string[]): void {
    this.#isOmitting = true;
    try {
      sayDetails();
    } finally {
      this.#isOmitting = false;
    }
    if (this.#state === 'log-failed' || summary.length === 0) return;
    const last = this.#lastSummary;
    this.#lastSummary = summary;
    const isRepeated = omitWarnings(summary) === omitWarnings(last);
    for (const line of summary) if (!isRepeated || !last.includes(line)) this.#print(line);
  }

  /** Never throws, because a full disk must not stop a run while a node is down. */
  #save(): void {
    const text = this.#unsaved;
    this.#unsaved = '';
    if (this.#state === 'log-failed') return;
    try {
      mkdirSync(dirname(this.#log), { recursive: true, mode: 0o700 });
      if (this.#state === 'no-log' && this.#home !== undefined) ignoreFolder(this.#home, dirname(this.#log));
      appendFileSync(this.#log, text, { mode: 0o600 });
      if (this.#state === 'no-log') this.#print(`log: ${this.#log}`);
      this.#state = 'logging';
    } catch (error) {
      this.#state = 'log-failed';
      this.#print(`warning: cannot write the log, so every step is printed: ${errorMessage(error)}`);
    }
  }

  #print(line: string): void {
    this.#screen.write(`${wrapLine(terminalLine(line), this.#screen.columns)}\n`);
  }
}

function omitWarnings(summary: readonly string[]): string {
  return summary.filter((line) => !line.startsWith('  !  ')).join('\n');
}

/** A word with its leading spaces. A command and the rest of its line count as one word, so that the command can be pasted. */
const words = /^(?:next|also|log): .*|\s*(?:\w+=\S+ )*(?:npx|moult|aws|ssh|sudo) .*|\s*\S+/g;

/** Breaks a line between words. Continuation lines are indented, so that quoted text cannot pass for a line of Moult's. */
function wrapLine(line: string, columns = 0): string {
  if (columns === 0 || line.length <= columns) return line;
  const rows: string[] = [];
  for (const [word] of line.matchAll(words)) {
    const row = rows.pop() ?? '';
    if (row === '' || row.length + word.length <= columns) rows.push(row + word);
    else rows.push(row, `       ${word.trimStart()}`);
  }
  return rows.join('\n');
}
