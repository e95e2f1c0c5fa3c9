import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { ignoreFolder } from '@moult/aws/internal';
import type { Plan } from '@moult/rolling-upgrade/internal';
import { z } from 'zod';
import { digestOf } from './resolved.js';
import { writeJsonFile } from './stored-json.js';

/** The image and the service version of all nodes, before or after an upgrade. */
interface Side {
  readonly image: string;
  readonly serviceVersion: string;
}

/** An upgrade from one image and version to another. */
export interface ImageChange {
  readonly service: string;
  readonly from: Side;
  readonly to: Side;
}

/** The evidence that an adopted cluster passed an upgrade with `--verify-writes`. This is version 2 of the stored rehearsal record. */
export interface VerifiedUpgrade extends ImageChange {
  readonly version: 2;
  /** The cluster that was upgraded: `ACCOUNT/REGION/NAME`. */
  readonly adopted: string;
  readonly run: string;
  /** The digest of the service's description, if it has one. */
  readonly descriptionDigest?: string | undefined;
  /** The build of Moult that ran the upgrade. */
  readonly moult: string;
  readonly cloud: 'aws' | 'local';
  /** When it passed, in ISO 8601 format. */
  readonly passed: string;
}

const side = z.object({ image: z.string(), serviceVersion: z.string() });

/** Validates a {@link VerifiedUpgrade}. */
export const verifiedUpgradeSchema: z.ZodType<VerifiedUpgrade> = z.object({
  version: z.literal(2),
  service: z.string(),
  from: side,
  to: side,
  adopted: z.string(),
  run: z.string(),
  descriptionDigest: z.string().optional(),
  moult: z.string(),
  cloud: z.enum(['aws', 'local']),
  passed: z.string(),
});

/** The change that a plan makes. Null unless it is an upgrade whose nodes all start from one known image and version. Pure. */
export function findImageChange(plan: Plan): ImageChange | null {
  // Safety rule: nothing tests a restart's script beforehand, so a restart never counts as a rehearsal.
  if (plan.intent !== 'upgrade' || plan.strategy === 'restart') return null;
  const [first, ...others] = plan.moves.filter(({ change }) => change !== 'join').map(({ was }) => was);
  if (first?.image == null || first.version === undefined) return null;
  if (others.some((was) => was?.image !== first.image || was.version !== first.version)) return null;
  return {
    service: plan.service.name,
    from: { image: first.image, serviceVersion: first.version },
    to: { image: plan.image.id, serviceVersion: plan.serviceVersion },
  };
}

/** The default path of the record of a change, below Moult's local folder. Pure. */
export function verifiedUpgradePath(home: string, { service, from, to }: ImageChange): string {
  const digest = digestOf([describeSide(from), describeSide(to)]).slice(0, 12);
  return join(home, 'rehearsals', `${service}-verified-${digest}.json`);
}

/** Writes a record to its default path, which it returns. */
export async function writeVerifiedUpgrade(home: string, record: VerifiedUpgrade): Promise<string> {
  const path = verifiedUpgradePath(home, record);
  ignoreFolder(home, dirname(path));
  await writeJsonFile(path, record);
  return path;
}

/** Deletes the record of a change from its default path. */
export function removeVerifiedUpgrade(home: string, change: ImageChange): Promise<void> {
  return rm(verifiedUpgradePath(home, change), { force: true });
}

/** The reasons why a record does not cover a change, one sentence each. Empty if it does. Pure. */
export function listUpgradeObjections(
  record: VerifiedUpgrade,
  change: ImageChange,
  running: Pick<VerifiedUpgrade, 'descriptionDigest' | 'moult'>,
): readonly string[] {
  const compare = (verb: string, recorded: string, current: string): readonly string[] =>
    recorded === current ? [] : [`The verified upgrade ${verb} ${recorded}, not ${current}.`];
  return [
    ...compare('was of', record.service, change.service),
    ...compare('started from', describeSide(record.from), describeSide(change.from)),
    ...compare('led to', describeSide(record.to), describeSide(change.to)),
    ...compare('ran with Moult', record.moult, running.moult),
    ...(record.descriptionDigest === running.descriptionDigest
      ? []
      : [`The verified upgrade ran with another description of ${change.service}.`]),
  ];
}

function describeSide({ image, serviceVersion }: Side): string {
  return `${serviceVersion} on ${image}`;
}
