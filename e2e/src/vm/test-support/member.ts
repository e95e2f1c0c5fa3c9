import { AttachVolumeCommand, DescribeVolumesCommand, DetachVolumeCommand } from '@aws-sdk/client-ec2';
import { SSMClient } from '@aws-sdk/client-ssm';
import { dial, SshGuests } from '@moult/aws';
import {
  ClusterSecrets,
  type GuestStatus,
  guestStatusSchema,
  poll,
  type SshSession,
  statusScript,
} from '@moult/aws/internal';
import { etcdService } from '@moult/etcd-probe/internal';
import { launchNode, runAsRoot, type TestNode } from '@moult/guest-files/internal/node';
import type { Testbed } from '@moult/guest-files/internal/testbed';
import type { Call, Outcome } from '@moult/rolling-upgrade/internal';
import { expect } from 'vitest';
import { slowdown } from './disk.js';

/** The identity on the member's data volume. */
export const identity = { environment: 'vm', cluster: 'etcd', node: 'etcd-1' } as const;

/** Options for `expect.poll`. A boot is the longest wait, and frequent queries would slow the guest down. */
export const polling = { timeout: 60_000 * slowdown, interval: 3000 };

const { environment, cluster, node } = identity;

/** Multiplies the time limits of a session's commands by {@link slowdown}. */
export function extendDeadlines(session: SshSession): SshSession {
  return {
    ...session,
    exec: (command, options) =>
      session.exec(command, { ...options, deadlineMs: options.deadlineMs * slowdown }),
  };
}

/** Repeats a step while it answers `again`, as a run does. Throws at any other failure. */
export function completeStep(what: string, step: (call: Call) => Promise<Outcome>): Promise<undefined> {
  return poll(
    async () => {
      const outcome = await step({ token: what, notAfter: Date.now() + polling.timeout });
      if (outcome.kind === 'done') return { kind: 'done', value: undefined };
      if (outcome.kind === 'again') return { kind: 'not-yet', because: outcome.because };
      throw new Error(`${what}: ${outcome.kind}: ${outcome.because}`);
    },
    { what, everyMs: polling.interval, deadlineMs: polling.timeout, isFatal: () => true },
  );
}

/** The only member of an etcd cluster, operated with the engine's adapter. */
export class Member {
  readonly instance: string;
  readonly volume: string;
  readonly address: string;
  session: SshSession;
  readonly #ec2: Testbed['ec2'];
  readonly #guests: SshGuests;

  private constructor(
    { ec2, subnetId }: Testbed,
    machine: TestNode,
    volumeId: string,
    serviceAddress: string,
  ) {
    this.instance = machine.instanceId;
    this.volume = volumeId;
    this.address = serviceAddress;
    this.session = extendDeadlines(machine.session);
    this.#ec2 = ec2;
    const site = {
      environment,
      cluster,
      nodes: [{ name: node, zone: 'us-east-1a', subnetId, volumeId, serviceAddress }],
    };
    const sessions = { open: () => Promise.resolve(this.session), drop: () => undefined };
    this.#guests = new SshGuests({ ec2, ec2Reads: ec2, site, now: Date.now }, sessions, 'etcd', {
      requireMark: true,
    });
  }

  /** Creates the secrets and boots an instance, which has neither its volume nor its service address yet. */
  static async launch(testbed: Testbed, imageId: string, volume: string): Promise<Member> {
    const { cloud, prefix, vpcId } = testbed;
    const address = `${prefix}.1.200`;
    const nodes = [{ name: node, serviceAddress: address }];
    const ssm = new SSMClient({
      endpoint: cloud.endpoint,
      region: cloud.region,
      credentials: { ...cloud.credentials },
    });
    await etcdService.ensureSecrets(new ClusterSecrets(ssm, { environment, cluster }), nodes, Date.now());
    const settings = Object.entries({ ...identity, volume, 'service-address': address });
    const tags = {
      ...etcdService.instanceTags(nodes),
      ...Object.fromEntries(settings.map(([key, value]) => [`moult:${key}`, value])),
    };
    const userData = `#!/bin/sh\necho AWS_ENDPOINT_URL=${cloud.endpointForMachines(vpcId) ?? ''} >>/etc/environment\n`;
    const machine = await launchNode(testbed, imageId, tags, { bootMs: polling.timeout, userData });
    return new Member(testbed, machine, volume, address);
  }

  /** Logs in again. The host keys must be those of the first boot. */
  async reconnect(): Promise<void> {
    await this.session[Symbol.asyncDispose]();
    this.session = extendDeadlines(
      await dial(this.session.target, { deadlineMs: polling.timeout, everyMs: polling.interval }),
    );
  }

  run(script: string): Promise<string> {
    return runAsRoot(this.session, `set -e; ${script}`);
  }

  etcdctl(args: string): Promise<string> {
    return this.run(`cd /run/etcd/secrets; etcdctl --endpoints https://${this.address}:2379 --dial-timeout 20s --command-timeout 20s \
      --cacert client-ca --cert server-${node} --key server-${node} ${args}`);
  }

  async readStatus(): Promise<GuestStatus> {
    return guestStatusSchema.parse(JSON.parse(await runAsRoot(this.session, `set -- etcd\n${statusScript}`)));
  }

  async attach(Device = '/dev/xvdf'): Promise<void> {
    await this.#ec2.send(
      new AttachVolumeCommand({ VolumeId: this.volume, InstanceId: this.instance, Device }),
    );
  }

  async detach(options: { readonly Force?: true } = {}): Promise<void> {
    await this.#ec2.send(new DetachVolumeCommand({ VolumeId: this.volume, ...options }));
    await expect
      .poll(() => this.#ec2.send(new DescribeVolumesCommand({ VolumeIds: [this.volume] })), polling)
      .toMatchObject({ Volumes: [{ State: 'available' }] });
  }

  mount(format: 'if-blank' | 'never'): Promise<void> {
    const { instance, volume } = this;
    return completeStep('mount', (call) =>
      this.#guests.mount({ kind: 'mount-volume', instance, volume, node, cluster, format }, call),
    );
  }

  start(mode: 'form' | 'rejoin'): Promise<void> {
    return completeStep('start', (call) =>
      this.#guests.startService({ kind: 'start-service', instance: this.instance, node, mode }, call),
    );
  }

  stop(): Promise<void> {
    const { instance, volume } = this;
    return completeStep('stop', (call) =>
      this.#guests.stopService({ kind: 'stop-service', instance, volume }, call),
    );
  }
}
