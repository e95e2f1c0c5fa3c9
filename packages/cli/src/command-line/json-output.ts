import { spelledOut } from '@moult/image-builder/internal';
import { mergeResult, mergeOutcome, noOutcome } from '@moult/operator/internal/output';
import type { ClusterEvent } from '@moult/operator/internal/api';
import type { RunEvent } from '@moult/rolling-upgrade/internal';
import { type CommandResult, type EventBody, outputVersion } from './command-events.js';
import type { OutputFormat } from './output-options.js';
import { recordOutput, printJson } from '../output/say.js';

/** Matches printed lines that must not become the message of a result: details, hints and report paths. */
const secondary = /^(\s|$|(reason|next|also|report): |to resume, )/;

/** Collects the output of a running command for `--json` or `--events`. */
export interface JsonOutput {
  /** Records a usage error, which Commander prints itself. */
  rejectUsage(message: string): void;
  /** Prints the result, and stops recording. */
  finish(exitCode: number): void;
}

/** Records a command's output for its result document, and prints its events if `format` selects them. */
export function startJsonOutput(command: string, format: OutputFormat): JsonOutput {
  const lines: string[] = [];
  let data: CommandResult['data'] = null;
  let outcome = noOutcome;
  let hasOwnDocument = false;
  const emit = format === 'events' ? createEventPrinter() : () => undefined;
  const recording = recordOutput({
    onMessage: (line) => lines.push(line),
    onOutcome: (later) => (outcome = mergeOutcome(outcome, later)),
    onData: (more) => (data = mergeResult(data, more)),
    ...(format === 'failure' ? { onDocument: () => (hasOwnDocument = true) } : {}),
    onEvent: (event) => emit(eventBody(event)),
  });
  emit({ type: 'started', command });
  return {
    rejectUsage: (message) => {
      outcome = { reasons: ['invalid-input'], message: message.replace(/^error: /, ''), next: null };
    },
    finish: (exitCode) => {
      recording[Symbol.dispose]();
      const lastLine = lines.findLast((line) => !secondary.test(line)) ?? null;
      const message = (exitCode === 0 ? null : outcome.message) ?? lastLine;
      const result = { command, exitCode, ...outcome, message, next: outcome.next?.text ?? null, data };
      if (format === 'events') emit({ type: 'result', ...result });
      else if (format === 'result' || (exitCode !== 0 && !hasOwnDocument))
        printJson({ version: outputVersion, ...result });
    },
  };
}

/**
 * Converts an engine event to an event of `--events`. Returns null for observations, and for successful calls, which the journal records.
 * Pure.
 */
export function eventBody(event: RunEvent): ClusterEvent | null {
  switch (event.kind) {
    case 'looked':
      return null;
    case 'recorded':
      return { type: 'journal', entry: event.entry };
    case 'waiting': {
      const waits = event.waits.flatMap(({ subject, step, for: verdicts }) =>
        verdicts.map(({ on, says }) => ({ subject, step, gate: on, message: says })),
      );
      return waits.length === 0 ? null : { type: 'waiting', waits };
    }
    case 'answered': {
      const { subject, effect, outcome } = event;
      if (outcome.kind === 'done') return null;
      return { type: 'call', subject, effect: effect.kind, outcome: outcome.kind, message: outcome.because };
    }
    case 'blind':
      return { type: 'unreachable', message: event.because };
  }
}

/**
 * Returns a function that prints events. It skips an event that equals the previous one, because the engine repeats a wait on every
 * observation.
 */
function createEventPrinter(): (body: EventBody | null) => void {
  // A reader that closes the pipe must not crash a run while a node is out of service.
  process.stdout.off('error', ignoreError).on('error', ignoreError);
  let previous = '';
  return (body) => {
    if (body === null || JSON.stringify(body) === previous) return;
    previous = JSON.stringify(body);
    const event = { version: outputVersion, time: new Date().toISOString(), ...body };
    process.stdout.write(`${spelledOut(JSON.stringify(event))}\n`);
  };
}

const ignoreError = (): undefined => undefined;
