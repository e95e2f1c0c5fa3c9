import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import type { ClusterDefinition } from '../account/settings/define-cluster.js';
import { checkDefinition } from './load.js';
import { rehearsalPath } from './rehearsal-record.js';
import { resolveCluster } from './resolve.js';
import { digestOf, imageIdentity, recipeDigest } from './resolved.js';
import { definedConsul } from '../testing/defined-consul.js';
import { folderWith, resolved } from '../testing/definitions.js';
import { account, description, testSession } from '../testing/test-session.js';
import { deployedSession } from '../locate/recorded-sessions.js';

const service = { name: 'consul', version: '1.8.7' };
const prod = { region: 'us-east-1', keyPair: 'operator' };
const definitions: Readonly<Record<string, ClusterDefinition>> = {
  defaults: { name: 'orders', service, environments: { prod } },
  'every key': {
    name: 'orders',
    service: { ...service, settings: { log_level: 'warn' } },
    image: {
      architecture: 'arm64',
      files: [{ from: 'motd', to: '/etc/motd' }],
      scripts: ['setup.sh'],
      tests: ['setup.sh'],
    },
    nodes: 5,
    volume: { sizeGiB: 20, type: 'io2', iops: 1_000 },
    network: { cidr: '10.7.0.0/16' },
    clients: ['10.8.0.0/16'],
    tags: { team: 'payments' },
    monitoring: { ports: [{ port: 9_100, from: ['10.9.0.0/16'] }] },
    authentication: false,
    strategy: 'replace',
    permissionsBoundary: 'arn:aws:iam::111111111111:policy/boundary',
    rollout: { bakeMs: 60_000, canaryBakeMs: 60_000 },
    environments: { prod: { ...prod, instanceType: 'm7g.large', operatorCidr: '10.7.0.1/32' } },
  },
};

async function identify(written: ClusterDefinition) {
  const folder = folderWith({ motd: 'orders\n', 'setup.sh': '#!/bin/sh\ntrue\n' });
  const target = await resolveCluster(checkDefinition(written), 'prod', folder);
  const { definition, access } = target;
  const cluster = { ...definedConsul(definition, folder), access };
  const to = { definition, imageId: description.imageId };
  const { release, config } = deployedSession(cluster, testSession(account({})).session, { to, from: null });
  return {
    lockFileKey: recipeDigest(definition),
    image: imageIdentity(definition),
    savedPlanKey: digestOf([definition, access, config.keyPair]),
    rehearsalRecord: basename(rehearsalPath('.', { from: definition, to: definition })),
    adoptedRecord: basename(rehearsalPath('.', { from: null, to: definition, adopted: '1/us-east-1/a' })),
    launchTemplate: { release: release.name, userData: release.userData },
    stack: release.stack,
    config,
  };
}

// A difference replaces every node of existing clusters, or invalidates their lock files, saved plans or rehearsal records.
test.each(Object.entries(definitions))('a definition with %s keeps its identities', async (name, written) => {
  const file = join(import.meta.dirname, '../../testdata/defined/identities.json');
  const golden = JSON.parse(readFileSync(file, 'utf8')) as Record<string, unknown>;
  expect(await identify(written)).toEqual(golden[name]);
});

test('a rehearsal isolates both definitions of a copy, and its variant replaces the nodes of an unchanged one', () => {
  const from = { definition: resolved(), imageId: description.imageId };
  const isolation = { endpoints: ['ssm'] } as const;
  const cluster = { ...definedConsul(from.definition, '.'), rehearsed: { isolation } };
  const { session } = testSession(account({}));
  const { release } = deployedSession(cluster, session, { to: { ...from, variant: 'next' }, from });
  expect(release).toMatchObject({ stack: { isolation }, previous: { stack: { isolation } } });
  expect(release.name).toBe(`${release.previous?.name ?? ''}-next`);
});
