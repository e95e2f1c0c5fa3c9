import type { Tag } from '@aws-sdk/client-ec2';
import * as publicAws from '@moult/aws';
import * as aws from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { Ports } from '@moult/rolling-upgrade';
import { defaultSettings, type ObservedService, type ObservedVolume } from '@moult/rolling-upgrade/internal';
import type { Hands, Scenario } from '@moult/rolling-upgrade/simulator';
import { MemoryJournal } from '@moult/rolling-upgrade/testing';
import { basename } from 'node:path/posix';
import { onTestFinished, vi } from 'vitest';
import type { Config } from '../account/settings/config.js';
import * as clocks from '../account/runner-clock.js';
import { withVolumeUse } from '../provisioned/engine/record-volume-use.js';
import * as preflight from '../provisioned/preflight/check-account.js';
import * as fileSystems from '../provisioned/rollout/grow-file-systems.js';
import * as connections from '../provisioned/engine/open-cluster.js';
import { type ClusterSession, recordsOf } from '../provisioned/session/cluster-session.js';
import type { ExtensiblePorts } from '../rollout/observe-until-healthy.js';
import { journalOf } from '../state/current-run.js';
import type { AwsAnswers } from './aws-clients.js';
import { answerSsm } from './memory-parameters.js';
import {
  clusterTags,
  type RecordedSession,
  recordedSession,
  stateKey,
  terraformState,
} from './recorded-session.js';
import { inspectUnits } from './simulated-units.js';
import { description, instances } from './test-session.js';

/** Several times the calls of the longest command. Vitest's timeout cannot stop a simulation, which never yields to a timer. */
export const maxCalls = 4_000;

/** Short bake times and deadlines, because a step that waits in vain polls until its deadline. */
export const simulatedSettings: NonNullable<Config['settings']> = {
  bakeMs: 2_000,
  canaryBakeMs: 2_000,
  pollMs: 2_000,
  passes: 2,
  deadlinesMs: Object.fromEntries(
    [...Object.keys(defaultSettings.deadlinesMs), 'rebuild-member'].map((step) => [step, 30_000]),
  ),
};

interface VolumeFilter {
  readonly Name: string;
  readonly Values: readonly string[];
}

function matchesVolume(
  { Name, Values }: VolumeFilter,
  { id, history }: Pick<ObservedVolume, 'history' | 'id'>,
): boolean {
  if (Name === 'tag-key') return Values.includes(aws.tagKeys.initialised) && history === 'initialised';
  if (Name === 'volume-id') return Values.includes(id);
  return clusterTags({}).some(({ Key, Value }) => Name === `tag:${Key}` && Values.includes(Value));
}

/** Connects the commands of a provisioned cluster to the simulator until the test ends, in place of EC2, SSM and SSH. `ami-N` has the service version N. */
export class SimulatedAccount {
  readonly session: ClusterSession;
  readonly store: RecordedSession['store'];
  /** The release of each version of the launch template. Default: `infra-vN` for the version N. */
  readonly releases: Map<number, string> = new Map();
  /** The instances that fail EC2's system status check. */
  readonly impairedInstances: string[] = [];
  /** The size (GiB) of each volume that was modified without Terraform. */
  readonly modifiedSizes: Map<string, number> = new Map();
  /** The simulator's ports for the current command. */
  hands: Hands;
  readonly #scenario: Scenario;
  /** The tag `moult:last-use` of each volume. */
  readonly #uses = new Map<string, string>();

