import { expect, test } from 'vitest';
import { rehearsalNames } from '../service/rehearsals.js';
import { rehearsalDeadlineMs, runRehearsal } from './run-rehearsal.js';

// The scenarios campaign covers plain Consul.
test.each(rehearsalNames.filter((service) => !['consul', 'consul-os'].includes(service)))(
  'the upgrade of %s passes its rehearsal',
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
