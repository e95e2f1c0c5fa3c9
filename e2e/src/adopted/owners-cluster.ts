import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { DescribeImagesCommand } from '@aws-sdk/client-ec2';
import { newLoginKey, poll, RootSshPool, SshFailed, type SshSession } from '@moult/aws/internal';
import { loadDefinition } from '@moult/image-builder';
import { buildEndVariables, createBuildSubnet, type Moment } from '@moult/laboratory';
import { openCloud, provideImage, type RehearsalCloud, workspace } from '@moult/rehearsal';
import { execa } from 'execa';
import { z } from 'zod';
import { runTerraform } from '../test-support/run-terraform.js';
import { unusedBlock } from '../test-support/unused-block.js';
import { moultArguments } from './moult-arguments.js';

const nodesSchema = z.record(
  z.string(),
  z.object({ instance: z.string(), address: z.string(), zone: z.string(), volume: z.string() }),
);

/** The exit code and output of a `moult` command. */
export interface Ended {
  readonly code: number | undefined;
  /** Standard error, which has the messages for the user. */
  readonly said: string;
  readonly data: string;
}

/** A test cluster that is created as a user would without Moult, with plain Terraform and the user's own images. */
export class OwnersCluster implements AsyncDisposable {
  /** The folder that `moult` runs in. */
  workingFolder: string = workspace;
  readonly place: RehearsalCloud;
  /** The AMI ids of the cluster's old (`v1`) and new (`v2`) image. They are equal if the cluster has only one. */
  readonly images: Readonly<Record<'v1' | 'v2', string>>;
  readonly #endsCloud: boolean;
  readonly #folder: string;
  readonly #variables: Readonly<Record<string, string>>;

  private constructor(
    place: RehearsalCloud,
    made: {
      readonly images: OwnersCluster['images'];
      readonly folder: string;
      readonly variables: Readonly<Record<string, string>>;
      readonly endsCloud: boolean;
    },
  ) {
    this.place = place;
    this.#endsCloud = made.endsCloud;
    this.images = made.images;
    this.#folder = made.folder;
    this.#variables = made.variables;
  }

  /**
   * Creates a cluster with plain Terraform, as a team would have before adopting it. Builds an old and a new image unless they exist, and
   * starts on the old one. `service` names a folder beside this file, whose `.tf` and `.tfvars` files are added to `main.tf` or replace
   * it. `beside` is an existing cloud to use and leave running; by default a new one is started. `imagesOf` names another folder for
   * the images.
   */
  static async make(
    service: string,
    say: (line: string) => void,
    beside: RehearsalCloud | null = null,
    imagesOf: string = service,
  ): Promise<OwnersCluster> {
    const place =
      beside ??
      (await openCloud({
        cloud: 'local',
        latency: 'fast',
        seed: 24,
        region: 'us-east-1',
        say,
      }));
    const folder = await mkdtemp(join(tmpdir(), 'moult-owner-'));
    try {
      const v1 = await buildImage(place, `${imagesOf}/image/v1`, say);
      const hasNewImage = existsSync(join(import.meta.dirname, imagesOf, 'image/v2'));
      const images = { v1, v2: hasNewImage ? await buildImage(place, `${imagesOf}/image/v2`, say) : v1 };
      const { privateKey, publicKey } = newLoginKey('team');
      await writeFile(join(folder, 'team.key'), privateKey, { mode: 0o600 });
      const own = (await readdir(join(import.meta.dirname, service))).filter((file) =>
        /\.tf(vars)?$|^user-data\.sh$/.test(file),
      );
      for (const file of ['main.tf', ...own.map((name) => join(service, name))])
        await cp(join(import.meta.dirname, file), join(folder, basename(file)));
      const variables = {
        service,
        image: images.v1,
        block: await unusedBlock(),
        public_key: publicKey,
        // Consul requires a UUID as its initial management token.
        token: randomUUID(),
      };
      const cluster = new OwnersCluster(place, { images, folder, variables, endsCloud: beside === null });
      await cluster.terraform('init', '-input=false');
      await cluster.terraform('apply', '-input=false', '-auto-approve');
      return cluster;
    } catch (error) {
      if (beside === null) await place[Symbol.asyncDispose]();
      await rm(folder, { recursive: true, force: true });
      throw error;
    }
  }

