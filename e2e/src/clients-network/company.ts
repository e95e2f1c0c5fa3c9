import { cp, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DescribeInstancesCommand } from '@aws-sdk/client-ec2';
import { readHostKeys } from '@moult/aws';
import { listClusterInstances, connect, newLoginKey, type SshSession, viaTarget } from '@moult/aws/internal';
import { type Entry, parseEntry } from '@moult/rolling-upgrade/internal';
import { openCloud, type RehearsalCloud, workspace } from '@moult/rehearsal';
import { execa } from 'execa';
import { z } from 'zod';
import { type OwnersConfiguration, runTerraform } from '../test-support/run-terraform.js';
import { unusedBlock } from '../test-support/unused-block.js';
import { acceptBastion, consoleMs, noteShownPages, shownPages } from './operators-path.js';

const networkSchema = z.object({
  vpc_id: z.string(),
  subnets: z.array(z.string()).length(3),
  bastion: z.object({ id: z.string(), address: z.ipv4() }),
  bastion_group: z.string(),
  /** Id of the hosted zone `company.example`. */
  zone: z.string(),
});

const outputsSchema = z.record(z.string(), z.object({ value: z.unknown() }));

/** The exit code and output of an operator's command. */
export interface Ended {
  readonly code: number | undefined;
  readonly said: string;
  readonly data: string;
}

/** Formats a command's result as one string, for an assertion. */
export function outcome({ code, said }: Ended): string {
  return code === 0 ? 'done' : `${String(code)}: ${said}`;
}

/** A company on the local cloud: a VPC with private subnets, created by its own Terraform, and a bastion for its operators. */
export class Company implements AsyncDisposable {
  readonly place: RehearsalCloud;
  readonly network: z.infer<typeof networkSchema>;
  readonly #folder: string;
  readonly #login: { readonly privateKey: string };
  readonly #variables: Readonly<Record<string, string>>;

  private constructor(
    place: RehearsalCloud,
    made: {
      readonly folder: string;
      readonly login: { readonly privateKey: string };
      readonly network: Company['network'];
      readonly variables: Readonly<Record<string, string>>;
    },
  ) {
    this.place = place;
    this.network = made.network;
    this.#folder = made.folder;
    this.#login = made.login;
    this.#variables = made.variables;
  }

  /** Applies the network's configuration, and trusts the bastion's host key as an operator would at the first login. */
  static async make(say: (line: string) => void): Promise<Company> {
    const place = await openCloud({
      cloud: 'local',
      latency: 'fast',
      seed: 25,
      region: 'us-east-1',
      say,
    });
    const folder = await mkdtemp(join(tmpdir(), 'moult-company-'));
    try {
      const login = newLoginKey('team');
      await writeFile(join(folder, 'team.key'), login.privateKey, { mode: 0o600 });
      await mkdir(join(folder, 'network'));
      await cp(join(import.meta.dirname, 'network.tf'), join(folder, 'network/main.tf'));
      const block = await unusedBlock();
      const variables = {
        block,
        image: place.local?.baseImageId ?? '',
        // Allows SSH from the test host, which on a local cloud has the first address of the VPC.
        operator: block.replace('.0.0/16', '.0.1/32'),
        public_key: login.publicKey,
      };
      const at = { folder: join(folder, 'network'), variables, env: place.access.env };
      const network = networkSchema.parse((await applied(at))['network']);
      await acceptBastion(place, folder, network.bastion);
      await noteShownPages(folder);
      return new Company(place, { folder, login, network, variables });
    } catch (error) {
      await place[Symbol.asyncDispose]();
      await rm(folder, { recursive: true, force: true });
      throw error;
    }
  }

