import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { freeNetwork, removeMembers, startMembers, pollUntil } from '@moult/member-fixture';
import { getContainerRuntimeClient } from 'testcontainers';
import type { ClusterSettings } from '../client/patroni.js';
import { look } from '../gather/gather.js';
import type { ClusterHealth } from '../health/health.js';
import { judge } from '../health/judge.js';
import { leftovers } from './leftovers.js';
import { Member, type MemberSpec } from './member.js';

// The Testcontainers reaper image may not be available; `sweep` removes leftover containers instead.
process.env['TESTCONTAINERS_RYUK_DISABLED'] = 'true';

/** Strict synchronous replication to both standbys: no acknowledged commit is lost, and either may be promoted. */
const strict: ClusterSettings = {
  synchronous_mode: true,
  synchronous_mode_strict: true,
  synchronous_node_count: 2,
};

/** A real cluster of three on loopback addresses. Leaving the scope of `await using` removes all of it. */
export class Cluster implements AsyncDisposable {
  readonly members: readonly Member[];

  private constructor(members: readonly Member[]) {
    this.members = members;
  }

  /**
   * Starts the members and waits until both standbys are synchronous. With `volumeMb`, volumes are tmpfs and lose their data when the
   * member stops.
   */
  static async start({ volumeMb }: { readonly volumeMb?: number } = {}): Promise<Cluster> {
    await leftovers.sweep();
    const specs = await specsOf(await freeNetwork(5432));
    if (volumeMb !== undefined) for (const { volume } of specs) await makeVolume(volume, volumeMb);
    const members = await startMembers(
      specs,
      (spec) => Member.start(spec),
      async (started) => {
        const cluster = new Cluster(started);
        await cluster.settled();
        await (await cluster.leader()).client.changeSettings(strict);
        await cluster.settled(2);
      },
    );
    return new Cluster(members);
  }

  member(node: string): Member {
    const found = this.members.find(({ spec }) => spec.node === node);
    if (found === undefined) throw new Error(`no member ${node}`);
    return found;
  }

  /** The member that leads, as all see it. */
  async leader(): Promise<Member> {
    return pollUntil('a leader', async () => {
      const { leader } = await this.look();
      return leader === null ? null : this.member(leader);
    });
  }

  async followers(): Promise<readonly [Member, Member]> {
    const leader = await this.leader();
    const [one, other] = this.members.filter((member) => member !== leader);
    if (one === undefined || other === undefined) throw new Error('two followers were expected');
    return [one, other];
  }

  /** Observes all members once and evaluates the cluster's health. */
  async look(): Promise<ClusterHealth> {
    const clients = this.members.map(({ client }) => client);
    return judge(await look(clients, { now: Date.now, deadlineMs: 4_000 }));
  }

  /** Waits until the cluster is healthy, with so many synchronous standbys. */
  async settled(synchronous = 0): Promise<ClusterHealth> {
    let last: ClusterHealth | null = null;
    const observe = async (): Promise<ClusterHealth | null> => {
      // Without a pause, the polling would starve Patroni of CPU on a two-core host.
      await sleep(500);
      last = await this.look();
      const backed = last.members.filter(({ numbers }) => numbers?.role === 'synchronous').length;
      return last.kind === 'healthy' && backed >= synchronous ? last : null;
    };
    return pollUntil('health', observe).catch((error: unknown) => {
      throw new Error(JSON.stringify(last), { cause: error });
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await removeMembers(this.members);
  }
}

async function makeVolume(name: string, megabytes: number): Promise<void> {
  const { container } = await getContainerRuntimeClient();
  const DriverOpts = { type: 'tmpfs', device: 'tmpfs', o: `size=${String(megabytes)}m` };
  await container.dockerode.createVolume({ Name: name, DriverOpts });
}

async function specsOf(network: string): Promise<readonly MemberSpec[]> {
  const nodes = [1, 2, 3].map(
    (number) => [`pg-${String(number)}`, `${network}.${String(10 + number)}`] as const,
  );
  const certificate = await newCertificate(
    nodes.flatMap(([node, address]) => [`DNS:${node}`, `IP:${address}`]),
  );
  return nodes.map(([node, address]) => ({
    node,
    address,
    volume: leftovers.name(node),
    cluster: Object.fromEntries(nodes),
    certificate,
  }));
}

async function newCertificate(subjects: readonly string[]): Promise<MemberSpec['certificate']> {
  const folder = await mkdtemp(join(tmpdir(), 'postgres-probe-tls-'));
  try {
    const [key, cert] = [join(folder, 'key.pem'), join(folder, 'cert.pem')];
    const names = `subjectAltName=${subjects.join()}`;
    await promisify(execFile)('openssl', [
      ...[
        'req',
        '-x509',
        '-newkey',
        'ec',
        '-pkeyopt',
        'ec_paramgen_curve:prime256v1',
        '-nodes',
        '-days',
        '1',
      ],
      ...['-subj', '/CN=shop', '-addext', names, '-keyout', key, '-out', cert],
    ]);
    return { cert: await readFile(cert, 'utf8'), key: await readFile(key, 'utf8') };
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
