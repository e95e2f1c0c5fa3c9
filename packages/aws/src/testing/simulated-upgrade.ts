import type { EC2Client } from '@aws-sdk/client-ec2';
import type { S3Client } from '@aws-sdk/client-s3';
import { gather, planUpgrade, type Ports, run } from '@moult/rolling-upgrade';
import { defaultSettings, type Fact, type Plan } from '@moult/rolling-upgrade/internal';
import { aftermath, ec2 as times, Scenario, type World } from '@moult/rolling-upgrade/simulator';
import type { Clients } from '../calls/clients.js';
import { Ec2Attachments } from '../ec2/attachments.js';
import type { ClusterSite } from '../ec2/cluster.js';
import { Ec2Machines } from '../ec2/machines.js';
import { SshGuests } from '../guest/guests.js';
import { SshPool } from '../guest/ssh-pool.js';
import { AwsObserver } from '../observe/aws-observer.js';
import { S3Journal } from '../s3/journal.js';
import { S3Lease } from '../s3/lease.js';
import { S3Pins } from '../s3/pins.js';
import { type Around, MemoryS3 } from './memory-s3.js';
import { hostKey, SimulatedEc2 } from './simulated-ec2.js';
import { simulatedDriver, simulatedSessions } from './simulated-members.js';

/** The total cost of an upgrade. */
export interface UpgradeCost {
  /** Calls to AWS by action. */
  readonly calls: ReadonlyMap<string, number>;
  /** The total size of AWS's responses. */
  readonly readBytes: number;
  readonly journalBytes: number;
  /** How the run ended, followed by any problems in the cluster. The figures are valid only if this is just `finished`. */
  readonly ended: readonly string[];
}

/** The callbacks that measure an upgrade. */
export interface Watcher {
  /** Wraps the simulation's own work, so that it can be excluded from measurements. */
  readonly aside: <Result>(work: () => Result) => Result;
  /** Called for every journal entry, with the number of AWS calls so far. Returning `stop` ends the run there. */
  readonly recorded: (fact: Fact, calls: number) => 'go-on' | 'stop';
  /**
   * Called after the engine's state has become unreachable but while the simulation's is still referenced, so that their memory use can be
   * told apart.
   */
  readonly forgotten: () => void;
}

/** How long any call to AWS takes, in milliseconds of the simulated world. */
const callMs = 60;

const bucket = 'state';

/**
 * Upgrades a simulated cluster with the real engine, AWS adapters and SDK clients, using default settings. Instances, members, the clock,
 * EC2 and S3 are simulated in this process.
 */
export async function simulateUpgrade(nodes: number, watcher: Watcher): Promise<UpgradeCost> {
  const scenario = new Scenario({ seed: 4, nodes, profile: times, settings: defaultSettings });
  const { world } = scenario;
  const site = siteOf(world);
  const around = passingTime(world, watcher);
  const store = createStore(world);
  const tally = new Tally();
  const ec2 = tally.count(new SimulatedEc2(world, site).client(around));
  const clients = { ec2, ec2Reads: ec2, s3: tally.count(store.client(1, around)) };
  const ended = await planAndRun(scenario, { site, ...clients }, { ...watcher, calls: () => tally.sum });
  watcher.forgotten();
  const entries = [...store.objects].filter(([key]) => key.startsWith('journal/run-1/'));
  const journalBytes = entries.reduce((sum, [, { body }]) => sum + Buffer.byteLength(body), 0);
  return { calls: tally.calls, readBytes: tally.readBytes, journalBytes, ended };
}

/** The AWS clients of a run. */
export type RunClients = Pick<Clients, 'ec2' | 'ec2Reads' | 's3'>;

/** Returns the engine's ports with the real AWS adapters on a simulated cluster. `wrap` derives their clients from the fake ones. */
export function connectSimulation(scenario: Scenario, wrap: (fakes: RunClients) => RunClients): Ports {
  const { world } = scenario;
  const site = siteOf(world);
  const aside: Watcher['aside'] = (work) => work();
  const around = passingTime(world, { aside });
  const ec2 = new SimulatedEc2(world, site).client(around);
  const clients = wrap({ ec2, ec2Reads: ec2, s3: createStore(world).client(1, around) });
  return portsOn(scenario, { site, ...clients }, aside);
}

/** A state bucket with the host keys that were pinned when the cluster was created. */
function createStore(world: World): MemoryS3 {
  const store = new MemoryS3();
  for (const instance of world.cloud.machines.keys()) {
    const body = JSON.stringify({ instance, hostKeys: [hostKey] });
    store.objects.set(`pins/${instance}.json`, { body, etag: '"pin"', at: store.now });
  }
  return store;
}

