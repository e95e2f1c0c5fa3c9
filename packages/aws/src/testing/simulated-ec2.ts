import { EC2Client } from '@aws-sdk/client-ec2';
import type { Effect, Result } from '@moult/rolling-upgrade/internal';
import type { World } from '@moult/rolling-upgrade/simulator';
import type { ClusterSite } from '../ec2/cluster.js';
import { answerOf, filtersIn, listIn, Refused, refusalOf, type Row, tagsIn } from './ec2-protocol.js';
import type { Around } from './memory-s3.js';
import { instanceRow, instanceType, type Machine, snapshotRow, volumeRow } from './simulated-ec2-rows.js';

/** The host key of every simulated instance. Simulated sessions never verify it. */
export const hostKey = `ssh-ed25519 ${Buffer.from(`\0\0\0\x0bssh-ed25519\0\0\0\x20${'k'.repeat(32)}`, 'latin1').toString('base64')}`;
const consoleText = `-----BEGIN SSH HOST KEY KEYS-----\n${hostKey}\n-----END SSH HOST KEY KEYS-----\n`;

/** An EC2 API for a real client, backed by the simulated cloud. It supports the actions that an upgrade needs. */
export class SimulatedEc2 {
  readonly #world: World;
  readonly #site: ClusterSite;
  readonly #volumeOf: ReadonlyMap<string, string>;

  constructor(world: World, site: ClusterSite) {
    this.#world = world;
    this.#site = site;
    this.#volumeOf = new Map(site.nodes.map(({ name, volumeId }) => [name, volumeId]));
  }

  /** Creates a client. `around` wraps each request, for example to advance the simulated clock. */
  client(around: Around): EC2Client {
    const handle = async ({ body }: { readonly body?: unknown }): Promise<{ response: object }> => ({
      response: await around(() => this.#answer(new URLSearchParams(String(body)))),
    });
    return new EC2Client({
      region: 'us-east-1',
      credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
      maxAttempts: 1,
      requestHandler: { handle } as never,
    });
  }

  #answer(params: URLSearchParams): object {
    const action = params.get('Action') ?? '';
    try {
      const act = this.#describeActions[action] ?? this.#changes[action];
      if (act === undefined) throw new Refused(`${action}.IsNotSimulated`);
      return answerOf(action, act(params));
    } catch (error) {
      if (error instanceof Refused) return refusalOf(error);
      throw error;
    }
  }

  readonly #describeActions: Readonly<Record<string, (params: URLSearchParams) => Row>> = {
    DescribeInstances: (params) => ({
      reservationSet: this.#instances(params).map((one) => ({ instancesSet: [this.#rowOf(one)] })),
    }),
    DescribeVolumes: (params) => ({ volumeSet: this.#volumes(params) }),
    DescribeSnapshots: (params) => ({ snapshotSet: this.#snapshots(params) }),
    DescribeImages: (params) => ({
      imagesSet: [
        {
          imageId: params.get('ImageId.1') ?? '',
          rootDeviceName: '/dev/xvda',
          blockDeviceMapping: [{ deviceName: '/dev/xvda', ebs: { volumeSize: 8 } }],
        },
      ],
    }),
    DescribeLaunchTemplateVersions: () => ({
      launchTemplateVersionSet: ['1', '2'].map((versionNumber) => ({
        versionNumber,
        launchTemplateData: { imageId: `ami-${versionNumber}`, instanceType },
      })),
    }),
    DescribeNetworkInterfaces: () => ({ networkInterfaceSet: [] }),
    DescribeInstanceTypes: () => ({ instanceTypeSet: [{ instanceType, hypervisor: 'nitro' }] }),
    DescribeInstanceCreditSpecifications: () => ({
      instanceCreditSpecificationSet: [{ cpuCredits: 'unlimited' }],
    }),
    DescribeInstanceAttribute: () => ({ instanceInitiatedShutdownBehavior: { value: 'stop' } }),
    GetConsoleOutput: () => ({ output: Buffer.from(consoleText).toString('base64') }),
  };

  readonly #changes: Readonly<Record<string, (params: URLSearchParams) => Row>> = {
    RunInstances: (params) => this.#run(params),
    StopInstances: (params) => this.#carry({ kind: 'stop-instance', instance: first(params, 'InstanceId') }),
    TerminateInstances: (params) => this.#carry({ kind: 'terminate', instance: first(params, 'InstanceId') }),
    DetachVolume: (params) => this.#carry({ kind: 'detach-volume', ...attachmentIn(params) }),
    AttachVolume: (params) => this.#carry({ kind: 'attach-volume', ...attachmentIn(params) }),
    AssignPrivateIpAddresses: (params) => {
      const instance = (params.get('NetworkInterfaceId') ?? '').replace('eni-of-', '');
      return this.#carry({ kind: 'move-address', address: first(params, 'PrivateIpAddress'), instance });
    },
    CreateSnapshot: (params) => {
      const tags = tagsIn(params);
      const volume = params.get('VolumeId') ?? '';
      const effect = { kind: 'snapshot-volume', volume, plan: tags.get('moult:plan') ?? '' } as const;
      const { snapshot = '' } = this.#result(effect, tags.get('moult:token'));
      return { snapshotId: snapshot, volumeId: volume, status: 'pending' };
    },
    CreateTags: () => ({ return: true }),
    DeleteTags: () => ({ return: true }),
  };

  #result(effect: Effect, token = ''): Result {
    const outcome = this.#world.carryOut(effect, { token });
    if (outcome.kind !== 'done') throw new Refused(outcome.because);
    return outcome.result;
  }

  #carry(effect: Effect): Row {
    this.#result(effect);
    return { return: true };
  }

