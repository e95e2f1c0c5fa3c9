import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers/promises';
import type { Tag } from '@aws-sdk/client-ec2';
import type { ObservedMember } from '@moult/rolling-upgrade/internal';
import { type PositionContext, requireCapability } from '@moult/service';
import { onTestFinished, vi } from 'vitest';
import type { AwsAnswers } from './aws-clients.js';
import { BackupAccount } from './backup-account.js';
import { description, instances } from './test-session.js';

/** An instance, and the state of its member. */
interface Machine {
  readonly id: string;
  readonly node: string;
  state: 'running' | 'stopped' | 'terminated';
  isServing: boolean;
  startsAtBoot: boolean;
  isReachable: boolean;
  isMounted: boolean;
}

/** The content of a data volume. */
interface Content {
  /** Members of different histories belong to different clusters. */
  readonly history: 'original' | 'restored';
  readonly position: number;
}

/** A {@link BackupAccount} whose instances can fail and be launched, and whose volumes have content. Polling pauses are skipped. */
export class FailingAccount extends BackupAccount {
  readonly machines: Machine[] = [];
  /** The content of each node's volume. A node that has lost its data is absent. */
  readonly contents: Map<string, Content> = new Map();
  /** The nodes whose volume cannot be mounted. */
  readonly unreadable: Set<string> = new Set();
  /** The last error of each member that keeps failing. */
  readonly errors: Map<string, string> = new Map();
  /** Whether members of two histories have ever run at once. */
  hadTwoClusters = false;
  /** Whether queries of members time out, although their instances respond. */
  isSlow = false;
  readonly #saved = new Map<string, Content | undefined>();

  constructor() {
    super();
    for (const { name } of description.nodes) {
      this.#launch(name).isServing = true;
      this.contents.set(name, { history: 'original', position: 1 });
    }
    Object.assign(requireCapability(this.session.release.service, 'backup'), {
      readPosition: ({ node }: PositionContext) => Promise.resolve([this.contents.get(node)?.position]),
    });
    skipPauses();
  }

  /** The node's newest instance. */
  findMachine(nodeOrId: string): Machine {
    const machine = this.machines.findLast(({ id, node }) => node === nodeOrId || id === nodeOrId);
    if (machine === undefined) throw new Error(`there is no ${nodeOrId}`);
    return machine;
  }

  loseData(node: string): void {
    this.contents.delete(node);
    this.findMachine(node).isServing = false;
  }

  shutDown(nodeOrId: string, state: 'stopped' | 'terminated'): void {
    const { id } = Object.assign(this.findMachine(nodeOrId), { state, isServing: false });
    for (const volume of this.volumes.values())
      if (state === 'terminated' && volume.Attachments[0]?.InstanceId === id) volume.Attachments = [];
  }

  reboot(nodeOrId: string): void {
    const machine = this.findMachine(nodeOrId);
    this.#setServing(machine, machine.startsAtBoot);
  }