async function planAndRun(
  scenario: Scenario,
  cloud: CloudReached,
  { aside, recorded, calls }: Watcher & { readonly calls: () => number },
): Promise<readonly string[]> {
  const ports = portsOn(scenario, cloud, aside);
  const plan = await observeAndPlan(scenario, ports);
  let stopRequest: 'none' | 'now' = 'none';
  const events = run(ports, { plan, holder: 'runner-1', stop: { wish: () => stopRequest } });
  for (;;) {
    const next = await events.next();
    if (next.done === true) return [next.value.kind, ...aftermath(scenario.world, plan)];
    if (next.value.kind !== 'recorded') continue;
    if (recorded(next.value.entry.fact, calls()) === 'stop') stopRequest = 'now';
  }
}

/**
 * The maximum number of attempts to observe the cluster for planning. The first ones may be incomplete, because SSH sessions to hundreds of
 * instances are still opening.
 */
const maxObservations = 20;

async function observeAndPlan(scenario: Scenario, ports: Ports): Promise<Plan> {
  const release = scenario.release('2');
  const refusals = new Set<string>();
  for (let observation = 0; observation < maxObservations; observation += 1) {
    const observation = await gather(ports, release);
    const planned = planUpgrade({ intent: 'upgrade', release, observation, rules: scenario.rules });
    if (planned.kind === 'planned') return planned.plan;
    if (planned.kind === 'refused') for (const { kind } of planned.refusals) refusals.add(kind);
  }
  throw new Error(`No upgrade was planned: ${[...refusals].join(', ')}`);
}

function siteOf({ cluster, nodes }: World): ClusterSite {
  return {
    environment: 'simulated',
    cluster,
    nodes: nodes.map(({ name, zone, volume, address }) => ({
      name,
      zone,
      subnetId: `subnet-${zone}`,
      volumeId: volume,
      serviceAddress: address,
    })),
  };
}

/** Advances the simulated clock for each call. Concurrent calls take the time of one. */
function passingTime({ time }: World, { aside }: Pick<Watcher, 'aside'>): Around {
  let moment: Promise<void> | undefined;
  return async (work) => {
    moment ??= new Promise((resolve) =>
      setImmediate(() => {
        moment = undefined;
        aside(() => time.pass(callMs));
        resolve();
      }),
    );
    await moment;
    return aside(work);
  };
}

interface CloudReached extends RunClients {
  readonly site: ClusterSite;
}

function portsOn(
  { world, rules }: Scenario,
  { site, ec2, ec2Reads, s3 }: CloudReached,
  aside: Watcher['aside'],
): Ports {
  const now = (): number => world.time.now;
  const parts = { ec2, ec2Reads, site, now };
  const sshPool = new SshPool({
    ec2Reads,
    pins: new S3Pins(s3, { bucket, prefix: 'pins/' }),
    login: { user: 'admin', auth: { kind: 'agent', socket: '' } },
    hostOf: ({ privateAddress }) => privateAddress,
    open: simulatedSessions(world, site),
  });
  const observer = new AwsObserver({ ec2Reads, site, doors: sshPool, service: 'kv', now });
  const wayTo = async (node: string) => sshPool.open(await observer.instanceOf(node), 3_000);
  return {
    machines: new Ec2Machines(parts),
    belongings: new Ec2Attachments(parts, { keepSnapshotsMs: 1_000 }),
    guests: new SshGuests(parts, sshPool, 'kv'),
    driver: simulatedDriver(world, rules, wayTo),
    changeMember: (effect, call) => Promise.resolve(world.carryOut(effect, call)),
    eyes: observer,
    journal: new S3Journal(s3, { bucket, prefix: 'journal/run-1/' }),
    lease: new S3Lease(s3, { bucket, prefix: 'lease/', name: 'kv.json' }, now),
    clock: {
      now,
      sleep: (ms) => {
        aside(() => world.time.pass(ms));
        return Promise.resolve();
      },
    },
  };
}

/** Counts the clients' calls and response bytes. */
class Tally {
  readonly calls: Map<string, number> = new Map<string, number>();
  readBytes = 0;
  sum = 0;

  count<Client extends EC2Client | S3Client>(client: Client): Client {
    const { middlewareStack } = client as EC2Client;
    middlewareStack.add(
      (next, { commandName = '' }) =>
        async (args) => {
          const action = commandName.replace(/Command$/, '');
          this.calls.set(action, (this.calls.get(action) ?? 0) + 1);
          this.sum += 1;
          const answer = await next(args);
          const { headers } = answer.response as { readonly headers: Readonly<Record<string, string>> };
          this.readBytes += Number(headers['content-length'] ?? 0);
          return answer;
        },
      { step: 'deserialize', priority: 'low', name: 'tally' },
    );
    return client;
  }
}
