import { apiFaults, staleReads } from './api-faults.js';
import { badImage } from './bad-image.js';
import { crashRunner } from './crash-runner.js';
import { loseAMember } from './lose-a-member.js';
import type { Scenario } from './scenario.js';
import { fiveNodes, plainUpgrade, replaceUpgrade, waves } from './upgrade.js';

/** Every scenario that can be rehearsed; the first is the default. */
export const scenarios: readonly Scenario[] = [
  plainUpgrade,
  replaceUpgrade,
  fiveNodes,
  badImage,
  crashRunner,
  loseAMember,
  ...apiFaults,
  staleReads,
  waves,
];

/** The scenarios that apply to a service with a leader. */
export const quorumScenarios: readonly Scenario[] = scenarios.filter(({ leaderless }) => leaderless !== true);

/** The scenario with a name that a request has validated. */
export function requireScenario(name: string): Scenario {
  const scenario = scenarios.find((one) => one.name === name);
  if (scenario === undefined) throw new Error(`there is no scenario ${name}`);
  return scenario;
}
