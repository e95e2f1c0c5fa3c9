import { expect, test } from 'vitest';
import { processFrontend } from './process-frontend.js';
import { recordOutput } from './say.js';

test('a recorder receives the results of the front end until it is disposed', () => {
  const data: unknown[] = [];
  const ignore = () => undefined;
  const recording = recordOutput({
    onMessage: ignore,
    onEvent: ignore,
    onData: (one) => data.push(one),
  });
  processFrontend().onResult({ files: ['a'] });
  recording[Symbol.dispose]();
  processFrontend().onResult({ files: ['b'] });
  expect(data).toEqual([{ files: ['a'] }]);
});
