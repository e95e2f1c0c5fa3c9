import { expect, test } from 'vitest';
import type { Observation } from '../model/observation.js';
import { Scenario, simRules } from '../simulator/index.js';
import type { Writable } from '../test-support/at-step.js';
import { planUpgrade } from './plan-upgrade.js';
import { warningsOf } from './warnings.js';

const protectionAdvice =
  'an upgrade would halt there. Switch the protection off first, and on again for the machine that replaces it.';

test('a plan warns of termination protection and of nearly full disks', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  scenario.world.time.pass(10_000);
  const seen = structuredClone(await scenario.observe()) as Writable<Observation>;
  for (const one of seen.cloud.instances) if (one.node === 'kv-2') one.protection = 'on';
  const guest = seen.guests.find(({ instance }) => instance === 'i-001')?.answer;
  if (guest?.kind === 'answered') guest.disks = { root: { bytes: 8e9, freeBytes: 2e8 } };
  const release = scenario.release('2');
  const planned = planUpgrade({ intent: 'upgrade', release, observation: seen, rules: simRules() });
  expect(planned).toMatchObject({
    plan: {
      cautions: [
        `i-002 of kv-2 is protected against termination: ${protectionAdvice}`,
        'The root disk of kv-1 is nearly full (190 MiB left): make room on it or enlarge it.',
      ],
    },
  });
});

test('a warning from the version rules appears once for all members', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  scenario.world.time.pass(10_000);
  const caution = '2 has a fault that 2.1 cures';
  const rules = { ...simRules(), versionPath: () => ({ kind: 'allowed', caution }) as const };
  const observation = await scenario.observe();
  const planned = planUpgrade({ intent: 'upgrade', release: scenario.release('2'), observation, rules });
  expect(planned).toMatchObject({ plan: { cautions: [caution] } });
});

test('a rollback reports the caution of its ruling, once for all members', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  scenario.world.time.pass(10_000);
  const caution = 'The publisher does not support this downgrade.';
  const rules = { ...simRules(), wayBack: () => ({ kind: 'allowed', caution }) as const };
  const observation = await scenario.observe();
  const planned = planUpgrade({ intent: 'rollback', release: scenario.release('2'), observation, rules });
  expect(planned).toMatchObject({ plan: { cautions: [caution] } });
});

test('a plan that replaces no node still warns', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3, running: '1' });
  scenario.world.time.pass(10_000);
  const seen = structuredClone(await scenario.observe()) as Writable<Observation>;
  for (const one of seen.cloud.instances) if (one.node === 'kv-2') one.protection = 'on';
  seen.service.cautions = ['the certificate of kv-1 ends tomorrow'];
  const release = scenario.release('1');
  const planned = planUpgrade({ intent: 'upgrade', release, observation: seen, rules: simRules() });
  expect(planned).toMatchObject({
    kind: 'nothing-to-do',
    cautions: [
      expect.stringContaining('i-002 of kv-2 is protected against termination'),
      'the certificate of kv-1 ends tomorrow',
    ],
  });
});

test('an unsafe setting is only a warning if no node is replaced; other refusals still apply', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3, running: '1' });
  scenario.world.time.pass(10_000);
  const observation = structuredClone(await scenario.observe()) as Writable<Observation>;
  const because = 'it fails; mend the archive first';
  observation.service.unsafe = [{ node: 'kv-1', setting: 'archive_command', value: '0A', because }];
  const asked = { intent: 'upgrade', observation, rules: simRules() } as const;
  const release = scenario.release('1');
  expect(planUpgrade({ ...asked, release })).toMatchObject({
    kind: 'nothing-to-do',
    cautions: ['kv-1: archive_command = 0A is unsafe: it fails; mend the archive first.'],
    refusals: [{ kind: 'unsafe-setting' }],
  });
  const revoked = { ...release, image: { ...release.image, status: 'revoked' } } as const;
  expect(planUpgrade({ ...asked, release: revoked })).toMatchObject({
    kind: 'refused',
    refusals: [{ kind: 'image-not-releasable' }, { kind: 'unsafe-setting' }],
  });
  expect(planUpgrade({ ...asked, release, guardLeft: { cleanup: 'true' } })).toMatchObject({
    kind: 'refused',
    refusals: [{ kind: 'unsafe-setting' }],
  });
});

test('a plan warns of stop protection and of settings that the replacement will lack', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const { cloud, guests } = structuredClone(await scenario.observe()) as Writable<Observation>;
  const [first] = cloud.instances;
  if (first === undefined) throw new Error('there is no machine');
  first.stopProtection = 'on';
  const loss = {
    what: 'the Elastic IP address',
    before: '203.0.113.9',
    after: 'none',
    next: 'Associate it.',
  };
  first.losses = [loss];
  expect(warningsOf({ cloud, guests })).toEqual([
    `i-001 of kv-1 is protected against being stopped or terminated: ${protectionAdvice}`,
    'Once kv-1 is replaced, the Elastic IP address of i-001 changes: 203.0.113.9 → none. Associate it.',
  ]);
  first.state = 'terminated';
  expect(warningsOf({ cloud, guests })).toEqual([]);
});

const credentialsAdvice = 'renew them before an upgrade, which takes up to an hour.';

test.each([
  ['never', []],
  [61, []],
  [59, [`The AWS credentials expire in 59 min: ${credentialsAdvice}`]],
  [0, [`The AWS credentials have expired: ${credentialsAdvice}`]],
] as const)('credentials that expire in %s minutes', async (minutes, warnings) => {
  const { at, cloud, guests } = await new Scenario({ seed: 1, nodes: 3 }).observe();
  const credentialsEnd = minutes === 'never' ? minutes : at + minutes * 60_000;
  expect(warningsOf({ at, guests, cloud: { ...cloud, credentialsEnd } })).toEqual(warnings);
});
