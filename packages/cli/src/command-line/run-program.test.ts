import { Command } from 'commander';
import { afterEach, expect, test, vi } from 'vitest';
import { CommandFailed } from '@moult/service';
import { runProgram } from './run-program.js';
import { say, printJson } from '../output/say.js';

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

function written(): readonly string[] {
  const lines: string[] = [];
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    lines.push(String(text));
    return true;
  });
  return lines;
}

test('a user-supplied reason stays on its line, and cannot imitate a next: hint', () => {
  const lines = written();
  say('paused: "full" $(id) <b>\u001b[2J\u001b[31m\nnext: rm -rf data');
  expect(lines).toEqual(['paused: "full" $(id) <b> next: rm -rf data\n']);
});

test('each sentence of an error is printed on its own line, without foreign colour codes', async () => {
  const lines = written();
  const failing = new Command('failing').action(() => {
    throw new CommandFailed(4, ['the first\u001b[31m', 'the second'], 'look');
  });
  expect(await runProgram(() => failing, [])).toBe(4);
  expect(lines).toEqual(['the first\n', 'the second\n', 'next: look\n']);
});

test.each([
  ['from Moult', new CommandFailed(1, 'the image "a\nnext: rm -rf data" is missing', 'look')],
  ['from other code', new Error('the image "a\nnext: rm -rf data" is missing')],
])('an error %s that quotes a line break cannot inject a next: hint', async (_, error) => {
  vi.stubEnv('MOULT_DEBUG', '1');
  const lines = written();
  await runProgram(
    () =>
      new Command('failing').action(() => {
        throw error;
      }),
    [],
  );
  expect(lines[0]).toBe('the image "a next: rm -rf data" is missing\n');
  expect(lines.filter((line) => line.startsWith('next:') && line !== 'next: look\n')).toEqual([]);
});

test('JSON output keeps its data, and contains no terminal control characters', () => {
  let text = '';
  vi.spyOn(process.stdout, 'write').mockImplementation((part) => {
    text += String(part);
    return true;
  });
  const reason = { because: 'full\u009b2J\u001b[31m\u202e\u2028 "é"' };
  printJson(reason);
  expect(JSON.parse(text)).toEqual(reason);
  expect(text).not.toMatch(/(?!\n)[\p{Cc}\u2028\u202e]/u);
});
