import { expect, test } from 'vitest';
import type { Place } from './place.js';
import type { Target } from './target.js';
import { endFixture } from './use-place.js';

/** Creates a disposable that logs its disposal and optionally fails. */
function ending(name: string, log: string[], fails = false): AsyncDisposable {
  return {
    [Symbol.asyncDispose]: () => {
      log.push(name);
      return fails ? Promise.reject(new Error(`${name} fails`)) : Promise.resolve();
    },
  };
}

test.each([
  ['nothing fails', false, false],
  ['the test file’s own teardown fails', true, false],
  ['the fixture’s cleanup fails', false, true],
])('the target is closed when %s', async (_, endFails, placeFails) => {
  const log: string[] = [];
  const target = ending('target', log) as Target;
  const place = ending('place', log, placeFails) as Place;
  const end = () => {
    log.push('own');
    return endFails ? Promise.reject(new Error('own fails')) : Promise.resolve();
  };
  const ended = endFixture(target, place, end);
  if (endFails || placeFails) await expect(ended).rejects.toThrow(endFails ? 'own fails' : 'place fails');
  else await ended;
  expect(log).toEqual(['place', 'own', 'target']);
});

test('the target is closed when the VPC fixture could not be created', async () => {
  const log: string[] = [];
  await endFixture(ending('target', log) as Target, undefined, () => Promise.reject(new Error('never')));
  expect(log).toEqual(['target']);
});