  constructor(scenario: Scenario, firstRelease = 'infra-v1') {
    this.#scenario = scenario;
    this.hands = scenario.hands();
    const ssm = answerSsm(new Map(), () => new Date(scenario.world.time.now));
    const { session, store } = recordedSession({ ...this.#buildEc2(), ...ssm });
    [this.session, this.store] = [session, store];
    this.releases.set(1, firstRelease);
    store.objects.set(stateKey, terraformState(this.describe('1')));
    for (const { volume } of scenario.world.nodes)
      this.#recordUse(volume, `${volume} ${firstRelease} ami-1 1`);
    for (const disk of scenario.world.cloud.disks.values())
      disk.identity &&= { ...disk.identity, cluster: description.cluster };
    onTestFinished(() => void vi.restoreAllMocks());
    this.#fakeImages();
    this.#fakeConnections();
    this.#shortenReads();
  }

  /** Begins a command with new ports. The promise rejects if the command makes too many calls, and never resolves. */
  beginCommand(line: string): Promise<never> {
    this.#scenario.world.time.pass(5_000);
    this.hands = this.#scenario.hands({ killAt: { touch: maxCalls, when: 'before' } });
    return this.hands.killed.then(() => Promise.reject(new Error(`${line} does not end`)));
  }

  /** The stack of the release `infra-vN`. */
  describe(version: string): ClusterDescription {
    const { release, image, template, nodes } = this.#scenario.release(version);
    return {
      ...description,
      release,
      imageId: image.id,
      launchTemplate: { id: description.launchTemplate.id, version: template.version },
      nodes: nodes.map(({ name, zone, volume, address }) => ({
        name,
        zone,
        subnetId: 'subnet-0a',
        volumeId: volume,
        serviceAddress: address,
      })),
    };
  }

  #recordUse(volume: string, tag: string): void {
    const { cloud } = this.#scenario.world;
    const disk = cloud.disks.get(volume);
    this.#uses.set(volume, tag);
    if (disk !== undefined)
      cloud.addDisk(Object.assign(disk, { marks: { ...disk.marks, version: tag.slice(-1) } }));
  }

  #buildEc2(): AwsAnswers {
    const { machines, disks } = this.#scenario.world.cloud;
    return {
      DescribeInstancesCommand: () => {
        const living = [...machines.values()].filter(({ state }) => state !== 'terminated');
        const Instances = living.map(({ id, image, state, node, templateVersion }) => ({
          ...instances[0],
          InstanceId: id,
          ImageId: image,
          State: { Name: state },
          Tags: clusterTags({
            node,
            release: this.releases.get(templateVersion) ?? image.replace('ami-', 'infra-v'),
            'template-version': String(templateVersion),
          }),
        }));
        return { Reservations: [{ Instances }] };
      },
      TerminateInstancesCommand: ({ InstanceIds }: { InstanceIds: string[] }) => {
        for (const machine of machines.values())
          if (InstanceIds.includes(machine.id)) machine.state = 'terminated';
        return {};
      },
      DescribeVolumesCommand: ({ Filters = [] }: { Filters?: VolumeFilter[] }) => ({
        Volumes: [...disks.values()]
          .filter((disk) => Filters.every((filter) => matchesVolume(filter, disk)))
          .map(({ id, zone }) => ({
            VolumeId: id,
            AvailabilityZone: zone,
            Tags: clusterTags({ 'last-use': this.#uses.get(id) ?? '' }),
          })),
      }),
      DescribeVolumesModificationsCommand: () => ({}),
      DescribeVolumeStatusCommand: () => ({}),
      DescribeInstanceStatusCommand: () => ({
        InstanceStatuses: this.impairedInstances.map((InstanceId) => ({
          InstanceId,
          SystemStatus: { Status: 'impaired' },
        })),
      }),
      ModifyVolumeCommand: ({ VolumeId, Size }: { VolumeId: string; Size: number }) => {
        this.modifiedSizes.set(VolumeId, Size);
        return {};
      },
      CreateTagsCommand: ({ Resources: [volume = ''], Tags }: { Resources: string[]; Tags: Tag[] }) => {
        for (const { Key, Value = '' } of Tags)
          if (Key === aws.tagKeys.lastUse) this.#recordUse(volume, Value);
        return {};
      },
    };
  }

  #fakeImages(): void {
    vi.spyOn(preflight, 'checkAccount').mockResolvedValue();
    vi.spyOn(aws, 'findImage').mockImplementation((_, wanted, id) => {
      const version = id?.slice(-1) ?? wanted.version;
      const { image } = this.#scenario.release(version);
      return Promise.resolve({ kind: 'found', image, versions: { consul: version } });
    });
  }

  #fakeConnections(): void {
    const run = (): Promise<object> => Promise.resolve({ code: 0, stdout: '', stderr: '' });
    const forward = (): Promise<object> => Promise.resolve({});
    const secrets = (): Promise<ReadonlyMap<string, string>> => Promise.resolve(new Map());
    const addProblems = (seen: ObservedService): ObservedService => inspectUnits(this.#scenario, seen);
    const open = (ports: Ports & ExtensiblePorts, { nodes }: ClusterDescription): never => {
      const reach = { nodes: nodes.map(({ name }) => name), run, forward, secrets };
      return {
        ports,
        observationPorts: ports,
        reach,
        [Symbol.asyncDispose]: () => Promise.resolve(),
      } as never;
    };
    vi.spyOn(connections, 'openForObservation').mockImplementation((target) =>
      open(
        { ...this.hands.ports, inspect: (seen) => Promise.resolve(addProblems(seen)) },
        target.description,
      ),
    );
    vi.spyOn(connections, 'openCluster').mockImplementation((target) => {
      const ports = {
        ...this.hands.ports,
        addProblems,
        journal: journalOf(recordsOf(this.session), target.run),
      };
      const { plan, clients } = target;
      return open(
        plan === undefined ? ports : withVolumeUse(ports, clients.ec2Reads, plan),
        target.description,
      );
    });
    vi.spyOn(clocks, 'runnerClock').mockImplementation(() => this.hands.ports.clock);
    vi.spyOn(fileSystems, 'findGrowths').mockResolvedValue([]);
    vi.spyOn(fileSystems, 'growFileSystems').mockResolvedValue();
  }

  /** Keeps journals in memory, because reading them from the bucket would take most of the time. */
  #shortenReads(): void {
    const journals = new Map<string, MemoryJournal>();
    vi.spyOn(aws, 'listRuns').mockImplementation(() =>
      Promise.resolve([...journals.keys()].map((prefix) => basename(prefix))),
    );
    vi.spyOn(publicAws, 'S3Journal').mockImplementation(function (
      _: unknown,
      { prefix }: { prefix: string },
    ) {
      journals.set(prefix, journals.get(prefix) ?? new MemoryJournal());
      return journals.get(prefix);
    });
  }
}
