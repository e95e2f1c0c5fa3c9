import type { BuildResult } from '@moult/image-builder/internal';
import { expect, test } from 'vitest';
import { followsAnother, limitToOneStep } from './one-step.js';
import { loadRehearsal } from './rehearsals.js';

/** The service version in a rehearsal's target image, if the starting image has `version`. */
async function upgradedTo(name: string, version: string): Promise<string | undefined> {
  const service = await loadRehearsal(name);
  const { to } = service;
  const source = { name: to.service.name, kind: 'url', version, sha256: '', from: '' } as const;
  const older: Pick<BuildResult, 'sources'> = { sources: [source] };
  const { definition: newer } = limitToOneStep(await service.definition(to.image.version), older, to);
  return newer.sources.find(({ name: of }) => of === to.service.name)?.release?.version;
}

test.each([
  ['consul-v3', '1.10.1', '1.10.1'],
  ['consul-v3', '1.8.7', '1.8.7'],
  ['consul-v3', '2.0.4', '2.1.0'],
  ['consul-tokens', '2.1.0', '2.1.0'],
  ['etcd-v3', '3.5.16', '3.5.36'],
])('%s from %s is rehearsed to %s', async (name, from, to) => {
  expect(await upgradedTo(name, from)).toBe(to);
});

test('an image whose files are pinned stays as it is', async () => {
  const service = await loadRehearsal('consul');
  expect(followsAnother(await service.definition(service.to.image.version))).toBe(false);
  expect(await upgradedTo('consul', '1.8.7')).toBeUndefined();
});
