import type { DrillStep, PlayedStep } from '@moult/report/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { judgeWritePause } from './checks.js';
import { measureWritePause } from './expected-data.js';
import { CheckFailed, createStepLog, type DrillParts, Stage } from './stage.js';
import { type Step, story } from './story.js';

/** Plays the recovery drill on a healthy cluster. A step that does not pass ends it. Rejects after an interrupt. */
export async function playStory(parts: DrillParts): Promise<readonly DrillStep[]> {
  await using stage = new Stage(parts);
  const steps: DrillStep[] = [];
  for (const step of story) {
    const { name, findObstacle } = step;
    const obstacle = findObstacle?.(parts.service) ?? null;
    if (obstacle !== null) parts.say(`skipped: ${name}, because ${obstacle}`);
    const because = obstacle ?? (steps.every(hasPassed) ? null : 'an earlier step has not passed');
    steps.push(because === null ? await playStep(step, stage) : { kind: 'skipped', name, because });
  }
  return [
    ...steps,
    ...parts.clients.omissions.map((omission) => ({ kind: 'skipped', ...omission }) as const),
  ];
}

function hasPassed(step: DrillStep): boolean {
  return step.kind === 'skipped' || step.checks.every(({ held }) => held === 'yes');
}

async function playStep({ name, play, stopsWrites }: Step, stage: Stage): Promise<PlayedStep> {
  const { clock, signal, beginPhase } = stage.parts;
  beginPhase(name);
  stage.log = createStepLog();
  const { log } = stage;
  const began = clock.now();
  const { requests } = stage.application;
  const measurePause = (): number =>
    measureWritePause(requests, Math.max(began, requests[0]?.start ?? began), clock.now());
  try {
    await play(stage);
    if (stopsWrites !== true) stage.record(judgeWritePause(measurePause()));
  } catch (error) {
    signal.throwIfAborted();
    if (!(error instanceof CheckFailed))
      log.checks.push({ name: 'the step ran to its end', held: 'undecided', evidence: errorMessage(error) });
  }
  return {
    kind: 'played',
    name,
    actions: log.actions,
    recoveryMs: log.healthyAt === null ? null : log.healthyAt - began - log.checkingMs,
    writePauseMs: measurePause(),
    checks: log.checks,
  };
}
