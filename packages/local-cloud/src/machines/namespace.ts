import { runQuickCommand } from './quick-command.js';

/** Runs a small program of the host inside the network namespace of a process. */
export function runInNamespace(pid: number, command: readonly string[], input?: string): Promise<string> {
  return runQuickCommand('nsenter', ['-t', String(pid), '-n', ...command], input);
}
