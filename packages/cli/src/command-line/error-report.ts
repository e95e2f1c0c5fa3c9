import { ClusterError } from '@moult/operator/internal/api';
import { CommandStopped, stopCodes, toFailure } from '@moult/operator/internal/output';
import { say, sayOutcome, recordOutcome } from '../output/say.js';

/** Prints an error and returns its exit code. */
export function sayError(thrown: unknown): number {
  // A command that stopped without an error, such as a halted run, has already printed why.
  if (thrown instanceof ClusterError && !('cause' in thrown)) return thrown.exitCode;
  if (thrown instanceof CommandStopped) {
    sayOutcome(thrown.outcome);
    return stopCodes[thrown.kind];
  }
  const error = thrown instanceof ClusterError ? thrown.cause : thrown;
  const { exitCode, sentences, reasons, step: next } = toFailure(error);
  sayOutcome({ lines: sentences, reasons, next });
  recordOutcome({ reasons, message: sentences.join('\n'), next: null });
  const stack = process.env['MOULT_DEBUG'] !== undefined && error instanceof Error ? (error.stack ?? '') : '';
  // Stack lines are indented, so that text quoted in them cannot be mistaken for Moult's own output.
  for (const line of stack === '' ? [] : stack.split('\n')) say(`  ${line}`);
  return exitCode;
}
