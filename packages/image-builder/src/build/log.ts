import { createWriteStream, mkdirSync, type WriteStream } from 'node:fs';
import { once } from 'node:events';
import { join } from 'node:path';

/** The log file with the complete output of one build. */
export class BuildLog implements AsyncDisposable {
  readonly path: string;
  readonly #file: WriteStream;

  constructor(dir: string, name: string) {
    mkdirSync(dir, { recursive: true });
    this.path = join(dir, name);
    this.#file = createWriteStream(this.path, { mode: 0o600 });
    // Ignore write errors such as a full disk: the log is not worth failing the build for.
    this.#file.on('error', () => undefined);
  }

  write(text: string): void {
    this.#file.write(text);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#file.destroyed) return;
    this.#file.end();
    await once(this.#file, 'close').catch(() => undefined);
  }
}
