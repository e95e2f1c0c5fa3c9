import { releaseSchema } from '@moult/rolling-upgrade';
import type { Observation, Plan, Release, RestartOptions } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { reasonPlaceholder } from '../messages/command-hints.js';
import { createDecline } from '../messages/outcome.js';
import { findUnreportedRestart } from '../state/reported-restart.js';
import { toPlannedVersion } from './adapt-to-service.js';
import { admitVersion, decideAction } from './admit-action.js';
import type { Confirm } from './confirm-write-loss.js';
import { knownNodes } from './known-nodes.js';
import type { AdmittedCluster, ManagedCluster, Target } from './managed-cluster.js';
import { planRollout, upgradeRequest } from './plan-rollout.js';
import { sayPlan } from './plan.js';
import { resumeRun, startRun } from './run-rollout.js';

/** A restart that an operator has requested. */
export interface Restart {
  /** The nodes to restart; empty for all. */
  readonly nodes: readonly string[];
  readonly options: RestartOptions;
  /** The version that restarted members must report. Omit if each keeps its own. */
  readonly serviceVersion?: string | undefined;
  readonly confirm: Confirm;
}

/** The parts of a restart that depend on the kind of cluster. */
export interface RestartSite {
  readonly nodes: readonly { readonly name: string }[];
  /** Returns the target for these nodes. It is called only for a new run. */
  readonly openTarget: (cluster: AdmittedCluster, nodes: readonly string[]) => Promise<Target>;
  /** Called under the lease, before a new run begins. */
  readonly beforeRun?: () => Promise<void>;
}

/** Restarts members one after the other, once the operator has confirmed the plan. It resumes an interrupted restart of the same kind. */
export async function restartCluster(
  given: ManagedCluster,
  asked: Restart,
  site: RestartSite,
): Promise<void> {
  const action = await decideAction('restart', given);
  const { cluster } = action;
  const { runner, last } = cluster;
  const nodes = asked.nodes.length === 0 ? site.nodes.map(({ name }) => name) : knownNodes(asked.nodes, site);
  const isSame = isSameRestart(last.progress.plan, { ...asked, nodes });
  if (action.kind === 'resume') {
    if (isSame) return resumeRun(cluster, action.record);
    const because =
      'A restart of other nodes, or with other options, is unfinished. Resume it, or abort it first.';
    throw CommandFailed.of('under-way', 4, because, runner.hints.other('resume', reasonPlaceholder));
  }
  // Safety rule: an operator who repeats a killed command does not know whether its run had completed.
  const unreported = await findUnreportedRestart(cluster.records, last);
  if (unreported !== null && isSame) return resumeRun(cluster, unreported);
  const target = await site.openTarget(cluster, nodes);
  const only = { nodes, rebuild: false };
  const planned = await planRollout(target, { ...upgradeRequest(cluster), intent: 'restart', only });
  if (planned.kind !== 'planned') throw new Error('the plan does not include the requested nodes');
  await admitVersion(cluster, planned);
  await sayPlan(runner, target, planned);
  if (!(await asked.confirm(`${asked.options.reboot === true ? 'Reboot' : 'Restart'} ${nodes.join(', ')}?`)))
    throw createDecline();
  return startRun(cluster, { target, planned, last, isShown: true, recheck: site.beforeRun });
}

function isSameRestart(plan: Plan | null, { nodes, options, serviceVersion }: Restart): boolean {
  const { reboot, script, expectsVersion } = plan?.inPlace ?? {};
  const planned = plan?.moves.map(({ node }) => node) ?? [];
  const isSameVersion =
    serviceVersion === undefined
      ? expectsVersion !== true
      : toPlannedVersion(plan?.service ?? {}, serviceVersion) === plan?.serviceVersion;
  return (
    reboot === options.reboot &&
    script === options.script &&
    isSameVersion &&
    planned.toSorted().join() === nodes.toSorted().join()
  );
}

/** The engine's input for a restart. It launches nothing, so it names the image that most nodes run, whatever that image's status. Pure. */
export function buildRestartRelease(
  cluster: Pick<Release, 'cluster' | 'nodes'> & { readonly release?: string; readonly settings: object },
  { options, serviceVersion }: Pick<Restart, 'options' | 'serviceVersion'>,
  { cloud, service }: Observation,
): Release {
  const images = cloud.instances.flatMap(({ image, state }) => (state === 'terminated' ? [] : image));
  const count = (image: string): number => images.filter((one) => one === image).length;
  const [id = 'unknown'] = images.toSorted((one, other) => count(other) - count(one));
  const [oldest = 'unknown'] = service.members
    .flatMap(({ answer }) => (answer.kind === 'answered' ? answer.version : []))
    .sort((one, other) => one.localeCompare(other, 'en', { numeric: true }));
  return releaseSchema.parse({
    release: id,
    ...cluster,
    image: { id, name: id, version: 'running', status: 'released' },
    template: { id: 'none', version: 1 },
    serviceVersion: serviceVersion ?? oldest,
    strategy: 'restart',
    inPlace: { ...options, ...(serviceVersion !== undefined && { expectsVersion: true }) },
  });
}
