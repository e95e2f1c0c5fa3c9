import { requireCapability } from '@moult/service';
import { expect, test } from 'vitest';
import { resolveAccess } from './resolve.js';
import { recordsOf } from '../provisioned/session/cluster-session.js';
import { definedConsul } from '../testing/defined-consul.js';
import { resolved } from '../testing/definitions.js';
import { recordedSession } from '../testing/recorded-session.js';
import { description, instances } from '../testing/test-session.js';
import { refusedEdits } from '../commands/apply/change-notes.js';
import { toDeployment } from '../locate/defined-release.js';
import { releaseName, writeDeployment } from '../state/deployment-record.js';
import { readProvisionedChange } from '../commands/apply/provisioned-change.js';

function define(changes: object = {}) {
  const written = { name: 'books', service: { name: 'ledger', version: '1.0.0' }, environments: { dev: {} } };
  const { definition } = resolveAccess(written, 'dev', '.');
  const recipe = { peerPorts: '7001 7002', certificates: 'no', rejoin: 'no', ...changes };
  return { ...definition, image: { ...definition.image, recipe } };
}

test.each([
  [{ peerPorts: '7002 7001 7003' }, []],
  [{ peerPorts: '7001 7003' }, ['create.ports.peers cannot lose 7002']],
  [{ certificates: 'yes' }, ['create.certificates cannot change in']],
])('an edit that would separate the members is refused: %j', (changes, refusals) => {
  const found = refusedEdits(define(), define(changes), null);
  expect(found.map((one) => one.split(' ', 4).join(' '))).toEqual(refusals);
});

test('a switch between the shipped description and an edited copy is checked in both directions', () => {
  const { recipe: shippedRecipe, ...image } = define().image;
  const [shipped, copy] = [{ ...define(), image }, define({ certificates: 'yes' })];
  expect(refusedEdits(shipped, copy, null, { shippedRecipe })).toHaveLength(1);
  expect(refusedEdits(copy, shipped, null, { shippedRecipe })).toHaveLength(1);
  expect(refusedEdits(shipped, define(), null, { shippedRecipe })).toEqual([]);
});

test('a plan compares an edited copy with the shipped recipe', async () => {
  const service = { name: 'consul', version: '1.8.7', settings: {} };
  const current = {
    definition: resolved('1.8.7', { name: 'consul', service }),
    imageId: description.imageId,
  };
  const Tags = [{ Key: 'moult:release', Value: releaseName(current) }];
  const { session } = recordedSession({
    DescribeInstancesCommand: { Reservations: [{ Instances: instances.map((one) => ({ ...one, Tags })) }] },
  });
  await writeDeployment(recordsOf(session), { version: 1, current, previous: null, direction: 'forward' });
  const image = { ...current.definition.image, recipe: { peerPorts: '7001' } };
  const copy = definedConsul({ ...current.definition, image }, '.');
  const images = { shippedRecipe: { peerPorts: '7001 7002' } } as never;
  const change = await readProvisionedChange({ ...copy, images }, { ...session, account: '111111111111' });
  await expect(change.plan()).rejects.toThrow('cannot lose 7002');
});

test('a member is rebuilt only if its image can rejoin', () => {
  const service = { name: 'ledger', provisioning: {}, rebuild: { needs: 'all' } } as never;
  const rebuildOf = (rejoin: string) =>
    requireCapability(toDeployment(define({ rejoin }), service, 'books').service, 'rebuild');
  expect(rebuildOf('yes')).toEqual({ needs: 'all' });
  expect(() => rebuildOf('no')).toThrow('built without create.rejoin');
});
