import { randomUUID } from 'node:crypto';
import type { RunOutcome } from './machine.js';

/** A script wrapped with a deadline that is enforced on the remote machine. */
export interface Guarded {
  /** The wrapper command, to be run as root with `sh -c`. */
  readonly command: string;
  /** The standard input for the wrapper command. */
  readonly input: string;
  /** The client-side timeout in seconds, slightly longer than the remote deadline. */
  readonly clientSeconds: number;
  /** Removes the marker that the wrapper prints on a timeout, so that users do not see it in the script's output. */
  shown(text: string): string;
  /** Corrects the outcome to `deadline` if the script timed out. */
  judge<Outcome extends RunOutcome>(outcome: Outcome): Outcome;
}

/** The delay between SIGTERM and SIGKILL. */
const killAfterSeconds = 5;

/** How much longer than a script's deadline the client waits for it, to allow for network and machine latency. */
const graceSeconds = 10;

/**
 * Wraps a script in `timeout`, because closing the connection would leave it running. A script can itself exit with the codes of `timeout`
 * (124 or 137), so the wrapper signals a real timeout by printing a random marker as the last line. `timeout` never fires early, so the
 * marker is printed only if the deadline has passed on the machine's clock (in hundredths of a second).
 */
export function guarded(
  script: string,
  deadlineSeconds: number,
  {
    killAfter = killAfterSeconds,
    word = `deadline-${randomUUID()}`,
  }: { killAfter?: number; word?: string } = {},
): Guarded {
  const command = [
    'uptime() { read -r up rest </proc/uptime; printf %s "${up%.*}${up#*.}"; }',
    'begun=$(uptime)',
    `timeout --kill-after=${killAfter} ${deadlineSeconds} sh -s`,
    'code=$?',
    'case $code in',
    `124 | 137) [ $(($(uptime) - begun)) -lt ${Math.round(deadlineSeconds * 100)} ] || printf '\\n%s\\n' ${word} ;;`,
    'esac',
    'exit "$code"',
  ].join('\n');
  return {
    command,
    // The shell parses a compound command completely before running it, so the script cannot consume its own text from stdin.
    input: `{\n${script}\n} </dev/null\n`,
    clientSeconds: deadlineSeconds + killAfter + graceSeconds,
    shown: (text) => text.replace(`\n${word}\n`, ''),
    judge: (outcome) => {
      const passed = outcome.tail.includes(word) || outcome.ended.kind === 'deadline';
      if (!passed) return outcome;
      const tail = outcome.tail.replace(`\n${word}\n`, '');
      return { ...outcome, tail, ended: { kind: 'deadline', afterMs: deadlineSeconds * 1000 } };
    },
  };
}
