import type { AccessGrant } from '@moult/service';
import type { ClusterSession } from '../session/cluster-session.js';
import { allowedOperatorSecrets } from './cluster-secrets.js';
import { renewalCautions } from './secrets-note.js';

/** From so many days before its end on, access is mentioned: enough to bring an application a new certificate. */
const mentionedDays = 14;

/** The same of the members' own certificates: enough to plan for a renewal, and for new files of applications. */
const renewalDays = 60;

/** What `plan` and `status` say of certificates, keys and access, a sentence each: a renewal that is not finished, and what ends soon. */
export async function clusterCautions(
  session: Parameters<typeof accessCautions>[0] & Parameters<typeof renewalCautions>[0],
): Promise<readonly string[]> {
  return (await Promise.all([renewalCautions(session), accessCautions(session)])).flat();
}

/** What to say of certificates of members and of applications' access that end soon; nothing to those who may not read what was issued. */
async function accessCautions(
  session: Pick<ClusterSession, 'clients' | 'config' | 'lifetime' | 'now' | 'release' | 'typed'>,
): Promise<readonly string[]> {
  const { access } = session.release.service;
  const operators = access === undefined ? undefined : await allowedOperatorSecrets(session);
  if (access === undefined || operators === undefined) return [];
  const anew = (name: string): string => session.typed.other('access', `issue ${name}`);
  const now = session.now().getTime();
  const end = (await access.membersEnd?.(operators)) ?? null;
  return [
    ...membersLines(end, now, session.typed.other('renew-certificates')),
    ...endingLines(await access.list(operators), now, anew),
  ];
}

/** A sentence where the members' certificates end soon or have ended, with the command that renews them. Pure. */
export function membersLines(end: string | null, now: number, renew: string): readonly string[] {
  if (end === null || Date.parse(end) - now > renewalDays * 86_400_000) return [];
  return [
    `The certificates of the cluster end on ${end.slice(0, 10)}. To renew them: ${renew}. Then issue access to all applications anew, which brings them the authority's new certificate`,
  ];
}

/** A sentence for each that ends soon or has ended, with the command that issues it anew. Pure. */
export function endingLines(
  grants: readonly AccessGrant[],
  now: number,
  anew: (name: string) => string,
): readonly string[] {
  return grants.flatMap(({ name, ends }) => {
    const left = ends === null ? Infinity : (Date.parse(ends) - now) / 86_400_000;
    if (ends === null || left > mentionedDays) return [];
    const how =
      left > 0
        ? `ends on ${ends.slice(0, 10)}, in ${String(Math.floor(left))} days`
        : `ended on ${ends.slice(0, 10)}`;
    return [`The access of ${name} ${how}. To issue it anew: ${anew(name)}`];
  });
}
