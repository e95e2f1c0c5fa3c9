import type { ParsedXml, RoleKeys } from './context.js';
import type { KeyRing } from './endpoint/keys.js';
import type { RoleCredentials } from './imds-facts.js';
import type { Clock } from './model/clock.js';
import { partitionOf } from './model/partition.js';
import type { Moto } from './moto/client.js';
import { ApiError } from './protocol/error.js';
import { leaf } from './protocol/read-xml.js';

/** EC2 hands out role credentials for about six hours. */
const lifetimeSeconds = 6 * 3600;

/** Credentials are refreshed when less than an hour is left, so that an instance never gets nearly expired ones. */
const renewBeforeMs = 3600 * 1000;

/** The settings of a {@link RoleCredentialStore}. */
export interface RoleSettings {
  readonly accountId: string;
  readonly region: string;
  readonly clock: Clock;
  /** Returns a shorter credential lifetime in seconds, if a fault imposes one. */
  readonly shortened: (roleName: string, instanceId: string) => number | undefined;
  /** Aborted when the cloud goes down. */
  readonly signal: AbortSignal;
}

/**
 * Provides role credentials for instances through moto's STS AssumeRole, so that GetCallerIdentity names the role. They are fetched when an
 * instance gets its profile, and the metadata service only reads them.
 */
export class RoleCredentialStore implements RoleKeys {
  readonly #held = new Map<string, RoleCredentials>();
  readonly #moto: Moto;
  readonly #keys: KeyRing;
  readonly #where: RoleSettings;

  constructor(moto: Moto, keys: KeyRing, where: RoleSettings) {
    this.#moto = moto;
    this.#keys = keys;
    this.#where = where;
  }

  async prepare(roleName: string, instanceId: string): Promise<void> {
    const { accountId, region } = this.#where;
    const answer = await this.#moto.call('sts', 'AssumeRole', {
      RoleArn: `arn:${partitionOf(region).partition}:iam::${accountId}:role/${roleName}`,
      RoleSessionName: instanceId,
      DurationSeconds: String(lifetimeSeconds),
    });
    const result = answer['AssumeRoleResult'] as ParsedXml | undefined;
    const credentials = result?.['Credentials'] as ParsedXml | undefined;
    const accessKeyId = leaf(credentials, 'AccessKeyId');
    const now = this.#where.clock.now();
    const shortened = this.#where.shortened(roleName, instanceId);
    const lifetimeMs = (shortened ?? lifetimeSeconds) * 1000;
    const expiration = seconds(now + lifetimeMs);
    this.#keys.admit(accessKeyId, `role/${roleName}/${instanceId}`, Date.parse(expiration));
    const fetched = {
      accessKeyId,
      secretAccessKey: leaf(credentials, 'SecretAccessKey'),
      sessionToken: leaf(credentials, 'SessionToken'),
      lastUpdated: seconds(now),
      expiration,
    };
    this.#held.set(heldBy(roleName, instanceId), fetched);
    const renewAfterMs = lifetimeMs > 2 * renewBeforeMs ? lifetimeMs - renewBeforeMs : lifetimeMs / 2;
    void this.#renewAfter(renewAfterMs, fetched, { roleName, instanceId });
  }

  /**
   * Refreshes credentials after a delay, whether or not they were read, so that the metadata service never serves expired ones. Credentials
   * that were replaced in the meantime are skipped, so that refreshes do not multiply.
   */
  async #renewAfter(ms: number, fetched: RoleCredentials, holder: Holder): Promise<void> {
    const { clock, signal } = this.#where;
    await clock.delay(ms, signal);
    if (signal.aborted) return;
    const { roleName, instanceId } = holder;
    if (this.#held.get(heldBy(roleName, instanceId)) !== fetched) return;
    await this.prepare(roleName, instanceId).catch(() => undefined);
  }

  /** Returns the credentials for the metadata service. Throws if the instance never had this role. */
  current(roleName: string, instanceId: string): RoleCredentials {
    const held = this.#held.get(heldBy(roleName, instanceId));
    if (held === undefined)
      throw new ApiError('NotFound', `${instanceId} has no credentials of ${roleName}`, 404);
    if (Date.parse(held.expiration) - this.#where.clock.now() < renewBeforeMs) {
      // The credentials are close to expiry, so their scheduled refresh must have failed. Retry it in the background; they are still valid
      // meanwhile.
      void this.prepare(roleName, instanceId).catch(() => undefined);
    }
    return held;
  }
}

/** The role and instance that credentials belong to. */
interface Holder {
  readonly roleName: string;
  readonly instanceId: string;
}

function heldBy(roleName: string, instanceId: string): string {
  return `${roleName} ${instanceId}`;
}

/** The metadata service writes times without milliseconds. */
function seconds(ms: number): string {
  return new Date(ms).toISOString().replace(/\.\d{3}Z$/, 'Z');
}
