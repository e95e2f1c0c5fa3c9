import { PassThrough } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { confirmOnTerminal, openPrompt } from './prompt.js';

function createTerminal(isTTY = true) {
  const stopping = new AbortController();
  const streams = { input: Object.assign(new PassThrough(), { isTTY }), output: new PassThrough() };
  return { ...streams, stop: () => stopping.abort(), prompt: openPrompt(stopping.signal, streams) };
}

const next = 'npx @moult/infra-v2 destroy --yes';

test.each([
  ['y\r', true],
  ['Yes\r', true],
  ['\r', false],
  ['never\r', false],
])('the answer %j is understood', async (answer, isConfirmed) => {
  const { input, prompt } = createTerminal();
  const answered = confirmOnTerminal('Destroy prod?', { yes: false, next, prompt });
  input.write(answer);
  expect(await answered).toBe(isConfirmed);
});

test('without a terminal, a confirmation fails and names --yes, which gives it', async () => {
  const { prompt } = createTerminal(false);
  await expect(confirmOnTerminal('Destroy prod?', { yes: false, next, prompt })).rejects.toMatchObject({
    reasons: ['confirmation-required'],
    message: 'Destroy prod? Confirmation requires a terminal: add --yes.',
    next,
  });
  expect(await confirmOnTerminal('Destroy prod?', { yes: true, next, prompt })).toBe(true);
});

test('Ctrl-C at a prompt raises SIGINT, and a stop request ends the prompt', async () => {
  const { input, prompt, stop } = createTerminal();
  process.once('SIGINT', stop);
  onTestFinished(() => void process.off('SIGINT', stop));
  const answered = prompt?.('Destroy prod? ');
  input.write('\u0003');
  await expect(answered).rejects.toMatchObject({ name: 'AbortError', message: 'nothing was changed' });
});

test('keys that were pressed before a prompt can be discarded', async () => {
  const { input, output, prompt } = createTerminal();
  input.write('y\n');
  output.once('data', () => input.write('n\n'));
  expect(await prompt?.('Continue? ', 'discarded')).toBe('n');
});
