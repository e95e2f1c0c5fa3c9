import { certificateAdvice } from '@moult/aws';
import { z } from 'zod';
import { BuildRefused } from '@moult/image-builder';
import { ConfigUnreadable, TerraformFailed, recordFailure, say } from '@moult/operator/errors';
import { CommandFailed, type ExitCode, type Reason, reasonLines } from '@moult/service';

/** Prints an error and returns its exit code. */
export function sayError(error: unknown): ExitCode {
  const { exitCode, lines } = reportOf(error);
  for (const line of lines) say(line);
  recordFailure(lines.filter((line) => !/^(reason|next): /.test(line)).join('\n'));
  const stack = process.env['MOULT_DEBUG'] !== undefined && error instanceof Error ? (error.stack ?? '') : '';
  // Stack lines are indented, so that text quoted in them cannot be mistaken for Moult's own output.
  for (const line of stack === '' ? [] : stack.split('\n')) say(`  ${line}`);
  return exitCode;
}

/** The message lines and the exit code for an error. Pure. */
export function reportOf(error: unknown): { readonly exitCode: ExitCode; readonly lines: readonly string[] } {
  if (error instanceof CommandFailed) {
    const next = error.next === undefined ? [] : [`next: ${error.next}`];
    return {
      exitCode: error.exitCode,
      lines: [...error.sentences, ...reasonLines(...error.reasons), ...next],
    };
  }
  if (error instanceof TerraformFailed) {
    return {
      exitCode: 1,
      lines: [
        `terraform: ${error.message}`,
        error.advice,
        `log:  ${error.log}`,
        ...reasonLines('terraform-failed'),
      ],
    };
  }
  if (error instanceof Error && error.name === 'AbortError') {
    return {
      exitCode: 130,
      lines: [`${error.message}; to resume, run the same command again.`, ...reasonLines('interrupted')],
    };
  }
  if (error instanceof z.ZodError)
    return { exitCode: 1, lines: [...sentencesOf(error), ...reasonLines('invalid-input')] };
  if (!(error instanceof Error))
    return { exitCode: 1, lines: [String(error), ...reasonLines('unexpected-error')] };
  const plain = error instanceof ConfigUnreadable || error instanceof BuildRefused || error.name === 'Error';
  const advice = certificateAdvice(error);
  const next = advice === null ? [] : [`next: ${advice}`];
  return {
    exitCode: 1,
    lines: [
      plain ? error.message : `${error.name}: ${error.message}`,
      ...reasonLines(reasonOf(error)),
      ...next,
    ],
  };
}

function reasonOf(error: Error): Reason {
  if (error instanceof BuildRefused) return error.kind;
  // The service probe packages cannot import CommandFailed, so they set the reason code on a plain Error.
  if ('reason' in error && error.reason === 'secret-missing') return error.reason;
  return error instanceof ConfigUnreadable ? 'invalid-input' : 'unexpected-error';
}

/** One sentence per schema violation, which names its field. */
function sentencesOf({ issues }: z.ZodError): readonly string[] {
  return issues.map(({ path, message }) => `${path.length === 0 ? 'input' : path.join('.')}: ${message}.`);
}
