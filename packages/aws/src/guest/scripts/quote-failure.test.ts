// @module-tag programs
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { dropFrames, quoteFailure } from './preamble.js';

/** The journal has `$LOG` for the current start, and an error of an earlier one. */
const machine = `systemctl() { echo InvocationID=7; }
journalctl() { case $2 in *ID=7) printf '%s\\n' "$LOG" ;; *) echo 'ERROR of an earlier start' ;; esac; }
`;

function quote(lines: readonly string[], functions = machine): string {
  const script = `${functions}${dropFrames}${quoteFailure}read_current_start kv | quote_failure`;
  const env = { PATH: process.env['PATH'], LOG: lines.join('\n') };
  return execFileSync('sh', ['-c', script], { env, encoding: 'utf8' }).trim();
}

const routine = Array.from({ length: 400 }, () => '[main] INFO Closing after an error');

test.each<[string, readonly string[], string]>([
  [
    'the first error with its exception',
    [
      ...routine,
      '[main] ERROR Cannot read',
      'java.io.IOException: bad line',
      '\tat Main.run',
      ...routine,
      'ERROR Exit',
    ],
    '[main] ERROR Cannot read\njava.io.IOException: bad line',
  ],
  [
    'a fatal error too, because the service may have survived the first',
    ['[ERROR] no leader', '[ERROR] retrying', 'panic: nil map', 'goroutine 1 [running]:'],
    '[ERROR] no leader\npanic: nil map',
  ],
  [
    'the message of the first error among JSON lines',
    [
      '{"level":"warn","error":"slow"}',
      '{"level":"fatal","msg":"no database"}',
      '{"level":"error","msg":"bye"}',
    ],
    'no database',
  ],
  [
    'no routine line if there is no error',
    ['the tag is missing', ...routine, '12:00 LOG:  done'],
    'the tag is missing',
  ],
  [
    'the last warning if it has nothing else',
    ['{"level":"info","msg":"running"}', '{"level":"warn","msg":"bad flags","error":"no such file"}'],
    'bad flags: no such file',
  ],
  [
    'whole words of a long line, so that a secret is still recognized',
    [`ERROR ${'x'.repeat(290)} secret-value`],
    `ERROR ${'x'.repeat(290)}`,
  ],
])('a crash report has %s', (_, lines, expected) => {
  expect(quote(lines)).toBe(expected);
});

test("without invocations, the current start follows systemd's last line about a start", () => {
  const oldMachine = `systemctl() { :; }\njournalctl() { [ "$2" != -u ] || printf '%s\\n' "$LOG"; }\n`;
  const log = ['ERROR earlier', 'Started Ledger.', 'ERROR the cause', 'INFO closing', 'ERROR its result'];
  expect(quote(log, oldMachine)).toBe('ERROR the cause');
  expect(quote([...log, 'Started Ledger.'], oldMachine)).toBe('ERROR the cause');
});
