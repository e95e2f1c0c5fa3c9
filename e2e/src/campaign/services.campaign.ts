import { rehearsalNames, versionRehearsals } from '@moult/rehearsal';
import { expect, test } from 'vitest';
import { defaultRehearsals, rehearsalDeadlineMs, runRehearsal } from './run-rehearsal.js';

// Rehearses the services other than Consul. scenarios.campaign.ts covers only Consul's ready-made release, and clusters from a definition
// take other code paths.
test.each<[string, string]>([
  ...rehearsalNames
    .filter((service) => !['consul', 'consul-os', ...defaultRehearsals].includes(service))
    .map((service): [string, string] => [service, 'upgrade']),
  ...versionRehearsals.flatMap(({ name }) =>
    ['bad-image', 'lose-a-member', 'crash-runner', 'five-nodes'].map((scenario): [string, string] => [
      name,
      scenario,
    ]),
  ),
  ['cassandra', 'waves'],
])(
  '%s passes the scenario %s',
  async (service, scenario) => {
    const { verdict, causes } = await runRehearsal({ service, scenario, latency: 'fast', seed: 1 });
    expect(verdict, causes.join('\n')).toBe('passed');
  },
  rehearsalDeadlineMs,
);
