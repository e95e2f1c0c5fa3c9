import { tryParseJson } from '@moult/service';
import { z } from 'zod';

/** The record of an application's access, stored for operators. It contains no private key. */
export interface Grant {
  readonly name: string;
  /** The key prefix that the application may read and write if authentication is enabled. */
  readonly prefix: string;
  /** The latest expiry of its certificates (ISO 8601), for each CA that has signed one. */
  readonly ends: Readonly<Record<string, string>>;
}

const kept = z.object({ prefix: z.string().min(1), ends: z.record(z.string(), z.iso.datetime()) });

/** Parses a stored grant. Throws an Error that names the application. */
export function readGrant(name: string, text: string): Grant {
  const read = kept.safeParse(tryParseJson(text));
  if (read.success) return { name, ...read.data };
  throw new Error(`the access record of ${name} cannot be read: ${z.prettifyError(read.error)}`);
}

/** Serializes a grant for storage. Pure. */
export function grantText({ prefix, ends }: Grant): string {
  return JSON.stringify({ prefix, ends });
}

/** The expiry of the grant's last certificate, in milliseconds since the epoch. Pure. */
export function endOfGrant({ ends }: Grant): number {
  return Math.max(...Object.values(ends).map((end) => Date.parse(end)));
}

/** Adds a certificate to a grant, and drops the CAs whose certificates have all expired. Pure. */
export function withCertificate(
  { name, prefix, ends }: Grant,
  certificate: { readonly by: string; readonly ends: number },
  now: number,
): Grant {
  const before = Date.parse(ends[certificate.by] ?? '') || 0;
  const last = new Date(Math.max(before, certificate.ends)).toISOString();
  const living = Object.entries(ends).filter(([, end]) => Date.parse(end) > now);
  return { name, prefix, ends: { ...Object.fromEntries(living), [certificate.by]: last } };
}

/** Whether an application has an unexpired certificate from this CA. Pure. */
export function usesAuthority({ ends }: Grant, authority: string, now: number): boolean {
  return Date.parse(ends[authority] ?? '') > now;
}
