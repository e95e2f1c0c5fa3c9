import { cleanup } from '../machines/cleanup.js';
import type { Terminal } from './program.js';

/** The options of the `down` command. */
export interface DownOptions {
  readonly all: boolean;
  readonly force: boolean;
  readonly json: boolean;
}

/** Removes the resources of dead clouds. A running cloud is reported and kept unless `force` is set. */
export async function removeClouds(
  options: DownOptions,
  terminal: Terminal,
  clean: typeof cleanup = cleanup,
): Promise<void> {
  const clouds = await clean({ force: options.force });
  if (options.json) {
    terminal.stdout(`${JSON.stringify(clouds)}\n`);
    return;
  }
  for (const { cloudId, kind, pid } of clouds) {
    terminal.stderr(
      kind === 'removed'
        ? `${cloudId}: removed.\n`
        : `${cloudId}: still running (process ${pid}), so it was kept; --force removes it too.\n`,
    );
  }
  if (clouds.length === 0) terminal.stderr('No clouds on this machine.\n');
}
