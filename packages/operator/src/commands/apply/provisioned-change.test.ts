import { consul } from '@moult/consul-probe/service';
import { etcd } from '@moult/etcd-probe/service';
import { postgres } from '@moult/postgres-probe/service';
import { describe, expect, test } from 'vitest';
import { resolved } from '../../testing/definitions.js';
import { MemoryObjects } from '../../testing/memory-objects.js';
import { versionStep } from '../../rollout/version-step.js';
import { irreversibleSteps, refusedEdits } from './change-notes.js';
import { definedConfig, requireAccount } from '../../locate/defined-cluster.js';
import {
  type Deployed,
  type DeploymentRecord,
  readDeployment,
  readStoredSource,
  releaseName,
  writeDeployment,
} from '../../state/deployment-record.js';
import { decideChange } from './provisioned-change.js';

const one: Deployed = { definition: resolved('3.5.16'), imageId: 'ami-1' };
const two: Deployed = { definition: resolved('3.5.30'), imageId: 'ami-2' };
const three: Deployed = { definition: resolved('3.5.36'), imageId: 'ami-3' };
const record = (
  current: Deployed,
  previous: Deployed | null,
  direction: 'forward' | 'back' = 'forward',
): DeploymentRecord => ({
  version: 1,
  current,
  previous,
  direction,
});
const running = (stored: DeploymentRecord | null, ...nodes: Deployed[]) => ({
  record: stored,
  releases: nodes.map(releaseName),
  exists: nodes.length > 0,
});
const step = (from: Deployed, to: Deployed) => ({ from: from.definition, to: to.definition });

describe('the decision of apply', () => {
  test('a creation needs no rehearsal, and has nothing to roll back to', () => {
    expect(decideChange(running(record(one, null)), two)).toEqual({
      from: null,
      record: record(two, null),
      upgrade: null,
    });
  });

  test('a new version is an upgrade from the definition that runs', () => {
    expect(decideChange(running(record(one, null), one), two)).toMatchObject({
      record: record(two, one),
      upgrade: step(one, two),
    });
  });

  test.each([
    ['a rebuilt image', { ...one, imageId: 'ami-9' }],
    ['an instance type', { ...one, definition: resolved('3.5.16', { instanceType: 'm7i.large' }) }],
  ])('%s replaces instances, so it is an upgrade', (_, wanted) => {
    expect(decideChange(running(record(one, null), one), wanted).upgrade).toEqual(step(one, wanted));
  });

  test('further clients keep the instances, and can be rolled back', () => {
    const wanted = { ...one, definition: resolved('3.5.16', { clients: ['10.0.0.0/8'] }) };
    expect(decideChange(running(record(one, null), one), wanted)).toMatchObject({
      record: record(wanted, one),
      upgrade: null,
    });
  });

  test('a resume or repair is not an upgrade, and keeps the target of a rollback', () => {
    for (const nodes of [[one, two], [two]])
      expect(decideChange(running(record(two, one), ...nodes), two)).toMatchObject({
        record: record(two, one),
        upgrade: null,
      });
  });

  test('a definition that never reached every node is not a start or a target of a rollback', () => {
    const mixed = running(record(two, one), one, two);
    expect(decideChange(mixed, three)).toMatchObject({
      record: record(three, one),
      upgrade: step(one, three),
    });
    expect(decideChange(mixed, one).upgrade).toBeNull();
  });

  test('after a rollback, the same upgrade needs its rehearsal again', () => {
    expect(decideChange(running(record(two, one, 'back'), one), two).upgrade).toEqual(step(one, two));
  });

  test('a new version on kept data is an upgrade', () => {
    const kept = { record: record(one, null), releases: [], exists: true };
    expect(decideChange(kept, two)).toMatchObject({ record: record(two, one), upgrade: step(one, two) });
    expect(decideChange(kept, one).upgrade).toBeNull();
  });

  test('a rollback that replaced no node leaves the new definition as the one that runs', () => {
    const refused = running(record(two, one, 'back'), two, two);
    expect(decideChange(refused, two)).toMatchObject({ record: record(two, one), upgrade: null });
    expect(decideChange(refused, three).upgrade).toEqual(step(two, three));
  });

  test('another key pair replaces instances, so it is an upgrade', () => {
    expect(decideChange(running(record(one, null), one), one, 'changed').upgrade).toEqual(step(one, one));
  });

  test('a cluster of a release has no known start', () => {
    expect(decideChange({ record: null, releases: ['infra-etcd-v2'], exists: true }, two).upgrade).toBe(
      'unknown-start',
    );
  });
});

