import { inspectRestart, type RestartFacts, type RestartNode, type SshSession } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { shellWord } from '../../messages/shell-word.js';
import type { AdoptedCluster, MemberNode } from '../cluster/record.js';
import type { AdoptableService } from '../cluster/services.js';
import { findBootHarms } from './boot-scripts.js';
import { createBlocker, type Finding, limitTo } from './finding.js';
import { listStrangers } from './other-servers.js';

/** The name with which `--accept-loss` accepts that a script has no snapshot of the data. */
const instanceStore = 'instance-store';

/** A cluster's service, and all services whose servers Moult recognizes. */
export interface KnownServices {
  readonly service: AdoptableService;
  readonly services: readonly AdoptableService[];
}

/** Converts a recorded node for the scripts of a restart. Pure. */
export function toRestartNode(
  cluster: Pick<AdoptedCluster, 'unit'>,
  node: MemberNode,
  { adoption: { leaveCommand, server, companions: patterns = [] } }: AdoptableService,
): RestartNode & Pick<MemberNode, 'storage'> {
  // The working directory of a companion without a database, such as Sentinel, may be empty.
  const hasDatabase = patterns.some(({ openFile }) => openFile !== '.');
  const companions = (node.companions ?? []).map((one) => (hasDatabase ? one : { unit: one.unit }));
  const unit = node.unit ?? cluster.unit;
  return { ...node, unit, companions, mountedAt: node.mount.at, leaveCommand, server };
}

/** Inspects a node for what makes a restart unsafe. Safety rule: a node that cannot be inspected is not rebooted, and runs no script. */
export async function findRestartHazards(
  openSession: () => Promise<SshSession>,
  node: RestartNode & Pick<MemberNode, 'storage'>,
  known: KnownServices,
): Promise<readonly Finding[]> {
  const patterns = Object.fromEntries(known.services.map(({ name, adoption }) => [name, adoption.server]));
  const found = await openSession()
    .then((session) => inspectRestart(session, node, patterns))
    .then(
      (facts) => judgeRestart(facts, node, known),
      (error: unknown): readonly Finding[] => [
        {
          ...createBlocker('survey-failed', `it cannot be inspected: ${errorMessage(error)}.`),
          strategies: ['reboot', 'run'],
        },
      ],
    );
  return found.map((finding) => ({ ...finding, node: node.name }));
}

/** Finds the blockers of a restart and of a reboot in the facts of a node. Pure. */
export function judgeRestart(
  facts: RestartFacts,
  node: Pick<RestartNode, 'data' | 'leaveCommand' | 'mountedAt' | 'unit'> & Pick<MemberNode, 'storage'>,
  { service, services }: KnownServices,
): readonly Finding[] {
  const { unit } = node;
  const unmounted = facts.unmounted.map((at) =>
    createBlocker(
      'data-not-mounted-at-boot',
      `${at} would not be mounted with its data after a reboot, so ${unit} could start without it.`,
      `Add its file system to /etc/fstab by UUID, and RequiresMountsFor=${at} to ${unit}.service.`,
    ),
  );
  const unordered = facts.unordered.map((at): Finding => ({
    kind: 'warning',
    says: `${unit}.service does not wait for ${at} at boot, which /etc/fstab mounts with nofail.`,
    next: `Add RequiresMountsFor=${at} to the unit.`,
  }));
  const misnamed = facts.misnamed.map((at): Finding => ({
    kind: 'warning',
    says: `/etc/fstab names the device of ${at} by a number that can change at boot.`,
    next: 'Name its file system by UUID instead.',
  }));
  const formats = facts.bootFiles.flatMap((file) =>
    findBootHarms(file, node).map((says) => ({
      ...createBlocker(
        'boot-script-destroys-data',
        `at every boot, ${file.path} ${says}.`,
        `Make it skip a disk that has data. If it cannot touch the data, reboot with --accept-loss ${shellWord(file.path)}.`,
      ),
      loss: file.path,
    })),
  );
  const strangers = listStrangers(service.name, facts.servers, services).map((name) => ({
    ...createBlocker(
      'state-at-risk',
      `a server of ${name} also runs there, and a reboot would stop it without checking its quorum.`,
      `Move ${name} to other machines. If it survives this, reboot with --accept-loss ${name}.`,
    ),
    loss: name,
  }));
  return [
    ...(facts.leaves ? [refuseLeave(unit, node.leaveCommand ?? [])] : []),
    ...limitTo('reboot', [...unmounted, ...formats, ...strangers, ...unordered, ...misnamed]),
    ...judgeStorage(facts, node),
  ];
}

function judgeStorage(
  { ephemeral }: RestartFacts,
  { storage, data }: Pick<MemberNode, 'data' | 'storage'>,
): readonly Finding[] {
  const [at = data] = ephemeral;
  if (storage === undefined && ephemeral.length === 0) return [];
  const says =
    storage === 'unknown' && ephemeral.length === 0
      ? `the data in ${at} is on no identifiable EBS volume, so a snapshot may not protect it from a script.`
      : `the data in ${at} is on instance store, so no snapshot protects it from a script.`;
  const next = `Run the script with --accept-loss ${instanceStore}.`;
  return limitTo('run', [{ ...createBlocker('data-on-instance-store', says, next), loss: instanceStore }]);
}

/** The blocker for a unit whose stop command leaves the cluster, because the server might not rejoin. Pure. */
export function refuseLeave(unit: string, leaveCommand: readonly string[]): Finding {
  return createBlocker(
    'unit-leaves-cluster',
    `${unit}.service runs ${leaveCommand.join(' ')} to stop, which takes the server out of its cluster.`,
    'Remove ExecStop from the unit, in the new image too; then systemctl daemon-reload. A signal stops it as well.',
  );
}
