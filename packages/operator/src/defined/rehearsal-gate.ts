import { CommandFailed } from '@moult/service';
import {
  readRehearsalRecord,
  recordObjections,
  type RehearsedChange,
  rehearsalPath,
} from '../definition/rehearsal-record.js';
import { moultBuild } from '../program/moult-build.js';

/** Whether a change was rehearsed. */
export type RehearsalStatus =
  | { readonly kind: 'rehearsed'; readonly lines: readonly string[] }
  | { readonly kind: 'not-rehearsed'; readonly because: readonly string[] };

/** Marks a change to a cluster that was not created from a definition. It cannot be rehearsed, because its starting definition is unknown. */
export const unknownStart = 'unknown-start';

/**
 * Looks for the rehearsal record of a change: in `file`, or else below Moult's local folder `home`.
 * @throws {CommandFailed} (1) if `file` is not a rehearsal record.
 */
export async function rehearsalStatus(
  change: RehearsedChange | typeof unknownStart,
  { home, file }: { readonly home: string; readonly file?: string | undefined },
): Promise<RehearsalStatus> {
  if (change === unknownStart) {
    const because = ['This cluster was not created from a definition, so a rehearsal cannot start from it.'];
    return { kind: 'not-rehearsed', because };
  }
  const record = await readRehearsalRecord(file ?? rehearsalPath(home, change));
  if (record === null) {
    if (file !== undefined)
      throw CommandFailed.of('invalid-input', 1, `There is no rehearsal record ${file}.`);
    return { kind: 'not-rehearsed', because: ['There is no record of a passed rehearsal of this change.'] };
  }
  const because = recordObjections(record, change, moultBuild());
  if (because.length > 0) return { kind: 'not-rehearsed', because };
  const passed = `rehearsal: passed ${record.passed} (${record.scenario}, ${record.cloud} cloud)`;
  return { kind: 'rehearsed', lines: [passed, ...record.substitutions.map((one) => `  ${one}`)] };
}
