import { expect, test } from 'vitest';
import { defaultRehearsals, rehearsalDeadlineMs, runRehearsal } from './run-rehearsal.js';

test.each(defaultRehearsals)(
  '%s passes its default rehearsal',
  async (service) => {
    const { verdict, causes } = await runRehearsal({
      service,
      scenario: 'upgrade',
      latency: 'fast',
      seed: 1,
    });
    expect(verdict, causes.join('\n')).toBe('passed');
  },
  rehearsalDeadlineMs,
);
