import type { ClusterDescription } from '@moult/cluster-stack';
import { defaultSettings, diagnose, type Diagnosis, type Observation } from '@moult/rolling-upgrade';
import type { ServiceDefinition } from '@moult/service';
import type { CommandHints } from '../../render/command-hints.js';
import type { RepairAdvice } from '../../rollout/managed-cluster.js';
import { nodesOf } from '../engine/release-of.js';
import type { DesiredDeployment } from '../release/desired-deployment.js';
import { adviseWithoutRepair } from './lost-quorum.js';
import { classifyLoss, isPartitioned } from './lost-replicas.js';

/** The release that the advice is for, and its commands. */
interface Advised {
  readonly release: Pick<DesiredDeployment, 'service'>;
  readonly typed: CommandHints;
}

type Stack = Pick<ClusterDescription, 'nodes' | 'region'>;

const copyFirst = 'Copy the remaining data if it is newer than your last backup.';

/** Names the broken nodes of a stack, and the command for the next repair. Pure. */
export function repairAdvice(advised: Advised, stack: Stack, seen: Observation): RepairAdvice {
  const { unreachable, ...diagnosis } = diagnoseStack(advised.release.service, stack, seen);
  return { ...chooseRepair(advised, stack, seen, diagnosis), ...(unreachable && { unreachable }) };
}

function chooseRepair(advised: Advised, stack: Stack, seen: Observation, diagnosis: Diagnosis): RepairAdvice {
  const { out, lost, problems, next } = diagnosis;
  const recovery = canRecover(advised.release.service) ? advised.typed : null;
  if (next === null) return adviseWithoutRepair({ out, lost, problems }, seen, recovery);
  const comesFirst = lost.length > 0 || out.length > stack.nodes.length / 2;
  if (next.kind === 'replace')
    return { out, problems, next: advised.typed.other('replace', next.nodes.join(' ')), comesFirst };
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
  return { ...advice, out, problems: [...problems, ...advice.problems], comesFirst };
}

/** Diagnoses the nodes. Unlike the engine, it knows that some services cannot rebuild a member while another has lost its data too. Pure. */
export function diagnoseStack(
  service: ServiceDefinition,
  stack: Pick<Stack, 'nodes'>,
  seen: Observation,
): Diagnosis {
  const diagnosis = diagnose({ nodes: nodesOf(stack), settings: defaultSettings }, seen);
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
 * Safety rule: a survivor is offered before a backup. Without one, the next command only lists backups, because `destroy` and `restore`
 * discard the remaining data and there may be no backup.
 */
function adviseRestore(
  { release, typed }: Advised,
  survivors: readonly string[],
): Pick<RepairAdvice, 'next' | 'problems'> {
  const { backup } = release.service;
  if (backup === undefined)
    return { problems: [`${copyFirst} Then destroy the cluster with its data, and restore the backup.`] };
  if (survivors.length > 0 && canRecover(release.service))
    return {
      problems: [
        `The data of ${survivors.join(', ')} may be intact. A recovery from it usually loses fewer writes than a backup.`,
      ],
      next: typed.other('restore', '--from-survivor'),
    };
  // A service that loads backups online needs healthy members, so its cluster is created again.
  const commands = backup.loader.kind === 'offline' ? ['restore'] : ['destroy', 'restore'];
  return {
    problems: [
      'Only if a backup is listed, replace all data with it. The remaining data is kept in snapshots:',
      ...commands.map((command) => `  ${typed.other(command)}`),
    ],
    next: typed.other('backup', 'list'),
  };
}
