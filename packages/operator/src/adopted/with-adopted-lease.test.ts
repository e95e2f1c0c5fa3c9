import { CreateVolumeCommand, EC2Client } from '@aws-sdk/client-ec2';
import type { Image } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { adoptedAccount } from '../testing/adopted-account.js';
import { awsClients } from '../testing/aws-clients.js';
import { MemoryObjects } from '../testing/memory-objects.js';
import { throttleEveryCall } from '../testing/throttled-clients.js';
import type { Account } from './cluster/account.js';
import { checkImage } from './check-image.js';
import { moveNode } from './move-node.js';
import { type AdoptedCluster, adoptedPlace, type MemberNode } from './cluster/record.js';
import { withAdoptedLease } from './with-adopted-lease.js';

const node = { name: 'kv-1', instance: 'i-1', data: '/var/lib/etcd', zone: 'a' } as MemberNode;
const cluster = { name: 'kv', unit: 'etcd', nodes: [node] } as unknown as AdoptedCluster;

/** An operator's account, and a log of its EC2 requests. */
function operator(
  store: MemoryObjects,
  holder: string,
): { readonly account: Account; readonly sent: readonly string[] } {
  const sent: string[] = [];
  const credentials = { accessKeyId: 'nobody', secretAccessKey: 'nothing' };
  const handle = ({ body }: { readonly body: string }): Promise<never> => {
    sent.push(body);
    return Promise.reject(new Error('EC2 is not there'));
  };
  const ec2 = new EC2Client({
    region: 'a',
    credentials,
    maxAttempts: 1,
    requestHandler: { handle } as never,
  });
  const account = adoptedAccount(store);
  return { account: { ...account, holder, clients: { ...account.clients, ec2, ec2Reads: ec2 } }, sent };
}

// Safety rule: each trial begins by removing the leftovers of a killed one, which would include a concurrent trial's machine.
test('a second image check of the same cluster is refused, and removes nothing', async () => {
  const store = new MemoryObjects();
  const [ada, grace] = [operator(store, 'ada'), operator(store, 'grace')];
  await withAdoptedLease(ada.account, { cluster, command: 'read', lease: 'check-image.json' }, async () => {
    await expect(checkImage(grace.account, cluster, { name: 'etcd' } as Image)).rejects.toThrow(
      'ada holds the lease',
    );
  });
  expect(grace.sent).toEqual([]);
});

// Safety rule: only the process that holds the lease may make changes.
test('a runner that has lost the lease creates no volume and opens no SSH session', async () => {
  const store = new MemoryObjects();
  const { account, sent } = operator(store, 'ada');
  const { prefix } = adoptedPlace('state', cluster.name);
  const sessions = {
    open: () => Promise.reject(new Error('no machine is to be entered')),
    drop: () => undefined,
  };
  const moving = withAdoptedLease(account, { cluster, command: 'read' }, async (leased, still) => {
    const held = JSON.parse(store.objects.get(`${prefix}lease.json`) ?? '') as object;
    const taken = { ...held, holder: 'grace', epoch: 7, until: Date.now() + 60_000 };
    store.objects.set(`${prefix}lease.json`, JSON.stringify(taken));
    // The lease has expired by the local clock, so the runner must ask the store who holds it.
    const { now } = Date;
    Date.now = () => now() + 61_000;
    try {
      await moveNode(leased, { unit: 'etcd', sessions, still }, node);
    } finally {
      Date.now = now;
    }
  });
  await expect(moving).rejects.toThrow('grace took over');
  expect(sent).toEqual([]);
});

test('a throttled call under the lease is repeated', async () => {
  const clients = awsClients({ CreateVolumeCommand: { VolumeId: 'vol-1' } });
  const throttled = throttleEveryCall(clients);
  const { VolumeId } = await withAdoptedLease(
    { ...adoptedAccount(), clients },
    { cluster, command: 'read' },
    (leased) => leased.clients.ec2.send(new CreateVolumeCommand({ AvailabilityZone: 'a', Size: 1 })),
  );
  expect([VolumeId, throttled.has('CreateVolume')]).toEqual(['vol-1', true]);
});
