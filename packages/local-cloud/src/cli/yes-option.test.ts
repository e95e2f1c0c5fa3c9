import type { Command } from 'commander';
import { expect, test } from 'vitest';
import { createProgram } from './program.js';

const ignore = (): void => undefined;

function listCommands(command: Command): readonly Command[] {
  return command.commands.length === 0 ? [command] : command.commands.flatMap(listCommands);
}

test('only the commands that change nothing lack --yes', () => {
  const lacking = listCommands(createProgram({ stdout: ignore, stderr: ignore, exit: ignore }))
    .filter(({ options }) => !options.some(({ long }) => long === '--yes'))
    .map((command) => command.name());
  expect(new Set(lacking)).toEqual(new Set(['doctor', 'events', 'list', 'status']));
});
