import { parseReasons } from '@moult/service';
import { findLastMessage, type OutputSummary } from '../program/command-output.js';

/**
 * Extracts the reason codes, the last message and the last hint from a command's output. Pure.
 * @deprecated Use the fields of `ClusterError`, or the result of `--json`.
 */
export function summarizeOutput(lines: readonly string[]): OutputSummary {
  return {
    reasons: [...new Set(parseReasons(lines.join('\n')))],
    message: findLastMessage(lines),
    next: lines.findLast((line) => line.startsWith('next: '))?.slice('next: '.length) ?? null,
  };
}
