import { commandHints, definedConfig } from '@moult/operator/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ProjectFolder } from '../test-support/project-folder.js';
import { deriveCluster, type ThrowawayAccess } from './derived-cluster.js';

test("a derived cluster has its own image and place, whatever the user's definition and variables say", async () => {
  const project = await ProjectFolder.create();
  await project.define(
    '3.5.16',
    "via: 'ada@bastion.example', stateBucket: 'production', requireRehearsal: true, checks: { approval: 'canary' }",
  );
  vi.stubEnv('MOULT_OPERATOR_CIDR', '10.9.0.0/16');
  onTestFinished(() => void vi.unstubAllEnvs());
  const config = { cloud: 'local', environment: 'test-1', region: 'us-east-1', keyPair: 'test-1' };
  const session = {
    config,
    stateBucket: 'throwaway',
    folder: '/rehearsal/test-1/orders',
    hints: commandHints('a', 'b', 'bin'),
  };
  const isolation = { endpoints: ['ssm'] } as const;
  const source = { ...(await project.cluster('prod')), imageId: 'ami-0123456789abcdef0', isolation };
  const cluster = await deriveCluster(source, session as ThrowawayAccess);
  expect(cluster).toMatchObject({
    pinned: { imageId: source.imageId },
    imageFolder: '/rehearsal',
    rehearsed: { isolation },
  });
  expect(cluster.access).toEqual({
    region: 'us-east-1',
    keyPair: 'test-1',
    stateBucket: 'throwaway',
    rollout: {},
  });
  expect(definedConfig(cluster, cluster.definition)).toMatchObject({ ...config, operatorCidr: 'auto' });
}, 60_000);
