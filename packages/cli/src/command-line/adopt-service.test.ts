import type { ServiceDefinition } from '@moult/service';
import { expect, onTestFinished, test, vi } from 'vitest';
import { moultProgram } from './moult-program.js';

const ledger = { contractVersion: 1, name: 'ledger' } as ServiceDefinition;

// These commands name no instances, so they would fail with a usage error if the service were not checked first.
test.each([
  ['ledger', 'The service ledger lacks the capability "adoption"'],
  ['./ledger.js', 'The service ./ledger.js is unknown'],
])('adopt --service %s is refused before anything else', { timeout: 60_000 }, async (service, message) => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  expect(await moultProgram(['adopt', 'books', '--service', service], {}, [ledger])).toBe(1);
  expect(write.mock.calls.map(([text]) => String(text)).join('')).toContain(message);
});
