import type { Tag } from '@aws-sdk/client-ec2';
import type { SshPool } from '@moult/aws';
import type { ObservedMember, ObservedService } from '@moult/rolling-upgrade/internal';
import { type BackupSupport, requireCapability } from '@moult/service';
import { onTestFinished, vi } from 'vitest';
import { SshPools } from '../provisioned/engine/open-cluster.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import type { AwsAnswers } from './aws-clients.js';
import { answerSsm } from './memory-parameters.js';
import { clusterTags, recordedSession } from './recorded-session.js';
import { description, instances } from './test-session.js';

interface Filtered {
  readonly Filters?: readonly { readonly Name: string; readonly Values: readonly string[] }[];
  readonly InstanceIds?: readonly string[];
}

interface Tagged {
  readonly SnapshotId?: string;
  readonly TagSpecifications: readonly [{ readonly Tags: readonly Tag[] }];
}

interface Volume {
  readonly VolumeId: string;
  readonly SnapshotId?: string | undefined;
  readonly AvailabilityZone: string;
  readonly Tags: readonly Tag[];
  Attachments: readonly { readonly InstanceId: string; readonly State: string }[];
}

const voters = description.nodes.map(({ name }) => name);

/** A running cluster on a fake account, with a service whose backups are volume snapshots. Nothing uses the network. */
export class BackupAccount {
  /** The calls of the service's capability, and the scripts that nodes ran, in order. */
  readonly steps: string[] = [];
  readonly snapshots: Map<string, object> = new Map<string, object>();
  readonly parameters: Map<string, { Value: string; LastModifiedDate: Date }> = new Map();
  readonly volumes: Map<string, Volume>;
  readonly session: ClusterSession;
  now: Date = new Date();
  leader: string | null = 'consul-2';
  /** The number of nodes with a running instance. */
  running = 3;
  snapshotState = 'completed';
  encrypted = true;
  /** Called before each step. A script fails if this returns false. */
  onStep: (step: string) => unknown = () => true;

