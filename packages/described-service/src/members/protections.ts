import type { DataProtection } from '@moult/service';
import type { Description } from '../format/description.js';
import { buildCommand } from './command.js';

/** The limit of a test (ms), which may start a JVM. */
const deadlineMs = 30_000;

/** Safety rule: only this exit code means that a protection is missing, because any failing command of a script may exit with 1. */
const missingExitCode = 3;

/** Builds the checks of a description's `create.protections`. */
export function buildDataProtections({ create }: Description): readonly DataProtection[] {
  return Object.values(create?.protections ?? {}).map(({ test, risk, command }) => ({
    risk,
    command: command.trim(),
    check: async ({ run }, node) => {
      const script = buildCommand({
        script: test,
        words: [],
        variables: {},
        deadlineMs,
        isExclusive: false,
        isCreated: true,
      });
      const result = await run?.(node, { ...script, deadlineMs });
      if (result?.code === 0) return 'present';
      return result?.code === missingExitCode ? 'missing' : 'unknown';
    },
  }));
}
