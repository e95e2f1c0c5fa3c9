import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { DataProtection } from '@moult/service';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import * as connections from '../../provisioned/rollout/open-run.js';
import { definedConsul } from '../../testing/defined-consul.js';
import { resolved } from '../../testing/definitions.js';
import { recordedSession, stateKey } from '../../testing/recorded-session.js';
import { SimulatedOperator } from '../../testing/simulated-operator.js';
import { description } from '../../testing/test-session.js';
import * as isolation from './missing-isolation.js';

afterEach(() => vi.restoreAllMocks());

interface Situation {
  /** The role's policy in Terraform's state. Null makes the state unreadable. */
  readonly policy?: string | null;
  readonly files?: Readonly<Record<string, string>>;
  readonly check?: DataProtection['check'];
}

async function readWarnings({ policy = '"DenyOtherParameters"', files = {}, check }: Situation) {
  const folder = await mkdtemp(join(tmpdir(), 'moult-isolation-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), text);
  }
  const { session, store } = recordedSession();
  const instances = [{ attributes: { policy } }];
  const resources = [{ mode: 'managed', type: 'aws_iam_role_policy', name: 'role', instances }];
  store.objects.set(stateKey, JSON.stringify({ version: 4, outputs: {}, resources }));
  if (policy === null) vi.spyOn(session.clients.s3, 'send').mockRejectedValue(new Error('AccessDenied'));
  const opened = { reach: {}, [Symbol.asyncDispose]: () => Promise.resolve() };
  vi.spyOn(connections, 'openObservedCluster').mockResolvedValue(opened as never);
  const base = definedConsul(resolved('1'), folder);
  const dataProtections = check && [{ risk: 'the marker is open', command: 'deny "*"', check }];
  const cluster = {
    ...base,
    service: { ...base.service, provisioning: { ...base.service.provisioning, dataProtections } },
    invocation: { ...base.invocation, folder },
  } as typeof base;
  return isolation.readMissingIsolation(cluster, session, {
    stack: description,
    nodes: ['consul-2', 'consul-3'],
  });
}

test('a cluster with every protection gets no warning', async () => {
  const files = {
    '.github/workflows/moult-cluster.yml': 'jobs:\n  plan:\n    environment: prod.unattended\n',
  };
  expect(await readWarnings({ files, check: () => Promise.resolve('present') })).toEqual([]);
});

test('a role without the denial is named, with the command that adds it', async () => {
  expect(await readWarnings({ policy: '"ReadOwnSecrets"' })).toEqual([
    expect.stringMatching(/nodes' IAM role.*: .*(apply|upgrade)/),
  ]);
});

test.each([
  ['.github/moult-trust-policy.json', '"repo:team/clusters:pull_request"'],
  ['.github/moult-trust-policy.json', '"repo:team/clusters:environment:*"'],
  ['.github/workflows/moult-cluster.yml', 'jobs:\n  plan:\n    runs-on: ubuntu-latest\n'],
])('an older %s is named, with the command that replaces it', async (path, text) => {
  expect(await readWarnings({ files: { [path]: text } })).toEqual([
    expect.stringMatching(new RegExp(`^According to ${path}, .*init --ci github$`)),
  ]);
});

test("a protection that the cluster's data lacks is named, with its command for one node", async () => {
  expect(await readWarnings({ check: () => Promise.resolve('missing') })).toEqual([
    expect.stringMatching(/^In this cluster, the marker is open\. .*ssh.* consul-2 -- 'deny "\*"'$/),
  ]);
});

test.each<Situation>([
  { policy: null },
  { check: () => Promise.resolve('unknown') },
  { check: () => Promise.reject(new Error('timeout')) },
])('a failed check neither fails the command nor counts as a missing protection (%#)', async (situation) => {
  expect(await readWarnings(situation)).toEqual([expect.stringMatching(/^cannot check /)]);
});

test('status prints the warnings, and has them in its result', async () => {
  vi.spyOn(isolation, 'readMissingIsolation').mockResolvedValue(['an open role']);
  const { said, status } = await new SimulatedOperator().run('status');
  expect(said).toContain('warning: an open role');
  expect(status).toMatchObject({
    cluster: { warnings: expect.arrayContaining(['an open role']) as string[] },
  });
});
