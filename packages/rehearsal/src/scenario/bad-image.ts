import type { ClusterSession } from '@moult/operator/internal';
import type { Check } from '@moult/report/internal';
import type { Entry } from '@moult/rolling-upgrade/internal';
import { runToEnd, describeCommandEnd } from './command-end.js';
import type { RunRead } from '../watch/journal.js';
import { type ScenarioResult, runOf, type Scenario, type ScenarioContext } from './scenario.js';

/** The shortest deadline for the broken image to become healthy (ms). The default of 15 minutes would only prolong the rehearsal. */
const leastDeadlineMs = 40_000;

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
  play: playBadImage,
};

/** Upgrades until the run halts, then rolls back. */
export async function playBadImage(stage: ScenarioContext): Promise<ScenarioResult> {
  const { session, created, commands } = stage;
  const end = await runToEnd(withDeadline(session, unhealthyDeadlineMs(created)), commands.upgrade);
  const halted = await runOf(stage);
  session.interrupts.first.throwIfAborted();
  stage.say('rollback');
  const back = await runToEnd(session, commands.rollback);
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
      checkHaltedAtCanary(halted),
      checkCanaryAlone(of, 'only the canary was changed by the upgrade'),
      {
        name: 'the rollback finished with no pending changes',
        held: back.code === 0 ? 'yes' : 'no',
        evidence: describeCommandEnd(back),
      },
      checkCanaryAlone(after, 'only the canary was changed by the rollback'),
      ...checkSettingsRestored(of, after),
    ],
  };
}

/**
 * How long the upgrade waits for the broken image (ms). A good image must be able to meet this deadline, or the halt would prove nothing.
 * So it covers the slowest node's start and health check during creation, plus the canary's bake time. Pure.
 */
export function unhealthyDeadlineMs({ plan, entries }: RunRead): number {
  const started = new Map<string, number>();
  let slowestMs = 0;
  for (const { at, fact } of entries) {
    if (fact.kind === 'step-started' && fact.step === 'start-service') started.set(fact.subject, at);
    if (fact.kind === 'step-passed' && fact.step === 'prove')
      slowestMs = Math.max(slowestMs, at - (started.get(fact.subject) ?? at));
  }
  return Math.max(leastDeadlineMs, Math.ceil(slowestMs + plan.settings.canaryBakeMs));
}

/** Shortens the deadlines of one command. The creation and the rollback run good images, and keep the usual ones. */
function withDeadline(session: ClusterSession, ms: number): ClusterSession {
  const { settings = {} } = session.config;
  const deadlinesMs = { ...(settings['deadlinesMs'] as object), 'start-service': ms, prove: ms };
  return { ...session, config: { ...session.config, settings: { ...settings, deadlinesMs } } };
}

/** Checks that the run halted at the canary, after it got the new image. Pure. */
export function checkHaltedAtCanary(run: RunRead | null): Check {
  const name = 'the run halted at the canary, whose service did not become healthy';
  const canary = run?.plan.moves.find((move) => move.canary)?.node;
  const halt = run?.entries.map(({ fact }) => (fact.kind === 'halted' ? fact.halt : null)).findLast(Boolean);
  if (halt === null || halt === undefined) return { name, held: 'no', evidence: 'the run has not halted' };
  const { subject, step, because } = halt;
  const isThere = subject === canary && (step === 'start-service' || step === 'prove');
  return { name, held: isThere ? 'yes' : 'no', evidence: `${subject}, ${step}: ${because}` };
}

/** Checks that a run took down exactly one node. Pure. */
export function checkCanaryAlone(entries: readonly Entry[], name: string): Check {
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
export function checkSettingsRestored(halted: readonly Entry[], after: readonly Entry[]): readonly Check[] {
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
