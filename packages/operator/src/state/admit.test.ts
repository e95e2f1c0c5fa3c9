import type { RestoreEntry, RunRecord } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import { admissionTable, findBlocker, operationKinds } from './admit.js';
import { chooseStep } from './next-step.js';
import { type Operation, type OperationCommand, runOf, type UnfinishedRun } from './operation.js';

const runs = (intent: RunRecord['intent']): UnfinishedRun[] =>
  (['running', 'paused', 'halted', 'aborting'] as const).flatMap((phase) =>
    [false, true].map((isConverting) => ({
      record: { run: 'r', intent, release: intent === 'rollback' ? 'v1' : 'v2', by: 'ada', since: '' },
      phase,
      hasRunner: false,
      isConverting,
    })),
  );
const stages: RestoreEntry['stage'][] = ['create', 'prepare', 'load', 'finish', 'abandoned'];

/** Every kind of operation, in every state that a cell or a step depends on. */
const variants: { [Kind in Operation['kind']]: Operation[] } = {
  creation: runs('create').map((run) => ({ kind: 'creation', run })),
  repair: runs('heal').map((run) => ({ kind: 'repair', run })),
  upgrade: runs('upgrade').map((run) => ({ kind: 'upgrade', run })),
  rollback: runs('rollback').map((run) => ({ kind: 'rollback', run })),
  restart: [...runs('restart'), ...runs('heal')].map((run) => ({ kind: 'restart', run })),
  resize: [null, ...runs('scale')].map((run) => ({ kind: 'resize', run, sizes: { from: 3, to: 5 } })),
  rotation: [null, ...runs('upgrade')].map((run) => ({ kind: 'rotation', run, option: '', says: '' })),
  restore: stages.map((stage) => ({ kind: 'restore', entry: { stage } as RestoreEntry })),
  finalization: [{ kind: 'finalization', entry: { serviceVersion: '2' } as never }],
  passwords: [false, true].map((hasLostInstance) => ({ kind: 'passwords', hasLostInstance })),
  'expired-certificates': [{ kind: 'expired-certificates' }],
  settings: ['running', 'paused', 'halted', 'aborting'].map((phase) => ({
    kind: 'settings',
    change: { phase, isStored: true } as never,
  })),
  'resize-cleanup': [{ kind: 'resize-cleanup' }],
};
const commands = Object.keys(admissionTable) as OperationCommand[];
const requestOf = (command: OperationCommand) => ({ command, release: 'v2', previous: 'v1' });

/** A cluster has at most one run. */
const pairs = operationKinds.flatMap((kind, at) =>
  operationKinds
    .slice(at + 1)
    .map((other) => ({
      kind,
      other,
      lists: variants[kind].flatMap((one) =>
        variants[other].flatMap((two) => (runOf(one) === null || runOf(two) === null ? [[one, two]] : [])),
      ),
    }))
    .filter(({ lists }) => lists.length > 0),
);

test.each(pairs)('$kind beside $other has a way out, which every refusal advises', ({ lists }) => {
  for (const all of lists)
    for (const command of commands) {
      const request = requestOf(command);
      const blocker = command === 'read' ? all[0] : findBlocker(request, all);
      if (blocker === undefined) continue;
      const step = chooseStep(blocker, request, all);
      const story = `${command}: ${JSON.stringify(all)}`;
      expect(['read', 'destroy', 'delete-data', 'release'], story).not.toContain(step.command);
      expect(
        findBlocker({ ...requestOf(step.command), release: step.release ?? 'v2' }, all),
        story,
      ).toBeUndefined();
    }
});

test('no operation refuses reading, pausing or deleting the data', () => {
  for (const command of ['read', 'pause', 'delete-data'] as const)
    expect(findBlocker(requestOf(command), Object.values(variants).flat())).toBeUndefined();
});