  get #via(): string {
    return `admin@${this.network.bastion.address}`;
  }

  /** Runs a command of a release (such as `infra/examples/releases/etcd-v2`) as an operator would. */
  async type(release: string, args: readonly string[]): Promise<Ended> {
    const { exitCode, stdout, stderr } = await execa(process.execPath, [`${release}/dist/main.js`, ...args], {
      cwd: workspace,
      env: {
        ...this.place.access.env,
        ENV: 'live',
        MOULT_KEY_PAIR: 'team',
        MOULT_IDENTITY_FILE: join(this.#folder, 'team.key'),
        MOULT_DATA_VOLUME_GIB: '1',
        MOULT_HOME: join(this.#folder, 'home'),
        MOULT_VIA: this.#via,
        PATH: `${this.#folder}:${process.env['PATH'] ?? ''}`,
        SSH_AUTH_SOCK: '',
      },
      reject: false,
      stdin: 'ignore',
    });
    return { code: exitCode, said: stderr, data: stdout };
  }

  /** The journal of a cluster's last run. */
  async journal(release: string): Promise<readonly Entry[]> {
    const { data } = await this.type(release, ['journal', '--json']);
    return data.split('\n').flatMap((line) => (line === '' ? [] : [parseEntry(line)]));
  }

  /** Applies the application team's Terraform configuration for a service, and returns its outputs. */
  async applyApplications(service: 'consul' | 'etcd'): Promise<Readonly<Record<string, unknown>>> {
    const { folder } = this.#applications;
    await mkdir(folder);
    for (const file of ['applications.tf', `${service}.tf`])
      await cp(join(import.meta.dirname, 'application', file), join(folder, file));
    return applied(this.#applications);
  }

  /** Terminates the applications' instances. */
  async endApplications(): Promise<void> {
    await succeeded(this.#applications, ['destroy', '-auto-approve', '-input=false']);
  }

  get #applications(): OwnersConfiguration {
    const variables = {
      environment: 'live',
      image: this.#variables['image'] ?? '',
      subnet: this.network.subnets[0] ?? '',
      bastion_group: this.network.bastion_group,
      zone: this.network.zone,
    };
    return { folder: join(this.#folder, 'application'), variables, env: this.place.access.env };
  }

  /** The public address of each running instance of a cluster; null if it has none. */
  async publicAddresses(cluster: string): Promise<readonly (string | null)[]> {
    const of = { environment: 'live', cluster };
    const machines = await listClusterInstances(this.place.clients.ec2Reads, of);
    return machines
      .filter(({ state }) => state === 'running')
      .map(({ publicAddress }) => publicAddress ?? null);
  }

  /** The URLs that commands have opened in the operator's browser. */
  async shownPages(): Promise<readonly string[]> {
    const text = await readFile(join(this.#folder, shownPages), 'utf8').catch(() => '');
    return text.split('\n').filter((line) => line !== '');
  }

  /** The changes that the network's own Terraform plans: `nothing`, or the plan's output. */
  async drift(): Promise<string> {
    const at = {
      folder: join(this.#folder, 'network'),
      variables: this.#variables,
      env: this.place.access.env,
    };
    const { exitCode, stdout, stderr } = await runTerraform(at, [
      'plan',
      '-input=false',
      '-detailed-exitcode',
    ]);
    return exitCode === 0 ? 'nothing' : `${stdout}${stderr}`;
  }

  /** Opens an SSH session to one of the company's instances through the bastion. */
  async logIn(instance: string): Promise<SshSession> {
    const { ec2Reads } = this.place.clients;
    const asked = new DescribeInstancesCommand({ InstanceIds: [instance] });
    const { Reservations = [] } = await ec2Reads.send(asked);
    const address = Reservations[0]?.Instances?.[0]?.PrivateIpAddress ?? '';
    const hostKeys = await readHostKeys(ec2Reads, instance, { deadlineMs: consoleMs });
    const environment = { PATH: `${this.#folder}:${process.env['PATH'] ?? ''}` };
    const identity = join(this.#folder, 'team.key');
    const parts = { environment, identity, region: 'us-east-1', cloud: 'this-machine' } as const;
    return connect({
      name: instance,
      host: address,
      user: 'admin',
      auth: { kind: 'key', privateKey: this.#login.privateKey },
      hostKeys,
      ...viaTarget({ kind: 'bastion', jump: this.#via }, parts),
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.place[Symbol.asyncDispose]();
    await rm(this.#folder, { recursive: true, force: true });
  }
}

/** Applies a configuration, and returns its outputs by name. */
async function applied(at: OwnersConfiguration): Promise<Readonly<Record<string, unknown>>> {
  for (const args of [['init'], ['apply', '-auto-approve']]) await succeeded(at, [...args, '-input=false']);
  const outputs = outputsSchema.parse(JSON.parse(await succeeded(at, ['output', '-json'])));
  return Object.fromEntries(Object.entries(outputs).map(([name, { value }]) => [name, value]));
}

async function succeeded(at: OwnersConfiguration, args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await runTerraform(at, args);
  if (exitCode !== 0) throw new Error(`${stdout}${stderr}`);
  return stdout;
}
