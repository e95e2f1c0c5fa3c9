import type { Watch } from '../build/events.js';
import { terminalLine } from '../machine/terminal-line.js';

/** How many of the last lines of a script's output are shown when it fails. */
const shownOnFailure = 30;

/** Renders build events as text lines. Script output is shown in verbose mode or when a step fails. */
export function lineRenderer(print: (line: string) => void, options: { readonly verbose: boolean }): Watch {
  const write = (line: string): void => print(terminalLine(line));
  let recent: string[] = [];
  return (event) => {
    switch (event.kind) {
      case 'step-started':
        recent = [];
        return;
      case 'step-done':
        write(`  ${seconds(event.ms)}  ${event.step}`);
        return;
      case 'step-failed':
        if (!options.verbose) for (const line of recent) write(`           | ${line}`);
        write(`  ${seconds(event.ms)}  ${event.step}: FAILED`);
        return;
      case 'output': {
        const lines = event.text.split(/\r?\n/).filter((line) => line !== '');
        recent = [...recent, ...lines].slice(-shownOnFailure);
        if (options.verbose) for (const line of lines) write(`           | ${line}`);
        return;
      }
      case 'note':
        write(`           ${event.text}`);
        return;
      case 'undone':
        write(`           removed ${event.what}`);
        return;
      case 'undo-failed':
        write(`           could not remove ${event.what} (${event.message}); the next build will try again`);
        return;
    }
  };
}

/** Formats seconds with one decimal place, padded so that durations under two hours align. */
export function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1).padStart(6)} s`;
}
