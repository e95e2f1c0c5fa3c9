import { fetchOutside } from '@moult/aws/internal';

/** Fetches a URL with the user's proxy and CA settings. It has a module of its own, because loading the AWS SDK takes a second. */
export function fetchWithin(url: string, timeoutMs: number): Promise<Response> {
  return fetchOutside(url, { signal: AbortSignal.timeout(timeoutMs) });
}
