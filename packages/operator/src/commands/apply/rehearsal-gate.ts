import { CommandFailed, type ServiceDefinition } from '@moult/service';
import {
  readAnyRehearsalRecord,
  recordObjections,
  rehearsalPath,
  type RehearsedChange,
} from '../../definition/rehearsal-record.js';
import { moultBuild } from '../../definition/moult-build.js';
import {
  type ImageChange,
  listUpgradeObjections,
  verifiedUpgradePath,
} from '../../definition/verified-upgrade.js';
import { emptyObservation } from '../../rollout/members.js';

/** Whether a change was rehearsed. */
export type RehearsalStatus =
  | { readonly kind: 'rehearsed'; readonly lines: readonly string[] }
  | { readonly kind: 'not-rehearsed'; readonly because: readonly string[] };

/** Marks a change to a cluster that was not created from a definition. It cannot be rehearsed, because its starting definition is unknown. */
export const unknownStart = 'unknown-start';

/** The digest of the description that a service was built from, if any. Pure. */
export function findDescriptionDigest(service: Pick<ServiceDefinition, 'rules'>): string | undefined {
  return service.rules(emptyObservation, '').traits.descriptionDigest;
}

/** The service of a change, and the place of its rehearsal record. */
interface RecordSearch {
  readonly service: ServiceDefinition;
  readonly home: string;
  readonly file?: string | undefined;
}

/**
 * Looks for the rehearsal record of a change: in `file`, or else below Moult's local folder `home`.
 * @throws {CommandFailed} (1) if `file` is not a rehearsal record.
 */
export async function findRehearsalStatus(
  change: RehearsedChange | typeof unknownStart,
  { service, home, file }: RecordSearch,
): Promise<RehearsalStatus> {
  if (change === unknownStart) {
    const because = ['This cluster was not created from a definition, so a rehearsal cannot start from it.'];
    return { kind: 'not-rehearsed', because };
  }
  if (change.from !== null && lacksWorkload(service)) {
    const because = [
      `The description of ${service.name} has no workload, so a rehearsal cannot check for lost writes.`,
    ];
    return { kind: 'not-rehearsed', because };
  }
  const record = await readAnyRehearsalRecord(file ?? rehearsalPath(home, change));
  if (record === null) {
    if (file !== undefined) throw CommandFailed.ofInput(`There is no rehearsal record ${file}.`);
    return { kind: 'not-rehearsed', because: ['There is no record of a passed rehearsal of this change.'] };
  }
  if (record.version === 2) {
    const because = ['The record counts only for an adopted cluster whose nodes run one image and version.'];
    return { kind: 'not-rehearsed', because };
  }
  const because = [
    ...recordObjections(record, change, moultBuild()),
    ...(record.descriptionDigest === findDescriptionDigest(service)
      ? []
      : [`The rehearsal ran with another description of ${service.name}.`]),
  ];
  if (because.length > 0) return { kind: 'not-rehearsed', because };
  const finalized = record.finalized === undefined ? '' : `, finalized to ${record.finalized}`;
  const passed = `rehearsal: passed ${record.passed} (${record.scenario}, ${record.cloud} cloud${finalized})`;
  return { kind: 'rehearsed', lines: [passed, ...record.substitutions.map((one) => `  ${one}`)] };
}

/** Looks for the record of an upgrade with `--verify-writes` that made the same change. Null if there is no such record. */
export async function findVerifiedStatus(
  change: ImageChange,
  { service, home, file }: RecordSearch,
): Promise<RehearsalStatus | null> {
  const record = await readAnyRehearsalRecord(file ?? verifiedUpgradePath(home, change));
  if (record?.version !== 2) return null;
  const running = { moult: moultBuild(), descriptionDigest: findDescriptionDigest(service) };
  const because = listUpgradeObjections(record, change, running);
  if (because.length > 0) return { kind: 'not-rehearsed', because };
  const passed = `rehearsal: passed ${record.passed} (verified upgrade of ${record.adopted}, ${record.cloud} cloud)`;
  return { kind: 'rehearsed', lines: [passed] };
}

/** Safety rule: no record counts for a service whose rehearsals write nothing. */
function lacksWorkload({ scriptedWorkload }: ServiceDefinition): boolean {
  return scriptedWorkload !== undefined && scriptedWorkload.scripts === undefined;
}
