import type { Finalization } from '@moult/service';
import { expect, test } from 'vitest';
import { recordedSession } from '../../testing/recorded-session.js';
import { readProvisioned } from './provisioned-cluster.js';

async function deployedVersion(name: string): Promise<string | null | undefined> {
  const { session } = recordedSession();
  const service = { ...session.release.service, finalization: {} as Finalization };
  const cluster = await readProvisioned({ ...session, release: { ...session.release, name, service } });
  return (await cluster.finalizer())?.withMembers((members) => members.deployedVersion());
}

test('the deployed version is that of the image in the stack', async () => {
  expect(await deployedVersion('infra-v1')).toBe('1.8.7');
});

test('a stack that was applied for another release is refused', async () => {
  await expect(deployedVersion('infra-v2')).rejects.toMatchObject({
    exitCode: 4,
    reasons: ['other-release'],
  });
});
