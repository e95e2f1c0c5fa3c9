import { timingSafeEqual } from 'node:crypto';

/** Whether an Authorization header has this bearer token. */
export function authorized(header: string | undefined, token: string): boolean {
  const given = Buffer.from(header ?? '');
  const wanted = Buffer.from(`Bearer ${token}`);
  return given.length === wanted.length && timingSafeEqual(given, wanted);
}
