import { aftermath, launchesOf, Scenario, type Setup } from '../simulator/index.js';
import type { Plan } from '../plan/plan.js';

/** The operation that a test scenario runs. */
export type Kind = 'create' | 'upgrade' | 'rollback' | 'restart';

/** A scenario with its plan, ready to be run. */
export interface Story {
  readonly scenario: Scenario;
  readonly plan: Plan;
}

/** Prepares a scenario and its plan: a new cluster, an upgrade from version 1 to 2, a restart, or a rollback after one node was upgraded. */
export async function story(kind: Kind, setup: Setup): Promise<Story> {
  if (kind === 'create') {
    const scenario = new Scenario({ ...setup, running: 'nothing' });
    return { scenario, plan: await scenario.mustPlan('create', '1') };
  }
  const scenario = new Scenario(setup);
  if (kind === 'restart') return { scenario, plan: await scenario.mustPlan('restart', '1') };
  const upgrade = await scenario.mustPlan('upgrade', '2');
  if (kind === 'upgrade') return { scenario, plan: upgrade };
  await upgradeTheFirstNode(scenario, upgrade);
  return { scenario, plan: await scenario.mustPlan('rollback', '1') };
}

/** Lists the problems after a scenario, including a wrong number of launches. */
export function wrongAfter({ scenario, plan }: Story, launchedBefore = 0): readonly string[] {
  if (plan.strategy === 'restart')
    return [...aftermath(scenario.world, plan), ...listWrongCounts({ scenario, plan })];
  const launched = launchesOf(scenario.world, plan) - launchedBefore;
  const problems = aftermath(scenario.world, plan);
  return launched === plan.moves.length
    ? problems
    : [...problems, `${String(launched)} launches for ${String(plan.moves.length)} moves`];
}

/** Each planned node must have had exactly one start, and one reboot and script if the plan has them. */
function listWrongCounts({ scenario, plan: { moves, inPlace } }: Story): readonly string[] {
  const wanted = [1, inPlace?.reboot === true ? 1 : 0, inPlace?.script === undefined ? 0 : 1].join(', ');
  return moves.flatMap(({ node, from }) => {
    const { starts, reboots, scripts } = scenario.world.restarts.historyOf(from ?? '');
    const counts = [starts, reboots, scripts].join(', ');
    return counts === wanted ? [] : `${node} had ${counts} starts, reboots and scripts instead of ${wanted}`;
  });
}

/** Aborts an upgrade once the canary is healthy, which leaves mixed versions. */
async function upgradeTheFirstNode(scenario: Scenario, plan: Plan): Promise<void> {
  const canary = plan.moves[0]?.node;
  const hands = scenario.hands();
  await scenario.runOnce(plan, hands, (event) => {
    if (event.kind !== 'recorded' || event.entry.fact.kind !== 'step-passed') return;
    const { subject, step } = event.entry.fact;
    if (subject === canary && step === 'retire-old') hands.wish = 'safe-point';
  });
  await scenario.ask('abort', 'the new version is not liked');
  await scenario.runOnce(null);
}
