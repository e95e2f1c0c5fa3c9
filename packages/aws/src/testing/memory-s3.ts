import { S3Client } from '@aws-sdk/client-s3';
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';

interface Kept {
  readonly body: string;
  readonly etag: string;
  readonly at: number;
}

interface Request {
  readonly method: string;
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array;
}

interface Answer {
  readonly statusCode: number;
  readonly headers: Record<string, string>;
  readonly body: Readable;
}

/** An in-memory S3 behind a real client, with conditional writes, pagination and its own clock. */
export class MemoryS3 {
  /** The store's clock (ms). It starts at the real time, because the SDK retries calls if it detects clock skew. */
  now: number = Math.floor(Date.now() / 1000) * 1000;
  /** How many of the next writes succeed but lose their response. */
  loseAnswers = 0;
  /** How many of the next writes fail with a 409 conflict. */
  conflicts = 0;
  pageSize = 1000;
  readonly #sorted = new SortedMap<Kept>();
  readonly objects: Map<string, Kept> = this.#sorted;
  readonly requests: string[] = [];

  /**
   * Creates a client with this attempt limit.
   * @param around wraps each request, for example to advance a simulated clock.
   */
  client(maxAttempts = 1, around: Around = (work) => Promise.resolve().then(work)): S3Client {
    const handle = async (request: Request): Promise<{ response: Answer }> => ({
      response: await around(() => this.#answer(request)),
    });
    return new S3Client({
      region: 'us-east-1',
      endpoint: 'http://s3.test',
      forcePathStyle: true,
      credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
      maxAttempts,
      requestHandler: { handle } as never,
    });
  }

  #answer(request: Request): Answer {
    const [, , ...rest] = request.path.split('/');
    const key = rest.join('/');
    this.requests.push(`${request.method} ${key}`);
    if (request.query?.['list-type'] === '2') return this.#list(request.query);
    if (request.method === 'PUT') return this.#put(key, request);
    const kept = this.objects.get(key);
    if (kept === undefined) return this.#reply(404, error('NoSuchKey'));
    const modified = new Date(kept.at).toUTCString();
    return this.#reply(200, kept.body, { etag: kept.etag, 'last-modified': modified });
  }

  #put(key: string, { headers, body = '' }: Request): Answer {
    const kept = this.objects.get(key);
    if (this.conflicts > 0) {
      this.conflicts -= 1;
      return this.#reply(409, error('ConditionalRequestConflict'));
    }
    const match = headers['if-match'];
    if (match !== undefined && kept === undefined) return this.#reply(404, error('NoSuchKey'));
    if (!meetsConditions(headers, kept)) return this.#reply(412, error('PreconditionFailed'));
    const text = typeof body === 'string' ? body : Buffer.from(body).toString('utf8');
    const etag = `"${createHash('md5').update(text).digest('hex')}"`;
    this.objects.set(key, { body: text, etag, at: this.now });
    if (this.loseAnswers > 0) {
      this.loseAnswers -= 1;
      throw Object.assign(new Error('socket hang up'), { code: 'ECONNRESET', name: 'TimeoutError' });
    }
    return this.#reply(200, '', { etag });
  }

  #list(query: Readonly<Record<string, string>>): Answer {
    const { prefix = '', delimiter } = query;
    if (delimiter !== undefined) return this.#folders(prefix, delimiter);
    const after = query['continuation-token'] ?? query['start-after'] ?? '';
    const found = this.#sorted.after(after > prefix ? after : prefix, this.pageSize + 1);
    const all = found.filter((key) => key.startsWith(prefix));
    const page = all.slice(0, this.pageSize);
    const more = all.length > page.length;
    const next = more ? `<NextContinuationToken>${page.at(-1) ?? ''}</NextContinuationToken>` : '';
    const contents = page.map((key) => `<Contents><Key>${key}</Key></Contents>`).join('');
    const body = `<ListBucketResult><IsTruncated>${more}</IsTruncated>${next}${contents}</ListBucketResult>`;
    return this.#reply(200, body);
  }

  #folders(prefix: string, delimiter: string): Answer {
    const inside = [...this.objects.keys()].filter(
      (key) => key.startsWith(prefix) && key.includes(delimiter, prefix.length),
    );
    const folders = new Set(
      inside.map((key) => `${prefix}${key.slice(prefix.length).split(delimiter)[0] ?? ''}${delimiter}`),
    );
    const items = [...folders]
      .sort()
      .map((one) => `<CommonPrefixes><Prefix>${one}</Prefix></CommonPrefixes>`);
    const body = `<ListBucketResult><IsTruncated>false</IsTruncated>${items.join('')}</ListBucketResult>`;
    return this.#reply(200, body);
  }

  #reply(statusCode: number, body: string, headers: Record<string, string> = {}): Answer {
    const date = new Date(this.now).toUTCString();
    const bytes = Buffer.from(body);
    const length = String(bytes.length);
    return {
      statusCode,
      headers: { date, 'content-length': length, ...headers },
      body: Readable.from([bytes]),
    };
  }
}

/** Wraps the handling of one request by a fake service. */
export type Around = <Result>(work: () => Result) => Promise<Result>;

/** A map with sorted keys, so that listing the end of a long journal is cheap. */
class SortedMap<Value> extends Map<string, Value> {
  readonly #sorted: string[] = [];

  override set(key: string, value: Value): this {
    if (!this.has(key)) this.#sorted.splice(this.#placeOf(key), 0, key);
    return super.set(key, value);
  }

  override delete(key: string): boolean {
    if (this.has(key)) this.#sorted.splice(this.#placeOf(key), 1);
    return super.delete(key);
  }

  override clear(): void {
    this.#sorted.length = 0;
    super.clear();
  }

  /** The first `count` keys after `text`. */
  after(text: string, count: number): readonly string[] {
    const from = this.#placeOf(text);
    const first = this.#sorted[from] === text ? from + 1 : from;
    return this.#sorted.slice(first, first + count);
  }

  #placeOf(key: string): number {
    let [from, to] = [0, this.#sorted.length];
    while (from < to) {
      const middle = (from + to) >> 1;
      if ((this.#sorted[middle] ?? '') < key) from = middle + 1;
      else to = middle;
    }
    return from;
  }
}

/** A write without a condition overwrites the object, as in S3. */
function meetsConditions(headers: Request['headers'], kept: Kept | undefined): boolean {
  if (headers['if-none-match'] !== undefined) return kept === undefined;
  return headers['if-match'] === undefined || headers['if-match'] === kept?.etag;
}

function error(code: string): string {
  return `<?xml version="1.0"?><Error><Code>${code}</Code><Message>scripted</Message></Error>`;
}
