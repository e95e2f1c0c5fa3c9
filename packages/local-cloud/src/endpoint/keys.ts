import { randomBytes, randomInt } from 'node:crypto';

/** Long-lived credentials, such as the cloud's root key. */
export interface AccessKey {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
}

/** Session credentials with an expiry. */
export interface TemporaryCredentials extends AccessKey {
  readonly sessionToken: string;
  readonly expiration: Date;
}

interface Holder {
  readonly principal: string;
  readonly expiresAt: number;
}

const base32 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';

/**
 * The access keys that this cloud has issued. They act as bearer tokens: requests without a known key are refused, so that other local
 * programs cannot use an API that starts containers as root.
 */
export class KeyRing {
  readonly #principals = new Map<string, Holder>();
  readonly #ofAccount = new Set<string>();
  readonly #webIdentities = new Map<string, number>();

  /** A new root key: 80 random bits in the id, 240 in the secret. */
  issueRoot(): AccessKey {
    return this.issue('root');
  }

  /** Issues a permanent key for a principal. */
  issue(principal: string): AccessKey {
    const key = newKey('AKIA');
    this.admit(key.accessKeyId, principal);
    return key;
  }

  /** Issues temporary credentials that expire at a time in milliseconds since the epoch. */
  issueSession(expiresAt: number): TemporaryCredentials {
    const key = newKey('ASIA');
    this.admit(key.accessKeyId, 'session', expiresAt);
    return { ...key, sessionToken: randomBytes(48).toString('base64'), expiration: new Date(expiresAt) };
  }

  /** Issues a web identity token that expires at a time in milliseconds since the epoch. */
  issueWebIdentity(expiresAt: number): string {
    const token = randomBytes(48).toString('base64url');
    this.#webIdentities.set(token, expiresAt);
    return token;
  }

  /** Returns the expiry of a web identity token, or undefined for an unknown one. */
  webIdentityExpiry(token: string): number | undefined {
    return this.#webIdentities.get(token);
  }

  /** Registers a key that moto issued. `expiresAt` is in milliseconds since the epoch; omit it for a permanent key. */
  admit(accessKeyId: string, principal: string, expiresAt?: number): void {
    this.#principals.set(accessKeyId, { principal, expiresAt: expiresAt ?? Infinity });
  }

  /** Registers a key that another cloud of the same account issued. */
  admitOfAccount(accessKeyId: string, principal: string): void {
    this.admit(accessKeyId, principal);
    this.#ofAccount.add(accessKeyId);
  }

  /** Whether another local cloud that shares this AWS account issued the key. That cloud must then be asked whether it is still valid. */
  isOfAccount(accessKeyId: string): boolean {
    return this.#ofAccount.has(accessKeyId);
  }

  #admitSession(id: string, answer: string, otherwise: string): void {
    const principal = /<Arn>([^<]+)<\/Arn>/.exec(answer)?.[1] ?? otherwise;
    const expiry = Date.parse(/<Expiration>([^<]+)<\/Expiration>/.exec(answer)?.[1] ?? '');
    this.admit(id, principal, Number.isNaN(expiry) ? undefined : expiry);
  }

  /** Returns a key's principal, or undefined for an unknown key. */
  principal(accessKeyId: string): string | undefined {
    return this.#principals.get(accessKeyId)?.principal;
  }

  /** Whether a key has expired at `now`, in milliseconds since the epoch. */
  expired(accessKeyId: string, now: number): boolean {
    return now >= (this.#principals.get(accessKeyId)?.expiresAt ?? Infinity);
  }

  /** Registers any access key in an STS or IAM response. */
  admitFrom(service: string, action: string, answer: string): void {
    const id = /<AccessKeyId>([A-Z0-9]{16,128})<\/AccessKeyId>/.exec(answer)?.[1];
    if (id === undefined) return;
    if (service === 'sts') this.#admitSession(id, answer, `sts:${action}`);
    if (service === 'iam' && action === 'CreateAccessKey') {
      this.admit(id, `user/${/<UserName>([^<]+)<\/UserName>/.exec(answer)?.[1] ?? ''}`);
    }
  }
}

function newKey(prefix: 'AKIA' | 'ASIA'): AccessKey {
  const digits = Array.from({ length: 16 }, () => base32[randomInt(32)]).join('');
  return { accessKeyId: prefix + digits, secretAccessKey: randomBytes(30).toString('base64') };
}
