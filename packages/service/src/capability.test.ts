import { expect, test, vi } from 'vitest';
import { requireCapability } from './capability.js';
import { CommandFailed } from './command-failed.js';
import type { ServiceDefinition } from './definition.js';

const minimal = { contractVersion: 1, name: 'ledger' } as ServiceDefinition;

test('a missing capability is refused by name', () => {
  expect(() => requireCapability(minimal, 'provisioning')).toThrow(
    expect.objectContaining({
      exitCode: 1,
      reasons: ['not-supported'],
      message:
        'The service ledger lacks the capability "provisioning", so Moult cannot create or manage its clusters.',
    }),
  );
});

test('a capability that exists is returned', () => {
  const rotations = {};
  expect(requireCapability({ ...minimal, rotations }, 'rotations')).toBe(rotations);
});

test('a failure from another copy of this package is recognized, and an error of the same name is not', async () => {
  vi.resetModules();
  const copy = await import('./command-failed.js');
  expect(copy.CommandFailed).not.toBe(CommandFailed);
  expect(copy.CommandFailed.of('busy', 3, 'Busy.') instanceof CommandFailed).toBe(true);
  expect(Object.assign(new Error('Busy.'), { name: 'CommandFailed' }) instanceof CommandFailed).toBe(false);
});

test('a subclass matches only its own instances', () => {
  class Mine extends CommandFailed {}
  expect([new Mine(1, 'a') instanceof Mine, new CommandFailed(1, 'a') instanceof Mine]).toEqual([
    true,
    false,
  ]);
});
