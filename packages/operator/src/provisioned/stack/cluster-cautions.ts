import type { AccessGrant, ServiceDefinition } from '@moult/service';
import { openAllowedOperatorSecrets } from '../session/cluster-secrets.js';
import { isRotatingPasswords } from '../session/next-passwords.js';
import { renewalCautions, readSecretsNote } from '../../state/secrets-note.js';
import type { ClusterStores, SecretStores } from '../session/cluster-stores.js';
import type { CommandHints } from '../../messages/command-hints.js';

/** Days of warning before an application's access expires: enough to deploy a new certificate. */
const mentionedDays = 14;

/** Days of warning before the members' certificates expire: enough to rotate them and to update applications. */
const renewalDays = 60;

interface CautionContext {
  readonly service: ServiceDefinition;
  readonly hints: CommandHints;
  /** The current time, in milliseconds since the epoch. */
  readonly now: number;
  /** Whether this command is rotating secrets, which suppresses the warning about an unfinished rotation. */
  readonly isRotating: boolean;
}

/** Warnings about an unfinished rotation, and about certificates and credentials that expire soon. */
export async function listClusterCautions(
  { records, secrets }: ClusterStores,
  context: CautionContext,
): Promise<readonly string[]> {
  const { service, hints, isRotating } = context;
  const [note, expiring, passwords] = await Promise.all([
    isRotating ? null : readSecretsNote(records),
    listExpiryCautions(secrets, context),
    listPasswordCautions(secrets, context),
  ]);
  return [...(note === null ? [] : renewalCautions(note, service, hints)), ...passwords, ...expiring];
}

async function listPasswordCautions(
  secrets: SecretStores,
  { service, hints }: CautionContext,
): Promise<readonly string[]> {
  if (!(await isRotatingPasswords(service, secrets))) return [];
  return [
    `The rotation of passwords is not finished, and members may refuse the stored ones. Before any repair, run: ${hints.other('renew-certificates', '--passwords').text}`,
  ];
}

async function listExpiryCautions(
  secrets: SecretStores,
  { service: { access }, hints, now }: CautionContext,
): Promise<readonly string[]> {
  const operators = access === undefined ? undefined : await openAllowedOperatorSecrets(secrets);
  if (access === undefined || operators === undefined) return [];
  const end = (await access.membersEnd?.(operators, secrets.nodes)) ?? null;
  return [
    ...membersLines(end, now, hints.other('renew-certificates').text),
    ...expiryLines(await access.list(operators), now, (name) => hints.other('access', `issue ${name}`).text),
  ];
}

/** A warning, with the rotation command, if the members' certificates expire soon or have expired. Pure. */
export function membersLines(end: string | null, now: number, renew: string): readonly string[] {
  if (end === null || Date.parse(end) - now > renewalDays * 86_400_000) return [];
  return [
    `The certificates of the cluster expire on ${end.slice(0, 10)}. To rotate them: ${renew}. Then reissue the credentials of all applications, so that they get the new CA certificate`,
  ];
}

/** A warning, with the command to reissue it, for each grant that expires soon or has expired. Pure. */
export function expiryLines(
  grants: readonly AccessGrant[],
  now: number,
  anew: (name: string) => string,
): readonly string[] {
  return grants.flatMap(({ name, ends }) => {
    const left = ends === null ? Infinity : (Date.parse(ends) - now) / 86_400_000;
    if (ends === null || left > mentionedDays) return [];
    const how =
      left > 0
        ? `expires on ${ends.slice(0, 10)}, in ${String(Math.floor(left))} days`
        : `expired on ${ends.slice(0, 10)}`;
    return [`The access of ${name} ${how}. To reissue it: ${anew(name)}`];
  });
}
