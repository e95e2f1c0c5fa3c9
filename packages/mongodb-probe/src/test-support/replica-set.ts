import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pollUntil } from '@moult/member-fixture';
import type { MemberAnswer, ServiceDriver } from '@moult/rolling-upgrade';
import type { ObservedService } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection, ClusterLayout } from '@moult/service';
import type { Document } from 'mongodb';
import { z } from 'zod';
import { memberOf, port, secretNames } from '../client/connect.js';
import { mongodb } from '../service/index.js';
import { initialize } from '../service/initialize.js';
import { ensureSecrets } from '../service/secrets.js';
import { mongod, type Version } from './binaries.js';
import { memorySecrets } from './memory-secrets.js';

let started = 0;

/** Real `mongod` processes on loopback addresses, with the secrets, replica set and users that Moult creates. */
export class ReplicaSet implements AsyncDisposable {
  readonly nodes: readonly string[];
  readonly layout: ClusterLayout;
  readonly secrets = new Map<string, string>();
  readonly connection: ClusterConnection;
  readonly driver: ServiceDriver;
  readonly #processes = new Map<string, ChildProcess>();
  #folder = '';

  private constructor(count: number) {
    // Derive the loopback network from the process id, so that test files that run at the same time use different addresses.
    const network = `127.${String(1 + (process.pid % 250))}.${String((started += 1))}`;
    this.nodes = Array.from({ length: count }, (_, at) => `mongodb-${String(at)}`);
    const nodes = this.nodes.map((name, at) => ({
      name,
      zone: 'a',
      serviceAddress: `${network}.${String(at + 1)}`,
    }));
    this.layout = { environment: 'test', cluster: 'orders', nodes };
    this.connection = {
      nodes: this.nodes,
      serviceAddresses: new Map(nodes.map((node) => [node.name, node.serviceAddress])),
      now: Date.now,
      secrets: () => Promise.resolve(this.secrets),
      forward: (node) => Promise.resolve(() => this.dial(node)),
    };
    const rules = mongodb.rules({ members: [], guard: { kind: 'unread' }, unsafe: [] }, '');
    this.driver = mongodb.driver({ connection: this.connection, rules, snapshots: '' });
  }

