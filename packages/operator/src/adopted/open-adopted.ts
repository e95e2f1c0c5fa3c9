import { join } from 'node:path';
import { Ec2Attachments, S3Pins } from '@moult/aws';
import {
  AdoptedGuests,
  AdoptedObserver,
  type Ec2Parts,
  Ec2Roots,
  type RootSshPool,
  runScript,
  S3ArchiveDigests,
  siteOf,
  SshRestarts,
  type SshSession,
} from '@moult/aws/internal';
import type { Ports, ServiceRules } from '@moult/rolling-upgrade';
import {
  type Machines,
  type Outcome,
  type ObservedService,
  settingsSchema,
} from '@moult/rolling-upgrade/internal';
import { journalOf } from '../state/current-run.js';
import { DeadlineExtension, type ExtensiblePorts } from '../rollout/observe-until-healthy.js';
import type {
  ClusterConnection,
  DriverInput,
  KeyValueClient,
  MarkerWrites,
  ServiceDefinition,
} from '@moult/service';
import { openLease } from '../state/lease.js';
import { memoize } from '../account/memoize.js';
import { runnerClock } from '../account/runner-clock.js';
import { stableDials } from '../account/stable-dials.js';
import type { DamageTable } from '../rollout/damaging-version.js';
import { provideSnapshotKey } from '../rollout/snapshot-key.js';
import type { RoleNames } from '../messages/role-names.js';
import type { Account } from './cluster/account.js';
import { expiryLines, readShownCertificates, type ShownCertificates } from './certificate-ends.js';
import { openMachineSessions } from './machine-sessions.js';
import { readMemberAccess } from './cluster/member-access.js';
import { connectionOf, memberObserver, type MemberReach } from './cluster/member-reach.js';
import { type AdoptedCluster, adoptedPlace } from './cluster/record.js';
import { type AdoptableService, loadRecordedService } from './cluster/services.js';
import { readScript } from './restart-script.js';
import { toRestartNode } from './survey/restart-hazards.js';

/** How long volume snapshots are kept (ms): two weeks. Once the new version has written data, a snapshot is the only way to roll back. */
const keepSnapshotsMs = 14 * 86_400_000;

/** SSH timeout (ms). A running machine accepts a login within a second; after this the member counts as unreachable. */
const sshTimeoutMs = 3_000;

/** An open connection to the machines and members of an adopted cluster. */
export interface AdoptedConnection extends AsyncDisposable {
  readonly observationPorts: ExtensiblePorts;
  readonly connection: ClusterConnection;
  readonly roleNames?: RoleNames;
  readonly service: DamageTable;
  /** The service's rules for the members that were observed. */
  rules(seen: ObservedService, version: string): ServiceRules;
  /** The engine's interfaces to EC2, SSH and the service for the named run. `rules` and `memberMs` are those of its plan. */
  ports(run: string, rules: ServiceRules, memberMs?: number, acceptsLoss?: DriverInput['acceptsLoss']): Ports;
  /** Opens a client for test writes on a node. Absent if the service lacks the capability `keyValue`. */
  readonly writer?: (node: string) => Promise<Pick<KeyValueClient, 'delete' | 'write'>>;
  /** The test writes for the plan with this hash, if the service has the capability `markerWrites`. */
  readonly markerWrites?: (plan: string) => MarkerWrites | undefined;
  /** Loads the clients of `--verify-writes`. Undefined if the service has none. */
  readonly workload?: AdoptableService['adoption']['workload'];
  /** Reads the certificates that the members present, once. */
  readonly certificates?: () => Promise<ShownCertificates>;
  /** SSH sessions to the cluster's instances. */
  readonly sessions: RootSshPool;
  /** Tunnels to an address as seen from a node's own machine. */
  readonly forward: MemberReach['forward'];
}

