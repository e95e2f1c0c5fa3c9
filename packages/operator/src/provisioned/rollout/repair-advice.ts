import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { diagnose } from '@moult/rolling-upgrade';
import {
  defaultSettings,
  type Diagnosis,
  listProblems,
  type Observation,
} from '@moult/rolling-upgrade/internal';
import type { ServiceDefinition } from '@moult/service';
import { type Advice, adviseGrowth, adviseOnProblem } from '../../rollout/diagnosis/remedies.js';
import type { CommandHints } from '../../messages/command-hints.js';
import type { RepairAdvice } from '../../rollout/managed-cluster.js';
import { nodesOf } from '../engine/release-of.js';
import type { DesiredDeployment } from '../release/desired-deployment.js';
import { adviseWithoutRepair } from './lost-quorum.js';
import { classifyLoss, isPartitioned } from './lost-replicas.js';

/** The release that the advice is for, and its commands. */
interface Advised {
  readonly release: Pick<DesiredDeployment, 'service'>;
  readonly hints: CommandHints;
}

type Stack = Pick<ClusterDescription, 'nodes' | 'region'>;

const copyFirst = 'Copy the remaining data if it is newer than your last backup.';

/** Names the broken nodes of a stack, and the command for the next repair. Pure. */
export function repairAdvice(advised: Advised, stack: Stack, seen: Observation): RepairAdvice {
  const { unreachable, ...diagnosis } = diagnoseStack(advised.release.service, stack, seen);
  const repair = { ...chooseRepair(advised, stack, seen, diagnosis), ...(unreachable && { unreachable }) };
  const growth = adviseGrowth(advised.hints, seen);
  const remedies = listRemedies(advised, seen, diagnosis);
  const sentences = [growth ?? [], remedies].flat().map(({ sentence }) => sentence);
  const mayBeServing = unreachable !== undefined && countFailed(seen) < stack.nodes.length / 2;
  const [first] = [
    ...remedies.filter(({ cure }) => cure === 'in-place'),
    // Safety rule: `apply` also replaces unhealthy nodes, so it is not advised while an unreachable one may be serving.
    ...(growth !== null && !mayBeServing && mayGrowFirst(diagnosis, seen) ? [growth] : []),
    ...(diagnosis.next === null ? remedies.toSorted(compareByCure) : []),
  ];
  if (first === undefined) return { ...repair, problems: [...sentences, ...repair.problems] };
  // While a new machine may restore the quorum, the operator has nothing to decide.
  const { problems } = first.trial === undefined ? repair : diagnosis;
  return preferRemedy({ ...repair, problems: [...sentences, ...problems] }, first);
}

function preferRemedy(repair: RepairAdvice, remedy: Advice): RepairAdvice {
  const { next: _, comesFirst = false, ...findings } = repair;
  const { sentence: __, ...step } = remedy;
  return { ...findings, ...step, comesFirst: comesFirst || step.cure === 'in-place' };
}

const cures: readonly Advice['cure'][] = ['in-place', 'new-instance', 'inspect', 'wait'];

function compareByCure(one: Advice, other: Advice): number {
  return cures.indexOf(one.cure) - cures.indexOf(other.cure);
}

/** The number of members that are down for a known cause. If they are the majority, the others cannot be serving. */
function countFailed({ service }: Observation): number {
  return service.members.filter(
    ({ answer }) =>
      answer.kind === 'silent' &&
      answer.problems?.some(({ kind }) => !['catching-up', 'no-quorum'].includes(kind)),
  ).length;
}

/** Nodes without a running instance get one first. Any other replacement may be refused while a volume is full. */
function mayGrowFirst({ next, lost }: Diagnosis, { cloud }: Observation): boolean {
  const hasInstance = (name: string): boolean =>
    cloud.instances.some(({ node, state }) => node === name && state === 'running');
  return (
    next === null ||
    (next.kind === 'replace' && next.nodes.every((node) => lost.includes(node) || hasInstance(node)))
  );
}

