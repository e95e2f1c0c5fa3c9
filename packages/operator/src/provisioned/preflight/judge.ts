import type { DeniedCall, DiskKey, Quota } from '@moult/aws/internal';
import type { Finding } from './finding.js';

/** The usual upper bound of one command's duration (ms): five nodes on EC2 with the `replace` strategy. */
const commandMs = 3_600_000;

/** The limits on clock skew (ms). AWS rejects requests with more than five minutes of skew; half of that causes a warning. */
const clockMs = { warning: 150_000, refused: 300_000 };

/** The credentials in use, as the SDK reports them. */
export interface ObservedCredentials {
  readonly arn: string;
  readonly account: string;
  readonly sessionToken?: string | undefined;
  readonly expiration?: Date | undefined;
}

/** Reports the identity of the credentials, and whether they expire before the command finishes. Pure. */
export function judgeCredentials(seen: ObservedCredentials, now: number): Finding {
  const subject = 'credentials';
  const who = `${seen.arn} of account ${seen.account}`;
  if (seen.expiration === undefined) {
    if (seen.sessionToken === undefined)
      return { subject, state: 'fine', says: `${who}; they do not expire` };
    return {
      subject,
      state: 'warning',
      says: `${who}; they are temporary, and their expiry is unknown`,
      next: 'log in with a profile, or set AWS_CREDENTIAL_EXPIRATION',
    };
  }
  const leftMs = seen.expiration.getTime() - now;
  const ends = `${who}; they expire in ${String(Math.max(0, Math.floor(leftMs / 60_000)))} min`;
  if (leftMs >= commandMs) return { subject, state: 'fine', says: ends };
  return {
    subject,
    state: 'warning',
    says: ends,
    next: 'refresh them, unless their provider does so automatically',
  };
}

/** Checks the clock skew. `aheadMs` is how far the local clock is ahead of AWS. Pure. */
export function judgeClock(aheadMs: number): Finding {
  const off = Math.abs(aheadMs);
  const state = off >= clockMs.refused ? 'refused' : off >= clockMs.warning ? 'warning' : 'fine';
  const says = `${String(Math.round(off / 1000))} s ${aheadMs < 0 ? 'behind' : 'ahead of'} AWS`;
  const subject = 'clock';
  return state === 'fine'
    ? { subject, state, says }
    : { subject, state, says, next: 'synchronize the clock' };
}

/**
 * Reports the actions that IAM's simulator denies the caller. It only warns, because the simulation ignores session policies and organisation
 * policies. Pure.
 */
export function judgePermissions(denied: readonly string[], next: string): Finding {
  const subject = 'permissions';
  if (denied.length === 0)
    return {
      subject,
      state: 'fine',
      says: "IAM's simulator allows these credentials the required actions; the generated policy itself and the nodes' role are not simulated",
    };
  const named = denied.slice(0, 5).join(', ');
  const more = denied.length > 5 ? ` and ${String(denied.length - 5)} more` : '';
  return { subject, state: 'warning', says: `possibly denied: ${named}${more}`, next };
}

/** Checks a quota. `wanted` is the additional usage. Pure. */
export function judgeQuota({ name, limit, used }: Quota, wanted: number): Finding {
  const says = `${String(used)} of ${String(limit)} used, ${String(wanted)} more needed`;
  if (used + wanted <= limit) return { subject: name, state: 'fine', says };
  return {
    subject: name,
    state: 'refused',
    says,
    next: 'request an increase in Service Quotas, or delete unused resources',
  };
}

/**
 * Reports the EC2 dry runs that were denied. A denial is a refusal, because the command would fail midway, but only a warning if the
 * request had placeholders for the cluster's network and role. Pure.
 */
export function judgeCalls(denied: readonly DeniedCall[]): Finding {
  const subject = 'EC2 dry run';
  if (denied.length === 0) return { subject, state: 'fine', says: 'EC2 would accept the requests' };
  const says = denied.map(({ action, because }) => `${action} is denied: ${because}`).join('; ');
  if (denied.every(({ standIn }) => standIn === true)) {
    const next =
      "the test launch lacks the cluster's own network and role, so the real launch may be allowed";
    return { subject, state: 'warning', says, next };
  }
  return {
    subject,
    state: 'refused',
    says,
    next: 'ask the administrator of the account for an exception, or use an account without that rule',
  };
}

/**
 * Checks access to the default EBS key. `key` is undefined if reading it is denied. `denied` lists the missing actions, as far as IAM can tell without
 * the key policy. Pure.
 */
export function judgeDiskKey(key: DiskKey | null | undefined, denied: readonly string[]): Finding {
  const subject = 'disk encryption';
  const next = 'allow them in the key policy, or in an IAM policy of the operator';
  const end = 'instances terminate right after launch';
  if (key === null) return { subject, state: 'fine', says: 'with the AWS managed key' };
  if (key === undefined) {
    const says = `you may not read the default key (ec2:GetEbsDefaultKmsKeyId); if it is customer managed, ${end} without ${denied.join(', ')} on it`;
    return { subject, state: 'warning', says, next, skipped: true };
  }
  const says = `${key.encrypts === 'all' ? 'all new disks' : 'encrypted disks'} of this account use the customer managed key ${key.arn}`;
  if (denied.length === 0) return { subject, state: 'fine', says };
  const lacking = `on which these actions may be denied: ${denied.join(', ')}; without them ${end}`;
  return { subject, state: 'warning', says: `${says}, ${lacking}`, next };
}
