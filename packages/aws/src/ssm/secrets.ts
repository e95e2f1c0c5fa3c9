import {
  DeleteParametersCommand,
  GetParametersCommand,
  paginateGetParametersByPath,
  PutParameterCommand,
  type SSMClient,
} from '@aws-sdk/client-ssm';
import { z } from 'zod';
import { tagKeys } from '../ec2/tags.js';

const part = z
  .string()
  .regex(/^[a-z][a-z0-9-]{0,62}$/, 'must be lower-case letters, digits and dashes, a letter first');

/** SSM's limit on the parameters that one call reads or deletes. */
const atOnce = 10;

/**
 * One cluster's secrets in SSM Parameter Store: SecureStrings under `/moult/ENVIRONMENT/CLUSTER/`, which only that cluster's instances may
 * read. Only `read` returns values.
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
    const command = new PutParameterCommand({
      Name: this.#nameOf(name),
      Value: make(),
      Type: 'SecureString',
      Overwrite: false,
      Tags: this.#tags,
    });
    try {
      await this.#ssm.send(command);
      return 'created';
    } catch (error) {
      if (error instanceof Error && error.name === 'ParameterAlreadyExists') return 'found';
      throw error;
    }
  }

  /** Creates or overwrites a secret. SSM keeps earlier values as versions. Rejects with SSM's error. */
  async replace(name: string, value: string): Promise<void> {
    // PutParameter accepts tags only for a new parameter.
    if ((await this.ensure(name, () => value)) === 'created') return;
    const what = { Name: this.#nameOf(name), Value: value, Type: 'SecureString', Overwrite: true } as const;
    await this.#ssm.send(new PutParameterCommand(what));
  }

  /** The clusters of an environment that have secrets, sorted. */
  static async clustersOf(ssm: SSMClient, environment: string): Promise<readonly string[]> {
    const { path } = new ClusterSecrets(ssm, { environment, cluster: 'any' });
    const below = path.slice(0, -'any'.length);
    const names = await namesBelow(ssm, below);
    return [...new Set(names.map((name) => name.split('/')[0] ?? ''))].sort();
  }

  /** The sorted names of the existing secrets. They are listed without decryption, so the response holds no value. */
  async list(): Promise<readonly string[]> {
    return [...(await namesBelow(this.#ssm, `${this.path}/`))].sort();
  }

  /** When each secret was last written, by name. No value is read. */
  async modified(): Promise<ReadonlyMap<string, Date>> {
    return modifiedBelow(this.#ssm, `${this.path}/`);
  }

  /**
   * Decrypts these secrets, by name, for the operator's own clients. Callers must keep them in memory and never log or store them. Rejects
   * with SSM's error, or with an Error that names the missing secrets.
   */
  async read(names: readonly string[]): Promise<ReadonlyMap<string, string>> {
    const paths = names.map((name) => this.#nameOf(name));
    const values = new Map<string, string>();
    for (let first = 0; first < paths.length; first += atOnce) {
      const some = { Names: paths.slice(first, first + atOnce), WithDecryption: true };
      const { Parameters = [] } = await this.#ssm.send(new GetParametersCommand(some));
      for (const { Name = '', Value } of Parameters) {
        if (Value !== undefined) values.set(Name.slice(this.path.length + 1), Value);
      }
    }
    const absent = names.filter((name) => !values.has(name));
    if (absent.length === 0) return values;
    throw new Error(`these secrets are missing below ${this.path}: ${absent.join(', ')}`);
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
      await this.#ssm.send(new DeleteParametersCommand({ Names: some }));
    }
  }

  #nameOf(name: string): string {
    const parsed = part.safeParse(name);
    if (parsed.success) return `${this.path}/${name}`;
    throw new Error(`${name} is not a name for a secret: ${z.prettifyError(parsed.error)}`);
  }
}

/** The names of the parameters under a path that ends in a slash, relative to it. No value is read. */
async function namesBelow(ssm: SSMClient, path: string): Promise<readonly string[]> {
  return [...(await modifiedBelow(ssm, path)).keys()];
}

async function modifiedBelow(ssm: SSMClient, path: string): Promise<ReadonlyMap<string, Date>> {
  const found = new Map<string, Date>();
  const which = { Path: path.slice(0, -1), Recursive: true, WithDecryption: false };
  for await (const { Parameters = [] } of paginateGetParametersByPath({ client: ssm }, which))
    for (const { Name = '', LastModifiedDate = new Date(0) } of Parameters)
      found.set(Name.slice(path.length), LastModifiedDate);
  return found;
}
