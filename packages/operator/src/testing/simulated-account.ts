import type { Tag } from '@aws-sdk/client-ec2';
import * as aws from '@moult/aws';
import type { ClusterDescription } from '@moult/cluster-stack';
import type { Ports } from '@moult/rolling-upgrade';
import { type Hands, recreateVolumes, type Scenario } from '@moult/rolling-upgrade/simulator';
import { MemoryJournal } from '@moult/rolling-upgrade/testing';
import { onTestFinished, vi } from 'vitest';
import * as clocks from '../program/runner-clock.js';
import { withVolumeUse } from '../provisioned/engine/record-volume-use.js';
import * as preflight from '../provisioned/preflight/check-account.js';
import * as terraform from '../provisioned/rollout/apply-stack.js';
import * as fileSystems from '../provisioned/rollout/grow-file-systems.js';
import * as connections from '../provisioned/rollout/open-run.js';
import { type ClusterSession, recordsOf } from '../provisioned/session/cluster-session.js';
import * as specs from '../provisioned/stack/choose-spec.js';
import * as secrets from '../provisioned/stack/ensure-secrets.js';
import { journalOf } from '../operations/current-run.js';
import type { AwsAnswers } from './aws-clients.js';
import {
  clusterTags,
  type RecordedSession,
  recordedSession,
  stateKey,
  terraformState,
} from './recorded-session.js';
import { description, instances } from './test-session.js';

/**
 * Connects the commands of a provisioned cluster to the simulator until the test ends, in place of EC2, SSH and Terraform. The release
 * `infra-vN` has the image `ami-N` with the service version N.
 */
export class SimulatedAccount {
  readonly session: ClusterSession;
  /** The simulator's ports for the current command. */
  hands: Hands;
  readonly #scenario: Scenario;
  readonly #store: RecordedSession['store'];
  /** The tag `moult:last-use` of each volume. */
  readonly #uses = new Map<string, string>();
  #applied = '1';

  constructor(scenario: Scenario) {
    this.#scenario = scenario;
    this.hands = scenario.hands();
    const { session, store } = recordedSession(this.#buildEc2());
    [this.session, this.#store] = [session, store];
    store.objects.set(stateKey, terraformState(this.#describe()));
    for (const { volume } of scenario.world.nodes) this.#recordUse(volume, `${volume} infra-v1 ami-1 1`);
    for (const disk of scenario.world.cloud.disks.values())
      disk.identity &&= { ...disk.identity, cluster: description.cluster };
    onTestFinished(() => void vi.restoreAllMocks());
    this.#fakeTerraform();
    this.#fakeConnections();
    this.#shortenReads();
  }

  #describe(): ClusterDescription {
    const { release, image, template, nodes } = this.#scenario.release(this.#applied);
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
            release: image.replace('ami-', 'infra-v'),
            'template-version': String(templateVersion),
          }),
        }));
        return { Reservations: [{ Instances }] };
      },
      DescribeVolumesCommand: ({ Filters = [] }: { Filters?: { Values: string[] }[] }) => ({
        Volumes: [...disks.values()]
          .filter(({ id }) => Filters.every(({ Values }) => Values.includes(id)))
          .map(({ id, zone }) => ({
            VolumeId: id,
            AvailabilityZone: zone,
            Tags: clusterTags({ 'last-use': this.#uses.get(id) ?? '' }),
          })),
      }),
      CreateTagsCommand: ({ Resources: [volume = ''], Tags }: { Resources: string[]; Tags: Tag[] }) => {
        for (const { Key, Value = '' } of Tags)
          if (Key === aws.tagKeys.lastUse) this.#recordUse(volume, Value);
        return {};
      },
    };
  }

  #fakeTerraform(): void {
    const scenario = this.#scenario;
    const choose = ({ release }: ClusterSession) => {
      const { image, serviceVersion, strategy } = scenario.release(release.image.version);
      return {
        image: { image, serviceVersion },
        strategy,
        spec: {},
        changes: [],
        differs: [],
        partlyCreated: [],
        existing: this.#describe(),
      };
    };
    const apply = (session: ClusterSession): Promise<terraform.AppliedStack> => {
      const before = this.#describe();
      this.#applied = session.release.image.version;
      this.#store.objects.set(stateKey, terraformState(this.#describe()));
      recreateVolumes(
        scenario,
        before.nodes.map(({ name }) => name),
      );
      scenario.world.time.pass(2 * scenario.world.profile.staleMs);
      return Promise.resolve({
        ...choose(session),
        before,
        description: this.#describe(),
        terraformCalls: 1,
        terraformMs: 0,
      });
    };
    vi.spyOn(terraform, 'applyStack').mockImplementation(apply);
    vi.spyOn(terraform, 'applyStackWithSecrets').mockImplementation(apply);
    vi.spyOn(terraform, 'planStack').mockImplementation((session) =>
      Promise.resolve(choose(session) as never),
    );
    vi.spyOn(specs, 'chooseSpec').mockImplementation((session) => Promise.resolve(choose(session) as never));
    vi.spyOn(specs, 'isLockedOut').mockResolvedValue(false);
    vi.spyOn(preflight, 'checkAccount').mockResolvedValue();
    vi.spyOn(secrets, 'restoreSecrets').mockResolvedValue();
    vi.spyOn(aws, 'findImage').mockImplementation((_, { version }) =>
      Promise.resolve({
        kind: 'found',
        image: scenario.release(version).image,
        versions: { consul: version },
      }),
    );
  }

  #fakeConnections(): void {
    const reach = { nodes: this.#scenario.world.nodes.map(({ name }) => name) };
    const open = (ports: Ports): Promise<never> =>
      Promise.resolve({ ports, eyes: ports, reach, [Symbol.asyncDispose]: () => Promise.resolve() } as never);
    vi.spyOn(connections, 'openObservedCluster').mockImplementation(() => open(this.hands.ports));
    vi.spyOn(connections, 'openRun').mockImplementation((session, { run, plan }) => {
      const ports = { ...this.hands.ports, journal: journalOf(recordsOf(session), run) };
      return open(plan === undefined ? ports : withVolumeUse(ports, session.clients.ec2Reads, plan));
    });
    vi.spyOn(clocks, 'runnerClock').mockImplementation(() => this.hands.ports.clock);
    vi.spyOn(fileSystems, 'findGrowths').mockResolvedValue([]);
    vi.spyOn(fileSystems, 'growFileSystems').mockResolvedValue();
  }

  /** Keeps journals in memory, because reading them from the bucket would take most of the time. */
  #shortenReads(): void {
    const journals = new Map<string, MemoryJournal>();
    vi.spyOn(aws, 'S3Journal').mockImplementation(function (_: unknown, { prefix }: { prefix: string }) {
      journals.set(prefix, journals.get(prefix) ?? new MemoryJournal());
      return journals.get(prefix);
    });
  }
}
