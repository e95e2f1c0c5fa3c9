import { existsSync } from 'node:fs';
import { etcd } from '@moult/etcd-probe/service';
import { expect, test } from 'vitest';
import { loadClusters, selectCluster } from '../../definition/load.js';
import { writeRehearsalRecord } from '../../definition/rehearsal-record.js';
import { folderWith } from '../../testing/definitions.js';
import { rehearseAdopted } from './adopted-change.js';
import {
  type AdoptedUpgrade,
  refuseUnrehearsedUpgrade,
  withDefinedChecks,
} from '../../locate/adopted-guard.js';
import { resolveDefinedCluster } from '../../locate/defined-cluster.js';

const definition = {
  name: 'legacy',
  service: { name: 'etcd', version: '3.5.16' },
  image: { id: 'ami-0123456789abcdef0' },
  region: 'eu-west-1',
  environments: { staging: { adopted: 'test-kv' }, prod: { adopted: 'kv', requireRehearsal: true } },
};

function commandLine() {
  const text = `import { defineCluster } from '@moult/moult';\nexport default defineCluster(${JSON.stringify(definition)});\n`;
  return { args: [], options: {}, environment: {}, folder: folderWith({ 'moult.config.ts': text }) };
}

async function prod() {
  const line = commandLine();
  const services = [{ name: 'etcd', load: () => Promise.resolve(etcd) }];
  const written = selectCluster(await loadClusters(line.folder), {});
  return resolveDefinedCluster({ ...line, services }, written, 'prod');
}

function upgrade(kind: string, changes: Partial<AdoptedUpgrade> = {}): AdoptedUpgrade {
  const managed = { situation: { kind }, last: { progress: { plan: { image: { id: 'ami-1' } } } } } as never;
  return { name: 'kv', account: '111111111111', region: 'eu-west-1', image: 'ami-1', managed, ...changes };
}

test.each([
  ['a new upgrade', upgrade('created')],
  ['another image after an abort', upgrade('aborted-incomplete', { image: 'ami-2' })],
])('moult cluster upgrade refuses %s where a rehearsal is required', async (_, asked) => {
  await expect(refuseUnrehearsedUpgrade(asked, commandLine())).rejects.toMatchObject({
    reasons: ['not-rehearsed'],
    next: 'npx moult apply prod --cluster legacy',
  });
});

test.each([
  ['a resume', upgrade('halted')],
  ['the rest of an aborted run', upgrade('aborted-incomplete')],
  ['an environment without the rule', upgrade('created', { name: 'test-kv' })],
  ['a cluster of that name in another region', upgrade('created', { region: 'us-east-1' })],
])('moult cluster upgrade allows %s', async (_, asked) => {
  await expect(refuseUnrehearsedUpgrade(asked, commandLine())).resolves.toBeUndefined();
});

test.each([
  ['kv', true],
  ['test-kv', false],
])('moult cluster knows whether %s requires a rehearsal', async (name, requiresRehearsal) => {
  const account = { id: '111111111111', region: 'eu-west-1' } as never;
  expect(await withDefinedChecks(account, name, commandLine().folder)).toMatchObject({ requiresRehearsal });
});

test('a hint with an image names the command that takes one, in the region of the definition', async () => {
  expect((await prod()).hints.other('upgrade', '--image ami-1').text).toMatch(
    /moult cluster upgrade kv --region eu-west-1 --image ami-1$/,
  );
});

test('a check that fails removes the record of an earlier pass', async () => {
  const cluster = await prod();
  const path = await writeRehearsalRecord(cluster.home, {
    version: 1,
    from: null,
    to: { definition: cluster.definition, serviceVersion: '3.5.16' },
    adopted: '111111111111/eu-west-1/kv',
    moult: '0.1.0',
    scenario: 'check-image',
    cloud: 'aws',
    substitutions: [],
    passed: '2026-01-02T03:04:05Z',
  });
  const clients = { ec2Reads: { send: () => Promise.reject(new Error('EC2 is unavailable')) } };
  const account = { id: '111111111111', region: 'eu-west-1', say: () => undefined, clients };
  const adopted = { account, cluster: { name: 'kv', nodes: [{ instance: 'i-1' }] } } as never;
  await expect(rehearseAdopted(cluster, adopted)).rejects.toThrow('EC2 is unavailable');
  expect(existsSync(path)).toBe(false);
});
