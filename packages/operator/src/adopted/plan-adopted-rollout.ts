import { bootModeProblems, imageNamed, instancesFit, credentialsExpiry, unfitFor } from '@moult/aws';
import {
  describeRefusal,
  guardLeft,
  type Image,
  type Intent,
  type KnownRoot,
  knownRoots,
  type Observation,
  type Plan,
  planUpgrade,
  type Progress,
  releaseSchema,
} from '@moult/rolling-upgrade';
import { CommandFailed } from '@moult/service';
import { cautionLine } from '../render/plan-lines.js';
import type { RunSeen } from '../rollout/current-run.js';
import { observeUntilHealthy } from '../rollout/observe-until-healthy.js';
import { neededMs } from '../provisioned/rollout/observe-cluster.js';
import type { Account } from './cluster/account.js';
import { findObstacles } from './find-obstacles.js';
import { rulesFor } from './cluster/members.js';
import type { SeenAdopted } from './open-adopted.js';
import type { AdoptedCluster } from './cluster/record.js';
import { restoreLines, rollbackCautions } from './rollback-limits.js';
import { findingLines, obstacleReasons } from './survey/finding.js';

/** What the nodes are to run: an image, and the version that the members must report then. */
export interface RolloutTarget {
  readonly image: Image;
  /** Absent: the version that runs, with another system below it. */
  readonly serviceVersion?: string;
}

/** A plan, or why there is nothing to do. */
export type PlannedAdoptedRollout =
  | { readonly kind: 'planned'; readonly plan: Plan; readonly seen: Observation }
  | {
      readonly kind: 'nothing-to-do';
      readonly because: readonly string[];
      readonly cautions: readonly string[];
    };

/**
 * The image that somebody named, if every instance can have its root volume.
 * @throws {CommandFailed} with every reason why not.
 */
export async function imageFor(
  { clients, say }: Account,
  cluster: AdoptedCluster,
  said: string,
): Promise<Image> {
  const [found, instances] = await Promise.all([
    imageNamed(clients, said),
    instancesFit(clients.ec2Reads, cluster),
  ]);
  if (found.kind === 'none') throw CommandFailed.of('image-not-found', 1, found.because);
  const boot = await bootModeProblems(clients.ec2Reads, found, instances);
  const unfit = [
    ...unfitFor(found, instances),
    ...boot.flatMap(({ kind, says }) => (kind === 'unsupported' ? [says] : [])),
  ];
  if (unfit.length > 0) throw CommandFailed.of('image-incompatible', 4, unfit);
  for (const { says } of boot) say(cautionLine(says));
  return found.image;
}

/**
 * What the nodes ran before the last upgrade, by the journal of that run: the image and the version.
 * @throws {CommandFailed} (4) when no upgrade is on record, nobody knows what ran before, or not all ran the same.
 */
export function previousTarget({ plan }: Progress): Required<RolloutTarget> {
  const before = (plan?.moves ?? []).flatMap(({ was }) =>
    was?.image == null || was.version === undefined ? [] : [{ image: was.image, version: was.version }],
  );
  const [first] = before;
  if (plan === null || first === undefined)
    throw CommandFailed.of(
      'nothing-to-roll-back',
      4,
      'No upgrade is on record here that could be taken back.',
    );
  // What ran before that is what was gone back from.
  if (plan.intent === 'rollback')
    throw CommandFailed.of('nothing-to-roll-back', 4, 'The last run went back already.');
  const { image, version: serviceVersion } = first;
  const images = [...new Set(before.map((one) => one.image))];
  if (images.length > 1) {
    throw CommandFailed.of(
      'previous-images-differ',
      4,
      `Before the last upgrade the nodes ran different images: ${images.join(', ')}. Name the one that all are to have with upgrade --image.`,
    );
  }
  return { image: { id: image, name: image, version: 'before', status: 'released' }, serviceVersion };
}

/**
 * Looks at the cluster and plans.
 * @throws {CommandFailed} (4) with every reason why not.
 */
