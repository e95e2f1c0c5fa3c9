import { join } from 'node:path';
import { Ec2Attachments, S3Pins } from '@moult/aws';
import {
  AdoptedGuests,
  AdoptedObserver,
  type Ec2Parts,
  Ec2Roots,
  type RootSshPool,
  S3ArchiveDigests,
  ScalingGroupClient,
  siteOf,
  SshRestarts,
} from '@moult/aws/internal';
import type { Ports, ServiceDriver, ServiceRules } from '@moult/rolling-upgrade';
import type { Machines, Outcome, ObservedService } from '@moult/rolling-upgrade/internal';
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
import type { DamageTable } from '../rollout/damaging-version.js';
import { provideSnapshotKey } from '../rollout/snapshot-key.js';
import type { RoleNames } from '../messages/role-names.js';
import type { Account } from './cluster/account.js';
import { expiryLines, readShownCertificates, type ShownCertificates } from './certificate-ends.js';
import { connectionOf, memberObserver, type MemberReach } from './cluster/member-reach.js';
import { type AdoptedCluster, adoptedPlace, findOnlyGroup } from './cluster/record.js';
import { Roster } from './cluster/roster.js';
import { type AdoptableService, loadRecordedService } from './cluster/services.js';
import { GroupConnection, type GroupParts } from './group-connection.js';
import { identifyMember, inspectInstance } from './group/inspect-instance.js';
import { openMemberRoutes } from './member-routes.js';
import { readScript } from './restart-script.js';
import { toRestartNode } from './survey/restart-hazards.js';

/** How long volume snapshots are kept (ms): two weeks. Once the new version has written data, a snapshot is the only way to roll back. */
const keepSnapshotsMs = 14 * 86_400_000;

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
  /** Absent unless all nodes are in one Auto Scaling group, and the service can replace its members. */
  readonly group?: GroupConnection | undefined;
  /** SSH sessions to the cluster's instances. */
  readonly sessions: RootSshPool;
  /** Tunnels to an address as seen from a node's own machine. */
  readonly forward: MemberReach['forward'];
}

/** Connects the engine to the machines and members of an adopted cluster. */
export async function openAdopted(account: Account, cluster: AdoptedCluster): Promise<AdoptedConnection> {
  const { clients, stateBucket: bucket } = account;
  const { ec2, ec2Reads, s3 } = clients;
  const { name, unit } = cluster;
  const service = await loadRecordedService(account.services, cluster);
  const { adoption } = service;
  const place = adoptedPlace(bucket, name);
  const clock = runnerClock();
  const now = (): number => clock.now();
  const roster = new Roster(cluster);
  const site = {
    name,
    unit,
    leaveCommand: adoption.leaveCommand ?? [],
    get nodes() {
      return roster.cluster.nodes;
    },
  };
  const pins = new S3Pins(s3, { ...place, prefix: `${place.prefix}pins/` });
  const digests = new S3ArchiveDigests(s3, { ...place, prefix: `${place.prefix}carried-files/` });
  const deadlines = new DeadlineExtension();
  const { sshPool, reach } = await openMemberRoutes(account, roster, { adoption, pins, deadlines, now });
  const { timeLimit } = account;
  const connection = timeLimit?.apply(connectionOf(reach), service) ?? connectionOf(reach);
  const keyValue = service.keyValue?.bind(service, connection);
  const parts = { ec2, ec2Reads, now };
  const snapshots = join(account.folder, name, 'snapshots');
  const inside = { site, sshPool, now };
  const observer = new AdoptedObserver({ ...inside, ec2Reads, extraMs: deadlines.extraMs });
  const roots = new Ec2Roots({ ...parts, site }, { keepSnapshotsMs });
  const restarts = createRestarts(account, roster, service, { ...parts, sshPool });
  const group = openGroup(service, { account, roster, connection }, { ...parts, sshPool });
  const members = roster.follow(() => memberObserver(service, connection));
  // Certificate expiry is checked only once, however often a plan observes the members, and never during a run.
  const certificates = memoize(() => readShownCertificates(adoption, site.nodes, reach, connection));
  const observe: ServiceDriver['look'] = async (...query) => {
    const [seen, { shown }] = await Promise.all([members().look(...query), certificates()]);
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
      ...createDriverPorts(service, roster, {
        connection,
        memberMs,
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
    group,
    sessions: sshPool,
    [Symbol.asyncDispose]: () => {
      group?.[Symbol.dispose]();
      return sshPool[Symbol.asyncDispose]();
    },
  };
}

type RestartParts = Omit<Ec2Parts, 'site'> & { readonly sshPool: RootSshPool };

function createRestarts(
  account: Account,
  roster: Roster,
  service: AdoptableService,
  { sshPool, ...parts }: RestartParts,
): SshRestarts {
  const { cluster } = roster;
  const findNode = (instance: string): ReturnType<typeof toRestartNode> | undefined => {
    const node = roster.cluster.nodes.find((one) => one.instance === instance);
    return node && toRestartNode(cluster, node, service);
  };
  return new SshRestarts(
    { ...parts, site: siteOf(cluster) },
    { sshPool, keepSnapshotsMs, findNode, readScript: (digest) => readScript(account, cluster, digest) },
  );
}

function openGroup(
  service: AdoptableService,
  parts: Pick<GroupParts, 'account' | 'connection' | 'roster'>,
  restartParts: RestartParts,
): GroupConnection | undefined {
  const { adoption } = service;
  const { replacement } = adoption;
  const name = findOnlyGroup(parts.roster.cluster);
  if (replacement === undefined || name === undefined) return undefined;
  // A member that is removed may leave the cluster when its unit stops.
  const leaving = { ...service, adoption: { ...adoption, leaveCommand: [] } };
  const { account, roster } = parts;
  const { ec2Reads, now, sshPool: sessions } = restartParts;
  const site = { account, sessions, cluster: roster.cluster };
  return new GroupConnection({
    ...parts,
    replacement,
    client: new ScalingGroupClient({ name, client: account.cloud.client, ec2Reads, now }),
    identify: (instance) => identifyMember(site, instance),
    inspect: (instance) => inspectInstance(site, instance),
    units: createRestarts(account, roster, leaving, restartParts),
  });
}

/**
 * Creates a run's driver on a copy of the connection, whose `memberMs` the engine can raise. A driver reads the nodes only once, so another
 * one takes over when they change, as it does when a run is resumed.
 */
function createDriverPorts(
  service: Pick<ServiceDefinition, 'driver'>,
  roster: Roster,
  { memberMs, ...input }: DriverInput & Pick<ClusterConnection, 'memberMs'>,
): Pick<Ports, 'driver' | 'setMemberMs'> {
  let raisedMs = memberMs;
  const current = roster.follow(() => {
    const connection = { ...input.connection, memberMs: raisedMs };
    return { connection, driver: service.driver({ ...input, connection }) };
  });
  const get = (_: unknown, key: keyof ServiceDriver): unknown => {
    const { driver } = current();
    const value: unknown = Reflect.get(driver, key);
    return typeof value === 'function' ? value.bind(driver) : value;
  };
  return {
    driver: new Proxy<ServiceDriver>(current().driver, { get }),
    setMemberMs: (ms) => {
      raisedMs = ms;
      current().connection.memberMs = ms;
    },
  };
}

const never = (): Promise<Outcome> =>
  Promise.resolve({
    kind: 'refused',
    because: 'Only their Auto Scaling group launches and terminates the instances of an adopted cluster.',
  });

/** Only their Auto Scaling group launches and terminates the instances of an adopted cluster. */
const machines: Machines = { launch: never, stop: never, terminate: never };
