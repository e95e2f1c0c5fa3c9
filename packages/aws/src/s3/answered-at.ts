import { wrapSend } from '../calls/around-send.js';

/**
 * Captures the `Date` header of a command's response, because S3's clock is the only one that all operators share. `readAt` returns it in
 * milliseconds after the response, and throws if the header was missing.
 */
export function answeredAt(command: object): { readonly readAt: () => number } {
  let date = NaN;
  wrapSend(command, 'moult-answered-at', (next) => async (args) => {
    const result = await next(args);
    const { headers = {} } = (result.response ?? {}) as { headers?: Record<string, string | undefined> };
    date = Date.parse(headers['date'] ?? '');
    return result;
  });
  return {
    readAt: () => {
      if (Number.isNaN(date))
        throw new Error('S3 answered without a Date header, so the age of the lease is unknown.');
      return date;
    },
  };
}
