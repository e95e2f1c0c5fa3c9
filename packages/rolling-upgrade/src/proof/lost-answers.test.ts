import { expect, test } from 'vitest';
import type { Effect } from '../journal/effect.js';
import type { RestartOptions } from '../model/in-place.js';
import type { StrategyName } from '../model/release.js';
import { type Kind, story, wrongAfter } from '../test-support/story.js';

const stories: readonly (readonly [Kind, StrategyName, RestartOptions?])[] = [
  ['create', 'swap'],
  ['upgrade', 'swap'],
  ['upgrade', 'replace'],
  ['rollback', 'swap'],
  ['upgrade', 'replace-root-volume'],
  ['rollback', 'replace-root-volume'],
  ['upgrade', 'group'],
  ['restart', 'restart', {}],
  ['restart', 'restart', { script: 'a'.repeat(64), reboot: true }],
];

for (const [kind, strategy, inPlace] of stories) {
  test(`${kind} by ${[strategy, ...Object.keys(inPlace ?? {})].join(' with ')}: any effect may succeed although its response is lost`, async () => {
    const setup = { seed: 11, nodes: 3, strategy, ...(inPlace && { inPlace }) };
    const quiet = await story(kind, setup);
    const before = new Map(quiet.scenario.world.effects);
    await quiet.scenario.runOnce(quiet.plan);
    const { effects } = quiet.scenario.world;
    const kinds = [...effects.keys()].filter((one) => effects.get(one) !== before.get(one));
    expect(kinds.length).toBeGreaterThanOrEqual(5);
    for (const loseAnswers of [...kinds.map((one): Effect['kind'][] => [one]), 'all'] as const) {
      const one = await story(kind, setup);
      const lost: string[] = [];
      const end = await one.scenario.runOnce(one.plan, one.scenario.hands({ loseAnswers }), (event) => {
        if (event.kind === 'answered' && event.outcome.kind === 'unknown') lost.push(event.effect.kind);
      });
      expect({ loseAnswers, end: end.kind, wrong: wrongAfter(one) }).toEqual({
        loseAnswers,
        end: 'finished',
        wrong: [],
      });
      expect(lost.sort()).toEqual(loseAnswers === 'all' ? [...kinds].sort() : loseAnswers);
    }
  });
}
