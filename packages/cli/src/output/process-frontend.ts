import { onStopSignals } from '@moult/aws/internal';
import { createInterrupts, type Frontend, type Interrupts } from '@moult/operator/internal/output';
import { openPrompt } from './prompt.js';
import { findShortOutput, recordEvent, recordOutcome, recordResult, say } from './say.js';

/** The front end of the command line: this process's working folder, standard streams and signals. */
export function processFrontend(): Frontend {
  return {
    folder: process.cwd(),
    say,
    shortOutput: findShortOutput(),
    onEvent: recordEvent,
    onResult: recordResult,
    onOutcome: recordOutcome,
    screen: process.stderr,
    openInterrupts: onSignals,
    openPrompt,
  };
}

/** Handles stop signals until disposed, and prints the effect of each. */
export function onSignals(print: (line: string) => void): Interrupts {
  const interrupts = createInterrupts(print);
  const listening = onStopSignals(interrupts.heard);
  return { ...interrupts, [Symbol.dispose]: () => listening[Symbol.dispose]() };
}
