import { createHash } from 'node:crypto';
import {
  DeleteObjectCommand,
  DeleteObjectsCommand,
  GetObjectCommand,
  HeadBucketCommand,
  ListObjectsV2Command,
  type ListObjectsV2CommandInput,
  NoSuchKey,
  PutObjectCommand,
  type PutObjectCommandInput,
  S3Client,
  S3ServiceException,
} from '@aws-sdk/client-s3';

type Handler = (args: object) => Promise<{ readonly output: object; readonly response: object }>;

/** The part of an SDK command that does not depend on its action. */
interface Command {
  readonly input: object;
  readonly middlewareStack: { resolve(handler: Handler, context: object): Handler };
}

/**
 * An in-memory S3 bucket: get, list, delete and put, including conditional writes. Bucket names are ignored. It answers commands instead of
 * HTTP requests, because signing and parsing would take most of a test's time. The tests of `@moult/aws` cover that layer.
 */
export class MemoryObjects {
  readonly objects: Map<string, string> = new Map<string, string>();
  /** The exact bytes of each binary object, keyed by the object's content as text. */
  readonly #bytes = new Map<string, Uint8Array>();

  client(): S3Client {
    const send = async (command: Command): Promise<object> => {
      const handle: Handler = async () => {
        // Responses are always asynchronous, like those of a real store.
        await Promise.resolve();
        return { output: this.#answer(command), response: { headers: { date: new Date().toUTCString() } } };
      };
      // Callers add middleware to a command, for example to read the store's clock.
      const { output } = await command.middlewareStack.resolve(
        handle,
        {},
      )({ input: command.input, request: {} });
      return output;
    };
    const credentials = { accessKeyId: 'test', secretAccessKey: 'test' };
    return Object.assign(new S3Client({ region: 'us-east-1', endpoint: 'http://s3.test', credentials }), {
      send,
    });
  }

  #answer(command: object): object {
    if (command instanceof GetObjectCommand) return this.#get(command.input.Key ?? '');
    if (command instanceof PutObjectCommand) return this.#put(command.input);
    if (command instanceof ListObjectsV2Command) return this.#list(command.input);
    if (command instanceof DeleteObjectCommand) return this.#delete([command.input]);
    if (command instanceof DeleteObjectsCommand) return this.#delete(command.input.Delete?.Objects ?? []);
    if (command instanceof HeadBucketCommand) return {};
    throw new Error(`MemoryObjects does not support ${command.constructor.name}.`);
  }

  #get(key: string): object {
    const text = this.objects.get(key);
    if (text === undefined)
      throw new NoSuchKey({ message: 'no such key', $metadata: { httpStatusCode: 404 } });
    return {
      ETag: etagOf(text),
      // S3's times have a resolution of one second.
      LastModified: new Date(Math.floor(Date.now() / 1000) * 1000),
      Body: {
        transformToString: () => Promise.resolve(text),
        transformToByteArray: () =>
          Promise.resolve(new Uint8Array(this.#bytes.get(text) ?? Buffer.from(text))),
      },
    };
  }

  #put({ Key = '', Body = '', IfMatch, IfNoneMatch }: PutObjectCommandInput): object {
    const kept = this.objects.get(Key);
    const isMet =
      (IfNoneMatch === undefined || kept === undefined) &&
      (IfMatch === undefined || (kept !== undefined && etagOf(kept) === IfMatch));
    if (!isMet)
      throw new S3ServiceException({
        name: 'PreconditionFailed',
        $fault: 'client',
        $metadata: { httpStatusCode: 412 },
      });
    this.objects.set(Key, this.#textOf(Body));
    return {};
  }

  #textOf(body: unknown): string {
    if (typeof body === 'string') return body;
    if (!(body instanceof Uint8Array)) throw new Error('MemoryObjects does not support streams.');
    const bytes = Buffer.from(body);
    const text = bytes.toString('utf8');
    this.#bytes.set(text, bytes);
    return text;
  }

  #delete(objects: readonly { readonly Key: string | undefined }[]): object {
    for (const { Key = '' } of objects) this.objects.delete(Key);
    return {};
  }

  /** With a delimiter, keys that contain it after the prefix are listed as one common prefix. */
  #list({ Prefix = '', Delimiter, StartAfter = '' }: ListObjectsV2CommandInput): object {
    const keys = [...this.objects.keys()].filter((key) => key.startsWith(Prefix) && key > StartAfter);
    const folderOf = (key: string): string | undefined => {
      const end = Delimiter === undefined ? -1 : key.indexOf(Delimiter, Prefix.length);
      return end < 0 ? undefined : key.slice(0, end + 1);
    };
    const folders = [...new Set(keys.flatMap((key) => folderOf(key) ?? []))];
    const files = keys.filter((key) => folderOf(key) === undefined);
    // The SDK omits empty lists.
    return {
      Contents: files.length === 0 ? undefined : files.map((Key) => ({ Key })),
      CommonPrefixes: folders.length === 0 ? undefined : folders.map((folder) => ({ Prefix: folder })),
    };
  }
}

function etagOf(text: string): string {
  return `"${createHash('md5').update(text).digest('hex')}"`;
}
