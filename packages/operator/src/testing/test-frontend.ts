import { PassThrough } from 'node:stream';
import type { Frontend } from '../messages/frontend.js';
import { neverInterrupted } from '../messages/interrupts.js';

/** A front end without a terminal, which discards all output. */
export function createTestFrontend(overrides: Partial<Frontend> = {}): Frontend {
  return {
    folder: process.cwd(),
    say: () => undefined,
    onEvent: () => undefined,
    onResult: () => undefined,
    screen: new PassThrough().resume(),
    openInterrupts: neverInterrupted,
    openPrompt: () => null,
    ...overrides,
  };
}
