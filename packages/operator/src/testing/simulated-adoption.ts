import * as aws from '@moult/aws/internal';
import { vi } from 'vitest';
import { named } from './aws-clients.js';
import { type FinalizableCluster, finalizableCluster } from './finalizable-cluster.js';
import { simulateShells } from './simulated-shells.js';

const image = {
  ImageId: 'ami-2',
  Name: 'kv-2',
  State: 'available',
  Architecture: 'x86_64',
  VirtualizationType: 'hvm',
};

/** A simulated adoption. A test may change `bootFacts`, which every node reports before a restart. */
export interface SimulatedAdoption extends FinalizableCluster {
  readonly bootFacts: Record<string, unknown>;
}

/** A simulated adopted cluster on which whole commands run. Its account has the image `ami-2`, which passes both trial boots. */
export async function simulateAdoption(): Promise<SimulatedAdoption> {
  const world = await finalizableCluster({
    DescribeImagesCommand: { Images: [image] },
    CreateReplaceRootVolumeTaskCommand: named('DryRunOperation', 'Request would have succeeded.'),
  });
  const { scenario, session } = world;
  scenario.rules.wayBack = () => ({ kind: 'allowed' });
  simulateTrials();
  const service = {
    ...(await session.account.services[0]?.load()),
    rules: () => scenario.rules,
    driver: () => scenario.hands().ports.driver,
  };
  const services = [{ name: 'etcd', load: () => Promise.resolve(service) }];
  const nodes = session.cluster.nodes.map((node) => ({
    ...node,
    api: { scheme: 'http', port: 2379 },
    mount: { ...node.mount, uuid: '', type: 'ext4', options: 'defaults' },
  }));
  const login = { user: 'admin', keyPair: 'operator', reachedAt: 'private' };
  const cluster = { ...session.cluster, nodes, unit: 'etcd', login };
  const account = { ...session.account, services };
  const mounts = { unmounted: [], unordered: [], misnamed: [], ephemeral: [] };
  const bootFacts = { ...mounts, leaves: false, servers: ['etcd'], bootFiles: [] };
  const exec = (): Promise<object> =>
    Promise.resolve({ ended: { kind: 'exited', code: 0 }, stdout: JSON.stringify(bootFacts) });
  const opened = {
    ...session.opened,
    service,
    sessions: { open: () => Promise.resolve({ target: {}, exec }) },
  };
  return { ...world, bootFacts, session: { account, cluster, opened } } as unknown as SimulatedAdoption;
}

/** The simulator cannot launch an instance outside the cluster, so a trial instance is only a shell. */
function simulateTrials(): void {
  vi.spyOn(aws, 'makeMachineWithoutData').mockResolvedValue('i-empty');
  vi.spyOn(aws, 'makeTrialMachine').mockResolvedValue({ instance: 'i-copy', volume: 'vol-copy' });
  simulateShells((instance) =>
    instance === 'i-empty' ? { kind: 'safe', because: 'the unit waits for its mount' } : { kind: 'done' },
  );
}