/** The advice for the members that a new instance would not cure. Without a quorum, the symptoms of running members need none. */
function listRemedies(
  { release, hints }: Advised,
  { service }: Observation,
  { out, troubled = [] }: Diagnosis,
): readonly Advice[] {
  const hasQuorum = out.length < service.members.length / 2;
  const failing = service.members.filter(
    ({ node, answer }) => troubled.includes(node) && answer.kind === 'silent',
  ).length;
  // If most members fail, their machines are unlikely to be the cause.
  const mayTryMachine = failing < service.members.length / 2;
  const mayRebuildOne = release.service.rebuild !== undefined && out.length === 1;
  return service.members.flatMap((member) => {
    const [problem] = troubled.includes(member.node) ? listProblems(member) : [];
    if (problem === undefined || ['disk-full', 'unreachable'].includes(problem.kind)) return [];
    const advice = adviseOnProblem(hints, member.node, problem, mayTryMachine);
    const isSymptom =
      (member.answer.kind === 'answered' || problem.kind === 'no-quorum') &&
      (advice.cure === 'wait' || ['blocked', 'unknown'].includes(problem.kind)) &&
      problem.remedy === undefined;
    if (isSymptom && !hasQuorum) return [];
    // With no other problem in the cluster, only the member's image can have kept it from counting as damaged.
    const isImageInDoubt = mayRebuildOne && listProblems(member).every(({ kind }) => kind === 'damaged-data');
    return isImageInDoubt ? { ...advice, sentence: describeImageDoubt(hints, member.node) } : advice;
  });
}

function describeImageDoubt(hints: CommandHints, node: string): string {
  const rebuild = hints.other('replace', `${node} --rebuild`);
  return `No running member has the image of ${node}, so its data may be intact. Only if it was healthy on this image before, end any run, and then: ${rebuild.text}`;
}

function chooseRepair(advised: Advised, stack: Stack, seen: Observation, diagnosis: Diagnosis): RepairAdvice {
  const { out, lost, problems, next } = diagnosis;
  const recovery = canRecover(advised.release.service) ? advised.hints : null;
  if (next === null)
    return adviseWithoutRepair(
      { out, lost, problems },
      seen,
      recovery,
      advised.release.service.backup !== undefined,
    );
  const comesFirst = lost.length > 0 || out.length > stack.nodes.length / 2;
  if (next.kind === 'replace') {
    const advice = adviseReplacement(advised, diagnosis, next.nodes);
    return { out, comesFirst, ...advice, problems: [...advice.problems, ...offerRestore(advised, seen)] };
  }
  if (next.kind === 'stop') {
    // Safety rule: stopping instances is never the next command, because a timeout does not show that they have failed.
    const decision = `Decide whether ${next.instances.join(', ')} in ${stack.region} hang, from their EC2 status checks and your clients. Stop only those that do.`;
    return { out, problems: [...problems, decision], comesFirst };
  }
  const survivors = stack.nodes.map(({ name }) => name).filter((name) => !lost.includes(name));
  const advice = adviseRestore(
    advised,
    classifyLoss(advised.release.service, stack, lost) === 'all' ? [] : survivors,
  );
  const lastResort = survivors.length === 0 ? adviseDamagedSource(advised, diagnosis) : [];
  return {
    ...advice,
    out,
    problems: [...problems, ...lastResort, ...advice.problems],
    cure: 'new-data',
    comesFirst,
  };
}

/** Only a member can report damage, so without any instance the operator may know more than Moult. */
function offerRestore({ release, hints }: Advised, { cloud }: Observation): readonly string[] {
  if (release.service.backup === undefined || cloud.instances.some(({ state }) => state !== 'terminated'))
    return [];
  return [
    `New instances start from the data on the volumes. Only if you know that it is damaged, replace it instead: ${hints.other('restore').text}`,
  ];
}

/** A recovery may need fewer of a member's files than its start does, so a damaged one can be a better source than a backup. Pure. */
export function adviseDamagedSource(
  { release: { service }, hints }: Advised,
  { damaged = [] }: Diagnosis,
): readonly string[] {
  if (damaged.length === 0 || !canRecover(service) || isPartitioned(service)) return [];
  return [
    `The damage may spare the files that a recovery needs. To try one of ${damaged.join(', ')}: ${hints.other('restore', '--from-survivor NODE').text}`,
  ];
}

