import { rollback, upgrade } from '@moult/cli';
import type { Check } from '@moult/report';
import type { Entry } from '@moult/rolling-upgrade';
import { endOf, describeCommandEnd } from './command-end.js';
import type { RunRead } from '../watch/journal.js';
import { type ScenarioResult, runOf, type Scenario, type ScenarioContext } from './scenario.js';

/** Deadline for the broken image to become healthy (ms), instead of the default of 15 minutes. */
const unhealthyDeadlineMs = 40_000;

/** The scenario in which the new image passes its own tests but never becomes healthy. */
export const badImage: Scenario = {
  name: 'bad-image',
  nodes: 3,
  strategy: 'swap',
  where: 'anywhere',
  expected: 'halted',
  says: 'the new image never becomes healthy; the upgrade halts at the first node, which is rolled back with its data',
  to: (service) => service.neverHealthy,
  rollsBack: true,
  settings: { deadlinesMs: { 'start-service': unhealthyDeadlineMs, prove: unhealthyDeadlineMs } },
  play,
};

async function play(stage: ScenarioContext): Promise<ScenarioResult> {
  const { session, created } = stage;
  const end = await endOf(session, upgrade);
  const halted = await runOf(stage);
  session.interrupts.first.throwIfAborted();
  stage.say('rollback');
  const back = await endOf(session, rollback);
  const followed = await runOf({ session, created: halted ?? created });
  const of = halted?.entries ?? [];
  const after = followed?.entries ?? [];
  return {
    run: halted,
    faults: [],
    ...(followed === null ? {} : { followed }),
    checks: [
      {
        name: 'the run halted with exit code 3',
        held: end.code === 3 ? 'yes' : 'no',
        evidence: describeCommandEnd(end),
      },
      haltedAtCanary(halted),
      canaryAlone(of, 'only the canary was changed by the upgrade'),
      {
        name: 'the rollback finished with no pending changes',
        held: back.code === 0 ? 'yes' : 'no',
        evidence: describeCommandEnd(back),
      },
      canaryAlone(after, 'only the canary was changed by the rollback'),
      ...settingsBack(of, after),
    ],
  };
}

/** Checks that the run halted at the canary, after it got the new image. Pure. */
export function haltedAtCanary(run: RunRead | null): Check {
  const name = 'the run halted at the canary, whose service did not become healthy';
  const canary = run?.plan.moves.find((move) => move.canary)?.node;
  const halt = run?.entries.map(({ fact }) => (fact.kind === 'halted' ? fact.halt : null)).findLast(Boolean);
  if (halt === null || halt === undefined) return { name, held: 'no', evidence: 'the run has not halted' };
  const { subject, step, because } = halt;
  const isThere = subject === canary && (step === 'start-service' || step === 'prove');
  return { name, held: isThere ? 'yes' : 'no', evidence: `${subject}, ${step}: ${because}` };
}

/** Checks that a run took down exactly one node. Pure. */
export function canaryAlone(entries: readonly Entry[], name: string): Check {
  const nodes = new Set(
    entries.flatMap(({ fact }) =>
      fact.kind === 'step-started' && fact.step === 'take-down' ? [fact.subject] : [],
    ),
  );
  return { name, held: nodes.size === 1 ? 'yes' : 'no', evidence: [...nodes].join(', ') || 'none' };
}

/**
 * Checks that the rollback restored the service settings that the halted upgrade had changed to keep an absent member from being removed
 * (the step `set-guard`). They stay changed while the first node is down. Empty for a service without such settings. Pure.
 */
export function settingsBack(halted: readonly Entry[], after: readonly Entry[]): readonly Check[] {
  const found = halted.flatMap(({ fact }) =>
    fact.kind === 'effect-intended' && fact.effect.kind === 'set-guard' ? [fact.effect.found] : [],
  )[0];
  if (found === undefined) return [];
  const put = after.flatMap(({ fact }) =>
    fact.kind === 'effect-intended' && fact.effect.kind === 'restore-guard' ? [fact.effect.settings] : [],
  )[0];
  const same = JSON.stringify(put) === JSON.stringify(found);
  const says = (settings: Readonly<Record<string, string>>): string =>
    Object.entries(settings)
      .map(([name, value]) => `${name}=${value}`)
      .join(', ');
  return [
    {
      name: 'the rollback restored the service settings that the upgrade changed',
      held: same ? 'yes' : 'no',
      evidence: put === undefined ? 'nothing was restored' : says(put),
    },
  ];
}
