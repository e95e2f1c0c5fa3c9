import type { ClusterSession } from '@moult/operator/internal';
import { expect, test } from 'vitest';
import { breakService } from '../service/never-healthy.js';
import { ProjectFolder } from '../test-support/project-folder.js';
import { decodeTarget, encodeOrder, type RunnerOrder } from './runner-order.js';

test('a runner in another process gets the same definition and settings, and no credentials', async () => {
  const project = await ProjectFolder.create();
  await project.define('3.5.16', "tags: { team: 'payments' }");
  const target = {
    ...breakService(await project.cluster()),
    imageId: 'ami-0123456789abcdef0',
    variant: 'next',
  };
  const access = { account: '111111111111', config: { environment: 'test-1' }, stateBucket: 'bucket' };
  const session = {
    ...access,
    cloud: { env: { AWS_SECRET_ACCESS_KEY: 'secret' } },
  } as unknown as ClusterSession;
  const order = JSON.parse(JSON.stringify(encodeOrder(target, session))) as RunnerOrder;
  expect(order.session).toEqual(access);
  expect(decodeTarget(order)).toEqual(target);
}, 60_000);
