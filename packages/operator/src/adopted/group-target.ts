import {
  findNamedImage,
  type GroupSurvey,
  nameLaunchSource,
  readCredentialsExpiry,
} from '@moult/aws/internal';
import { describeRefusal, releaseSchema, type ServiceRules } from '@moult/rolling-upgrade';
import { deadlinesOf, defaultSettings, type Image } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { requireEnoughConnections } from '../account/connection-limit.js';
import type { Deployment, Target } from '../rollout/managed-cluster.js';
import { neededMs, observeUntilHealthy } from '../rollout/observe-until-healthy.js';
import type { AdoptedSession } from './adopted-session.js';
import type { Account } from './cluster/account.js';
import { findOnlyGroup } from './cluster/record.js';
import { loadAdoptableServices } from './cluster/services.js';
import { nodesOf, refuseDamage, refuseUnreachable, runningVersion } from './observe-adopted.js';
import { rollbackCautions } from './rollback-limits.js';
import { readNote } from './suspension-note.js';
import type { GroupConnection } from './group-connection.js';
import { type GroupRequest, resolveRequest } from './group/group-request.js';
import { listLayoutBlockers } from './group/layout-blockers.js';

const cautions = [
  'The strategy group is experimental: it has not run on AWS yet.',
  'Each old instance is terminated, usually with its volumes. The saved snapshots are then the only copy of the data from before the upgrade.',
];

/** The target of an upgrade through the cluster's Auto Scaling group. */
export interface GroupTarget {
  readonly request: GroupRequest;
  /** Default: the version that the members run now. */
  readonly serviceVersion?: string | undefined;
  readonly settings: { readonly deadlinesMs?: unknown };
}

/** Returns the target of a rollout that replaces each member by a successor from its group. */
export function createGroupTarget(
  session: AdoptedSession,
  wanted: GroupTarget,
  deployment: Deployment,
): Target {
  const { account, opened } = session;
  const status = account.hints.other('status');
  return {
    status,
    observe: async ({ intent, maxObservations }) => {
      const group = requireGroup(session);
      const survey = await group.discover();
      const { cluster } = group;
      requireEnoughConnections(account.via, cluster.nodes.length + 1, 0);
      const own = { cluster: cluster.name, nodes: nodesOf(cluster) };
      const seen = await observeUntilHealthy(opened.observationPorts, own, maxObservations);
      if (survey.group.instances.some(({ member }) => 'name' in member)) refuseUnreachable(account, seen);
      const isHealthy = seen.service.members.every(
        ({ answer }) => answer.kind === 'answered' && answer.healthy,
      );
      const [image, credentialsEnd, blockers] = await Promise.all([
        findImage(account, survey.group.image),
        readCredentialsExpiry(account.clients.ec2Reads, { now: seen.at, neededMs }),
        // The planner refuses an unhealthy cluster, and the check after a run only compares the members.
        intent === 'upgrade' && isHealthy ? findBlockers(session, group, survey) : [],
      ]);
      const serviceVersion = wanted.serviceVersion ?? runningVersion(seen);
      const rules = addStepDown(opened.rules(seen.service, serviceVersion), group);
      const release = releaseSchema.parse({
        ...own,
        release: image.name,
        image,
        // The group launches the instances, from the source that the plan names.
        template: { id: 'none', version: 1 },
        groupSource: nameLaunchSource(resolveRequest(wanted.request, survey.launch.source)),
        serviceVersion,
        strategy: 'group',
        settings: allowForHooks(wanted.settings),
      });
      const irreversible = rollbackCautions(seen.service, rules, serviceVersion);
      const observation = {
        ...seen,
        cloud: { ...seen.cloud, credentialsEnd },
        service: {
          ...seen.service,
          cautions: [...cautions, ...irreversible, ...(seen.service.cautions ?? [])],
        },
        scalingGroup: { ...survey.group, blockers: [...survey.group.blockers, ...blockers] },
      };
      return { release, observation, rules };
    },
    checkPlan: (planned) => Promise.try(refuseDamage, session, planned),
    advise: () => Promise.resolve({ sentences: [], next: status }),
    deployment,
  };
}

/**
 * Returns the connection to the cluster's Auto Scaling group.
 * @throws {CommandFailed} (4) if the cluster is not in exactly one group, or its service cannot replace members.
 */
export function requireGroup({ cluster, opened }: AdoptedSession): GroupConnection {
  if (opened.group !== undefined) return opened.group;
  const because =
    findOnlyGroup(cluster) !== undefined
      ? `Moult cannot replace a member of ${cluster.service} by an empty one`
      : `the nodes of ${cluster.name} are not all in one Auto Scaling group`;
  throw CommandFailed.of('group-refused', 4, describeRefusal({ kind: 'group-refused', because }));
}

/** The blockers in the service, on the machines, and among the processes that the group's owner has suspended. */
async function findBlockers(
  { account, opened }: AdoptedSession,
  connection: GroupConnection,
  { group, launch }: GroupSurvey,
): Promise<readonly string[]> {
  const { cluster, replacement } = connection;
  const [ofService, services, noted, machines] = await Promise.all([
    replacement.findBlockers(opened.connection),
    loadAdoptableServices(account.services),
    readNote(account, cluster),
    connection.inspectNodes(),
  ]);
  const held = noted.flatMap(({ processes }) => processes);
  return [
    ...ofService.map((sentence) => sentence.replace(/\.$/, '')),
    ...machines.flatMap((machine) => listLayoutBlockers(machine, launch, services)),
    ...['Launch', 'Terminate']
      .filter((process) => group.suspended.includes(process) && !held.includes(process))
      .map(
        (process) =>
          `the process ${process} of ${group.name} is suspended, and not by Moult: resume it first`,
      ),
  ];
}

/** The termination of an old instance waits for the group's lifecycle hooks, so its default deadline is that of a successor's. */
function allowForHooks({ deadlinesMs = {}, ...settings }: GroupTarget['settings']): object {
  const retireMs = deadlinesOf(defaultSettings)['terminate-successor'];
  return { ...settings, deadlinesMs: { 'retire-old': retireMs, ...(deadlinesMs as object) } };
}

async function findImage({ clients }: Account, id: string): Promise<Image> {
  const found = await findNamedImage(clients, id);
  if (found.kind === 'none') throw CommandFailed.of('image-not-found', 1, found.because);
  return found.image;
}

/** A leader that can step down does so before its instance enters standby, which the engine knows as a transfer. */
function addStepDown(rules: ServiceRules, { replacement }: GroupConnection): ServiceRules {
  return replacement.stepDown === undefined
    ? rules
    : { ...rules, traits: { ...rules.traits, leadership: 'transfer' } };
}
