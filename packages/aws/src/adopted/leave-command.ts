import { quoted } from '../ssh/upload.js';
import { releasedLeaveCommand } from './compat.js';

/** Sets the variables of the preamble's `refuse_leave` for a script. Without words, no `ExecStop` is refused. */
export function withLeaveCommand(script: string, words: readonly string[] = releasedLeaveCommand): string {
  const glob = `*${words.map((word) => word.replaceAll(/[*?[\\]/g, '\\$&')).join('*')}*`;
  return `leave_command=${quoted(words.join(' '))}\nleave_glob=${quoted(glob)}\n${script}`;
}
