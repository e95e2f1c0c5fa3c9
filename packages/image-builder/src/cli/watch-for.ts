import type { Watch } from '../build/events.js';
import { spelledOut } from '../machine/terminal-line.js';
import type { BuildFlags } from './options.js';
import { liveRenderer } from './render-live.js';
import { plainRenderer } from './render-plain.js';
import type { Terminal } from './terminal.js';

/** Chooses the progress renderer: JSON lines with `--json`, a spinner on a terminal, plain lines otherwise. */
export function watchFor(
  { screen }: Pick<Terminal, 'screen'>,
  flags: Pick<BuildFlags, 'json' | 'verbose'>,
): Watch {
  const verbose = flags.verbose === true;
  const write = (line: string): void => void screen.write(`${line}\n`);
  if (flags.json === true) return (event) => write(spelledOut(JSON.stringify(event)));
  return canAnimate(screen) ? liveRenderer(screen, { verbose }) : plainRenderer(write, { verbose });
}

/** A pseudo-terminal without a size is 0 columns wide, which makes ora 9 clear lines in an endless loop. */
function canAnimate({ isTTY, columns = 80 }: Terminal['screen']): boolean {
  return isTTY === true && columns > 0;
}
