import {
  GetParametersCommand,
  paginateGetParametersByPath,
  type Parameter,
  type SSMClient,
} from '@aws-sdk/client-ssm';
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { tagKeys } from '../ec2/tags.js';
import { deleteParameters, putParameter, readOwnWrites } from './consistency.js';

const part = z
  .string()
  .regex(/^[a-z][a-z0-9-]{0,62}$/, 'must be lower-case letters, digits and dashes, a letter first');

/** SSM's limit on the parameters that one call reads or deletes. */
const atOnce = 10;

/** How long (ms) to wait before a secret counts as missing, because another process may just have stored it. */
export const secretLagMs = 2000;

/**
 * One cluster's secrets in SSM Parameter Store: SecureStrings under `/moult/ENVIRONMENT/CLUSTER/`, which only that cluster's instances may
 * read. Only `read` returns values. A write resolves once it can be read, and later reads through the same client show it.
 */
export class ClusterSecrets {
  readonly path: string;
  readonly #ssm: SSMClient;
  readonly #tags: { readonly Key: string; readonly Value: string }[];

  /**
   * `expires` is the expiry of a temporary environment (ISO 8601), with which its secrets are tagged. Throws an Error that names an invalid
   * environment or cluster name, which could point at another cluster's secrets.
   */
  constructor(
    ssm: SSMClient,
    whose: { readonly environment: string; readonly cluster: string },
    expires: string | null = null,
    tags: Readonly<Record<string, string>> = {},
  ) {
    const parsed = z.object({ environment: part, cluster: part }).safeParse(whose);
    if (!parsed.success) {
      throw new Error(`The secrets have no valid location: ${z.prettifyError(parsed.error)}`);
    }
    const { environment, cluster } = parsed.data;
    this.path = `/moult/${environment}/${cluster}`;
    this.#ssm = ssm;
    this.#tags = [
      ...Object.entries(tags).map(([Key, Value]) => ({ Key, Value })),
      { Key: tagKeys.environment, Value: environment },
      { Key: tagKeys.cluster, Value: cluster },
      ...(expires === null ? [] : [{ Key: tagKeys.expires, Value: expires }]),
    ];
  }

  /**
   * Creates a secret unless it exists; it never overwrites. `make` is always called, and its value is discarded if the secret exists. After
   * a lost response, the retry may report its own write as `found`, because the value is never read. Rejects with SSM's error.
   */
  async ensure(name: string, make: () => string): Promise<'created' | 'found'> {
    const parameter = { Name: this.#nameOf(name), Value: make(), Type: 'SecureString' } as const;
    const outcome = await putParameter(this.#ssm, { ...parameter, Overwrite: false, Tags: this.#tags });
    return outcome === 'written' ? 'created' : 'found';
  }

  /** Creates or overwrites a secret. SSM keeps earlier values as versions. Rejects with SSM's error. */
  async replace(name: string, value: string): Promise<void> {
    // PutParameter accepts tags only for a new parameter.
    if ((await this.ensure(name, () => value)) === 'created') return;
    const what = { Name: this.#nameOf(name), Value: value, Type: 'SecureString', Overwrite: true } as const;
    await putParameter(this.#ssm, what);
  }

  /** The clusters of an environment that have secrets, sorted. */
  static async clustersOf(ssm: SSMClient, environment: string): Promise<readonly string[]> {
    const { path } = new ClusterSecrets(ssm, { environment, cluster: 'any' });
    const below = path.slice(0, -'any'.length);
    const names = await listNamesBelow(ssm, below);
    return [...new Set(names.map((name) => name.split('/')[0] ?? ''))].sort();
  }

  /** The sorted names of the existing secrets. They are listed without decryption, so the response holds no value. */
  async list(): Promise<readonly string[]> {
    return [...(await listNamesBelow(this.#ssm, `${this.path}/`))].sort();
  }

  /** When each secret was last written, by name. No value is read. */
  async modified(): Promise<ReadonlyMap<string, Date>> {
    return readModificationTimes(this.#ssm, `${this.path}/`);
  }

  /**
   * Decrypts these secrets, by name, for the operator's own clients. Callers must keep them in memory and never log or store them. Rejects
   * with SSM's error, or with an Error that names the missing secrets. Those in `optional` may be missing.
   */
  async read(
    names: readonly string[],
    optional: readonly string[] = [],
  ): Promise<ReadonlyMap<string, string>> {
    const values = await this.#decrypt([...names, ...optional]);
    const absent = () => names.filter((name) => !values.has(name));
    if (absent().length > 0) await sleep(secretLagMs);
    for (const [name, value] of await this.#decrypt(absent())) values.set(name, value);
    if (absent().length === 0) return values;
    throw new Error(`these secrets are missing below ${this.path}: ${absent().join(', ')}`);
  }

  async #decrypt(names: readonly string[]): Promise<Map<string, string>> {
    const paths = names.map((name) => this.#nameOf(name));
    const values = new Map<string, string>();
    for (let first = 0; first < paths.length; first += atOnce) {
      const some = { Names: paths.slice(first, first + atOnce), WithDecryption: true };
      const read = async () => (await this.#ssm.send(new GetParametersCommand(some))).Parameters ?? [];
      for (const { Name = '', Value } of await readOwnWrites(
        this.#ssm,
        (name) => some.Names.includes(name),
        read,
      )) {
        if (Value !== undefined) values.set(Name.slice(this.path.length + 1), Value);
      }
    }
    return values;
  }

  /** Deletes every secret of the cluster, and returns their names. Idempotent. */
  async deleteAll(): Promise<readonly string[]> {
    const names = await this.list();
    await this.delete(names);
    return names;
  }

  /** Deletes these secrets. Idempotent. */
  async delete(names: readonly string[]): Promise<void> {
    for (let first = 0; first < names.length; first += atOnce) {
      const some = names.slice(first, first + atOnce).map((name) => `${this.path}/${name}`);
      await deleteParameters(this.#ssm, some);
    }
  }

  #nameOf(name: string): string {
    const parsed = part.safeParse(name);
    if (parsed.success) return `${this.path}/${name}`;
    throw new Error(`${name} is not a name for a secret: ${z.prettifyError(parsed.error)}`);
  }
}

/** The names of the parameters under a path that ends in a slash, relative to it. No value is read. */
async function listNamesBelow(ssm: SSMClient, path: string): Promise<readonly string[]> {
  return [...(await readModificationTimes(ssm, path)).keys()];
}

async function readModificationTimes(ssm: SSMClient, path: string): Promise<ReadonlyMap<string, Date>> {
  const found = await listParametersBelow(ssm, path);
  return new Map(
    found.map(({ Name = '', LastModifiedDate = new Date(0) }) => [Name.slice(path.length), LastModifiedDate]),
  );
}

/** Lists the parameters at any depth under a path that ends in a slash, without decrypting them. */
export function listParametersBelow(ssm: SSMClient, path: string): Promise<readonly Parameter[]> {
  const list = async (): Promise<readonly Parameter[]> => {
    const found: Parameter[] = [];
    const which = { Path: path.slice(0, -1), Recursive: true, WithDecryption: false };
    for await (const { Parameters = [] } of paginateGetParametersByPath({ client: ssm }, which))
      found.push(...Parameters);
    return found;
  };
  return readOwnWrites(ssm, (name) => name.startsWith(path), list);
}
