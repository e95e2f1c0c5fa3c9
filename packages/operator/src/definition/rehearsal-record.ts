import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { digestOf, imageIdentity, type ResolvedCluster, resolvedSchema } from './resolved.js';
import { readJsonFile, writeJsonFile } from './stored-json.js';
import { ignoreFolder } from '@moult/aws/internal';
import { type VerifiedUpgrade, verifiedUpgradeSchema } from './verified-upgrade.js';

/** The cluster before or after a rehearsed change. */
interface RehearsedSide {
  readonly definition: ResolvedCluster;
  /** The version that the members reported. */
  readonly serviceVersion: string;
}

/** The evidence that a change passed its rehearsal. This is a stored format. */
export interface RehearsalRecord {
  readonly version: 1;
  /** The cluster before the change. Null for an adopted cluster, whose image was tested with `check-image` instead of a rehearsal. */
  readonly from: RehearsedSide | null;
  readonly to: RehearsedSide;
  /** The adopted cluster on whose data the image was checked: `ACCOUNT/REGION/NAME`. */
  readonly adopted?: string | undefined;
  /** The digest of the service's description, if it has one. */
  readonly descriptionDigest?: string | undefined;
  /** The build of Moult that ran the rehearsal. */
  readonly moult: string;
  /** The name of the scenario, or `check-image`. */
  readonly scenario: string;
  readonly cloud: 'aws' | 'local';
  /** The settings that the rehearsal had to replace in order to run on its cloud, one sentence each. */
  readonly substitutions: readonly string[];
  /** The version that the rehearsal finalized the upgrade to. Absent if it finalized nothing. */
  readonly finalized?: string | undefined;
  /** When the rehearsal passed, in ISO 8601 format. */
  readonly passed: string;
}

/** A change that needs a rehearsal. `from` is null for an adopted cluster. */
export interface RehearsedChange {
  readonly from: ResolvedCluster | null;
  readonly to: ResolvedCluster;
  /** The adopted cluster, as `ACCOUNT/REGION/NAME`. An image check is valid only for that cluster. */
  readonly adopted?: string | undefined;
}

const side = z.object({ definition: resolvedSchema, serviceVersion: z.string() });
const schema: z.ZodType<RehearsalRecord> = z.object({
  version: z.literal(1),
  from: side.nullable(),
  to: side,
  adopted: z.string().optional(),
  descriptionDigest: z.string().optional(),
  moult: z.string(),
  scenario: z.string(),
  cloud: z.enum(['aws', 'local']),
  substitutions: z.array(z.string()),
  finalized: z.string().optional(),
  passed: z.string(),
});

/** Identifies the parts of a definition that a rehearsal exercises. The instance type, the network and the tags are not among them. Pure. */
function rehearsalKey(definition: ResolvedCluster): string {
  const { name, nodes, strategy, authentication, pointInTimeRecovery } = definition;
  const image = imageIdentity(definition);
  return digestOf({ name, nodes, strategy, authentication, pointInTimeRecovery, image }).slice(0, 12);
}

function startKey({ from, adopted }: RehearsedChange): string {
  return from === null ? `adopted-${digestOf([adopted]).slice(0, 12)}` : rehearsalKey(from);
}

function changeOf({ from, to, adopted }: RehearsalRecord): RehearsedChange {
  return { from: from?.definition ?? null, to: to.definition, adopted };
}

/** The default path of the rehearsal record for a change, below Moult's local folder. Pure. */
export function rehearsalPath(home: string, change: RehearsedChange): string {
  return join(home, 'rehearsals', `${change.to.name}-${startKey(change)}-${rehearsalKey(change.to)}.json`);
}

/** Writes a record to its default path, which it returns, and to `copy` if that is given. */
export async function writeRehearsalRecord(
  home: string,
  record: RehearsalRecord,
  copy?: string,
): Promise<string> {
  const path = rehearsalPath(home, changeOf(record));
  ignoreFolder(home, dirname(path));
  await writeJsonFile(path, record);
  if (copy !== undefined) await writeJsonFile(copy, record);
  return path;
}

/** Reads a record of any version. Null if the file does not exist. */
export async function readAnyRehearsalRecord(
  path: string,
): Promise<RehearsalRecord | VerifiedUpgrade | null> {
  // The version is read first, because a union of both schemas would not name a damaged field.
  const found = await readJsonFile(
    path,
    z.object({ version: z.unknown().optional() }),
    'a rehearsal record',
    2,
  );
  if (found?.version !== 2) return readRehearsalRecord(path);
  return readJsonFile(path, verifiedUpgradeSchema, 'a rehearsal record', 2);
}

/** Reads a record that `rehearse` wrote. Null if the file does not exist. */
export function readRehearsalRecord(path: string): Promise<RehearsalRecord | null> {
  return readJsonFile(path, schema, 'a rehearsal record');
}

/**
 * Deletes the rehearsal record of a change from its default path. `copy` is a path that the user chose, so that file is deleted only if it
 * is a record of this change.
 */
export async function removeRehearsalRecord(
  home: string,
  change: RehearsedChange,
  copy?: string,
): Promise<void> {
  const path = rehearsalPath(home, change);
  await rm(path, { force: true });
  if (copy === undefined) return;
  const found = await readRehearsalRecord(copy).catch(() => null);
  if (found !== null && rehearsalPath(home, changeOf(found)) === path) await rm(copy);
}

/** The reasons why a rehearsal record does not cover a change, one sentence each. Empty if it does. Pure. */
export function recordObjections(
  record: RehearsalRecord,
  change: RehearsedChange,
  moult: string,
): readonly string[] {
  const sides = [record.from, record.to].filter((one) => one !== null);
  const otherStart =
    change.from === null
      ? 'The image was not checked on the data of this adopted cluster.'
      : 'The rehearsal started from a different definition than this environment runs.';
  return [
    ...(startKey(changeOf(record)) === startKey(change) ? [] : [otherStart]),
    ...(rehearsalKey(record.to.definition) === rehearsalKey(change.to)
      ? []
      : ['The rehearsal upgraded to a different definition.']),
    ...sides.flatMap(({ definition: { service }, serviceVersion }) =>
      serviceVersion === service.version
        ? []
        : [`The rehearsal ran ${service.name} ${serviceVersion} as a substitute for ${service.version}.`],
    ),
    ...(record.moult === moult
      ? []
      : [`The rehearsal ran with Moult ${record.moult}, and this is ${moult}.`]),
  ];
}