test('a record and its files are read back, and a damaged one is named', async () => {
  const store = new MemoryObjects();
  const records = { s3: store.client(), place: { bucket: 'state', prefix: 'moult/prod/orders/' } };
  const sha256 = 'a'.repeat(64);
  const definition = resolved('3.5.16', {
    image: { ...one.definition.image, scripts: [{ from: 'x.sh', sha256 }] },
  });
  const contents = new Map([[sha256, Buffer.from('true\n')]]);
  expect(await readDeployment(records)).toBeNull();
  await writeDeployment(records, record({ ...one, definition }, two), contents);
  expect(await readDeployment(records)).toEqual(record({ ...one, definition }, two));
  expect(await readStoredSource(records, definition)).toEqual({ definition, contents });
  store.objects.set('moult/prod/orders/definition.json', '{"version":2}');
  await expect(readDeployment(records)).rejects.toThrow('s3://state/moult/prod/orders/definition.json');
});

test('plan says which steps cannot be rolled back', () => {
  expect(versionStep('3.5.16', '3.5.30', etcd)).toEqual([]);
  expect(versionStep('3.4.23', '3.5.16', etcd)).toEqual([
    expect.stringContaining('cannot be rolled back once the last node'),
  ]);
  expect(versionStep('1.7.3', '1.8.7', consul)).toEqual([expect.stringContaining('cannot be rolled back: ')]);
  expect(versionStep('15.20', '17.12', postgres)).toEqual([
    expect.stringContaining('without losing the writes'),
  ]);
  const larger = resolved('3.5.16', { volume: { sizeGiB: 16, type: 'gp3' } });
  expect(irreversibleSteps(resolved(), larger, etcd)).toEqual([expect.stringContaining('grow to 16 GiB')]);
});

test('edits that an existing cluster would silently ignore are refused', () => {
  const inSubnets = resolved('3.5.16', { network: { subnets: ['a', 'b', 'c'] } });
  expect(refusedEdits(inSubnets, resolved('3.5.16', { authentication: false }), null)).toHaveLength(2);
  expect(refusedEdits(resolved(), resolved('3.5.30'), etcd)).toEqual([]);
});

test('a service with finalization keeps its version on kept data', () => {
  const service = {
    finalization: { pending: () => null, apply: () => Promise.reject(new Error('not used')) },
  };
  const [old, next] = [resolved('3.5.16'), resolved('3.5.30')];
  expect(refusedEdits(old, next, service)).toEqual([expect.stringContaining('apply 3.5.16')]);
  expect([refusedEdits(old, old, service), refusedEdits(old, next, null)]).toEqual([[], []]);
});

test('no variable changes a definition, and its region beats AWS_REGION', () => {
  const environment = {
    AWS_REGION: 'us-east-1',
    MOULT_KEY_PAIR: 'ci',
    MOULT_NODES: '5',
    MOULT_IMAGE_ID: 'ami-9',
    MOULT_CIDR: '10.9.0.0/16',
    ENV: 'other',
  };
  const invocation = { args: [], options: { via: 'ops@bastion' }, environment, services: [], folder: '.' };
  const config = definedConfig(
    { access: { region: 'eu-west-1' }, environment: 'prod', invocation },
    resolved(),
  );
  expect(config).toMatchObject({
    environment: 'prod',
    region: 'eu-west-1',
    keyPair: 'ci',
    nodes: 3,
    via: 'ops@bastion',
    operatorCidr: 'auto',
  });
  expect([config.imageId, config.cidr]).toEqual([undefined, undefined]);
});

test('credentials of another account are refused', () => {
  const prod = { access: { account: '111111111111' }, environment: 'prod' };
  expect(() => requireAccount(prod, '222222222222')).toThrow('is in the account 111111111111');
  expect(() => requireAccount(prod, '111111111111')).not.toThrow();
});