  constructor(support: Partial<BackupSupport> = {}) {
    this.volumes = new Map(
      description.nodes.map(({ name, zone, volumeId: VolumeId }, at) => {
        const Attachments = [{ InstanceId: `i-${String(at + 1)}`, State: 'attached' }];
        const Tags = clusterTags({ node: name, initialised: 'yes' });
        return [VolumeId, { VolumeId, AvailabilityZone: zone, Attachments, Tags }];
      }),
    );
    const { session } = recordedSession({
      ...this.answerEc2(),
      ...answerSsm(this.parameters, () => this.now),
    });
    const base = session.release.service;
    const observer = { look: () => Promise.resolve(this.#observe()) };
    const service = {
      ...base,
      backup: { ...this.#support(), ...support } as BackupSupport,
      observer: () => observer,
      driver: (parts: Parameters<typeof base.driver>[0]) => ({ ...base.driver(parts), ...observer }),
      provisioning: { ...requireCapability(base, 'provisioning'), operatorSecrets: [] },
    };
    const release = { ...session.release, service };
    this.session = { ...session, release, sshPools: new SshPools(), now: () => this.now };
    const pools = vi.spyOn(SshPools.prototype, 'to').mockReturnValue(this.#ssh());
    onTestFinished(() => pools.mockRestore());
  }

  #step(step: string): boolean {
    this.steps.push(step);
    return this.onStep(step) !== false;
  }

  #support(): BackupSupport {
    const step = (name: string): Promise<void> => Promise.resolve(void this.#step(name));
    return {
      method: 'volume',
      flush: (_, node) => step(`flush ${node}`),
      verify: () => '#verify',
      requiresLogin: () => Promise.resolve(false),
      secrets: () => Promise.resolve(new Map()),
      loader: { kind: 'offline', directory: 'kv', script: () => '#load' },
      repairLogins: () => step('logins'),
    };
  }

  #observe(): ObservedService {
    const { leader } = this;
    const known = { healthy: true, version: '1.8.7', term: 2, leader, voters, appliedIndex: 1 };
    const answer = { kind: 'answered', ...known, sentinel: 'unread', digest: 'same' } as const;
    const members = voters.map((node): ObservedMember =>
      this.observeMember({ node, at: Date.now(), answer }),
    );
    return { members, guard: { kind: 'not-needed' }, unsafe: [] };
  }

  #ssh(): SshPool {
    const exec = (instance: string, command: string, input: unknown): object => {
      const text = `${command} ${typeof input === 'string' ? input : ''}`;
      const step =
        /#(verify|load)|systemctl (stop) \S+ moult-await|systemctl (start) --no-block "\$service/.exec(text);
      const isOk =
        step === null || (this.#step(`${step.slice(1).join('')} ${instance}`) && this.isReachable(instance));
      const output = isOk ? this.runScript(instance, text, step?.slice(1).join('')) : {};
      const stdout = typeof output === 'string' ? output : JSON.stringify(output);
      return { ended: { kind: 'exited', code: isOk ? 0 : 1 }, stdout, stderr: '' };
    };
    const open = (instance: string): Promise<object> =>
      !this.isReachable(instance)
        ? Promise.reject(new Error('no response'))
        : Promise.resolve({
            target: { name: instance },
            exec: (command: string, { input }: { readonly input?: unknown }) =>
              Promise.resolve(exec(instance, command, input)),
          });
    return { open, keepOnly: () => undefined, drop: () => undefined } as unknown as SshPool;
  }

  protected listInstances(): typeof instances {
    return instances.slice(0, this.running);
  }

  protected isReachable(_instance: string): boolean {
    return true;
  }

  protected observeMember(seen: ObservedMember): ObservedMember {
    return seen;
  }

  /** Returns the output of a script that succeeds, as text or JSON. */
  protected runScript(_instance: string, text: string, _step: string | undefined): object | string {
    const status = { imageTest: 'passed', service: 'running', volume: { kind: 'unmounted' }, addresses: [] };
    return text.includes('imageTest') ? status : { kind: 'done' };
  }

  protected answerEc2(): AwsAnswers {
    const attach = ({ VolumeId, InstanceId }: { VolumeId: string; InstanceId?: string }): object =>
      Object.assign(this.volumes.get(VolumeId) ?? {}, {
        Attachments: InstanceId === undefined ? [] : [{ InstanceId, State: 'attached' }],
      });
    let count = 0;
    return {
      DescribeInstancesCommand: ({ InstanceIds, Filters = [] }: Filtered) => {
        const matches = (name: string, value = ''): boolean =>
          Filters.every(({ Name, Values }) => Name !== name || Values.includes(value));
        const Instances = this.listInstances()
          .filter(
            ({ State, Tags }) =>
              matches('instance-state-name', State.Name) &&
              matches('tag:moult:node', Tags[0]?.Value) &&
              matches('tag:moult:token'),
          )
          .map((one) => ({ ...one, Tags: [...one.Tags, ...clusterTags()] }))
          .filter(({ InstanceId }) => InstanceIds?.includes(InstanceId) ?? true);
        return { Reservations: [{ Instances }] };
      },
      DescribeVolumesCommand: (which: Filtered) => ({ Volumes: matching(this.volumes, which) }),
      DescribeSnapshotsCommand: (which: Filtered) => ({ Snapshots: matching(this.snapshots, which) }),
      CreateSnapshotCommand: ({ TagSpecifications: [{ Tags }], ...rest }: Tagged) => {
        const SnapshotId = `snap-${String((count += 1))}`;
        const facts = {
          State: this.snapshotState,
          Encrypted: this.encrypted,
          VolumeSize: 8,
          StartTime: this.now,
        };
        this.snapshots.set(SnapshotId, { ...rest, ...facts, SnapshotId, Tags });
        this.#step('snapshot');
        return { SnapshotId };
      },
      CreateVolumeCommand: ({ SnapshotId, TagSpecifications: [{ Tags }] }: Tagged) => {
        const VolumeId = `vol-${String((count += 1))}`;
        this.volumes.set(VolumeId, { VolumeId, SnapshotId, AvailabilityZone: '', Attachments: [], Tags });
        return { VolumeId };
      },
      AttachVolumeCommand: attach,
      DetachVolumeCommand: attach,
      DeleteVolumeCommand: ({ VolumeId }: Volume) => ({ done: this.volumes.delete(VolumeId) }),
      DeleteSnapshotCommand: ({ SnapshotId = '' }: Tagged) => ({ done: this.snapshots.delete(SnapshotId) }),
    };
  }
}

function matching(all: ReadonlyMap<string, object>, { Filters = [] }: Filtered): readonly object[] {
  return [...all.values()].filter((one) => {
    const { VolumeId, Tags } = one as Volume;
    const valuesOf = (name: string): readonly (string | undefined)[] => {
      if (name === 'volume-id') return [VolumeId];
      if (name === 'tag-key') return Tags.map(({ Key }) => Key);
      return Tags.filter(({ Key = '' }) => `tag:${Key}` === name).map(({ Value }) => Value);
    };
    return Filters.every(({ Name, Values }) => Values.some((value) => valuesOf(Name).includes(value)));
  });
}
