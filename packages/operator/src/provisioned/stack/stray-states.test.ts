import { expect, test } from 'vitest';
import { readStackState } from '../session/stack-state.js';
import { MemoryObjects } from '../../testing/memory-objects.js';
import { describeStrayStates, findStrayStates } from './stray-states.js';

const bucket = 'moult-state';
const at = { bucket, environment: 'prod', cluster: 'consul' };

const state = (...ids: readonly string[]): string =>
  JSON.stringify({
    version: 4,
    outputs: {},
    resources: ids.map((id) => ({
      mode: 'managed',
      type: 'a',
      name: id,
      instances: [{ attributes: { id } }],
    })),
  });

function storeWith(objects: Readonly<Record<string, string>>): ReturnType<MemoryObjects['client']> {
  const store = new MemoryObjects();
  for (const [key, text] of Object.entries(objects)) store.objects.set(key, text);
  return store.client();
}

test('a state from a run with TF_WORKSPACE is reported with its unused resources', async () => {
  const s3 = storeWith({
    'terraform/prod/consul': state('vpc-1', 'vol-1'),
    'env:/staging/terraform/prod/consul': state('vpc-2', 'vol-2', 'vol-1', 'rtb-2'),
  });
  const lines = await describeStrayStates(
    s3,
    at,
    await readStackState(s3, { bucket, key: 'terraform/prod/consul' }),
  );
  expect(lines).toEqual([
    'a run with TF_WORKSPACE=staging created a second state, s3://moult-state/env:/staging/terraform/prod/consul, with resources that this cluster does not use (vpc-2, vol-2): remove them and their dependents, then the state',
  ]);
});

const unused = 'which Moult does not use: remove it';

test('a stray state is reported without resources if a new cluster imports them, or if it is unreadable', async () => {
  const s3 = storeWith({
    'env:/staging/terraform/prod/consul': state('vpc-2'),
    'env:/b/terraform/prod/consul': 'x',
  });
  expect(await describeStrayStates(s3, at, null)).toEqual([
    `a run with TF_WORKSPACE=staging created a second state, s3://moult-state/env:/staging/terraform/prod/consul, ${unused}`,
    `a run with TF_WORKSPACE=b created a second state, s3://moult-state/env:/b/terraform/prod/consul, ${unused}`,
  ]);
});

test('states of other clusters, environments and projects are ignored', async () => {
  const keys = ['terraform/prod/etcd', 'terraform/prod/consul-2', 'terraform/test/consul', 'terraform/prod'];
  const s3 = storeWith(Object.fromEntries(keys.map((key) => [`env:/staging/${key}`, state()])));
  expect(await findStrayStates(s3, at)).toEqual([]);
  expect((await findStrayStates(s3, { ...at, cluster: null })).map(({ key }) => key)).toEqual([
    'env:/staging/terraform/prod/etcd',
    'env:/staging/terraform/prod/consul-2',
  ]);
});
