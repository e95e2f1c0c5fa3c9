import { planAddresses } from '@moult/cluster-stack';
import { CommandFailed } from '@moult/service';
import { nameSetting } from '../../render/command-hints.js';
import { refuseDamagingVersion } from '../../rollout/damaging-version.js';
import { type ClusterSession, isProductionSession } from '../session/cluster-session.js';
import type { ChosenSpec } from './choose-spec.js';

/**
 * Refuses to create a cluster with a version or a size that is known to be unsafe. The cluster of a restore or a rehearsal is exempt,
 * because it must match an existing one. Pure.
 * @throws {CommandFailed} (4)
 */
export function refuseUnsafeCreation(session: ClusterSession, { spec, image }: ChosenSpec): void {
  if (session.isRestoreTarget === true || session.lifetime.kind === 'throwaway') return;
  const { service } = session.release;
  if (isProductionSession(session)) refuseDamagingVersion(service, image.serviceVersion);
  if (service.provisioning?.allNodesVote === true) refuseZoneMajority(session, spec);
}

/** Safety rule: the voters keep their majority if any one zone is lost. */
function refuseZoneMajority({ typed }: ClusterSession, spec: ChosenSpec['spec']): void {
  const { nodes } = planAddresses(spec);
  const most = Math.max(...spec.zones.map((zone) => nodes.filter((node) => node.zone === zone).length));
  if (2 * most < nodes.length) return;
  throw CommandFailed.of(
    'unsafe-size',
    4,
    `${String(most)} of ${String(nodes.length)} voters would be in one zone, so the loss of that zone would end the quorum. Set ${nameSetting('nodes', typed)} to ${String(nodes.length - 1)} or ${String(nodes.length + 1)}.`,
  );
}
