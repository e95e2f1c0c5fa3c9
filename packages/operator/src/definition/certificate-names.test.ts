import { etcd } from '@moult/etcd-probe/service';
import { expect, test } from 'vitest';
import { toDeployment } from '../locate/defined-release.js';
import { releaseName } from '../state/deployment-record.js';
import { folderWith } from '../testing/definitions.js';
import { checkDefinition } from './load.js';
import { findNameProblems } from './problems.js';
import { resolveCluster } from './resolve.js';
import { resolvedSchema } from './resolved.js';

async function resolve(certificateNames?: readonly string[]) {
  const written = {
    name: 'orders',
    service: { name: 'etcd', version: '3.5.16' },
    environments: { prod: certificateNames === undefined ? {} : { network: { certificateNames } } },
  };
  return (await resolveCluster(checkDefinition(written), 'prod', folderWith())).definition;
}

const nameRelease = async (names?: readonly string[]) =>
  releaseName({ definition: await resolve(names), imageId: 'ami-01234567' });

test('the names are normalized, stored, and given to the stack', async () => {
  const definition = await resolve([' DB.Example.com. ', 'db.example.com', 'proxy']);
  const certificateNames = ['db.example.com', 'proxy'];
  expect(resolvedSchema.parse(definition).network).toEqual({ certificateNames });
  expect(toDeployment(definition, etcd, 'orders').stack).toMatchObject({ certificateNames });
});

test('other names replace the nodes, but neither their order nor an empty list does', async () => {
  expect(await resolve([])).toEqual(await resolve());
  expect(await nameRelease(['a', 'b'])).toBe(await nameRelease(['b', 'a']));
  expect(await nameRelease(['a'])).not.toBe(await nameRelease());
});

test.each([
  [['10.0.0.1'], 'not an address'],
  [['db.example.com:5432'], 'must be a DNS name'],
  [['*.example.com'], 'must be a DNS name'],
  [[''], 'must be a DNS name'],
  [['a', 'b', 'c', 'd', 'e', 'f'], 'at most 5 names'],
])('the names %j are refused', async (names, message) => {
  await expect(resolve(names)).rejects.toThrow(message);
});

test('a service that cannot add names refuses them', async () => {
  const definition = await resolve(['proxy']);
  expect(findNameProblems(definition, etcd)).toEqual([]);
  const other = { ...etcd, provisioning: { ...etcd.provisioning, certificates: undefined } } as never;
  expect(findNameProblems(definition, other)).toMatchObject([{ key: 'network.certificateNames' }]);
});
