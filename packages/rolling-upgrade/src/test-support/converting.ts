import type { Plan } from '../plan/plan.js';
import type { ServiceRules } from '../plan/service-rules.js';
import { Scenario, type Setup } from '../simulator/index.js';
import { simRules } from '../simulator/sim-rules.js';

/** Rules of a service whose data must be converted between versions. */
const rules: ServiceRules = {
  ...simRules(),
  versionPath: (from, to) =>
    from === to
      ? { kind: 'allowed' }
      : { kind: 'refused', because: `${to} has another data format`, converts: 'It takes a while.' },
  wayBack: ({ from, to }) =>
    from === to
      ? { kind: 'allowed' }
      : { kind: 'refused', because: 'other data', converts: 'Writes are lost.' },
};

/** Three nodes that run version 2. */
export const setup: Setup = { seed: 11, nodes: 3, running: '2', rules, settings: { launchAhead: 'none' } };

/** A cluster on version 2, and an image that contains versions 2 and 3. */
export function scenarioHere(): Scenario {
  const scenario = new Scenario(setup);
  scenario.world.service.versionsBefore.set('ami-3', '2');
  return scenario;
}

/** The plan that converts the data for version 3. */
export async function planned(scenario: Scenario): Promise<Plan> {
  const plan = await scenario.plan('upgrade', scenario.release('3', { convertsFrom: '2' }));
  if (plan.kind !== 'planned') throw new Error(`expected a plan: ${JSON.stringify(plan)}`);
  return plan.plan;
}

/** Each member's version; null if it is unhealthy. */
export const versions = async (scenario: Scenario): Promise<readonly (string | null)[]> =>
  (await scenario.observe()).service.members.map(({ answer }) =>
    answer.kind === 'answered' && answer.healthy ? answer.version : null,
  );
