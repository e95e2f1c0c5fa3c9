import type { FinalReads } from '@moult/history-checker/internal';

/** Formats the members' final values for the history checker's `--members` option. Pure. */
export function printFinalReads(members: FinalReads): string {
  const named = [...members].map(([member, held]) => [member, Object.fromEntries(held)] as const);
  return `${JSON.stringify(Object.fromEntries(named), undefined, 2)}\n`;
}
