import {
  type BackupContent,
  type BackupManifest,
  initializationMiBps,
  loadSnapshot,
  type SnapshotLoad,
  type SourceVolumes,
  stageSnapshot,
  withSource,
} from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import {
  type BackupSupport,
  CommandFailed,
  type OfflineLoader,
  requireCapability,
  type VolumeSource,
} from '@moult/service';
import { type Damage, describeDamage, selectRebuilt } from './damaged-replicas.js';
import { type Member, removeSourceVolumes, sourceVolumesOf } from './members.js';
import type { RestoreNodes } from './restore-nodes.js';
import { discardCopies } from './staged-copies.js';
import type { Restorable } from './stored-backups.js';

/** One restore, with its decrypted backup. */
export interface RestoreJob extends BackupContent, Omit<Restorable, 'read'> {
  readonly restore: string;
  /** The node whose own data is restored, in a recovery from a survivor. */
  readonly survivor?: string;
  /** The survivors of a partitioned service, which keep their data. */
  readonly kept?: readonly string[] | undefined;
  /** Whether the backup is of this cluster, and from a time when it had its present secrets. */
  readonly isOwnBackup?: boolean;
  /** Set if members that load the backup while they run are emptied first. */
  readonly reset?: true;
  /** Whether the confirmation has warned that the cluster cannot keep the state on which its clients depend. */
  readonly hasWarned?: boolean;
}

/** How much longer a step may take on a volume that still loads lazily. It allows for 3 MiB/s; users report about 5. */
const lazyFactor = 3;

/** How a service verifies and loads a snapshot of a data volume, if it can. Pure. */
export function findVolumeSource(support: BackupSupport): VolumeSource | undefined {
  return support.method === 'volume' ? support : support.fromVolume;
}

/** The loader for a backup's kind of data. Pure. */
export function chooseLoader(support: BackupSupport, { data }: BackupManifest): BackupSupport['loader'] {
  return (data.kind === 'volume' ? findVolumeSource(support)?.loader : undefined) ?? support.loader;
}

/** The stages of a restore that bring the backup to stopped members. Each is idempotent. */
export class RestoreData {
  readonly #nodes: RestoreNodes;
  readonly #job: RestoreJob;
  readonly #support: BackupSupport;
  readonly #loader: OfflineLoader;
  readonly #sources: SourceVolumes;
  #damage: Damage | undefined;

  constructor(nodes: RestoreNodes, job: RestoreJob, loader: OfflineLoader) {
    this.#loader = loader;
    this.#nodes = nodes;
    this.#job = job;
    this.#support = requireCapability(nodes.target.service, 'backup');
    this.#sources = sourceVolumesOf(nodes.target);
  }

