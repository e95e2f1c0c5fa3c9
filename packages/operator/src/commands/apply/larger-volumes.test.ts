// @module-tag programs
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { expect, test } from 'vitest';
import { recordsOf } from '../../provisioned/session/cluster-session.js';
import { resolved } from '../../testing/definitions.js';
import { fakeNodes } from '../../testing/fake-nodes.js';
import { fakeTerraform } from '../../testing/fake-terraform.js';
import { stateKey, terraformState } from '../../testing/recorded-session.js';
import { description } from '../../testing/test-session.js';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import { releaseName, writeDeployment } from '../../state/deployment-record.js';
import { definedHints } from '../../locate/hints.js';
import { applyChange } from './plan-and-apply.js';
import { readProvisionedChange } from './provisioned-change.js';

const { imageId, region } = description;
const account = '111111111111';
const withSize = (sizeGiB: number) =>
  resolved('1.8.7', {
    name: 'consul',
    service: { name: 'consul', version: '1.8.7', settings: {} },
    volume: { sizeGiB, type: 'gp3' },
    clients: 'none',
    authentication: false,
  });

test('apply with a larger volume.sizeGiB grows the file systems, although they are full', async () => {
  const current = { definition: withSize(8), imageId };
  const release = releaseName(current);
  const nodes = fakeNodes({ isFull: true, release });
  const terraform = fakeTerraform({ ...nodes.session, account });
  // Creates the stack's folder for the fake Terraform, because a defined cluster generates the real Terraform configuration there.
  const folder = join(terraform.folder, 'stacks/prod-consul');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'changes'), '');
  const onApplied = (): void => {
    const { output } = JSON.parse(readFileSync(join(folder, 'cdk.tf.json'), 'utf8')) as {
      output: { cluster: { value: Required<Pick<ClusterDescription, 'choices'>> } };
    };
    const { choices } = output.cluster.value;
    nodes.store.objects.set(stateKey, terraformState({ ...description, release, choices }));
  };
  const session = { ...terraform.session, onApplied };
  await writeDeployment(recordsOf(session), { version: 1, current, previous: null, direction: 'forward' });
  const invocation = { args: [], options: {}, environment: {}, services: [], folder: '.' };
  const cluster: DefinedCluster = {
    definition: withSize(16),
    contents: new Map(),
    environment: 'prod',
    access: { region, keyPair: 'operator', operatorCidr: '10.7.0.1/32' },
    requireRehearsal: true,
    adopted: null,
    imageFolder: '.',
    pinned: { imageId, account, region, serviceVersion: '1.8.7', base: 'debian' },
    invocation,
    service: session.release.service,
    images: null,
    hints: definedHints(invocation, { cluster: 'consul', environment: 'prod' }),
    home: terraform.folder,
  };
  const change = await readProvisionedChange(cluster, session);
  await applyChange(change, { confirm: () => Promise.resolve(true) });
  expect([...nodes.sizes.values()]).toEqual([16, 16, 16]);
});
