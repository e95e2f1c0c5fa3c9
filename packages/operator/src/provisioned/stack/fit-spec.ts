import { planAddresses, regionalRole } from '@moult/cluster-stack/internal';
import { CommandFailed } from '@moult/service';
import { nameSetting } from '../../account/settings/sources.js';
import type { CommandHints } from '../../messages/command-hints.js';
import type { AccountSession, ClusterSession } from '../session/cluster-session.js';
import { findSurplusVolumes, type StackState } from '../session/stack-state.js';
import { chooseSpec, type ChosenSpec } from './choose-spec.js';
import type { ReclaimedData } from './clear-orphans.js';
import { describeDataVolumes, grownLines } from './existing-volumes.js';
import { refuseUnsafeCreation } from './refuse-unsafe-creation.js';
import type { StackRequest } from './stack-request.js';
import { fitToVolumes } from './volume-changes.js';

/** Chooses Terraform's input, and fits it to the stack's resources and to the volumes that an earlier cluster has left. */
export async function chooseWithKept(
  session: ClusterSession,
  request: StackRequest,
  state: StackState | null,
  kept: ReclaimedData | null,
): Promise<{ readonly chosen: ChosenSpec; readonly holdsData: boolean }> {
  const existing = state?.description ?? null;
  const chosen = await chooseSpec(session, existing, { ...request, kept: kept ?? undefined });
  const volumes = kept?.volumes ?? {};
  refuseStrays(chosen.spec, volumes, session.hints);
  const holdsData = kept !== null && kept.block !== null;
  await refuseUnsafeCreation(session, chosen, { stack: existing, holdsData });
  const spec = await withExisting(session, request, chosen.spec, { state, volumes });
  return { chosen: { ...chosen, spec, changes: [...chosen.changes, ...grownLines(spec)] }, holdsData };
}

/** Adjusts Terraform's input to existing resources: the data volumes and the IAM role's name. */
async function withExisting(
  session: AccountSession,
  request: StackRequest,
  wanted: ChosenSpec['spec'],
  { state, volumes }: { readonly state: StackState | null; readonly volumes: ReclaimedData['volumes'] },
): Promise<ChosenSpec['spec']> {
  const nodes = state?.description?.nodes.slice(0, wanted.nodes) ?? [];
  const endsResize = request.resize !== undefined && wanted.resize === undefined;
  const own = Object.fromEntries(nodes.map(({ name, volumeId }) => [name, volumeId]));
  const existing = await describeDataVolumes(session.clients, { ...own, ...volumes });
  return {
    ...fitToVolumes(
      wanted,
      existing,
      request.volumes ?? (session.release.source === 'definition' ? 'kept' : 'modified'),
    ),
    // Keeps the existing IAM role's name, because renaming would replace the role and running instances would lose it.
    roleName: state?.role ?? regionalRole(wanted),
    ...(Object.keys(volumes).length === 0 ? {} : { adopt: volumes }),
    ...(endsResize && { forget: [...findSurplusVolumes(state, wanted.nodes).keys()] }),
  };
}

/** Refuses a node count that would leave out a node whose data volume exists, because the other members still count that node as a voter. */
function refuseStrays(
  spec: ChosenSpec['spec'],
  volumes: Readonly<Record<string, string>>,
  hints: CommandHints,
): void {
  const names = new Set(planAddresses(spec).nodes.map(({ name }) => name));
  const strays = Object.keys(volumes).filter((node) => !names.has(node));
  if (strays.length === 0) return;
  throw CommandFailed.of(
    'extra-volumes',
    4,
    `Data volumes exist for ${strays.join(', ')}, which a cluster of ${String(spec.nodes)} does not have: set ${nameSetting('nodes', hints)} to 5.`,
  );
}
