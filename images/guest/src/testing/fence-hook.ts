import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

/** Runs Python code that can import `stalled_leader`, and returns its output. The variable `given` holds the value of that name. */
export function runFenceCode(code: string, given: unknown): string {
  const program = `import json, runpy, sys, stalled_leader\ngiven = json.load(sys.stdin)\n${code}`;
  const env = { PATH: process.env['PATH'], PYTHONPATH: join(import.meta.dirname, '../../cluster/volume') };
  const input = JSON.stringify(given);
  return execFileSync('python3', ['-B', '-c', program], { env, input, encoding: 'utf8' }).trim();
}
