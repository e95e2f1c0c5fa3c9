import { X509Certificate } from 'node:crypto';
import { dateText } from '@moult/rolling-upgrade/internal';
import { etcdSecretNames } from './new-etcd-secrets.js';

const dayMs = 86_400_000;

/** Warn this many days before the certificates expire, which leaves time to plan a rotation. */
const warningDays = 60;

/**
 * A warning if the certificates expire soon or have expired; otherwise, or for an invalid text, none. It checks only the operator's
 * certificate, because a cluster's certificates all expire together. Pure.
 */
export function certificateEnd(secrets: ReadonlyMap<string, string>, now: number): readonly string[] {
  const end = endOf(secrets.get(etcdSecretNames.operator));
  if (end === null || end - now > warningDays * dayMs) return [];
  const date = dateText(end);
  const says =
    end <= now
      ? `The certificates of the cluster expired on ${date}`
      : `The certificates of the cluster expire on ${date}, in ${String(Math.floor((end - now) / dayMs))} days`;
  const how = end <= now ? 'and restarts the members' : 'while the cluster runs';
  return [
    `${says}: members refuse each other and the operator from then on. The command renew-certificates replaces them ${how}.`,
  ];
}

function endOf(text: string | undefined): number | null {
  try {
    return text === undefined ? null : new Date(new X509Certificate(text).validTo).getTime();
  } catch {
    return null;
  }
}
