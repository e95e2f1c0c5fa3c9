import { createHash } from 'node:crypto';

/**
 * The prefix of the keys that a workload's scripts write. The environment's name is random, so a copy of real data has none of these keys.
 * They are valid names in most services. Pure.
 */
export function deriveScriptPrefix(environment: string): string {
  return `moult-${createHash('sha256').update(environment).digest('hex').slice(0, 8)}-`;
}
