// @module-tag programs
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { shellWord } from './shell-word.js';
import { commandHints } from './command-hints.js';

const texts = [
  ...['', 'plain-1.2', "it's", '"two" `id` $(id) $HOME \\', '<b> & | ; * ? ~ ! #', '=ls', '-n', 'é 漢'],
  ...['one\ntwo', 'back\\slash\n', "quote'\ttab", '\u001b[31mred\u001b[0m1', '\r\u0007\b', 'c1\u009b31m'],
];

test.each(texts)('bash reads back %j from a command that is printed, which is one line', (text) => {
  const word = shellWord(text);
  expect(word).not.toMatch(/\p{Cc}/u);
  const read = execFileSync('bash', ['--norc', '-c', `printf '%s.' ${word}`], { env: { LC_ALL: 'C.UTF-8' } });
  expect(read.toString()).toBe(`${text}.`);
});

test('the resume command keeps the reason exactly as given', () => {
  const said = { variables: {}, flags: {}, args: ['--because', "disk's full\nnext: $(id)"] };
  expect(commandHints('infra-v2', 'resume', 'nx', said).again.text).toBe(
    String.raw`npx nx run infra-v2:resume -- --because $'disk\'s full\nnext: $(id)'`,
  );
});
