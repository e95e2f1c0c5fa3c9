import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { confirmer, type Terminal } from './confirm.js';

interface Fake extends Terminal {
  readonly input: PassThrough;
  readonly output: PassThrough;
  readonly stop: () => void;
}

function terminal(answers = true): Fake {
  const stopping = new AbortController();
  const stop = (): void => stopping.abort();
  const streams = { input: new PassThrough(), output: new PassThrough() };
  return { ...streams, answers, onCtrlC: stop, stop, signal: stopping.signal };
}
const asked = { yes: false, next: 'npx @moult/infra-v2 destroy --yes' };

test.each([
  ['y\r', true],
  ['Yes\r', true],
  ['\r', false],
  ['never\r', false],
])('the answer %j is understood', async (input, answer) => {
  const at = terminal();
  const answered = confirmer(asked, at)('Destroy prod?');
  at.input.write(input);
  expect(await answered).toBe(answer);
});

test('Ctrl-C cancels the prompt, and reports that nothing was changed', async () => {
  const at = terminal();
  const answered = confirmer(asked, at)('Destroy prod?');
  at.input.write('\u0003');
  await expect(answered).rejects.toMatchObject({ name: 'AbortError', message: 'nothing was changed' });
});

test('an external signal cancels the prompt', async () => {
  const at = terminal();
  const answered = confirmer(asked, at)('Destroy prod?');
  at.stop();
  await expect(answered).rejects.toMatchObject({ name: 'AbortError' });
});

test('without a terminal the error suggests --yes, which skips the prompt', async () => {
  const nobody = terminal(false);
  await expect(confirmer(asked, nobody)('Destroy prod?')).rejects.toMatchObject({ next: asked.next });
  expect(await confirmer({ ...asked, yes: true }, nobody)('Destroy prod?')).toBe(true);
  expect(nobody.output.read()).toBeNull();
});