function adviseReplacement(
  advised: Advised,
  diagnosis: Diagnosis,
  nodes: readonly string[],
): Pick<RepairAdvice, 'cure' | 'next' | 'problems'> {
  const { release, hints } = advised;
  const { problems, lost, damaged = [] } = diagnosis;
  const cure = nodes.some((node) => lost.includes(node)) ? 'new-data' : 'new-instance';
  if (cure === 'new-data' && release.service.rebuild === undefined)
    return adviseWithoutRebuild(advised, diagnosis, nodes);
  if (!nodes.every((node) => damaged.includes(node)))
    return { problems, cure, next: hints.other('replace', nodes.join(' ')) };
  const effect = `${nodes.join(', ')} cannot return with its own data. A rebuild copies the data from the healthy members, and keeps a snapshot of the volume.`;
  return {
    problems: [...problems, effect],
    cure,
    next: hints.other('replace', `${nodes.join(' ')} --rebuild`),
  };
}

/** A service that cannot rebuild a member still gets new instances for the nodes that have their data. */
function adviseWithoutRebuild(
  { release: { service }, hints }: Advised,
  { problems, lost }: Diagnosis,
  nodes: readonly string[],
): Pick<RepairAdvice, 'cure' | 'next' | 'problems'> {
  const why = service.whyMissing?.['rebuild'] ?? `${service.name} does not support that`;
  const obstacle = `Moult cannot rebuild the data of ${lost.join(', ')}: ${why}. Follow the service's own procedure for a lost member.`;
  const intact = nodes.filter((node) => !lost.includes(node));
  return {
    problems: [...problems, obstacle],
    ...(intact.length === 0
      ? { cure: 'inspect' }
      : { cure: 'new-instance', next: hints.other('replace', intact.join(' ')) }),
  };
}

/**
 * Diagnoses the nodes, and counts damaged data as lost. Unlike the engine, it knows that some services cannot rebuild a member while another
 * has lost its data too. Pure.
 */
export function diagnoseStack(
  service: ServiceDefinition,
  stack: Pick<Stack, 'nodes'>,
  seen: Observation,
): Diagnosis {
  const found = diagnose({ nodes: nodesOf(stack), settings: defaultSettings }, seen);
  const diagnosis = { ...found, lost: [...found.lost, ...(found.damaged ?? [])] };
  const { lost, next, problems } = diagnosis;
  const { name, rebuild } = service;
  if (next?.kind !== 'restore' && classifyLoss(service, stack, lost) !== 'minority') {
    const cause = 'A part of the data has lost most of its replicas, so this repair needs downtime.';
    return { ...diagnosis, problems: [...problems, cause], next: { kind: 'restore' } };
  }
  const isRebuild = next?.kind === 'replace' && next.nodes.some((node) => lost.includes(node));
  if (!isRebuild || rebuild?.needs !== 'all' || lost.length < 2) return diagnosis;
  const obstacle = `${name} rebuilds a member only while all others are healthy, so this repair needs downtime.`;
  return { ...diagnosis, problems: [...problems, obstacle], next: { kind: 'restore' } };
}

/** Whether a service's cluster can be rebuilt from its survivors' volumes. Pure. */
export function canRecover(service: Pick<ServiceDefinition, 'backup'>): boolean {
  const { backup } = service;
  if (isPartitioned(service)) return true;
  return (
    backup?.readPosition !== undefined && (backup.method === 'volume' || backup.fromVolume !== undefined)
  );
}

/**
 * Safety rule: a survivor is offered before a backup. Without one, the next command only lists backups, because `restore` discards
 * the remaining data and there may be no backup.
 */
function adviseRestore(
  { release, hints }: Advised,
  survivors: readonly string[],
): Pick<RepairAdvice, 'next' | 'problems'> {
  const { backup } = release.service;
  if (backup === undefined)
    return {
      problems: [
        `${copyFirst} Then destroy the cluster with its data, create it again, and load your backup with the service's own tools.`,
      ],
    };
  if (survivors.length > 0 && canRecover(release.service))
    return {
      problems: [
        `The data of ${survivors.join(', ')} may be intact. A recovery from it usually loses fewer writes than a backup.`,
      ],
      next: hints.other('restore', '--from-survivor'),
    };
  return {
    problems: [
      'Only if a backup is listed, replace all data with it. The remaining data is kept in snapshots:',
      `  ${hints.other('restore').text}`,
    ],
    next: hints.other('backup', 'list'),
  };
}
