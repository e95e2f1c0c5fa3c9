import { Ec2Attachments, SshGuests } from '@moult/aws';
import { type Ec2Parts, poll } from '@moult/aws/internal';
import type { Testbed } from '@moult/guest-files/internal/testbed';
import type { TestNode } from '@moult/guest-files/internal/node';
import type { Place } from './cluster.js';

type Stopping = Parameters<SshGuests['stopService']>;
type Outcome = Awaited<ReturnType<SshGuests['stopService']>>;

/** Runs single steps of a node replacement with the engine's adapters, which know only the service's name. */
export class Verbs {
  readonly #places: readonly Place[];
  readonly #guests: SshGuests;
  readonly #attachments: Ec2Attachments;
  /** Instances that are not a node's current instance: old ones and replacements. */
  readonly #others = new Map<string, TestNode>();

  constructor(testbed: Testbed, environment: string, places: readonly Place[]) {
    this.#places = places;
    const nodes = places.map(({ name, volume, address }) => ({
      name,
      zone: 'us-east-1a',
      subnetId: testbed.subnetId,
      volumeId: volume,
      serviceAddress: address,
    }));
    const site = { environment, cluster: 'etcd', nodes };
    const parts: Ec2Parts = { ec2: testbed.ec2, ec2Reads: testbed.ec2, site, now: Date.now };
    this.#guests = new SshGuests(
      parts,
      { open: (instance) => this.#session(instance), drop: () => undefined },
      'etcd',
    );
    this.#attachments = new Ec2Attachments(parts, { keepSnapshotsMs: 60_000 });
  }

  /** Stops the service on an instance, then unmounts and detaches the volume. */
  async giveUp({ volume }: Place, from: TestNode): Promise<void> {
    const instance = from.instanceId;
    this.#others.set(instance, from);
    await done('stop-service', (call) =>
      this.#guests.stopService({ kind: 'stop-service', instance, volume }, call),
    );
    await done('detach', (call) =>
      this.#attachments.detach({ kind: 'detach-volume', volume, instance }, call),
    );
    this.#others.delete(instance);
  }

  /** Moves a node's address and volume to its current instance, mounts the volume and starts the service. */
  async takeOver(place: Place, mode: 'form' | 'rejoin'): Promise<void> {
    const { name: node, address, volume, machine } = place;
    const instance = machine.instanceId;
    const format = mode === 'form' ? 'if-blank' : 'never';
    const [guests, attachments] = [this.#guests, this.#attachments];
    await done('move-address', (call) =>
      attachments.moveAddress({ kind: 'move-address', address, instance }, call),
    );
    await done('attach', (call) => attachments.attach({ kind: 'attach-volume', volume, instance }, call));
    await done('mount', (call) =>
      guests.mount({ kind: 'mount-volume', volume, instance, node, cluster: 'etcd', format }, call),
    );
    await done('start', (call) => guests.startService({ kind: 'start-service', instance, node, mode }, call));
  }

  #session(instance: string): Promise<TestNode['session']> {
    const place = this.#places.find(({ machine }) => machine.instanceId === instance);
    const machine = place?.machine ?? this.#others.get(instance);
    return machine === undefined
      ? Promise.reject(new Error(`no way to ${instance}`))
      : Promise.resolve(machine.session);
  }
}

/** Retries a step until it is done, as a run would. */
async function done(what: string, act: (call: Stopping[1]) => Promise<Outcome>): Promise<void> {
  await poll(
    async () => {
      const outcome = await act({ token: what, notAfter: Date.now() + 20_000 });
      if (outcome.kind === 'done') return { kind: 'done', value: undefined };
      if (outcome.kind === 'refused') throw new Error(`${what} is refused: ${outcome.because}`);
      return { kind: 'not-yet', because: outcome.because };
    },
    { what, everyMs: 300, deadlineMs: 60_000 },
  );
}
