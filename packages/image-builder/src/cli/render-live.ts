import ora from 'ora';
import type { Watch } from '../build/events.js';
import { lastOutputLine } from '../build/waits.js';
import { lineRenderer, seconds } from './render.js';
import type { Terminal } from './terminal.js';

/** The columns taken by the elapsed time and the spinner. */
const reservedColumns = 16;

/**
 * Renders progress on a terminal: a spinner line with the current step, its elapsed time and last output, below the lines of finished
 * steps. The ora library keeps other output out of the spinner line.
 */
export function liveRenderer(screen: Terminal['screen'], options: { readonly verbose: boolean }): Watch {
  const lines = lineRenderer((line) => void screen.write(`${line}\n`), options);
  let startedAt = 0;
  const spinner = ora({
    stream: screen,
    isEnabled: true,
    // The spinner must not swallow keyboard input, because Ctrl-C has to reach the build so that it cleans up.
    discardStdin: false,
    prefixText: () => `  ${seconds(performance.now() - startedAt)}`,
  });
  return (event) => {
    if (event.kind === 'step-started') {
      startedAt = performance.now();
      spinner.start(event.step);
    }
    const news = event.kind === 'output' ? lastOutputLine(event.text) : undefined;
    // Truncate to the terminal width, because a wrapped line would scroll the screen.
    if (event.kind === 'output' && news !== undefined)
      spinner.text = `${event.step}: ${news}`.slice(0, (screen.columns ?? 80) - reservedColumns);
    if (event.kind === 'step-done' || event.kind === 'step-failed') spinner.stop();
    lines(event);
  };
}