  #setServing(machine: Machine, isStarted: boolean): void {
    machine.isServing = isStarted && machine.state === 'running' && this.contents.has(machine.node);
    const histories = this.machines
      .filter((one) => one.isServing)
      .map(({ node }) => this.contents.get(node)?.history);
    this.hadTwoClusters ||= new Set(histories).size > 1;
  }

  #launch(node: string): Machine {
    const id = `i-${String(this.machines.length + 1)}`;
    this.machines.push({
      id,
      node,
      state: 'running',
      isServing: false,
      startsAtBoot: true,
      isReachable: true,
      isMounted: true,
    });
    return this.findMachine(id);
  }

  protected override listInstances(): typeof instances {
    return this.machines.flatMap(({ id, node, state }) =>
      instances
        .filter(({ Tags }) => Tags[0]?.Value === node)
        .map((one) => ({
          ...one,
          InstanceId: id,
          State: { Name: state },
          NetworkInterfaces: [{ NetworkInterfaceId: `eni-${id}`, Attachment: { DeviceIndex: 0 } }],
        })),
    );
  }

  protected override answerEc2(): AwsAnswers {
    const inherited = super.answerEc2();
    const call = (name: string, input: object): object =>
      (inherited[name] as (input: object) => object)(input);
    const findNode = (volume: string): string | undefined =>
      description.nodes.find(({ volumeId }) => volumeId === volume)?.name;
    return {
      ...inherited,
      RunInstancesCommand: ({ TagSpecifications }: { TagSpecifications: [{ Tags: Tag[] }] }) => {
        const node = TagSpecifications[0].Tags.find(({ Key }) => Key === 'moult:node')?.Value ?? '';
        return { Instances: [{ InstanceId: this.#launch(node).id }] };
      },
      TerminateInstancesCommand: ({ InstanceIds }: { InstanceIds: [string] }) => {
        this.shutDown(InstanceIds[0], 'terminated');
        return {};
      },
      AttachVolumeCommand: (input: { VolumeId: string; InstanceId: string }) => {
        // Like the image, an instance starts its member as soon as the data volume arrives.
        if (findNode(input.VolumeId) !== undefined) this.reboot(input.InstanceId);
        return call('AttachVolumeCommand', input);
      },
      CreateSnapshotCommand: (input: { VolumeId: string }) => {
        const created = call('CreateSnapshotCommand', input) as { SnapshotId: string };
        this.#saved.set(created.SnapshotId, this.contents.get(findNode(input.VolumeId) ?? ''));
        return created;
      },
    };
  }

  protected override isReachable(instance: string): boolean {
    const { state, isReachable } = this.findMachine(instance);
    return state === 'running' && isReachable;
  }

  protected override observeMember(seen: ObservedMember): ObservedMember {
    const { isServing, isReachable } = this.findMachine(seen.node);
    if (this.isSlow || !isServing || !isReachable || seen.answer.kind === 'silent')
      return { ...seen, answer: { kind: 'silent', because: 'no response' } };
    const hasQuorum = this.machines.filter((one) => one.isServing).length > 1;
    return hasQuorum ? seen : { ...seen, answer: { ...seen.answer, healthy: false, leader: null } };
  }

  protected override runScript(instance: string, text: string, step: string | undefined): object {
    const machine = this.findMachine(instance);
    const { node } = machine;
    if (text.includes('list_attempts')) return this.#describeUnit(node);
    const verb = /(enable|disable) moult-await/.exec(text)?.[1];
    if (verb !== undefined) machine.startsAtBoot = verb === 'enable';
    if (step === 'stop' || step === 'start') this.#setServing(machine, step === 'start');
    if (step === 'load') this.#load(machine);
    if (text.includes('refuse_if_failed') && this.unreadable.has(node))
      return { kind: 'refused', because: 'Input/output error' };
    if (step === 'stop' || text.includes('refuse_if_failed')) machine.isMounted = step !== 'stop';
    return text.includes('imageTest') ? this.#describeGuest(machine) : { kind: 'done' };
  }

  #describeUnit(node: string): object {
    const error = this.errors.get(node);
    const state = error === undefined ? 'changing' : 'failing';
    return {
      state,
      result: 'exit-code',
      lines: [error ?? ''],
      ageSeconds: 0,
      lastLine: '',
      full: [],
      isNearlyFull: false,
      stalledSeconds: 0,
      wasReady: false,
      restarts: 2,
    };
  }

  #describeGuest(machine: Machine): object {
    const { node } = machine;
    const volume = {
      kind: machine.isMounted ? 'mounted' : 'unmounted',
      environment: 'prod',
      cluster: 'consul',
      node,
      ...(this.contents.has(node) ? {} : { empty: true }),
    };
    return { imageTest: 'passed', service: machine.isServing ? 'running' : 'stopped', volume, addresses: [] };
  }

  #load({ id, node }: Machine): void {
    const source = [...this.volumes.values()].findLast((one) => one.Attachments[0]?.InstanceId === id);
    this.contents.set(node, {
      history: 'restored',
      position: this.#saved.get(source?.SnapshotId ?? '')?.position ?? 0,
    });
  }
}

const sleep = timers.setTimeout;

/** Skips the pauses of polling loops until the end of the test. Longer ones, such as the lease's, stay. */
function skipPauses(): void {
  const spy = vi
    .spyOn(timers, 'setTimeout')
    .mockImplementation((ms = 0, ...rest) => sleep(ms <= 1_100 ? 0 : ms, ...rest));
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
}