  static async create(version: Version, { count = 3 } = {}): Promise<ReplicaSet> {
    const set = new ReplicaSet(count);
    set.#folder = await mkdtemp(join(tmpdir(), 'moult-test-replica-set-'));
    try {
      await ensureSecrets(memorySecrets(set.secrets), set.layout, Date.now());
      for (const [name, text] of set.secrets) await writeFile(join(set.#folder, name), text, { mode: 0o600 });
      for (const node of set.nodes) await set.start(node, version);
      let problem: unknown;
      const attempt = (): Promise<true | null> =>
        initialize(set.connection, set.layout).then(
          () => true,
          (error: unknown) => ((problem = error), null),
        );
      await pollUntil('the users', attempt).catch(() => Promise.reject(problem as Error));
      await set.settled();
      return set;
    } catch (error) {
      await set[Symbol.asyncDispose]();
      throw error;
    }
  }

  address(node: string): string {
    const found = this.layout.nodes.find(({ name }) => name === node);
    if (found === undefined) throw new Error(`${node} is not a node`);
    return found.serviceAddress;
  }

  /** Connects from 127.0.0.1, as an SSH tunnel does. */
  async dial(node: string): Promise<Socket> {
    const socket = connect({ host: this.address(node), port, localAddress: '127.0.0.1', noDelay: true });
    await once(socket, 'connect');
    return socket;
  }

  /** Starts a node's mongod and returns its process, which may not be ready yet. */
  async start(node: string, version: Version, args: readonly string[] = []): Promise<ChildProcess> {
    const file = (name: string): string => join(this.#folder, name);
    await mkdir(file(node), { recursive: true });
    const options = [
      ...['--replSet', this.layout.cluster, '--bind_ip', this.address(node), '--nounixsocket'],
      ...['--setParameter', 'enableTestCommands=1'],
      ...['--dbpath', file(node), '--logpath', file(`${node}.log`), '--logappend', '--oplogSize', '990'],
      ...[
        '--keyFile',
        file(secretNames.keyFile),
        '--tlsMode',
        'requireTLS',
        '--tlsCAFile',
        file(secretNames.ca),
      ],
      ...[
        '--tlsCertificateKeyFile',
        file(secretNames.server(node)),
        '--tlsAllowConnectionsWithoutCertificates',
      ],
      ...[
        '--setParameter',
        'shutdownTimeoutMillisForSignaledShutdown=1000',
        '--wiredTigerCacheSizeGB',
        '0.25',
      ],
    ];
    const child = spawn(await mongod(version), [...options, ...args], { stdio: 'ignore' });
    this.#processes.set(node, child);
    return child;
  }

  signal(node: string, signal: NodeJS.Signals): void {
    this.#processes.get(node)?.kill(signal);
  }

  async stop(node: string, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    const child = this.#processes.get(node);
    if (child?.exitCode !== null || child.signalCode !== null) return;
    child.kill(signal);
    await once(child, 'exit');
  }

  /** Stops a member, starts it with another version, and waits until all members are healthy. */
  async replace(node: string, version: Version): Promise<void> {
    await this.stop(node);
    await this.start(node, version);
    await this.settled();
  }

  async eraseData(node: string): Promise<void> {
    await rm(join(this.#folder, node), { recursive: true });
  }

  /** Gives every stopped member the files of a stopped member of another set, as a restore does. */
  async loadData(source: ReplicaSet, origin: string): Promise<void> {
    for (const node of this.nodes) {
      await this.eraseData(node);
      await cp(join(source.#folder, origin), join(this.#folder, node), { recursive: true });
    }
  }

  /** Runs a command as `admin`. */
  run(node: string, send: Document, database = 'admin'): Promise<Document> {
    return memberOf(this.connection, node, 'admin').run(
      { database, send, reply: z.looseObject({}) },
      { deadlineMs: 60_000 },
    );
  }

  /** Changes the configuration of one member. */
  async reconfigure(node: string, change: Document): Promise<void> {
    const { primary } = await this.roles();
    const { config } = (await this.run(primary, { replSetGetConfig: 1 })) as {
      config: { version: number; members: Document[] };
    };
    const members = config.members.map((one, at) => (this.nodes[at] === node ? { ...one, ...change } : one));
    await this.run(primary, { replSetReconfig: { ...config, version: config.version + 1, members } });
  }

  look(): Promise<ObservedService> {
    return this.driver.look(this.nodes);
  }

  async answer(node: string): Promise<MemberAnswer | null> {
    const answer = (await this.look()).members.find((one) => one.node === node)?.answer;
    return answer?.kind === 'answered' ? answer : null;
  }

  /** Waits until these members are healthy and have the same data. */
  async settled(nodes: readonly string[] = this.nodes): Promise<ObservedService> {
    let seen: ObservedService | undefined;
    return pollUntil('healthy members', async () => {
      seen = await this.look();
      const digests = seen.members
        .filter(({ node }) => nodes.includes(node))
        .map(({ node, answer }) => (answer.kind === 'answered' && answer.healthy ? answer.digest : node));
      return new Set(digests).size === 1 && !nodes.includes(digests[0] ?? '') ? seen : null;
    }).catch(() => Promise.reject(new Error(`the members are not healthy: ${JSON.stringify(seen)}`)));
  }

  async roles(): Promise<{ readonly primary: string; readonly secondaries: readonly [string, string] }> {
    const primary = await pollUntil('a primary', async () => {
      const { members } = await this.look();
      return (
        members.find(({ node, answer }) => answer.kind === 'answered' && answer.leader === node)?.node ?? null
      );
    });
    const [one = '', other = ''] = this.nodes.filter((node) => node !== primary);
    return { primary, secondaries: [one, other] };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.nodes.map((node) => this.stop(node, 'SIGKILL')));
    await rm(this.#folder, { recursive: true, force: true });
  }
}

/** The context of a driver call, with a lease that lasts a minute. */
export function call(): { readonly token: string; readonly notAfter: number } {
  return { token: 'test', notAfter: Date.now() + 60_000 };
}