  /** Does everything that needs no stopped member. After a failure, nothing of the backup remains on the nodes. */
  async prepare(): Promise<void> {
    const { leased, members } = this.#nodes;
    const { survivor } = this.#job;
    try {
      await this.#verify();
      await this.#findDamage();
      // In a recovery the members are stopped already, so copying early gains nothing.
      if (survivor === undefined) await runOnEach(members, (member) => this.#stage(member));
    } catch (error) {
      await removeSourceVolumes(leased, this.#sources);
      if (survivor === undefined) await discardCopies(leased, this.#nodes.target, members);
      leased.signals.leave.throwIfAborted();
      throw CommandFailed.of('backup-incompatible', 4, `No data was replaced. ${errorMessage(error)}`);
    }
  }

  /** Replaces every member's data. */
  async load(revokedLogins: readonly string[]): Promise<void> {
    const nodes = this.#nodes;
    const { survivor, kept = [] } = this.#job;
    const { session, signals } = nodes.leased;
    // Stops all members again, because one may have been started by hand while the restore was interrupted.
    await runOnEach(nodes.members, (member) => nodes.stop(member));
    const ageMs = this.#measureAge();
    const damage = await this.#findDamage().catch((error: unknown) => {
      signals.leave.throwIfAborted();
      throw nodes.createHalt(errorMessage(error));
    });
    const load = async (member: Member): Promise<void> => {
      await nodes.mount(member);
      const source = await this.#openSource(member, ageMs);
      const damaged = selectRebuilt(damage, member.name);
      await loadSnapshot(nodes.scripts(member), { ...source, damaged, revokedLogins });
      session.say(`${member.name} has loaded the backup`);
    };
    // Safety rule: the survivor's own data is replaced only after all other nodes have loaded its snapshot.
    for (const isSurvivor of [false, true]) {
      const group = nodes.members.filter(
        ({ name }) => (name === survivor) === isSurvivor && !kept.includes(name),
      );
      await runOnEach(group, load).catch((error: unknown) => {
        signals.leave.throwIfAborted();
        throw nodes.createHalt(errorMessage(error));
      });
    }
  }

  /** Removes the temporary volumes. Call it once the members run, so that it adds no downtime. */
  async cleanUp(): Promise<void> {
    if (this.#job.manifest.data.kind === 'volume')
      await removeSourceVolumes(this.#nodes.leased, this.#sources);
  }

  /** Safety rule: if the backup is a volume snapshot, every node verifies it before any data is replaced. */
  async #verify(): Promise<void> {
    const [nodes, source, { data, volumes }] = [
      this.#nodes,
      findVolumeSource(this.#support),
      this.#job.manifest,
    ];
    if (source === undefined || data.kind !== 'volume') return;
    await runOnEach(nodes.members, async (member) => {
      const snapshot = volumes?.[member.name] ?? data.snapshot;
      const volume = await this.#sources.attach(snapshot, member.instance, initializationMiBps);
      await withSource(nodes.scripts(member), volume, (path) => source.verify(path));
    });
    nodes.leased.session.say(
      `every node has verified ${volumes === undefined ? data.snapshot : 'its snapshot'}`,
    );
  }

  /** Checks every node's snapshot against its digests, once in each process. A recovery has no backup with a snapshot per node. */
  async #findDamage(): Promise<Damage> {
    const [nodes, { digests }, { manifest, survivor }] = [this.#nodes, this.#support, this.#job];
    if (this.#damage !== undefined) return this.#damage;
    const damage = new Map<string, readonly string[]>();
    await runOnEach(nodes.members, async (member) => {
      const snapshot = manifest.volumes?.[member.name];
      if (digests === undefined || snapshot === undefined || survivor !== undefined) return;
      const volume = await this.#sources.attach(snapshot, member.instance, initializationMiBps);
      const output = await withSource(nodes.scripts(member), volume, (path) =>
        digests.buildSourceScript(path),
      );
      damage.set(member.name, output.split('\n').filter(Boolean));
    });
    for (const line of describeDamage(damage)) nodes.leased.session.say(line);
    return (this.#damage = damage);
  }

  /** Loads a node's temporary volume, and copies the backup beside its data. */
  async #stage(member: Member): Promise<void> {
    const { say } = this.#nodes.leased.session;
    const { data } = this.#job.manifest;
    const load = await this.#openSource(member, this.#measureAge());
    const volume = typeof load.data === 'string' ? load.data : null;
    const isLoaded = volume === null || (await this.#waitUntilLoaded(member, volume));
    const scripts = this.#nodes.scripts(member);
    const target = isLoaded ? scripts : { ...scripts, deadlineMs: lazyFactor * scripts.deadlineMs };
    const staging = await stageSnapshot(target, load, data.kind === 'snapshot' ? data.bytes : 0);
    if (staging.kind === 'staged') {
      say(`${member.name} has copied the backup beside its data`);
      return;
    }
    if (staging.kind === 'skipped')
      say(`${member.name} copies the backup during the downtime, because ${staging.because}`);
    // Reading a block loads it.
    if (!isLoaded)
      await withSource(target, volume, (path) => `find ${path} -type f -exec cat {} + >/dev/null`);
  }

  async #waitUntilLoaded({ name }: Member, volume: string): Promise<boolean> {
    const { session, signals } = this.#nodes.leased;
    let last = '';
    const tell = (progress: string): void => {
      if (progress !== last) session.say(`the temporary volume of ${name} is loading: ${progress}`);
      last = progress;
    };
    if ((await this.#sources.waitUntilLoaded(volume, { signal: signals.leave, tell })) === 'loaded')
      return true;
    session.say(
      `${name} reads its temporary volume to load it: ec2:DescribeVolumeStatus is denied, or reports no progress`,
    );
    return false;
  }

  /** An instance that was launched after `prepare` gets a temporary volume here. The staged copy is still on its data volume. */
  async #openSource({ name, instance }: Member, ageMs: number): Promise<SnapshotLoad> {
    const { restore, snapshot, stream, manifest, survivor } = this.#job;
    const { description: cluster, service } = this.#nodes.target;
    const nowMs = Date.parse(manifest.at) + ageMs;
    const { release, config } = this.#nodes.leased.session;
    const hasArchive = release.archive !== undefined;
    const isCopy = manifest.environment !== config.environment;
    const load = {
      cluster,
      restore,
      ageMs,
      nowMs,
      hasArchive,
      isCopy,
      service: service.name,
      loader: this.#loader,
    };
    if (manifest.data.kind === 'snapshot') return { ...load, data: stream ?? snapshot };
    const own = manifest.volumes?.[name];
    const data = await this.#sources.attach(own ?? manifest.data.snapshot, instance, initializationMiBps);
    return { ...load, data, origin: own === undefined ? manifest.data.node : name, survivor };
  }

  #measureAge(): number {
    return this.#nodes.leased.session.now().getTime() - Date.parse(this.#job.manifest.at);
  }
}

/** Works on all members at once. It rejects only after all have ended, so that no script is still running. */
export async function runOnEach(
  members: readonly Member[],
  work: (member: Member) => Promise<void>,
): Promise<void> {
  for (const end of await Promise.allSettled(members.map(work)))
    if (end.status === 'rejected') throw end.reason;
}