export async function planAdoptedRollout(
  account: Account,
  cluster: AdoptedCluster,
  what: {
    readonly opened: SeenAdopted;
    readonly intent: Extract<Intent, 'rollback' | 'upgrade'>;
    readonly target: RolloutTarget;
    readonly last: RunSeen;
  },
): Promise<PlannedAdoptedRollout> {
  const { opened, intent, target, last } = what;
  // The way back gives every node the root that it had, on which user data has run.
  if (intent === 'upgrade') await refuseChanged(account, cluster);
  const nodes = cluster.nodes.map(({ name, zone, volume, address }) => ({ name, zone, volume, address }));
  const strategy = 'replace-root-volume';
  const seen = await observeUntilHealthy(opened.look, { cluster: cluster.name, nodes, strategy });
  refuseUnreachable(account, seen);
  const credentialsEnd = await credentialsExpiry(account.clients.ec2Reads, { now: seen.at, neededMs });
  const observation = { ...seen, cloud: { ...seen.cloud, credentialsEnd } };
  const serviceVersion = target.serviceVersion ?? versionOf(observation);
  const release = releaseSchema.parse({
    cluster: cluster.name,
    release: target.image.name,
    image: target.image,
    // Nothing is launched.
    template: { id: 'none', version: 1 },
    serviceVersion,
    strategy,
    nodes,
    settings: account.settings,
  });
  const rules = rulesFor(cluster.service, observation.service, serviceVersion);
  const roots: readonly KnownRoot[] = knownRoots(last.progress);
  const left = guardLeft(last.progress);
  const irreversible = intent === 'upgrade' ? rollbackCautions(seen.service, rules, serviceVersion) : [];
  const service = { ...seen.service, cautions: [...irreversible, ...(seen.service.cautions ?? [])] };
  const planned = planUpgrade({
    intent,
    release,
    observation: { ...observation, service },
    rules,
    guardLeft: left,
    roots,
  });
  switch (planned.kind) {
    case 'planned':
      if (intent === 'rollback') refuseWithoutOldRoot(planned.plan);
      return { kind: 'planned', plan: planned.plan, seen: observation };
    case 'nothing-to-do':
      return {
        kind: 'nothing-to-do',
        because: planned.skipped.map(({ node, because }) => `${node}: ${because}`),
        cautions: planned.cautions ?? [],
      };
    case 'refused':
      throw CommandFailed.of(
        planned.refusals.map(({ kind }) => kind),
        4,
        [
          ...planned.refusals.map(describeRefusal),
          ...(planned.refusals.some(({ kind }) => kind === 'no-way-back')
            ? await restoreLines(account, cluster, last.progress.plan?.hash)
            : []),
        ],
        account.typed.other('status'),
      );
  }
}

/**
 * A node that no upgrade has touched would get a new root volume of the old image: without its files, and its user data would run again.
 * @throws {CommandFailed} (4) that names such nodes.
 */
export function refuseWithoutOldRoot({ moves, image }: Pick<Plan, 'image' | 'moves'>): void {
  const nodes = moves.flatMap(({ node, was }) => (was?.snapshot === undefined ? [node] : []));
  if (nodes.length === 0) return;
  throw CommandFailed.of(
    'previous-root-missing',
    4,
    `Of ${nodes.join(', ')} there is no old root volume to go back to. Fix that first, or give all nodes the image anew: upgrade --image ${image.id}.`,
  );
}

/** @throws {CommandFailed} (4) with what the owner has to mend first. */
async function refuseChanged(account: Account, cluster: AdoptedCluster): Promise<void> {
  const obstacles = await findObstacles(account, cluster);
  if (obstacles.length > 0) throw CommandFailed.of(obstacleReasons(obstacles), 4, findingLines(obstacles));
}

/**
 * Without any answer the planner cannot tell a cluster that is down from one that this machine does not reach.
 * @throws {CommandFailed} (4) with the reason for each member, if none answers.
 */
function refuseUnreachable({ typed, via }: Account, { service, guests }: Observation): void {
  const silent = service.members.flatMap(({ node, answer }) =>
    answer.kind === 'silent' ? [{ node, ...answer }] : [],
  );
  if (silent.length < service.members.length) return;
  const lines = ['No member answers.', ...silent.map(({ node, because }) => `${node}: ${because}`)];
  if (guests.some(({ answer }) => answer.kind === 'answered')) {
    const reason = silent.some(({ heard }) => heard === 'no-rights') ? 'not-let-in' : 'api-unreachable';
    throw CommandFailed.of(reason, 4, lines, typed.other('status'));
  }
  const advice =
    via === undefined
      ? 'No machine is reachable by SSH. If they are behind a bastion, name it with --via USER@HOST.'
      : `No machine is reachable by SSH through ${via}. Name another route with --via, or use --via none.`;
  throw CommandFailed.of('ssh-failed', 4, [...lines, advice], typed.other('status'));
}

/** The one version that all members report. */
function versionOf({ service }: Observation): string {
  const versions = new Set(
    service.members.flatMap(({ answer }) => (answer.kind === 'answered' ? [answer.version] : [])),
  );
  const [only] = versions;
  if (only !== undefined && versions.size === 1) return only;
  const said =
    only === undefined
      ? 'No member says which version it runs'
      : `The members run ${[...versions].join(' and ')}`;
  throw CommandFailed.of(
    'service-version-required',
    1,
    `${said}: give the version of the image with --service-version.`,
  );
}
