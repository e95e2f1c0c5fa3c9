import { X509Certificate } from 'node:crypto';
import { certificatesIn } from '@moult/member-probe/internal';
import { dateText } from '@moult/rolling-upgrade/internal';
import type { RepairAdvice } from '../../rollout/managed-cluster.js';
import { recordsOf, secretsOf, type AccountSession } from '../session/cluster-session.js';
import { readSecretsNote } from '../../state/secrets-note.js';

/** Returns when the members' stored certificates expired, in milliseconds since the epoch. Null if they are valid, or cannot be replaced. */
export async function readExpiry(session: AccountSession): Promise<number | null> {
  const support = session.release.service.provisioning?.certificates;
  if (support === undefined) return null;
  const secrets = secretsOf(session).nodes;
  const stored = await secrets.read((await secrets.list()).filter((name) => support.isCertificate(name)));
  const end = Math.min(...[...stored.values()].map(latestExpiry));
  return end <= session.now().getTime() ? end : null;
}

/** A bundle of CAs is usable as long as any of them is valid. */
function latestExpiry(pem: string): number {
  const found = certificatesIn(pem);
  return found.length === 0
    ? Infinity
    : Math.max(...found.map((one) => Date.parse(new X509Certificate(one).validTo)));
}

/** The advice if certificates have expired, otherwise null. It precedes any repair, because a new instance would load the same ones. */
export async function adviseExpiry(session: AccountSession): Promise<Omit<RepairAdvice, 'out'> | null> {
  if (session.release.service.provisioning?.certificates === undefined) return null;
  // A caller that may not read the secrets still gets the rest of the status.
  const [end, { expired }] = await Promise.all([
    readExpiry(session).catch(() => null),
    readSecretsNote(recordsOf(session)),
  ]);
  if (end === null && expired === undefined) return null;
  const state =
    end === null
      ? 'Not every member has loaded the new certificates'
      : `The members' certificates expired on ${dateText(end)}`;
  return {
    problems: [`${state}. The next command restarts the members with new ones, and keeps the data.`],
    next: session.hints.other('renew-certificates'),
    comesFirst: true,
  };
}
