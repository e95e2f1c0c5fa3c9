import { Readable } from 'node:stream';
import { S3Client } from '@aws-sdk/client-s3';
import { newClients } from '@moult/aws';
import type { Clients } from '@moult/aws/internal';
import { fixture } from './baseline.js';
import type { FixturePrefix } from './record-cloud.js';

/** The objects that a released commit left in the state bucket, by key. */
export function storedObjects(commit: string, prefix: FixturePrefix = ''): Readonly<Record<string, string>> {
  return JSON.parse(fixture(commit, `${prefix}state-bucket.json`)) as Record<string, string>;
}

/** A JSON reviver that turns recorded `…Time` fields into Dates, as the AWS SDK returns them. Timestamps in tag values stay strings. */
const reviveTimes = (key: string, value: unknown): unknown =>
  typeof value === 'string' && /Time$/.test(key) ? new Date(value) : value;

/** Fake clients that serve only the recorded S3 objects and the recorded EC2 and SSM responses. */
export function storedClients(commit: string, prefix: FixturePrefix = ''): Clients {
  const answers = JSON.parse(fixture(commit, `${prefix}answers.json`), reviveTimes) as Readonly<
    Record<string, object>
  >;
  const clients = newClients({
    region: 'us-east-1',
    credentials: { accessKeyId: 'x', secretAccessKey: 'x' },
  });
  const send = (command: object): Promise<object> =>
    Promise.resolve(answers[command.constructor.name.replace('Command', '')] ?? {});
  for (const client of [clients.ec2, clients.ec2Reads, clients.ssm]) Object.assign(client, { send });
  return { ...clients, s3: bucketOf(storedObjects(commit, prefix)) };
}

interface Request {
  readonly path: string;
  readonly query?: Readonly<Record<string, unknown>>;
}

/** A client whose one bucket has these objects. */
function bucketOf(objects: Readonly<Record<string, string>>): S3Client {
  const handle = ({ path, query = {} }: Request): Promise<{ response: object }> => {
    const reply = (statusCode: number, text: string): Promise<{ response: object }> => {
      const date = new Date(0).toUTCString();
      const headers = { date, etag: '"1"', 'last-modified': date };
      return Promise.resolve({ response: { statusCode, headers, body: Readable.from([Buffer.from(text)]) } });
    };
    if (query['list-type'] !== undefined) {
      const prefix = String(query['prefix']);
      const keys = Object.keys(objects).filter((key) => key.startsWith(prefix));
      const folders = new Set(keys.map((key) => `${prefix}${key.slice(prefix.length).split('/')[0] ?? ''}/`));
      const listed =
        query['delimiter'] === undefined
          ? keys.sort().map((key) => `<Contents><Key>${key}</Key></Contents>`)
          : [...folders].map((one) => `<CommonPrefixes><Prefix>${one}</Prefix></CommonPrefixes>`);
      return reply(200, `<ListBucketResult>${listed.join('')}</ListBucketResult>`);
    }
    const text = objects[decodeURIComponent(path).split('/').slice(2).join('/')];
    return text === undefined ? reply(404, '<Error><Code>NoSuchKey</Code></Error>') : reply(200, text);
  };
  return new S3Client({
    region: 'us-east-1',
    endpoint: 'http://s3.test',
    forcePathStyle: true,
    credentials: { accessKeyId: 'x', secretAccessKey: 'x' },
    requestHandler: { handle } as never,
  });
}
