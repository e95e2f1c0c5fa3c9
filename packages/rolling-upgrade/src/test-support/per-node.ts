import { decide } from '../decide/decide.js';
import { replay } from '../journal/advance.js';
import { nothingYet } from '../journal/progress.js';
import type { Observation } from '../model/observation.js';
import { aftermath, Scenario } from '../simulator/index.js';

/** The cost of an upgrade per node, in effects and journal bytes. */
export interface PerNode {
  readonly nodes: number;
  readonly effects: number;
  readonly bytes: number;
  readonly wrong: readonly string[];
  readonly text: string;
}

/** Upgrades a cluster of this size and measures the cost. The decision rate is measured for `windowMs`. */
export async function costPerNode(nodes: number, windowMs = 100): Promise<PerNode> {
  const scenario = new Scenario({ seed: 4, nodes });
  const plan = await scenario.mustPlan('upgrade', '2');
  const hands = scenario.hands();
  const attach = hands.ports.belongings.attach.bind(hands.ports.belongings);
  // A rejected attach changes nothing: it polls for the end of the detach, as an observation does.
  let polls = 0;
  hands.ports.belongings.attach = async (effect, call) => {
    const outcome = await attach(effect, call);
    if (outcome.kind === 'again') polls += 1;
    return outcome;
  };
  const began = performance.now();
  const end = await scenario.runOnce(plan, hands);
  const seconds = (performance.now() - began) / 1_000;
  const wrong = [...aftermath(scenario.world, plan), ...(end.kind === 'finished' ? [] : [end.kind])];
  const { journal, effects: byKind } = scenario.world;
  const effects = [...byKind.values()].reduce((sum, count) => sum + count, -polls) / nodes;
  const bytes = journal.lines.reduce((sum, line) => sum + line.length, 0) / nodes;
  const perSecond = await decisionsPerSecond(scenario, windowMs);
  const text =
    `${String(nodes)} nodes: ${effects.toFixed(2)} effects and ${bytes.toFixed(0)} journal bytes per node, ` +
    `${String(perSecond)} decisions/s, whole run simulated in ${seconds.toFixed(2)} s`;
  return { nodes, effects, bytes, wrong, text };
}

/** Measures the decisions per second for the last node's `prove`, which evaluates gates for all members. */
async function decisionsPerSecond(scenario: Scenario, windowMs: number): Promise<number> {
  const entries = await scenario.world.journal.read(0);
  const proven = entries.findLastIndex(({ fact }) => fact.kind === 'step-passed' && fact.step === 'prove');
  const progress = replay(nothingYet, entries.slice(0, proven));
  const { plan } = progress;
  if (plan === null) return 0;
  const observation = await scenario.observe();
  const from = performance.now();
  let count = 0;
  for (; performance.now() - from < windowMs; count += 1)
    decide({ plan, progress, observation: copyObservation(observation), watch: {}, stop: 'none' });
  return Math.round((count * 1_000) / windowMs);
}

/** Copies an observation's arrays, so that indexes cached per observation are rebuilt each time. */
function copyObservation({ at, cloud, guests, service }: Observation): Observation {
  return {
    at,
    cloud: { ...cloud, instances: [...cloud.instances], volumes: [...cloud.volumes] },
    guests: [...guests],
    service: { ...service, members: [...service.members] },
  };
}
