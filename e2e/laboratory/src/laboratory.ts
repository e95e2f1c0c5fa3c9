import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { GetObjectCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { SshPool, newClients, S3Pins } from '@moult/aws';
import {
  type Clients,
  closeClients,
  listClusterInstances,
  ClusterSecrets,
  importKeyPair,
  listObjects,
  listResources,
  newLoginKey,
} from '@moult/aws/internal';
import { clusterDescriptionSchema } from '@moult/cluster-stack';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { LocalCloud } from '@moult/local-cloud';
import type { StartOptions } from '@moult/local-cloud/internal';
import { type ObservedCluster, openForObservation } from '@moult/operator/internal';
import { requireCapability, type ServiceDefinition } from '@moult/service';
import { expect } from 'vitest';
import { createBuildSubnet } from './bakery.js';
import { scripts } from './built-in.js';
import { PermissionAudit } from './permissions/permission-audit.js';
import { amiImageStore, imageBuilder, imageStore } from './places.js';
import { settingsWith } from './settings.js';
import { type Interference, runShellLine, runCommand, type CommandEnd } from './run-command.js';

/** Timeout for an SSH connection to a running instance, and for a command on it (ms). */
const machineMs = 30_000;

/** A test environment: a local cloud with a service's images and an SSH key, in which tests run Moult's commands. */
export class Laboratory implements AsyncDisposable {
  readonly service: ServiceDefinition;
  readonly cloud: LocalCloud;
  readonly clients: Clients;
  readonly folder: string;
  readonly bucket: string;
  readonly audit: PermissionAudit;
  /** The result of every command that was run here. */
  readonly ends: CommandEnd[] = [];
  /** AWS credential variables for the commands. By default they run as the cloud's root user. */
  keys: Readonly<Record<string, string>> = {};
  readonly #login = newLoginKey('operator');

  private constructor(service: ServiceDefinition, cloud: LocalCloud, folder: string) {
    const { directEndpoint: endpoint, region, credentials } = cloud;
    this.service = service;
    this.cloud = cloud;
    this.folder = folder;
    this.audit = new PermissionAudit(cloud);
    this.bucket = `moult-state-123456789012-${region}`;
    this.clients = newClients({ endpoint, region, credentials });
  }

  /**
   * Starts a strict local cloud and builds the images. `drawn` is the random seed unless `MOULT_SEED` is set; it is printed so that a failure
   * can be reproduced. `images` lists image definition folders to build besides v1 and v2. If the cloud's options name an image
   * store, v1 and v2 are not built. `operatorLink` applies once the images are built, and never to {@link clients}.
   */
  static async open(
    service: ServiceDefinition,
    drawn: number,
    images: readonly string[] = [],
    { operatorLink, ...like }: Omit<StartOptions, 'seed'> = {},
  ): Promise<Laboratory> {
    const seed = Number(process.env['MOULT_SEED'] ?? drawn);
    process.stdout.write(`MOULT_SEED=${String(seed)}\n`);
    const store = like.baseImages === 'debian-amis' ? amiImageStore : imageStore;
    const cloud = await LocalCloud.start({ strict: true, imageStore: store, ...like, seed });
    const own = like.imageStore === undefined ? ['v1', 'v2'] : [];
    const folders = [...own.map((version) => `images/${service.name}/${version}`), ...images];
    return Laboratory.#openOn(service, cloud, folders, operatorLink);
  }

  /** Starts another region of the same account, which has the operator's key pair and no images. Dispose of it first. */
  async openRegion(region: string): Promise<Laboratory> {
    const cloud = await LocalCloud.start({ strict: true, seed: 1, region, accountOf: this.cloud });
    return Laboratory.#openOn(this.service, cloud, [], undefined);
  }

  static async #openOn(
    service: ServiceDefinition,
    cloud: LocalCloud,
    images: readonly string[],
    operatorLink: StartOptions['operatorLink'],
  ): Promise<Laboratory> {
    try {
      const lab = new Laboratory(service, cloud, await mkdtemp(join(tmpdir(), 'moult-lab-')));
      await lab.#furnish(images);
      await cloud.setOperatorLink(operatorLink);
      return lab;
    } catch (error) {
      await cloud[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Imports the operator's key pair, and builds the images of these definitions. */
  async #furnish(images: readonly string[]): Promise<void> {
    const { privateKey, publicKey } = this.#login;
    await writeFile(this.identity, privateKey, { mode: 0o600 });
    await importKeyPair(this.clients.ec2, { name: 'operator', publicKey, tags: {} });
    const subnet = await createBuildSubnet(this.clients.ec2);
    // Existing images are reused. Builds run one at a time, because each boots instances.
    for (const folder of images) {
      const baked = await this.type([imageBuilder, 'build', folder, '--subnet', subnet]);
      if (baked.code !== 0) throw new Error(`${folder} was not built: ${baked.said}`);
    }
  }

  get identity(): string {
    return join(this.folder, 'operator.key');
  }

  /** The environment variables of a command. */
  env(environment: string): Record<string, string> {
    return {
      ...this.cloud.env,
      ...this.keys,
      ENV: environment,
      MOULT_KEY_PAIR: 'operator',
      MOULT_IDENTITY_FILE: this.identity,
      MOULT_SETTINGS: settingsWith(),
      MOULT_DATA_VOLUME_GIB: '1',
      MOULT_HOME: join(this.folder, 'home'),
      MOULT_VERBOSE: '1',
      SSH_AUTH_SOCK: '',
    };
  }

  async type(
    args: readonly [script: string, ...string[]],
    more: Interference & {
      readonly environment?: string;
      readonly env?: Readonly<Record<string, string>>;
    } = {},
  ): Promise<CommandEnd> {
    const end = await runCommand(args, { ...this.env(more.environment ?? 'dev'), ...more.env }, more);
    this.ends.push(end);
    return end;
  }

  /** Runs the `next:` line of a command's output in a shell. Rejects if there is none. */
  async pasteNext({ said }: CommandEnd): Promise<CommandEnd & { readonly line: string }> {
    const line = /^next: (.+)$/m.exec(said)?.[1];
    if (line === undefined) throw new Error(`it names no next command: ${said}`);
    return { ...(await this.paste(line)), line };
  }

  /** Runs a line in a shell in the checkout's folder. */
  async paste(line: string, environment = 'dev'): Promise<CommandEnd> {
    const end = await runShellLine(line, this.env(environment));
    this.ends.push(end);
    return end;
  }

  /** Expects that a `plan` of the cluster's current release finds no Terraform change and no node to replace. */
  async expectConverged(env: Readonly<Record<string, string>> = {}): Promise<void> {
    const { release } = await this.describe();
    const programs = Object.values(scripts).flatMap((versions): string[] => Object.values(versions));
    const program = programs.find((one) => one.includes(`/${release.replace('infra-', '')}/`)) ?? release;
    const { code, said } = await this.type([program, 'plan'], {
      env,
    });
    expect(code, said).toBe(0);
  }

  /** The cluster's description, from the Terraform state. */
  async describe(environment = 'dev', cluster: string = this.service.name): Promise<ClusterDescription> {
    const state = await this.object(`terraform/${environment}/${cluster}`);
    const { outputs } = JSON.parse(state) as { outputs: { cluster: { value: unknown } } };
    return clusterDescriptionSchema.parse(outputs.cluster.value);
  }

  /** SSH sessions to machines of the cloud, opened with the operator's key. */
  sshPool(): SshPool {
    const { ec2Reads, s3 } = this.clients;
    return new SshPool({
      ec2Reads,
      pins: new S3Pins(s3, { bucket: this.bucket, prefix: 'laboratory/pins/' }),
      login: this.#operator,
      hostOf: ({ privateAddress }) => privateAddress,
    });
  }

  /** Runs a command as root on a node's instance, and returns its output. Rejects if it fails. */
  async root(node: string, command: string): Promise<string> {
    return this.rootOn(await this.instanceOf(node), command);
  }

  /** Like {@link root}, for any instance that accepts the operator's key. */
  async rootOn(instance: string, command: string): Promise<string> {
    await using sshPool = this.sshPool();
    const session = await sshPool.open(instance, machineMs);
    const outcome = await session.exec('sudo -n sh -s', { input: `${command}\n`, deadlineMs: machineMs });
    if (outcome.ended.kind === 'exited' && outcome.ended.code === 0) return outcome.stdout.trim();
    throw new Error(`${command}: ${JSON.stringify(outcome.ended)} ${outcome.stderr}`);
  }

  /** Connects to the members as a read-only command does. */
  async openForObservation(environment = 'dev', cluster?: string): Promise<ObservedCluster> {
    return openForObservation({
      clients: this.clients,
      service: this.service,
      stateBucket: this.bucket,
      reachedAt: 'private',
      description: await this.describe(environment, cluster),
      login: this.#operator,
      tags: {},
    });
  }

  get #operator(): { user: string; auth: { kind: 'key'; privateKey: string } } {
    return {
      user: requireCapability(this.service, 'provisioning').loginUser,
      auth: { kind: 'key', privateKey: this.#login.privateKey },
    };
  }

  /** The mutating EC2 calls so far, oldest first. */
  changes(): readonly string[] {
    const changing = this.cloud.calls().filter(({ action }) => /^(?!Describe|Get|List|Head)/.test(action));
    return changing.filter(({ service }) => service === 'ec2').map(({ action }) => action);
  }

  /** Text of an object in the state bucket. */
  async object(key: string): Promise<string> {
    const { Body } = await this.clients.s3.send(new GetObjectCommand({ Bucket: this.bucket, Key: key }));
    return (await Body?.transformToString()) ?? '';
  }

  /** Writes an object to the state bucket directly. */
  async keep(key: string, text: string): Promise<void> {
    await this.clients.s3.send(new PutObjectCommand({ Bucket: this.bucket, Key: key, Body: text }));
  }

  /** Names of all objects in the state bucket. */
  async objectNames(): Promise<readonly string[]> {
    return await listObjects(this.clients.s3, { bucket: this.bucket, prefix: '' });
  }

  /** The cluster's secrets in SSM. `create` keeps any that already exist. */
  secrets(environment = 'dev'): ClusterSecrets {
    return new ClusterSecrets(this.clients.ssm, { environment, cluster: this.service.name });
  }

  /** The sorted ids of the cluster's instances, excluding terminated ones. */
  async instances(environment = 'dev'): Promise<readonly string[]> {
    return (await this.#machines(environment)).map(({ id }) => id).sort();
  }

  /** The ids of the cluster's instances, by node. */
  async instancesByNode(environment = 'dev'): Promise<Readonly<Record<string, string>>> {
    return byNode(await this.#machines(environment));
  }

  /** The instance of a node. */
  async instanceOf(node: string): Promise<string> {
    const found = (await this.#machines('dev')).find((one) => one.node === node);
    if (found === undefined) throw new Error(`${node} has no instance`);
    return found.id;
  }

  #machines(environment: string): ReturnType<typeof listClusterInstances> {
    return listClusterInstances(this.clients.ec2Reads, { environment, cluster: this.service.name });
  }

  /** Ids of the data volumes by node. */
  async volumes(environment = 'dev'): Promise<Readonly<Record<string, string>>> {
    const resources = await listResources(this.clients.ec2Reads, environment);
    return byNode(resources.filter(({ kind, node }) => kind === 'volume' && node !== undefined));
  }

  /** The number of resources of each kind that have the environment's tags. */
  async census(environment = 'dev'): Promise<Readonly<Record<string, number>>> {
    const counts: Record<string, number> = {};
    for (const { kind, node } of await listResources(this.clients.ec2Reads, environment)) {
      const name = kind === 'volume' && node === undefined ? 'root volume' : kind;
      counts[name] = (counts[name] ?? 0) + 1;
    }
    return counts;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    closeClients(this.clients);
    await this.cloud[Symbol.asyncDispose]();
    await rm(this.folder, { recursive: true, force: true });
    this.audit[Symbol.dispose]();
  }
}

/** Ids by node, in the order of the nodes. */
function byNode(
  resources: readonly { readonly id: string; readonly node?: string | undefined }[],
): Readonly<Record<string, string>> {
  const pairs = resources.map(({ node = '', id }): [string, string] => [node, id]);
  return Object.fromEntries(pairs.sort(([one], [other]) => one.localeCompare(other)));
}
