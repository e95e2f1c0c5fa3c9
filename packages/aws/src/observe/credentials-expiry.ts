import { setTimeout as sleep } from 'node:timers/promises';
import type { EC2Client } from '@aws-sdk/client-ec2';

/** The interval between renewals while they succeed (ms). A source that has stopped working is noticed long before its credentials expire. */
const renewEveryMs = 5 * 60_000;

/** The interval after a renewal that failed or did not extend the expiry (ms). Each may call STS or start a process. */
const retryEveryMs = 60_000;

/**
 * The SDK's markers of sources that renew on their own schedule, and return the same credentials until then: `aws login`, an instance role
 * and a container role. New credentials are available at least five minutes before the old ones expire.
 * https://docs.aws.amazon.com/sdkref/latest/guide/feature-login-credentials.html
 * https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/instance-metadata-security-credentials.html
 */
const scheduledSources = ['CREDENTIALS_LOGIN', 'CREDENTIALS_IMDS', 'CREDENTIALS_HTTP'];

/** If credentials from such a source have less than this left (ms), their renewal has failed. */
const scheduledRenewalMs = 5 * 60_000;

/** STS states an expiry in whole seconds, so a renewal can extend it only after this long (ms). */
const expiryResolutionMs = 1_100;

type Provider = EC2Client['config']['credentials'];

/** Credentials with the SDK's marker of their source. */
type Credentials = Awaited<ReturnType<Provider>> & { readonly $source?: object };

/**
 * When the credentials finally expire (ms since the epoch). `never` if they do not expire, last for `neededMs`, or can be renewed. Rejects
 * if there are no credentials.
 */
export async function readCredentialsExpiry(
  { config: { credentials } }: Pick<EC2Client, 'config'>,
  { now, neededMs }: { readonly now: number; readonly neededMs: number },
): Promise<number | 'never'> {
  const current = await credentials();
  const end = endOf(current, now);
  return end === 'never' || end - now >= neededMs || (await renew(credentials, current)) ? 'never' : end;
}

/** When these credentials expire; `never` if they do not, or if their source is known to renew them in time. Pure. */
function endOf(credentials: Credentials, now: number): number | 'never' {
  const { $source = {} } = credentials;
  const end = expiryOf(credentials);
  const isRenewed = scheduledSources.some((source) => source in $source) && end - now > scheduledRenewalMs;
  return end === Infinity || isRenewed ? 'never' : end;
}

/** While the instance metadata service fails, the SDK postpones `expiration` and keeps the true one in `originalExpiration`. */
function expiryOf(credentials: Credentials & { readonly originalExpiration?: Date }): number {
  return (credentials.originalExpiration ?? credentials.expiration)?.getTime() ?? Infinity;
}

/** Renews the credentials. Safety rule: returns true only if the source has responded with a later expiry. */
async function renew(provider: Provider, current: Credentials): Promise<boolean> {
  const fetchNew = (): Promise<Credentials> => provider({ forceRefresh: true }).catch(() => current);
  let next = await fetchNew();
  if (next.accessKeyId !== current.accessKeyId && expiryOf(next) === expiryOf(current))
    next = await sleep(expiryResolutionMs).then(fetchNew);
  return expiryOf(next) > expiryOf(current);
}

/** Tracks when the credentials expire. They count as never expiring for as long as their source renews them. */
export class CredentialsWatch {
  readonly #ec2: EC2Client;
  readonly #now: () => number;
  #renewAt = -Infinity;
  /** Whether the last renewal extended the expiry. */
  #renews = Promise.resolve(false);

  constructor(ec2: EC2Client, now: () => number) {
    this.#ec2 = ec2;
    this.#now = now;
  }

  /** When the credentials expire, in milliseconds since the epoch, or `never`. Rejects if there are no credentials. */
  async end(): Promise<number | 'never'> {
    const { credentials } = this.#ec2.config;
    const now = this.#now();
    const current = await credentials();
    const end = endOf(current, now);
    if (end === 'never') return end;
    if (now >= this.#renewAt) {
      this.#renewAt = now + retryEveryMs;
      this.#renews = renew(credentials, current);
      // Short-lived credentials are renewed more often, so that at least three quarters of their lifetime are always left.
      if (await this.#renews) this.#renewAt = now + Math.min(renewEveryMs, (end - now) / 4);
    }
    return (await this.#renews) ? 'never' : end;
  }
}
