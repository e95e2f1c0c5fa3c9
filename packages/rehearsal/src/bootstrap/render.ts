import type { Missing, Settled } from './probe.js';

/** Lists the found and the absent optional prerequisites, one per line. */
export function summary(settled: readonly Settled[]): string {
  const width = Math.max(...settled.map(({ name }) => name.length));
  const says = (one: Settled): string => (one.kind === 'found' ? one.detail : `absent: ${one.without}`);
  return settled.map((one) => `  ${one.name.padEnd(width)}  ${says(one)}\n`).join('');
}

/** Lists the missing prerequisites, each with its next step. */
export function missingText(missing: readonly Missing[]): string {
  return missing.map(({ name, reason, next }) => `bootstrap: ${name}: ${reason}\n  next: ${next}\n`).join('');
}

/** The contents of `.env.local`. Nx loads it for every task, so users need not export the detected settings. */
export function environmentFile(variables: Readonly<Record<string, string>>): string {
  return [
    '# Written by tools/bootstrap.mjs; safe to delete.',
    ...Object.entries(variables).map(([key, value]) => `${key}=${value}`),
    '',
  ].join('\n');
}
