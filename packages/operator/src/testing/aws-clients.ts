import { EC2Client } from '@aws-sdk/client-ec2';
import { newClients } from '@moult/aws';
import type { Clients } from '@moult/aws/internal';
import { MemoryObjects } from './memory-objects.js';

/** Fake AWS responses by command name: a value, an error, or a function of the request that returns one. */
export type AwsAnswers = Readonly<Record<string, object | ((input: never) => object)>>;

/**
 * Fake AWS clients that return these responses, and deny every other request. Nothing uses the network: the Service Quotas client, which is
 * derived from that of EC2, is answered by its request handler.
 */
export function awsClients(answers: AwsAnswers, store: MemoryObjects = new MemoryObjects()): Clients {
  const credentials = { accessKeyId: 'test', secretAccessKey: 'test' };
  const answered = (name: string, input: unknown): Promise<object> => {
    const answer = answers[name];
    const value = typeof answer === 'function' ? (answer as (input: unknown) => object)(input) : answer;
    if (value === undefined) return Promise.reject(named('AccessDenied', `${name} is not allowed`));
    return value instanceof Error ? Promise.reject(value) : Promise.resolve(value);
  };
  const handle = async ({ headers, body }: Request): Promise<{ response: object }> => {
    const name = `${headers['x-amz-target']?.split('.').at(-1) ?? ''}Command`;
    const answer = await answered(name, JSON.parse(new TextDecoder().decode(body)));
    return { response: { statusCode: 200, headers: {}, body: Buffer.from(JSON.stringify(answer)) } };
  };
  const ec2 = new EC2Client({ region: 'us-east-1', credentials, requestHandler: { handle } as never });
  const clients = { ...newClients({ region: 'us-east-1', credentials }), ec2, ec2Reads: ec2 };
  for (const client of Object.values(clients) as { send: unknown }[])
    client.send = ({
      constructor,
      input,
    }: {
      readonly constructor: { readonly name: string };
      input: unknown;
    }) => answered(constructor.name, input);
  return { ...clients, s3: store.client() };
}

interface Request {
  readonly headers: Readonly<Record<string, string | undefined>>;
  readonly body: Uint8Array;
}

/** An error with a name, like those of the AWS SDK. */
export function named(name: string, message: string): Error {
  return Object.assign(new Error(message), { name });
}
