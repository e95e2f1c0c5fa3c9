import { describeRefusal } from '@moult/rolling-upgrade';
import type { Observation, Refusal } from '@moult/rolling-upgrade/internal';
import { describeCauses } from '../../rollout/diagnosis/remedies.js';
import type { CommandHints } from '../../messages/command-hints.js';
import type { RepairAdvice, RolloutRequest, Target } from '../../rollout/managed-cluster.js';
import {
  adviseIfBlocked,
  findUndecidedNodes,
  hasLeftNodesOut,
  recoveryCommand,
} from '../../rollout/recovery-command.js';
import type { DesiredDeployment } from '../release/desired-deployment.js';
import { adviseIntermediateVersion } from './intermediate-version.js';

/** A refused plan, and what is wrong with the nodes. */
interface Refused {
  readonly refusals: readonly Refusal[];
  readonly seen: Observation;
  readonly repair?: RepairAdvice;
}

const curedByRepair: ReadonlySet<Refusal['kind']> = new Set<Refusal['kind']>([
  'unhealthy-beyond-tolerance',
  'zone-lost',
  'volume-missing',
  'data-lost',
  'data-without-cluster',
  'no-quorum',
  'other-node-out',
  'resize-refused',
  'disk-full',
]);

/** The refusals of a version change that the `replace` command avoids, because it keeps the version that a node ran. */
const avoidedByReplace: ReadonlySet<Refusal['kind']> = new Set<Refusal['kind']>([
  'version-path',
  'no-way-back',
]);

/** Advice for a refused plan of `release`, for a cluster that runs the release `current`. Pure. */
export function adviseRefusal(
  {
    release,
    hints,
    current,
  }: { readonly release: DesiredDeployment; readonly hints: CommandHints; readonly current: string },
  request: RolloutRequest,
  refused: Refused,
): Awaited<ReturnType<Target['advise']>> {
  const { refusals, repair } = refused;
  const blocked =
    repair?.comesFirst === true
      ? adviseIfRebuildBlocked(request, refusals)
      : adviseIfBlocked(request.last, refusals);
  if (blocked !== null) return blocked;
  const isRepair = request.intent === 'create' || request.intent === 'heal';
  const needsRepair = refusals.some(
    ({ kind }) => curedByRepair.has(kind) || (isRepair && avoidedByReplace.has(kind)),
  );
  if (!needsRepair || repair?.comesFirst === undefined)
    return adviseOtherwise({ release, hints, current }, request, refused);
  const said = refusals.map(describeRefusal);
  return {
    sentences: [...describeCauses(refused.seen), ...repair.problems.filter((one) => !said.includes(one))],
    next: repair.next,
  };
}

/** `status` would advise the same rebuild again, so the refusal says how to continue. */
function adviseIfRebuildBlocked(
  { only }: RolloutRequest,
  refusals: readonly Refusal[],
): ReturnType<typeof adviseIfBlocked> {
  if (only?.rebuild !== true || !refusals.every(({ kind }) => kind === 'unsafe-setting')) return null;
  const remedy = `This blocks only the rebuild of a running member. Fix it, or stop the service on ${only.nodes.join(', ')}, and then repeat this command.`;
  return { sentences: [remedy], next: undefined };
}

function adviseOtherwise(
  { release, hints, current }: Parameters<typeof adviseRefusal>[0],
  { intent, last }: RolloutRequest,
  { refusals, seen, repair }: Refused,
): Awaited<ReturnType<Target['advise']>> {
  if (intent !== 'upgrade' || findUndecidedNodes(last.progress, repair).length > 0)
    return { sentences: [], next: hints.other('status') };
  const isMemberDown = seen.service.members.some(({ answer }) => answer.kind === 'silent');
  const version = adviseIntermediateVersion({ release, hints }, refusals, current);
  if (version !== null && !isMemberDown) return { sentences: [version.sentence], next: version.next };
  const { record } = last.pointer;
  if (record !== null && hasLeftNodesOut(last.progress))
    return { sentences: [], next: recoveryCommand(record, { release: release.name, hints }) };
  // Some services change version only while all members are up, so the advice is to repair the cluster with the previous release first.
  const needsRepair = isMemberDown && refusals.every(({ kind }) => kind === 'version-path');
  return {
    sentences: [],
    next: needsRepair ? hints.by(release.previous?.name ?? release.name, 'create') : hints.other('status'),
  };
}
