import { randomUUID } from 'node:crypto';
import { runAsRoot, type ScriptTarget } from '@moult/aws/internal';
import type { Call, ObservedCloud, Outcome, Result } from '@moult/rolling-upgrade/internal';
import { CommandFailed, DeadlinePassed, poll, type PollResult } from '@moult/service';
import {
  type ClusterTarget,
  openCluster,
  type OpenCluster,
  SshPools,
} from '../provisioned/engine/open-cluster.js';
import type { LeasedSession } from '../provisioned/stack/with-cluster-lease.js';
import { emptyObservation } from '../rollout/members.js';
import { callMs, type Member, type PooledTarget, scriptTarget, stepMs } from './members.js';

/** The restore that nodes are opened for. */
interface RestoreScope {
  readonly restore: string;
  readonly serviceVersion: string;
  /** The size of the data, which determines the deadline of each operation. */
  readonly sizeGiB: number;
}

/** The operations of a restore on single nodes. Each is idempotent, and is retried until its deadline or until an instance is lost. */
export class RestoreNodes implements AsyncDisposable {
  readonly leased: LeasedSession;
  readonly target: PooledTarget;
  readonly cluster: OpenCluster;
  /** The nodes with their instances, as far as `provideInstances` has found or launched them. */
  readonly members: Member[] = [];
  /** The service version of the nodes' image. */
  readonly serviceVersion: string;
  readonly #restore: string;
  readonly #stepMs: number;

  constructor(
    leased: LeasedSession,
    target: ClusterTarget,
    { restore, serviceVersion, sizeGiB }: RestoreScope,
  ) {
    this.leased = leased;
    this.target = { ...target, sshPools: new SshPools(target.sshPools) };
    this.serviceVersion = serviceVersion;
    this.#restore = restore;
    this.#stepMs = stepMs(sizeGiB);
    const rules = target.service.rules(emptyObservation, serviceVersion);
    this.cluster = openCluster({ ...this.target, rules, run: restore, snapshots: leased.session.folder });
  }

  scripts(member: Member): ScriptTarget {
    return scriptTarget(this.leased, this.target, member, this.#stepMs);
  }

  observeCloud(): Promise<ObservedCloud> {
    const { cluster, nodes } = this.target.description;
    return this.cluster.ports.eyes.cloud(
      cluster,
      nodes.map(({ volumeId }) => volumeId),
    );
  }

  /** The members whose instance EC2 reports as stopped or terminated. One that it does not list may merely be new. */
  async findLost(): Promise<readonly Member[]> {
    const { instances } = await this.observeCloud();
    const ended = instances.filter(({ state }) => state !== 'running' && state !== 'pending');
    return this.members.filter(({ instance }) => ended.some(({ id }) => id === instance));
  }

  /** Stops a member. Safety rule: it stays stopped across a reboot, because its data may differ from the others'. */
  async stop(member: Member): Promise<void> {
    const { name, instance, volumeId: volume } = member;
    await this.perform(`${name} to stop`, (call) =>
      this.cluster.ports.guests.stopService({ kind: 'stop-service', instance, volume }, call),
    );
    await this.setStartAtBoot(member, 'disable');
  }

  async setStartAtBoot(member: Member, verb: 'disable' | 'enable'): Promise<void> {
    const script = `systemctl -q --no-reload ${verb} moult-await.service\nsync -f /etc`;
    await this.retry(`${member.name} to ${verb} its start at boot`, () =>
      runAsRoot(this.scripts(member), script),
    );
  }

  /** Mounts a member's volume, and formats it first if it is a new one that replaces a deleted volume. */
  async mount({ name: node, instance, volumeId: volume }: Member): Promise<void> {
    const { cluster } = this.target.description;
    const isBlank = (await this.observeCloud()).volumes.some(
      (one) => one.id === volume && one.history === 'blank',
    );
    const format = isBlank ? 'if-blank' : 'never';
    await this.perform(`the volume of ${node} to mount`, (call) =>
      this.cluster.ports.guests.mount(
        { kind: 'mount-volume', instance, volume, node, cluster, format },
        call,
      ),
    );
  }

  /** With `form`, the instance may bootstrap a new cluster until that permission is withdrawn. */
  async start(member: Member, mode: 'form' | 'rejoin' = 'rejoin'): Promise<void> {
    const { name: node, instance } = member;
    await this.mount(member);
    await this.perform(`${node} to start`, (call) =>
      this.cluster.ports.guests.startService({ kind: 'start-service', instance, node, mode }, call),
    );
  }

  /** Starts a new snapshot of a member's volume, and returns its ID. */
  async takeSnapshot({ name, volumeId: volume }: Member): Promise<string> {
    const effect = { kind: 'snapshot-volume', volume, plan: this.#restore, per: 'attempt' } as const;
    const { snapshot } = await this.perform(`a snapshot of ${name}`, (call) =>
      this.cluster.ports.belongings.snapshot(effect, call),
    );
    return String(snapshot);
  }

  perform(what: string, effect: (call: Call) => Promise<Outcome>): Promise<Result> {
    const token = randomUUID();
    return this.wait(what, async () => {
      const outcome = await effect({ token, notAfter: this.cluster.ports.clock.now() + callMs });
      if (outcome.kind === 'done') return { kind: 'done', value: outcome.result };
      if (outcome.kind === 'refused') throw this.createHalt(outcome.because);
      return { kind: 'not-yet', because: outcome.because };
    });
  }

  retry<Value>(what: string, work: () => Promise<Value>, deadlineMs?: number): Promise<Value> {
    return this.wait(what, async () => ({ kind: 'done', value: await work() }), deadlineMs);
  }

  async wait<Value>(
    what: string,
    attempt: () => Promise<PollResult<Value>>,
    deadlineMs: number = this.#stepMs,
  ): Promise<Value> {
    const { signals, session } = this.leased;
    const said = new Set<string>();
    const tell = (because: string): void => {
      if (!said.has(because)) session.say(`waiting for ${what}: ${because}`);
      said.add(because);
    };
    const isFatal = (error: unknown): boolean => error instanceof CommandFailed;
    const options = { what, everyMs: 1_000, deadlineMs, signal: signals.leave, isFatal, tell };
    return poll(async () => {
      // SSH calls need this check, because only the AWS clients check the lease themselves.
      await this.leased.still();
      if (said.size > 0) await this.requireInstances();
      return attempt();
    }, options).catch((error: unknown) => {
      throw error instanceof DeadlinePassed ? this.createHalt(error.message) : error;
    });
  }

  /** Rejects if a member has lost its instance. */
  async requireInstances(): Promise<void> {
    const [lost] = await this.findLost();
    if (lost !== undefined)
      throw this.createHalt(`The instance ${lost.instance} of ${lost.name} no longer runs.`);
  }

  createHalt(because: string): CommandFailed {
    return CommandFailed.of('restore-unfinished', 3, because, this.leased.session.hints.other('restore'));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.cluster[Symbol.asyncDispose]();
    await this.target.sshPools[Symbol.asyncDispose]();
  }
}
