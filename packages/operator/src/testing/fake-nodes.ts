import type { ObservedMember, ObservedService } from '@moult/rolling-upgrade/internal';
import { requireCapability, type ServiceDefinition } from '@moult/service';
import { onTestFinished, vi } from 'vitest';
import { SshPools } from '../provisioned/engine/open-cluster.js';
import { clusterTags, recordedSession, type RecordedSession } from './recorded-session.js';
import { description, instances } from './test-session.js';

const gib = 2 ** 30;

/** The state of the nodes of {@link description}. */
interface NodesState {
  /** A node whose instance and volume no longer exist. */
  readonly lost?: string;
  /** Whether the file systems are full until they grow. */
  readonly isFull?: boolean;
  /** The release that the instances are tagged with. */
  readonly release?: string;
}

/** A session on a fake account whose instances answer over fake SSH. */
export interface FakeNodes extends RecordedSession {
  /** The size of each node's file system in GiB. */
  readonly sizes: ReadonlyMap<string, number>;
}

/** Creates a session on a cluster that can be observed and planned. Every node that is not lost is healthy. Nothing uses the network. */
export function fakeNodes({ lost, isFull = false, release = description.release }: NodesState): FakeNodes {
  const nodes = description.nodes
    .map((node, at) => ({ ...node, instance: `i-${String(at + 1)}`, launched: instances[at] }))
    .filter(({ name }) => name !== lost);
  const Instances = nodes.map(({ name, launched }) => ({
    ...launched,
    Tags: clusterTags({ node: name, release, 'template-version': '1' }),
  }));
  const Volumes = nodes.map(({ name, zone, volumeId, instance }) => ({
    VolumeId: volumeId,
    AvailabilityZone: zone,
    State: 'in-use',
    Attachments: [{ InstanceId: instance, State: 'attached' }],
    Tags: clusterTags({ node: name, initialised: 'yes', block: description.cidr }),
  }));
  const recorded = recordedSession({
    DescribeInstancesCommand: { Reservations: [{ Instances }] },
    DescribeVolumesCommand: { Volumes },
    GetParametersByPathCommand: { Parameters: [{ Name: '/moult/prod/consul/gossip-key', Value: 'key' }] },
  });
  const sizes = new Map(nodes.map(({ name }) => [name, 8]));
  const answer = (instance: string, command: string, script: string): object => {
    const { name: node = '', serviceAddress } = nodes.find((one) => one.instance === instance) ?? {};
    const sizeBytes = (sizes.get(node) ?? 0) * gib;
    const freeBytes = sizeBytes - (isFull ? 8 : 1) * gib;
    if (script.includes('resize2fs')) {
      sizes.set(node, Number(/\d+/.exec(command)?.[0]) / gib);
      return { kind: 'done' };
    }
    if (script.includes('fileSystemBytes'))
      return { deviceBytes: sizeBytes, fileSystemBytes: sizeBytes, freeBytes };
    const volume = { kind: 'mounted', environment: 'prod', cluster: 'consul', node };
    const disks = { data: { bytes: sizeBytes, freeBytes } };
    return { imageTest: 'passed', service: 'running', volume, addresses: [serviceAddress], disks };
  };
  fakeSsh(answer);
  const { session } = recorded;
  const service = withMembers(session.release.service, lost);
  return {
    ...recorded,
    sizes,
    session: { ...session, release: { ...session.release, service } },
  };
}

/** Fakes every SSH pool until the current test ends. It patches the prototype, because a session under the lease creates its own pool. */
function fakeSsh(respond: (instance: string, command: string, script: string) => object): void {
  const open = (instance: string) =>
    Promise.resolve({
      target: { name: instance },
      exec: (command: string, { input }: { readonly input: string }) =>
        Promise.resolve({
          ended: { kind: 'exited', code: 0 },
          stdout: JSON.stringify(respond(instance, command, input)),
          stderr: '',
        }),
    });
  const pool = { open, keepOnly: () => undefined, drop: () => undefined };
  const to = vi.spyOn(SshPools.prototype, 'to').mockReturnValue(pool as never);
  onTestFinished(() => to.mockRestore());
}

function withMembers(service: ServiceDefinition, lost: string | undefined): ServiceDefinition {
  const voters = description.nodes.map(({ name }) => name);
  const healthy = {
    kind: 'answered',
    healthy: true,
    version: '1.8.7',
    term: 2,
    leader: voters.find((node) => node !== lost) ?? null,
    voters,
    appliedIndex: 10,
    sentinel: 'unread',
    digest: 'same',
  } as const;
  const member = (node: string): ObservedMember => ({
    node,
    at: Date.now(),
    answer: node === lost ? { kind: 'silent', because: 'no instance' } : healthy,
  });
  const observe = (): Promise<ObservedService> =>
    Promise.resolve({ members: voters.map(member), guard: { kind: 'not-needed' }, unsafe: [] });
  const { sharedSecret: _, ...provisioning } = requireCapability(service, 'provisioning');
  return {
    ...service,
    observer: () => ({ look: observe }),
    provisioning: { ...provisioning, operatorSecrets: [], ensureSecrets: () => Promise.resolve() },
  };
}
