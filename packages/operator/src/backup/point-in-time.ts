import { listFolder } from '@moult/aws/internal';
import { CommandFailed } from '@moult/service';
import { z } from 'zod';
import { clusterPrefix } from '../provisioned/engine/open-cluster.js';
import { clusterId, clusterLabel, type AccountSession } from '../provisioned/session/cluster-session.js';
import { archiveKey, openBackupKeys } from '../provisioned/stack/archive.js';
import type { CommandHints } from '../messages/command-hints.js';
import { explainOtherPlace } from './other-place.js';
import type { Restorable } from './stored-backups.js';

/** ISO 8601, or PostgreSQL's notation. A time without an offset is refused, because a wrong guess would restore another hour. */
const notation = /^(\d{4}-\d\d-\d\d)[t ](\d\d:\d\d)(?::(\d\d)(\.\d{1,6})?)? ?(?:z|utc|([+-]\d\d):?(\d\d)?)$/i;

/**
 * Converts the value of a flag to UTC, and keeps its microseconds. Pure.
 * @throws {CommandFailed} (1)
 */
export function parsePointInTime(given: string, now: Date, flag = '--to'): string {
  const [, day = '', clock = '', seconds = '00', fraction = '', hours = '+00', minutes = '00'] =
    notation.exec(given.trim()) ?? [];
  const { data } = z.iso
    .datetime({ offset: true })
    .safeParse(`${day}T${clock}:${seconds}${hours}:${minutes}`);
  if (data === undefined)
    throw CommandFailed.ofInput(
      `${flag} ${given} must be a date and time with its offset, like 2026-01-31T14:05:00Z or "2026-01-31 15:05:00.25+01".`,
    );
  const time = `${new Date(data).toISOString().slice(0, 19)}${fraction}Z`;
  if (Date.parse(time) <= now.getTime()) return time;
  throw CommandFailed.ofInput(`${flag} ${given} is in the future: it is ${now.toISOString()} now.`);
}

/** Whether the source of a journaled restore is a point in time, and not the id of a backup. Pure. */
export function isPointInTime(id: string | undefined): id is `${string}Z` {
  return z.iso.datetime().safeParse(id).success;
}

/** The refusal of `--from` with `--to` on an image that can read only its own cluster's archive. Pure. */
export function createOldImageRefusal(image: string, hints: CommandHints): CommandFailed {
  const because = `${image} is too old to recover another environment's archive. Rebuild it, and apply that if the cluster exists.`;
  return CommandFailed.of('image-incompatible', 4, because, hints.other('build', '--refresh'));
}

/** Describes a point in time of an environment as the source of a restore. Only a node can tell whether the archive covers it. */
export function describePointInTime(session: AccountSession, time: string, environment: string): Restorable {
  const { release } = session;
  return {
    time,
    manifest: {
      version: 1,
      id: time,
      environment,
      service: release.service.name,
      serviceVersion: '',
      release: release.name,
      imageId: '',
      requiresLogin: true,
      at: time,
      expires: time,
      data: { kind: 'snapshot', bytes: 0 },
    },
    read: async () => {
      await requireArchive(session, environment);
      return { snapshot: new Uint8Array(), saved: new Map() };
    },
  };
}

/** @throws {CommandFailed} (4) without the archive's key, or if the archive is in another bucket and has no replica in the session's. */
async function requireArchive(session: AccountSession, environment: string): Promise<void> {
  const { clients, config, stateBucket: bucket } = session;
  const label = clusterLabel({ ...config, environment });
  const refuse = (...because: readonly string[]): CommandFailed =>
    CommandFailed.of('backup-not-found', 4, because);
  const hasKey = (await openBackupKeys(session, environment).list()).includes(archiveKey);
  const elsewhere = explainOtherPlace(session, environment);
  if (elsewhere.length === 0) {
    if (hasKey) return;
    throw refuse(`${label} has no archive, or its key is lost.`);
  }
  if (!hasKey) throw refuse(`The key of the archive of ${label} is not in ${config.region}.`, ...elsewhere);
  const prefix = `${clusterPrefix({ ...clusterId(session), environment })}archive/`;
  if ((await listFolder(clients.s3, { bucket, prefix })).folders.length > 0) return;
  throw refuse(
    `The archive of ${label} is not replicated to s3://${bucket}/${prefix}, the only place where ${config.environment} reads it.`,
    `Replicate it, or restore a backup, or restore into an environment with the same bucket as ${environment}.`,
  );
}
