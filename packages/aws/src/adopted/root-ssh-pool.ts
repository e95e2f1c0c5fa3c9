import type { EC2Client, Snapshot } from '@aws-sdk/client-ec2';
import { z } from 'zod';
import { DescribeSnapshotsCommand, DescribeVolumesCommand } from '@aws-sdk/client-ec2';
import { readHostKeys } from '../console/read-host-keys.js';
import { describeInstance } from '../ec2/instance.js';
import { tagKeys, tagOf } from '../ec2/tags.js';
import { ConnectionBudget } from '../guest/connection-budget.js';
import { SshPool, type SshPoolOptions } from '../guest/ssh-pool.js';
import type { Pins } from '../s3/pins.js';
import type { HostKey } from '../ssh/host-key.js';
import { RoundTripMeter } from '../ssh/round-trip.js';
import type { SshSession } from '../ssh/session.js';
import { SshFailed } from '../ssh/ssh-failed.js';

/**
 * SSH sessions to instances whose root volumes are replaced. A new root volume has new host keys, so keys are pinned by root volume id, and
 * the old session is closed once a new root volume is observed.
 */
export class RootSshPool implements AsyncDisposable {
  readonly #parts: SshPoolOptions;
  readonly #open = new Map<string, { readonly root: string; readonly sshPool: SshPool }>();
  readonly #pinned = new Set<string>();
  readonly #roundTrip = new RoundTripMeter();

  /** `pins` stores host keys by root volume id. */
  constructor(parts: SshPoolOptions) {
    // Each instance has a pool of its own, but all use one route.
    this.#parts = { budget: new ConnectionBudget(parts.login.maxConnections), ...parts };
  }

  /** Opens a session to the system on this root volume (default: the last one observed). Rejects if the login fails. */
  async open(instance: string, limitMs: number, root?: string): Promise<SshSession> {
    const on =
      root ?? this.#open.get(instance)?.root ?? (await findRootVolume(this.#parts.ec2Reads, instance));
    const sshPool = this.#to(instance, on);
    try {
      const session = await sshPool.open(instance, limitMs);
      await this.#pin(on, session.target.hostKeys);
      return session;
    } catch (error) {
      // After a host key mismatch, read the keys again next time: the console output may still have shown those of the previous root
      // volume.
      if (error instanceof SshFailed && error.failure === 'host-key') this.drop(instance);
      throw error;
    }
  }

  /** The measured round trip to the instances in milliseconds; 0 before the first login. */
  roundTripMs(): number {
    return this.#roundTrip.ms() ?? 0;
  }

  /** Forgets a session that has failed a call. Its other scripts continue, because a busy instance may only have missed a short deadline. */
  drop(instance: string): void {
    this.#open.get(instance)?.sshPool.retire(instance);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const all = [...this.#open.values()];
    this.#open.clear();
    await Promise.all(all.map(({ sshPool }) => sshPool[Symbol.asyncDispose]()));
  }

  #to(instance: string, root: string): SshPool {
    const known = this.#open.get(instance);
    if (known?.root === root) return known.sshPool;
    void known?.sshPool[Symbol.asyncDispose]();
    const { ec2Reads, pins } = this.#parts;
    const own: Pins = {
      keysOf: () => readPinnedKeys(ec2Reads, pins, { instance, root }),
      // Keys are pinned only after a login has proved that the instance has them.
      pin: (_, keys) => Promise.resolve(keys),
    };
    const sshPool = new SshPool({ ...this.#parts, pins: own, roundTrip: this.#roundTrip });
    this.#open.set(instance, { root, sshPool });
    return sshPool;
  }

  async #pin(root: string, keys: readonly HostKey[]): Promise<void> {
    if (this.#pinned.has(root)) return;
    await this.#parts.pins.pin(root, keys);
    this.#pinned.add(root);
  }
}

async function findRootVolume(ec2: EC2Client, instance: string): Promise<string> {
  const { root } = await describeInstance(ec2, instance);
  if (root === undefined) throw new Error(`${instance} has no root volume`);
  return root;
}

const volumesSchema = z.array(z.object({ SnapshotId: z.string().optional() }));

/**
 * The pinned SSH host keys of a root volume. A volume created from Moult's snapshot, or from an image of the same instance, inherits the
 * original volume's keys, because the console may not show them again. From any other source, cloud-init generates new keys.
 */
async function readPinnedKeys(
  ec2: EC2Client,
  pins: Pins,
  { instance, root }: { readonly instance: string; readonly root: string },
): Promise<readonly HostKey[] | null> {
  const known = await pins.keysOf(root);
  if (known !== null) return known;
  const found = await snapshotBehind(ec2, root);
  const isKeptRoot = tagOf(found?.Tags, tagKeys.instance) === instance;
  const isOwnImage = found?.Description?.startsWith(`Created by CreateImage(${instance})`) === true;
  if (found?.VolumeId === undefined || !(isKeptRoot || isOwnImage)) return null;
  const inherited = await pins.keysOf(found.VolumeId);
  if (inherited === null || isKeptRoot) return inherited;
  // Also accept the keys on the console: cloud-init generates new ones if its state was cleaned before the image was created.
  const shown = await readHostKeys(ec2, instance, { deadlineMs: 1_000 }).catch(() => []);
  return [...shown, ...inherited];
}

/** This account's snapshot that a volume was made from, if there is one. */
async function snapshotBehind(ec2: EC2Client, root: string): Promise<Snapshot | undefined> {
  const { Volumes = [] } = await ec2.send(
    new DescribeVolumesCommand({ Filters: [{ Name: 'volume-id', Values: [root] }] }),
  );
  const [snapshot] = volumesSchema.parse(Volumes).map(({ SnapshotId }) => SnapshotId);
  if (snapshot === undefined || snapshot === '') return undefined;
  const { Snapshots = [] } = await ec2.send(
    new DescribeSnapshotsCommand({
      OwnerIds: ['self'],
      Filters: [{ Name: 'snapshot-id', Values: [snapshot] }],
    }),
  );
  return Snapshots[0];
}
