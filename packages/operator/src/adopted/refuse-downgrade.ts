import { describeRefusal, gather, type ServiceRules } from '@moult/rolling-upgrade';
import {
  type ObservedGuest,
  hasPassed,
  type ObservationPorts,
  type Progress,
  type ObservedService,
} from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { observeUntilHealthy } from '../rollout/observe-until-healthy.js';
import type { AdoptedSession } from './adopted-session.js';
import type { RolloutTarget } from './choose-image.js';

/**
 * Checks that the version `to` can read the data of every node after the run that `progress` describes.
 * @throws {CommandFailed} (4) if it cannot.
 */
export async function requireDowngradable(
  { cluster, opened }: AdoptedSession,
  progress: Progress,
  to: string,
): Promise<void> {
  const isOver = progress.plan === null || progress.phase.kind === 'finished';
  const written = await findWrittenVersions(opened.observationPorts, progress);
  if (isOver && written.size === 0) return;
  const seen = await opened.observationPorts.driver.look(cluster.nodes.map(({ name }) => name));
  // If the upgrade has finished and every member that ran the new version responds, no check is needed here: the rollback plan checks those
  // members.
  if (isOver && !seen.members.some(({ node, answer }) => answer.kind === 'silent' && written.has(node)))
    return;
  const more = isOver ? [] : ['The upgrade is not aborted.'];
  refuseDowngrade(opened.rules(seen, to), seen, { to, written }, more);
}

/**
 * Checks the downgrades of nodes that return to a version of their own. The planner checks only the common version.
 * @throws {CommandFailed} (4) if such a version cannot read the data.
 */
export async function requireOwnVersions(
  { cluster, opened }: AdoptedSession,
  { serviceVersion, nodeTargets }: Required<RolloutTarget>,
): Promise<void> {
  for (const { node, serviceVersion: to } of nodeTargets.filter(
    (one) => one.serviceVersion !== serviceVersion,
  )) {
    const seen = await opened.observationPorts.driver.look(cluster.nodes.map(({ name }) => name));
    const members = seen.members.filter(
      ({ answer }) => answer.kind === 'answered' && answer.version !== serviceVersion,
    );
    refuseDowngrade(opened.rules(seen, to), { ...seen, members }, { to, written: new Map() }, [
      `${node} would return to ${to}.`,
    ]);
  }
}

/**
 * Finds the nodes that an unfinished upgrade left out of service on a new root volume, with the service version that may have written to
 * their data. The instance is queried too, because a member can serve and crash between two observations.
 */
export async function findWrittenVersions(
  observationPorts: ObservationPorts,
  progress: Progress,
): Promise<ReadonlyMap<string, string>> {
  const { plan, subjects } = progress;
  const out = Object.entries(subjects).filter(
    ([, { stage, root }]) => stage === 'out' && root?.course === 'forth' && root.now !== null,
  );
  if (plan === null || out.length === 0) return new Map();
  const first = await gather(observationPorts, plan, new Set(out.map(([node]) => node)));
  const isComplete = first.guests.every(({ answer }) => answer.kind === 'answered');
  const { guests } = isComplete ? first : await observeUntilHealthy(observationPorts, plan);
  const versions = new Map<string, string>();
  for (const [node, { steps }] of out) {
    const from = plan.moves.find((move) => move.node === node)?.from;
    const guest = guests.find(({ instance }) => instance === from)?.answer;
    if (mayHaveWritten(guest, progress, node)) versions.set(node, plan.serviceVersion);
    const start = steps['start-service'];
    if (start?.kind === 'passed' && 'served' in start.result)
      versions.set(node, String(start.result['served']));
  }
  return versions;
}

/** Safety rule: once the data was mounted, an instance that does not answer may have written to it. */
function mayHaveWritten(
  guest: ObservedGuest['answer'] | undefined,
  progress: Progress,
  node: string,
): boolean {
  return guest?.kind === 'answered' ? guest.dataWritten === 'yes' : hasPassed(progress, node, 'mount-volume');
}

/**
 * Applies the service's downgrade rules to all members, including unreachable ones, which the planner cannot check. An unreachable member
 * is assumed to run its version in `written`, or else the old version.
 * @throws {CommandFailed} (4) if the old version cannot read the data, with `more` as its last lines.
 */
export function refuseDowngrade(
  rules: Pick<ServiceRules, 'wayBack'>,
  { members, facts }: Pick<ObservedService, 'facts' | 'members'>,
  { to, written }: { readonly to: string; readonly written: ReadonlyMap<string, string> },
  more: readonly string[],
): void {
  const versions = members.map(({ node, answer }) =>
    answer.kind === 'answered' ? answer.version : (written.get(node) ?? to),
  );
  const spread = versions.includes(to) ? 'mixed' : 'upgraded';
  for (const from of versions.filter((version) => version !== to)) {
    const ruling = rules.wayBack({ from, to, spread, ...(facts === undefined ? {} : { facts }) });
    if (ruling.kind === 'allowed') continue;
    const refusal = { kind: 'no-way-back', from, to, because: ruling.because } as const;
    throw CommandFailed.of(refusal.kind, 4, [describeRefusal(refusal), ...more]);
  }
}
