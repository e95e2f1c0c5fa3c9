import { fileURLToPath } from 'node:url';
import { fetchOutside } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { readLimited } from '../definition/read-limited.js';
import { Unreachable } from './unreachable.js';

/** The time and size limits of a download. */
export interface DownloadLimits {
  /** The time limit for the response headers, so that a network that drops packets cannot block a build. */
  readonly answerMs: number;
  /** The idle timeout between two chunks. The total download time is not limited. */
  readonly silenceMs: number;
  /** The maximum download size, since the file is held in memory. */
  readonly bytes: number;
}

const usual: DownloadLimits = { answerMs: 10_000, silenceMs: 30_000, bytes: 512 * 1024 * 1024 };

/** Downloads a file, or reads a `file:` URL. Throws {@link Unreachable} for anything but a complete, successful response. */
export async function fetchUrl(
  { url }: { readonly url: string },
  signal?: AbortSignal,
  limits: DownloadLimits = usual,
): Promise<Buffer> {
  if (!url.startsWith('file:')) return download(url, signal, limits);
  const path = fileURLToPath(url);
  return readLimited(path, limits.bytes).catch((cause: unknown) => {
    throw new Unreachable(`${path} cannot be read: ${errorMessage(cause)}`, { cause });
  });
}

async function download(
  url: string,
  signal: AbortSignal | undefined,
  limits: DownloadLimits,
): Promise<Buffer> {
  using polling = new DownloadTimeout();
  const signals = signal === undefined ? polling.signal : AbortSignal.any([signal, polling.signal]);
  try {
    polling.allow(limits.answerMs, 'no answer');
    const response = await fetchOutside(url, { signal: signals });
    const { ok, status } = response;
    if (!ok) throw new Unreachable(`${url} answers ${status}`, { isMissing: reportsMissingFile(response) });
    const chunks: Uint8Array[] = [];
    let length = 0;
    polling.allow(limits.silenceMs, `no data after ${length} bytes`);
    for await (const chunk of (response.body ?? []) as AsyncIterable<Uint8Array>) {
      length += chunk.byteLength;
      // Count the bytes, because Content-Length is optional.
      if (length > limits.bytes) throw new Unreachable(`${url} exceeds the download size limit`);
      chunks.push(chunk);
      polling.allow(limits.silenceMs, `no data after ${length} bytes`);
    }
    return Buffer.concat(chunks);
  } catch (error) {
    signal?.throwIfAborted();
    if (error instanceof Unreachable) throw error;
    throw new Unreachable(`${url} ${polling.over ?? `does not answer (${reason(error)})`}`, {
      cause: error,
    });
  }
}

/**
 * A download site on S3 behind CloudFront, such as MongoDB's, answers 403 for a missing file. The headers distinguish that from the 403 of
 * a proxy or a firewall. Source: https://github.com/mongodb-js/version-manager/issues/168
 */
function reportsMissingFile({ status, headers }: Response): boolean {
  const isFromBucket =
    headers.get('server') === 'AmazonS3' && headers.get('x-cache') === 'Error from cloudfront';
  return status === 404 || (status === 403 && isFromBucket);
}

/** A resettable timeout that aborts a download. */
class DownloadTimeout implements Disposable {
  readonly #controller = new AbortController();
  #timer: NodeJS.Timeout | undefined;
  /** The reason for the timeout; undefined until it fires. */
  over: string | undefined;

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  allow(ms: number, otherwise: string): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.over = `timed out: ${otherwise} for ${ms / 1000} s`;
      this.#controller.abort();
    }, ms);
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer);
  }
}

function reason(error: unknown): string {
  return error instanceof Error && error.cause instanceof Error ? error.cause.message : String(error);
}