  /** Builds an image from another one by running a shell script as root, and returns its id. An unchanged one is reused. */
  async derive(base: string, name: string, script: string): Promise<string> {
    const { Images = [] } = await this.place.clients.ec2Reads.send(
      new DescribeImagesCommand({ ImageIds: [base] }),
    );
    const definition = {
      name: `own-${name}`,
      version: `from-${base}`,
      base: { name: Images[0]?.Name, owners: ['self'] },
      provision: [{ script: 'provision.sh' }],
      tests: [{ script: 'test.sh' }],
    };
    const folder = await mkdtemp(join(this.#folder, 'image-'));
    await writeFile(
      join(folder, 'image.ts'),
      `const image = ${JSON.stringify(definition)};\nexport { image };\n`,
    );
    await writeFile(join(folder, 'provision.sh'), `set -eu\n${script}\n`);
    await writeFile(join(folder, 'test.sh'), 'test -e /etc/fstab\n');
    return buildImage(this.place, folder, () => undefined);
  }

  /** Path of the SSH private key that the instances accept. */
  get identity(): string {
    return join(this.#folder, 'team.key');
  }

  /** Consul's management token. */
  get token(): string {
    return this.#variables['token'] ?? '';
  }

  /** The nodes by name. */
  async nodes(): Promise<z.infer<typeof nodesSchema>> {
    return nodesSchema.parse(JSON.parse(await this.terraform('output', '-json', 'nodes')));
  }

  /** Runs `terraform plan` on the user's own configuration of the cluster. Returns `nothing` if it has no changes, or else its output. */
  async drift(): Promise<'nothing' | { readonly says: string }> {
    const { exitCode, stdout } = await this.#terraform(['plan', '-input=false', '-detailed-exitcode']);
    return exitCode === 0 ? 'nothing' : { says: stdout };
  }

  /** Runs a Terraform command, which must succeed. */
  async terraform(...args: readonly string[]): Promise<string> {
    const { exitCode, stdout, stderr } = await this.#terraform(args);
    if (exitCode !== 0) throw new Error(`terraform ${args.join(' ')}: ${stdout}${stderr}`);
    return stdout;
  }

  /**
   * Runs `moult` as the owner would. `onLine` receives each line of standard error, and may interrupt the command as Ctrl-C does. `env`
   * overrides environment variables.
   */
  async moult(
    args: readonly string[],
    onLine: (line: string, stop: (signal?: NodeJS.Signals) => void) => void = () => undefined,
    env: Readonly<Record<string, string>> = {},
  ): Promise<Ended> {
    const child = execa(process.execPath, moultArguments(args), {
      cwd: this.workingFolder,
      env: {
        ...this.#env,
        MOULT_IDENTITY_FILE: this.identity,
        MOULT_HOME: join(this.#folder, 'home'),
        SSH_AUTH_SOCK: '',
        CONSUL_HTTP_TOKEN: this.token,
        ...env,
      },
      reject: false,
      stdin: 'ignore',
    });
    for await (const line of child.iterable({ from: 'stderr' }))
      onLine(line, (signal = 'SIGINT') => child.kill(signal));
    const { exitCode, stdout, stderr } = await child;
    return { code: exitCode, said: stderr, data: stdout };
  }

  /** Runs `moult`, which kills itself at a write of its journal. */
  killMoult(
    args: readonly string[],
    moment: Moment,
    env: Readonly<Record<string, string>> = {},
  ): Promise<Ended> {
    return this.moult(args, undefined, { ...env, ...buildEndVariables(moment) });
  }

  /** Writes a file into the folder of the simulated user's Terraform configuration, and returns its path. */
  async keep(name: string, text: string): Promise<string> {
    const path = join(this.#folder, name);
    await writeFile(path, text);
    return path;
  }

  /**
   * Changes the user data of one node after the other, for which Terraform stops the instance. `next` is a script that exits once the
   * cluster can tolerate the next stop.
   */
  async changeUserData(text: string, next: string, names?: readonly string[]): Promise<void> {
    await this.keep('user-data.sh', text);
    for (const name of names ?? Object.keys(await this.nodes())) {
      await this.terraform('apply', '-input=false', '-auto-approve', `-target=aws_instance.node["${name}"]`);
      await this.onNodes(next, [name]);
    }
  }

  /** Runs a shell script as root on the named nodes (default: all), one after the other, and returns its output. Rejects if it fails. */
  async onNodes(script: string, names: readonly string[] | 'all' = 'all'): Promise<string> {
    const privateKey = await readFile(this.identity, 'utf8');
    await using sshPool = new RootSshPool({
      ec2Reads: this.place.clients.ec2Reads,
      pins: { keysOf: () => Promise.resolve(null), pin: (_, keys) => Promise.resolve(keys) },
      login: { user: 'admin', auth: { kind: 'key', privateKey } },
      hostOf: ({ privateAddress }) => privateAddress,
    });
    const nodes = Object.entries(await this.nodes());
    let output = '';
    for (const [name, { instance }] of nodes) {
      if (names !== 'all' && !names.includes(name)) continue;
      const session = await openOnceUp(sshPool, instance);
      const outcome = await session.exec('sudo -n sh -s', { input: patient + script, deadlineMs: 600_000 });
      if (outcome.ended.kind !== 'exited' || outcome.ended.code !== 0)
        throw new Error(`${instance}: ${JSON.stringify(outcome.ended)} ${outcome.stderr}`);
      output += outcome.stdout;
    }
    return output;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#endsCloud) await this.place[Symbol.asyncDispose]();
    else await this.terraform('destroy', '-input=false', '-auto-approve');
    await rm(this.#folder, { recursive: true, force: true });
  }

  get #env(): Readonly<Record<string, string>> {
    return { ...this.place.access.env };
  }

  #terraform(args: readonly string[]) {
    return runTerraform({ folder: this.#folder, variables: this.#variables, env: this.#env }, args);
  }
}

/** etcdctl's default timeout of 5 s is too short on a busy host. */
const patient = 'export ETCDCTL_COMMAND_TIMEOUT=60s ETCDCTL_DIAL_TIMEOUT=60s\n';

/** Retries, because an instance that Terraform has just restarted accepts SSH only a little later. */
async function openOnceUp(sshPool: RootSshPool, instance: string): Promise<SshSession> {
  return poll(
    async () => {
      try {
        return { kind: 'done', value: await sshPool.open(instance, 10_000) };
      } catch (error) {
        if (error instanceof SshFailed && error.repeating === 'may-help')
          return { kind: 'not-yet', because: error.message };
        throw error;
      }
    },
    { what: `a login on ${instance}`, everyMs: 500, deadlineMs: 300_000 },
  );
}

async function buildImage(
  { clients }: RehearsalCloud,
  folder: string,
  say: (line: string) => void,
): Promise<string> {
  const definition = await loadDefinition(resolve(import.meta.dirname, folder));
  const watch = (_: string, event: { readonly kind: string }): void => {
    if (event.kind === 'step-started') say(`${folder}: the next step`);
  };
  const { signal } = new AbortController();
  const subnetId = await createBuildSubnet(clients.ec2);
  return (await provideImage(definition, { clients, watch, signal, subnetId })).imageId;
}
