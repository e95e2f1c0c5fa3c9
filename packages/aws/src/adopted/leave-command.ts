import { quoted } from '../ssh/upload.js';

/**
 * Prepends the shell variables that make a script refuse to stop a unit whose `ExecStop` runs the leave command `words`. An empty list
 * disables that check.
 */
export function withLeaveCommand(script: string, words: readonly string[] = []): string {
  const glob = `*${words.map((word) => word.replaceAll(/[*?[\\]/g, '\\$&')).join('*')}*`;
  return `leave_command=${quoted(words.join(' '))}\nleave_glob=${quoted(glob)}\n${script}`;
}
