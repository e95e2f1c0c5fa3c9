import type { Refusal } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import type { DesiredDeployment } from '../release/desired-deployment.js';
import { commandHints } from '../../messages/command-hints.js';
import { consulLoopback } from '@moult/consul-probe/internal';
import { describeStep } from '@moult/service/internal';
import { adviseIntermediateVersion } from './intermediate-version.js';

const image = { name: 'consul', version: 'v3' };
const session = {
  release: { name: 'infra-v3', service: consulLoopback, image } as DesiredDeployment,
  hints: commandHints('infra-v3', 'upgrade', 'nx'),
};
const step = (node: string, from: string, next?: string): Refusal => ({
  kind: 'version-path',
  node,
  from,
  to: '2.1.0',
  because: 'it is too long',
  ...(next === undefined ? {} : { next }),
});
const build = 'npx nx run consul-image-v3:build -- --service-version';

test('a cluster first changes release at its current version', () => {
  const refusals = [step('consul-1', '1.10.1', '1.12.9'), step('consul-2', '1.10.1', '1.12.9')];
  expect(adviseIntermediateVersion(session, refusals, 'infra-v2')).toEqual({
    sentence:
      'First upgrade from infra-v2 to infra-v3 at the current version, which can be rolled back, and change the version afterwards. ' +
      'Build the image consul v3 with consul 1.10.1, then run this command again.',
    next: describeStep(`${build} 1.10.1`),
  });
});

test('within a release, the next version is advised, or the newest one if nodes differ', () => {
  const refusals = [step('consul-1', '1.10.1', '1.12.9'), step('consul-2', '1.8.7', '1.9.17')];
  expect(adviseIntermediateVersion(session, refusals, 'infra-v3')).toEqual({
    sentence: 'Build the image consul v3 with consul 1.12.9, then run this command again.',
    next: describeStep(`${build} 1.12.9`),
  });
});

test('no version is advised if there are other blockers, or none is known to help', () => {
  const full: Refusal = { kind: 'disk-full', node: 'consul-1', freeBytes: 0 };
  expect(
    adviseIntermediateVersion(session, [step('consul-1', '1.10.1', '1.12.9'), full], 'infra-v3'),
  ).toBeNull();
  expect(adviseIntermediateVersion(session, [step('consul-1', '1.10.1')], 'infra-v3')).toBeNull();
  expect(adviseIntermediateVersion(session, [], 'infra-v3')).toBeNull();
});

test('a defined cluster gets the next version for its definition', () => {
  const defined = {
    ...session,
    release: { ...session.release, name: 'orders-2.1.0-b', source: 'definition' as const },
  };
  const advice = adviseIntermediateVersion(
    defined,
    [step('orders-1', '1.10.1', '1.12.9')],
    'orders-1.10.1-a',
  );
  expect(advice?.sentence).toContain('Set service.version to 1.12.9');
});
