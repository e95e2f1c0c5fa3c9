import { errorMessage, type Plan, type RestartOptions, type Restarts } from '@moult/rolling-upgrade/internal';
import type { AdoptedSession } from './adopted-session.js';
import { loadAdoptableServices, loadRecordedService } from './cluster/services.js';
import { findObstacles } from './find-obstacles.js';
import { findGroupBlockers } from './group-blockers.js';
import { acceptLosses, type Finding, findingLines, type Strategy } from './survey/finding.js';
import { findRestartHazards, toRestartNode } from './survey/restart-hazards.js';
import { suspendGroups } from './suspended-groups.js';

/** The SSH login timeout of an inspection (ms). */
const openMs = 10_000;

/** Inspects the named nodes as they are now, and returns the findings that concern this kind of restart. */
export async function inspectForRestart(
  { account, cluster, opened, acceptedLosses }: AdoptedSession,
  names: readonly string[],
  options: RestartOptions,
): Promise<readonly Finding[]> {
  const nodes = cluster.nodes.filter(({ name }) => names.includes(name));
  const [service, services] = await Promise.all([
    loadRecordedService(account.services, cluster),
    loadAdoptableServices(account.services),
  ]);
  const found = await Promise.all([
    findObstacles(account, { name: cluster.name, nodes }),
    findGroupBlockers(account, cluster),
    ...nodes.map((node) =>
      findRestartHazards(
        () => opened.sessions.open(node.instance, openMs),
        toRestartNode(cluster, node, service),
        { service, services },
      ),
    ),
  ]);
  const used = listStrategies(options);
  return acceptLosses(found.flat(), [...(acceptedLosses ?? []), ...(options.acceptedLosses ?? [])]).filter(
    ({ strategies }) => strategies?.some((one) => used.includes(one)) ?? true,
  );
}

function listStrategies({ reboot, script }: RestartOptions): readonly Strategy[] {
  return [
    'restart',
    ...(reboot ? (['reboot'] as const) : []),
    ...(script === undefined ? [] : (['run'] as const)),
  ];
}

/**
 * Safety rule: a node is inspected again before its stop, because a paused run may resume days later, and before a reboot that follows a
 * script. Auto Scaling is suspended again too, because `terraform apply` resumes it.
 */
export function guardRestarts(
  restarts: Restarts,
  session: AdoptedSession,
  { inPlace = {}, moves }: Plan,
): Restarts {
  const { account, cluster } = session;
  const passed = new Set<string>();
  return {
    look: restarts.look.bind(restarts),
    snapshot: restarts.snapshot.bind(restarts),
    runScript: restarts.runScript.bind(restarts),
    control: async (effect, call) => {
      if (effect.kind === 'start-units') return restarts.control(effect, call);
      const isDue = effect.kind === 'reboot' ? inPlace.script !== undefined : inPlace.reboot === true;
      try {
        await suspendGroups(account, cluster);
        if (isDue && !passed.has(call.token)) {
          const names = moves.flatMap(({ node, from }) => (from === effect.instance ? node : []));
          const blockers = (await inspectForRestart(session, names, inPlace)).filter(
            (one) => one.kind === 'refused',
          );
          const isUnknown = blockers.every(({ reason }) => reason === 'survey-failed');
          if (blockers.length > 0)
            return { kind: isUnknown ? 'again' : 'refused', because: findingLines(blockers).join(' ') };
          passed.add(call.token);
          // The inspection has taken seconds, so the engine checks its gates once more.
          return {
            kind: 'again',
            because: 'the node has passed its inspection, so the members are checked once more',
          };
        }
      } catch (error) {
        return { kind: 'again', because: errorMessage(error) };
      }
      return restarts.control(effect, call);
    },
  };
}
