import { tryParseJson } from '@moult/service';
import { z } from 'zod';

/** What was issued to an application, as it is kept for operators; no key is in it. */
export interface Grant {
  readonly name: string;
  /** It reads and writes keys that begin so, where members ask for a login. */
  readonly prefix: string;
  /** When the last of its certificates ends (ISO 8601), by the authority that signed it. */
  readonly ends: Readonly<Record<string, string>>;
}

const kept = z.object({ prefix: z.string().min(1), ends: z.record(z.string(), z.iso.datetime()) });

/** Reads what was kept. Throws an Error that names the application. */
export function readGrant(name: string, text: string): Grant {
  const read = kept.safeParse(tryParseJson(text));
  if (read.success) return { name, ...read.data };
  throw new Error(`what was issued to ${name} cannot be read: ${z.prettifyError(read.error)}`);
}

/** The text to keep. Pure. */
export function grantText({ prefix, ends }: Grant): string {
  return JSON.stringify({ prefix, ends });
}

/** When the last certificate ends, in milliseconds since the epoch. Pure. */
export function endOfGrant({ ends }: Grant): number {
  return Math.max(...Object.values(ends).map((end) => Date.parse(end)));
}

/** The application with one more certificate; authorities whose certificates have all ended are left out. Pure. */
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

/** Whether an application has a certificate of this authority that has not ended. Pure. */
export function usesAuthority({ ends }: Grant, authority: string, now: number): boolean {
  return Date.parse(ends[authority] ?? '') > now;
}
