// @module-tag programs
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { findUnfinishedStart } from './classify-evidence.js';
import { readUnitEvidence } from './unit-evidence.js';

const diagnostics = { unit: 'kv', ready: /ready to serve/, error: /error/, signatures: [] };

/** A unit that has just started, and has logged `$FIRST` and then 6,000 errors. */
const machine = `systemctl() {
  printf 'ActiveState=active\\nNRestarts=0\\nInvocationID=1\\nStateChangeTimestampMonotonic=%s000000\\n' "$(cut -d . -f 1 /proc/uptime)"
}
journalctl() { { echo "$FIRST"; yes error | head -n 6000; } | tail -n "$(echo "$5" | sed s/all/+1/)"; }
mountpoint() { false; }
`;

test.each([
  ['ready to serve', undefined],
  ['loading', 'catching-up'],
])('a unit whose log begins with "%s" and continues with errors has the problem %s', async (first, kind) => {
  const env = { PATH: process.env['PATH'], FIRST: first };
  const evidence = await readUnitEvidence(
    (_, script) => {
      const words = ['-c', machine + script.text, 'sh', ...(script.arguments ?? [])];
      return Promise.resolve({
        code: 0,
        stdout: execFileSync('sh', words, { env, encoding: 'utf8' }),
        stderr: '',
      });
    },
    'kv-1',
    diagnostics,
  );
  expect(evidence.lines).not.toContain(first);
  expect(findUnfinishedStart(evidence, diagnostics)?.kind).toBe(kind);
});