  #run(params: URLSearchParams): Row {
    const tags = tagsIn(params);
    // EC2's maximum length of a tag value.
    for (const value of tags.values()) if (value.length > 256) throw new Refused('InvalidParameterValue');
    const node = tags.get('moult:node') ?? '';
    const effect = {
      kind: 'launch',
      node,
      zone: this.#site.nodes.find(({ name }) => name === node)?.zone ?? '',
      image: params.get('ImageId') ?? '',
      template: params.get('LaunchTemplate.LaunchTemplateId') ?? '',
      templateVersion: Number(params.get('LaunchTemplate.Version')),
    } as const;
    const { instance } = this.#result(effect, params.get('ClientToken') ?? '');
    const machine = this.#world.cloud.machines.get(String(instance));
    return { instancesSet: machine === undefined ? [] : [this.#rowOf(machine)] };
  }

  #rowOf(machine: Machine): Row {
    const data = this.#world.cloud.disks.get(this.#volumeOf.get(machine.node) ?? '');
    return instanceRow(machine, this.#site, data);
  }

  #instances(params: URLSearchParams): readonly Machine[] {
    const { machines } = this.#world.cloud;
    const ids = listIn(params, 'InstanceId');
    if (ids.length > 0) {
      const found = ids.flatMap((id) => machines.get(id) ?? []);
      if (found.length < ids.length) throw new Refused('InvalidInstanceID.NotFound');
      return found;
    }
    const filters = filtersIn(params);
    const [nodes, tokens] = [filters.get('tag:moult:node'), filters.get('tag:moult:token')];
    return [...machines.values()].filter(
      ({ node, token }) => (nodes?.has(node) ?? true) && (tokens?.has(token) ?? true),
    );
  }

  #volumes(params: URLSearchParams): readonly Row[] {
    const { disks, machines } = this.#world.cloud;
    return [...(filtersIn(params).get('volume-id') ?? [])].flatMap((id) => {
      const disk = disks.get(id);
      if (disk !== undefined) return [volumeRow(disk, this.#site)];
      const machine = machines.get(id.replace('vol-root-of-', ''));
      if (machine?.root?.id !== id) return [];
      const attachment = { kind: 'attached', instance: machine.id } as const;
      return [volumeRow({ id, zone: machine.zone, attachment, history: 'initialised' }, this.#site)];
    });
  }

  #snapshots(params: URLSearchParams): readonly Row[] {
    const filters = filtersIn(params);
    const [volumes, plans] = [filters.get('volume-id'), filters.get('tag:moult:plan')];
    const found = this.#world.cloud.snapshots.filter(
      ({ volume, plan }) => (volumes?.has(volume) ?? true) && (plans?.has(plan) ?? true),
    );
    return found.map((one) => snapshotRow(one, this.#site));
  }
}

function first(params: URLSearchParams, name: string): string {
  return params.get(`${name}.1`) ?? '';
}

function attachmentIn(params: URLSearchParams): { readonly volume: string; readonly instance: string } {
  return { volume: params.get('VolumeId') ?? '', instance: params.get('InstanceId') ?? '' };
}
