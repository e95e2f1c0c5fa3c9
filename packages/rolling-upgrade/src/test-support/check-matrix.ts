import { expect, test } from 'vitest';
import { subjectOf } from '../journal/progress.js';
import type { CheckEvent } from '../perform/check.js';
import type { Ended, Faults, Setup } from '../simulator/index.js';
import {
  type CheckedCluster,
  checkedUpgrade,
  fail,
  hookPoints,
  pass,
  pointOf,
  type Script,
} from './checked.js';
import type { Points } from './crash-matrix.js';
import { wrongAfter } from './story.js';
import { selectStride } from './sweeps.js';

/** A check that misbehaves until an operator has resumed the run. */
interface Trouble {
  readonly name: string;
  /** The misbehaving check, or null if every check passes. */
  readonly check: Script | null;
}

/** Whether the replacement of the second node has begun, which means that its checks have passed once. */
function isSecondBegun({ plan, progress }: CheckEvent): boolean {
  const { steps } = subjectOf(progress, plan.moves[1]?.node ?? '');
  return steps['save-snapshot'] !== undefined;
}

const troubles: readonly Trouble[] = [
  { name: 'passing checks', check: null },
  {
    name: 'a failing check',
    check: { at: ['after-node'], answer: () => fail },
  },
  {
    name: 'a hanging check',
    check: {
      at: ['before-node'],
      deadlineMs: 3_000,
      answer: (event) => (event.node === 'kv-1' ? pass : null),
    },
  },
  {
    name: 'a check that fails during the bake of the canary',
    check: { at: ['bake'], freshMs: 1_000, takesMs: 200, answer: () => fail },
  },
  {
    name: 'a window that closes',
    check: { at: ['before-node'], freshMs: 1, answer: (event) => (isSecondBegun(event) ? fail : pass) },
  },
];

/**
 * Declares one test for each way that a hook, alarm or window can hold up an upgrade. Each kills the runner before and after I/O call
 * number `first` and every `every`-th call after it, and then resumes the upgrade.
 */
export function checkMatrix(what: string, setup: Partial<Setup>, { first, every }: Points): void {
  for (const trouble of troubles) {
    test(`${what} with ${trouble.name} survives kills`, { timeout: 300_000 }, async () => {
      const quiet = await upgrade(trouble, setup, {});
      expect(quiet.problems).toEqual([]);
      let kills = 0;
      for (let touch = first; touch <= quiet.touches; touch += selectStride(every)) {
        for (const when of ['before', 'after'] as const) {
          const { problems, wasKilled } = await upgrade(trouble, setup, { killAt: { touch, when } });
          expect({ touch, when, wasKilled, problems }).toEqual({
            touch,
            when,
            wasKilled: true,
            problems: [],
          });
          kills += 1;
        }
      }
      console.log(`${what} with ${trouble.name}: ${String(kills)} kills, all resumed`);
      expect(kills).toBeGreaterThan(0);
    });
  }
}

interface Outcome {
  readonly problems: readonly string[];
  readonly touches: number;
  readonly wasKilled: boolean;
}

/** Runs an upgrade until a check pauses it, fixes the check, and resumes. The I/O calls for `killAt` are counted across both runs. */
async function upgrade({ check }: Trouble, setup: Partial<Setup>, { killAt }: Faults): Promise<Outcome> {
  let isFixed = false;
  const answer: Script['answer'] = (event) =>
    isFixed || check?.answer === undefined ? pass : check.answer(event);
  const hook: Script = { at: hookPoints, takesMs: 200 };
  const cluster = await checkedUpgrade(
    check === null ? [hook] : [hook, { ...check, name: 'trouble', answer }],
    setup,
  );
  const count = { touches: 0, wasKilled: false };
  const command = async (): Promise<Ended> => {
    const faults =
      killAt === undefined || count.wasKilled
        ? {}
        : { killAt: { ...killAt, touch: killAt.touch - count.touches } };
    const end = await cluster.run({ faults });
    count.touches += cluster.hands.touches;
    count.wasKilled ||= end.kind === 'killed';
    return end.kind === 'killed' ? command() : end;
  };
  const problems: string[] = [];
  if (check !== null) {
    problems.push(...(await wrongAtPause(cluster, await command())));
    isFixed = true;
    await cluster.scenario.ask('resume', 'fixed');
  }
  const end = await command();
  if (end.kind !== 'finished' || end.left.length > 0) problems.push(`ended as ${JSON.stringify(end)}`);
  return { ...count, problems: [...problems, ...wrongAtEnd(cluster)] };
}

/**
 * Lists what is wrong with a paused run. A misbehaving check must pause it between the first and second node, and a notification must be
 * sent.
 */
async function wrongAtPause(cluster: CheckedCluster, end: Ended): Promise<readonly string[]> {
  const stages = await cluster.stages();
  const isNotified = cluster.executions.some(({ at, state }) => at === 'run-halt' && state === 'finished');
  return [
    ...(end.kind === 'paused' && end.check?.name === 'trouble' ? [] : [`stopped as ${JSON.stringify(end)}`]),
    ...(/^proven( before)+$/.test(stages) ? [] : [`paused with ${stages}`]),
    ...(isNotified ? [] : ['the pause was not notified']),
  ];
}

function wrongAtEnd(cluster: CheckedCluster): readonly string[] {
  const finished = cluster.executions
    .filter(({ name, state }) => name === 'hook' && state === 'finished')
    .map(pointOf);
  const perNode = cluster.plan.moves.flatMap(({ node }) => [`before-node ${node}`, `after-node ${node}`]);
  return [
    ...['run-start', ...perNode, 'run-end']
      .filter((point) => !finished.includes(point))
      .map((point) => `${point} never ran`),
    ...cluster.startedWhileOut().map((point) => `${point} ran while a node was out`),
    ...wrongAfter(cluster),
  ];
}
