import { GetObjectCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { newClients } from '@moult/aws';
import { beforeEach, expect, expectTypeOf, test } from 'vitest';
import type { ClusterSession } from '../session/cluster-session.js';
import { MemoryObjects } from '../../testing/memory-objects.js';
import { SshPools } from '../engine/open-cluster.js';
import { withClusterLease } from './with-cluster-lease.js';
import { admitStep } from '../../testing/run-commands.js';

const Bucket = 'moult-state';
const lease = 'moult/prod/consul/lease.json';

let store: MemoryObjects;
let first: AbortController;
let second: AbortController;

beforeEach(() => {
  store = new MemoryObjects();
  [first, second] = [new AbortController(), new AbortController()];
});

function createSession(holder: string): ClusterSession {
  const clients = { ...newClients({ region: 'us-east-1' }), s3: store.client() };
  return {
    clients,
    holder,
    stateBucket: Bucket,
    say: () => undefined,
    config: { environment: 'prod' },
    release: { service: { name: 'consul' } },
    interrupts: { first: first.signal, second: second.signal },
    hints: {
      again: 'npx @moult/infra-v1 create',
      other: (command: string) => `npx @moult/infra-v1 ${command}`,
    },
  } as unknown as ClusterSession;
}

const held = (): { readonly holder?: string; readonly state?: string } =>
  JSON.parse(store.objects.get(lease) ?? '{}') as { holder?: string; state?: string };

/** Simulates a takeover of the lease while this runner was suspended. */
function takenBy(holder: string): void {
  store.objects.set(lease, JSON.stringify({ ...held(), holder, epoch: 7, until: Date.now() + 60_000 }));
}

test('work runs under the lease, which is then released', async () => {
  const seen = await withClusterLease(admitStep(createSession('ada')), () => Promise.resolve(held()));
  expect(seen).toMatchObject({ holder: 'ada', state: 'held' });
  expect(held().state).toBe('released');
});

test('of two concurrent commands, one runs and the other is told the holder', async () => {
  const working = withClusterLease(admitStep(createSession('ada')), async () => {
    await expect(
      withClusterLease(admitStep(createSession('grace')), () => Promise.resolve()),
    ).rejects.toThrow('ada holds the lease');
  });
  await working;
});

// Safety rule: a process that has lost its lease sends no AWS request. Removing `gated` from with-cluster-lease.ts makes this test fail.
test('the clients of a runner that has lost the lease send no more requests', async () => {
  const session = createSession('ada');
  const working = withClusterLease(admitStep(session), async (leased) => {
    const { s3 } = leased.session.clients;
    await s3.send(new PutObjectCommand({ Bucket, Key: 'before', Body: 'x' }));
    takenBy('grace');
    // The lease has expired by the local clock, so the runner must ask the store who holds it.
    const { now } = Date;
    Date.now = () => now() + 61_000;
    try {
      await s3.send(new PutObjectCommand({ Bucket, Key: 'after', Body: 'x' }));
    } finally {
      Date.now = now;
    }
  });
  await expect(working).rejects.toMatchObject({ exitCode: 3, next: 'npx @moult/infra-v1 status' });
  expect([...store.objects.keys()]).toContain('before');
  expect([...store.objects.keys()]).not.toContain('after');
  // The clients outside the lease can still read.
  await session.clients.s3.send(new GetObjectCommand({ Bucket, Key: 'before' }));
});

// Safety rule: work under the lease must not use shared SSH sessions, which ignore the lease. Removing `sshPools` from
// with-cluster-lease.ts makes this test fail.
test('work under the lease has separate SSH sessions, which are not reopened once it is lost', async () => {
  await using sshPools = new SshPools();
  const session = { ...createSession('ada'), sshPools };
  expect(
    await withClusterLease(admitStep(session), (leased) => Promise.resolve(leased.session.sshPools)),
  ).not.toBe(sshPools);
});

test("the first interrupt stops Terraform's plan, and only the second stops an apply", async () => {
  await withClusterLease(admitStep(createSession('ada')), ({ signals }) => {
    first.abort();
    expect([signals.leave.aborted, signals.stop.aborted]).toEqual([true, false]);
    second.abort();
    expect(signals.stop.aborted).toBe(true);
    return Promise.resolve();
  });
});

test('the lease does not accept a session that no command was admitted for', () => {
  expectTypeOf<ClusterSession>().not.toExtend<Parameters<typeof withClusterLease>[0]>();
});