/** Connects the engine to the machines and members of an adopted cluster. */
export async function openAdopted(account: Account, cluster: AdoptedCluster): Promise<AdoptedConnection> {
  const { clients, stateBucket: bucket } = account;
  const { ec2, ec2Reads, s3 } = clients;
  const { name, unit, nodes } = cluster;
  const service = await loadRecordedService(account.services, cluster);
  const { adoption } = service;
  const place = adoptedPlace(bucket, name);
  const clock = runnerClock();
  const now = (): number => clock.now();
  const site = { name, unit, nodes, leaveCommand: adoption.leaveCommand ?? [] };
  const pins = new S3Pins(s3, { ...place, prefix: `${place.prefix}pins/` });
  const digests = new S3ArchiveDigests(s3, { ...place, prefix: `${place.prefix}carried-files/` });
  const [sshPool, access] = await Promise.all([
    openMachineSessions(account, cluster, pins),
    readMemberAccess(adoption, account),
  ]);
  const deadlines = new DeadlineExtension();
  const reach: MemberReach = {
    nodes,
    units: new Map(nodes.map((node) => [node.name, node.unit ?? unit])),
    access,
    now,
    memberMs: settingsSchema.safeParse(account.settings).data?.memberMs,
    ...routesOver(sshPool, cluster, deadlines),
  };
  const { timeLimit } = account;
  const connection = timeLimit?.apply(connectionOf(reach), service) ?? connectionOf(reach);
  const keyValue = service.keyValue?.bind(service, connection);
  const parts = { ec2, ec2Reads, now };
  const snapshots = join(account.folder, name, 'snapshots');
  const inside = { site, sshPool, now };
  const observer = new AdoptedObserver({ ...inside, ec2Reads, extraMs: deadlines.extraMs });
  const roots = new Ec2Roots({ ...parts, site }, { keepSnapshotsMs });
  const restarts = createRestarts(account, cluster, service, { ...parts, sshPool });
  const members = memberObserver(service, connection);
  // Certificate expiry is checked only once, however often a plan observes the members, and never during a run.
  const certificates = memoize(() => readShownCertificates(adoption, nodes, reach, connection));
  const observe: typeof members.look = async (...query) => {
    const [seen, { shown }] = await Promise.all([members.look(...query), certificates()]);
    const more = expiryLines(shown, now());
    return more.length === 0 ? seen : { ...seen, cautions: [...(seen.cautions ?? []), ...more] };
  };
  return {
    connection,
    certificates,
    observationPorts: { clock, eyes: observer, roots, deadlines, timeLimit, driver: { look: observe } },
    roleNames: service.roleNames,
    service,
    rules: (seen, version) => service.rules(seen, version),
    ports: (run, rules, memberMs, acceptsLoss) => ({
      clock,
      eyes: observer,
      roots,
      machines,
      belongings: new Ec2Attachments({ ...parts, site: siteOf(site) }, { keepSnapshotsMs, per: 'attempt' }),
      guests: new AdoptedGuests(inside, digests),
      restarts,
      ...createDriverPorts(service, {
        connection: { ...connection, memberMs },
        rules,
        snapshots,
        snapshotKey: provideSnapshotKey(s3, account.region, place),
        acceptsLoss,
      }),
      journal: journalOf({ s3, place }, run),
      lease: openLease({ s3, place }, now),
    }),
    forward: (node, to) => reach.forward(node, to),
    ...(keyValue === undefined ? {} : { writer: keyValue }),
    markerWrites: (plan) => service.markerWrites?.(connection, plan),
    workload: adoption.workload,
    sessions: sshPool,
    [Symbol.asyncDispose]: () => sshPool[Symbol.asyncDispose](),
  };
}

function createRestarts(
  account: Account,
  cluster: AdoptedCluster,
  service: AdoptableService,
  { sshPool, ...parts }: Omit<Ec2Parts, 'site'> & { readonly sshPool: RootSshPool },
): SshRestarts {
  const nodes = new Map(cluster.nodes.map((node) => [node.instance, toRestartNode(cluster, node, service)]));
  return new SshRestarts(
    { ...parts, site: siteOf(cluster) },
    {
      sshPool,
      keepSnapshotsMs,
      findNode: (instance) => nodes.get(instance),
      readScript: (digest) => readScript(account, cluster, digest),
    },
  );
}

/** Creates a run's driver on a copy of the connection, whose `memberMs` the engine can raise. */
function createDriverPorts(
  service: Pick<ServiceDefinition, 'driver'>,
  input: DriverInput,
): Pick<Ports, 'driver' | 'setMemberMs'> {
  const connection = { ...input.connection };
  return {
    driver: service.driver({ ...input, connection }),
    setMemberMs: (ms) => void (connection.memberMs = ms),
  };
}

/** Tunnels and scripts over the SSH sessions to a cluster's instances. */
function routesOver(
  sshPool: RootSshPool,
  { nodes }: AdoptedCluster,
  { extraMs }: DeadlineExtension,
): Pick<MemberReach, 'extraMs' | 'forward' | 'roundTripMs' | 'run'> {
  const stable = stableDials();
  const instanceOf = (node: string): string => nodes.find((one) => one.name === node)?.instance ?? '';
  const sessionOf = (node: string): Promise<SshSession> =>
    sshPool.open(instanceOf(node), sshTimeoutMs + extraMs());
  return {
    extraMs,
    roundTripMs: () => sshPool.roundTripMs(),
    forward: async (node, { host, port }) => {
      await sessionOf(node);
      // Each connection looks up the SSH session again, which reopens a session that has ended in the meantime.
      return stable({ instance: instanceOf(node), host, port }, async () =>
        (await sessionOf(node)).forward(host, port),
      );
    },
    run: async (node, script) => runScript(await sessionOf(node), script),
  };
}

const never = (): Promise<Outcome> =>
  Promise.resolve({
    kind: 'refused',
    because: 'Instances of an adopted cluster are never launched, stopped or terminated.',
  });

/** Instances of an adopted cluster are never launched, stopped or terminated. */
const machines: Machines = { launch: never, stop: never, terminate: never };
