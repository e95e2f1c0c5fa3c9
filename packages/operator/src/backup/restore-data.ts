import {
  type BackupContent,
  type BackupManifest,
  loadSnapshot,
  type SourceVolumes,
  withSource,
} from '@moult/aws';
import { errorMessage } from '@moult/rolling-upgrade';
import { type BackupSupport, CommandFailed, requireCapability, type VolumeSource } from '@moult/service';
import { type Member, sourceVolumesOf } from './members.js';
import type { RestoreNodes } from './restore-nodes.js';
import type { Restorable } from './stored-backups.js';

/** One restore, with its decrypted backup. */
export interface RestoreJob extends BackupContent, Omit<Restorable, 'read'> {
  readonly restore: string;
  /** The node whose own data is restored, in a recovery from a survivor. */
  readonly survivor?: string;
}

/** How far (ms) a survivor is assumed to have been behind the lost members, at most. */
const survivorLagMs = 7 * 86_400_000;

/** How a service verifies and loads a snapshot of a data volume, if it can. Pure. */
export function findVolumeSource(support: BackupSupport): VolumeSource | undefined {
  return support.method === 'volume' ? support : support.fromVolume;
}

/** The loader for a backup's kind of data. Pure. */
export function chooseLoader(support: BackupSupport, { data }: BackupManifest): BackupSupport['loader'] {
  return (data.kind === 'volume' ? findVolumeSource(support)?.loader : undefined) ?? support.loader;
}

/** The stages of a restore that bring the backup to the nodes. Each is idempotent. */
export class RestoreData {
  readonly #nodes: RestoreNodes;
  readonly #job: RestoreJob;
  readonly #support: BackupSupport;
  readonly #sources: SourceVolumes;

  constructor(nodes: RestoreNodes, job: RestoreJob) {
    this.#nodes = nodes;
    this.#job = job;
    this.#support = requireCapability(nodes.target.service, 'backup');
    this.#sources = sourceVolumesOf(nodes.target);
  }

  /**
   * Safety rule: if the backup is a volume snapshot, every node verifies it before any data is replaced. Data volumes are not mounted on new
   * instances, or in a recovery from a survivor.
   */
  async prepare(): Promise<void> {
    const [nodes, source, { data }] = [this.#nodes, findVolumeSource(this.#support), this.#job.manifest];
    if (source === undefined || data.kind !== 'volume') return;
    try {
      for (const member of nodes.members) {
        const volume = await this.#sources.attach(data.snapshot, member.instance);
        await withSource(nodes.scripts(member), volume, (path) => source.verify(path));
      }
    } catch (error) {
      await this.#sources.removeAll();
      nodes.leased.signals.leave.throwIfAborted();
      throw CommandFailed.of('backup-incompatible', 4, `No data was replaced. ${errorMessage(error)}`);
    }
    nodes.leased.session.say(`every node has verified ${data.snapshot}`);
  }

  /** Replaces every member's data, if the service loads it offline. */
  async load(): Promise<void> {
    const nodes = this.#nodes;
    const { restore, snapshot, manifest, survivor } = this.#job;
    const [loader, { data }] = [chooseLoader(this.#support, manifest), manifest];
    if (loader.kind !== 'offline') return;
    const { description: cluster, service } = nodes.target;
    const { session, signals } = nodes.leased;
    // Stops all members again, because one may have been started by hand while the restore was interrupted.
    for (const member of nodes.members) await nodes.stop(member);
    const ageMs =
      session.now().getTime() - Date.parse(manifest.at) + (survivor === undefined ? 0 : survivorLagMs);
    const load = async (member: Member): Promise<void> => {
      await nodes.mount(member);
      const source =
        data.kind === 'volume'
          ? { data: await this.#sources.attach(data.snapshot, member.instance), origin: data.node }
          : { data: snapshot };
      await loadSnapshot(nodes.scripts(member), {
        ...source,
        cluster,
        restore,
        ageMs,
        service: service.name,
        loader,
      });
      session.say(`${member.name} has loaded the backup`);
    };
    // Safety rule: the survivor's own data is replaced only after all other nodes have loaded its snapshot.
    for (const isSurvivor of [false, true]) {
      const group = nodes.members.filter(({ name }) => (name === survivor) === isSurvivor);
      const ends = await Promise.allSettled(group.map(load));
      signals.leave.throwIfAborted();
      for (const end of ends) if (end.status === 'rejected') throw nodes.createHalt(errorMessage(end.reason));
    }
    if (data.kind === 'volume') await this.#sources.removeAll();
  }
}
