import type { EC2Client } from '@aws-sdk/client-ec2';

/**
 * Credentials are refreshed when less than this lifetime is left (ms). The SDK's own refresh in the last five minutes is too late, because
 * the engine starts no step that might outlast the credentials.
 */
const renewBelowMs = 20 * 60_000;

/**
 * The remaining lifetime (ms) below which `aws login` credentials count as expiring. They last 15 minutes and the SDK refreshes them in the
 * last five, so less than that means that the refresh failed. The end of the login session itself (up to 12 hours) is not exposed.
 * https://docs.aws.amazon.com/sdkref/latest/guide/feature-login-credentials.html
 */
const loginRenewsBelowMs = 5 * 60_000;

/** The minimum interval between refreshes (ms), because each may call STS or start a process. */
const renewEveryMs = 60_000;

/**
 * When the credentials finally expire (ms since the epoch). `never` if they do not expire, last for `neededMs`, or can be refreshed.
 * Rejects if there are no credentials.
 */
export async function credentialsExpiry(
  { config: { credentials } }: Pick<EC2Client, 'config'>,
  { now, neededMs }: { readonly now: number; readonly neededMs: number },
): Promise<number | 'never'> {
  const end = endOf(await credentials(), now);
  if (end === 'never' || end - now >= neededMs) return 'never';
  // A source that cannot refresh may throw, and then the current credentials apply.
  const renewed = await credentials({ forceRefresh: true }).catch(() => null);
  const next = renewed === null ? end : endOf(renewed, now);
  return next === 'never' || next > end ? 'never' : end;
}

/** Credentials with the SDK's marker of their source. */
type Credentials = Awaited<ReturnType<EC2Client['config']['credentials']>> & { readonly $source?: object };

/** When these credentials expire; `never` if they do not, or if their source is known to refresh them in time. Pure. */
function endOf({ expiration, $source = {} }: Credentials, now: number): number | 'never' {
  const end = expiration?.getTime() ?? Infinity;
  const isRenewed = 'CREDENTIALS_LOGIN' in $source && end - now > loginRenewsBelowMs;
  return end === Infinity || isRenewed ? 'never' : end;
}

/** Tracks when the credentials expire, and refreshes them early if their source allows it. */
export class CredentialsWatch {
  readonly #ec2: EC2Client;
  readonly #now: () => number;
  #askedAt = -Infinity;
  /** Whether the last refresh returned newer credentials. */
  #renews = false;

  constructor(ec2: EC2Client, now: () => number) {
    this.#ec2 = ec2;
    this.#now = now;
  }

  /** When the credentials expire, in milliseconds since the epoch, or `never`. Rejects if there are no credentials. */
  async end(): Promise<number | 'never'> {
    const { credentials } = this.#ec2.config;
    const now = this.#now();
    const end = endOf(await credentials(), now);
    if (end === 'never' || end - now >= renewBelowMs) return end;
    if (now - this.#askedAt < renewEveryMs) return this.#renews ? 'never' : end;
    this.#askedAt = now;
    this.#renews = false;
    const next = endOf(await credentials({ forceRefresh: true }), now);
    this.#renews = next === 'never' || next > end;
    // Short-lived credentials that can be refreshed, such as a role's 15-minute sessions, count as never expiring.
    return next !== 'never' && this.#renews && next - now < renewBelowMs ? 'never' : next;
  }
}
