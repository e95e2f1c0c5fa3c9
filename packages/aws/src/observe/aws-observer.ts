import type { EC2Client } from '@aws-sdk/client-ec2';
import {
  type ObservedCloud,
  errorMessage,
  type ObservedGuest,
  type ObservedInstance,
  type Observer,
} from '@moult/rolling-upgrade/internal';
import { filterValues } from '../ec2/by-ids.js';
import type { ClusterSite } from '../ec2/cluster.js';
import { queryGuest } from '../guest/query-guest.js';
import type { SessionSource } from '../guest/guests.js';
import {
  guestStatusSchema,
  type ReadSecrets,
  removeSecrets,
  serviceName,
  type GuestStatus,
} from '../guest/protocol.js';
import { statusScript } from '../guest/scripts/status.js';
import { observeCloud, observeVolumes } from './cloud.js';
import { CredentialsWatch } from './credentials-expiry.js';
import { VolumePlaces } from './volume-places.js';

/** Short timeouts, so that one hung instance cannot make the whole observation older than the engine's `freshMs` (5 s). SSH adds its round trips. */
const openMs = 1_500;
const statusMs = 2_500;

/** Callers share an identical EC2 query that is still in flight, if it began at most this long ago (ms). */
const sameMomentMs = 50;

/**
 * How long (ms) the instance that a volume is attached to is cached, which is how Moult locates a node's member. Volumes that the run
 * itself moves are refreshed in every observation. If another volume is moved manually, its member appears unreachable for up to this long,
 * and the run waits.
 */
const placeMs = 60_000;

/**
 * Clusters up to this size, the largest that Moult's commands create, are always observed as a whole. That costs no extra calls, closes
 * sessions to terminated instances promptly, and locates all members at the same moment.
 */
const smallCluster = 5;

/** The options of {@link AwsObserver}. */
export interface AwsObserverOptions {
  readonly ec2Reads: EC2Client;
  readonly site: ClusterSite;
  /** The pool of SSH sessions to the instances. */
  readonly doors: SessionSource & { keepOnly(instances: readonly string[]): void; roundTripMs?(): number };
  /** The service's systemd unit, without `.service`. */
  readonly service: string;
  readonly now: () => number;
  /** Returns the time (ms) that is added to the timeouts of a query to an instance. */
  readonly extraMs?: () => number;
  /** Returns the values to remove from the log of a crashed service. */
  readonly readSecrets?: ReadSecrets;
}

/** Observes one cluster: its resources through EC2, and each instance's status over SSH. */
export class AwsObserver implements Observer {
  readonly #parts: AwsObserverOptions;
  readonly #credentials: CredentialsWatch;
  readonly #places: VolumePlaces;
  readonly #volumes: ReadonlyMap<string, string>;
  #observedAt = -Infinity;
  #finding: Promise<void> | undefined;
  /** The latest observation's query of volumes. It resolves once they are noted, or the observation has failed. */
  #placing: { readonly at: number; readonly noted: Promise<void> } | undefined;
  #asking: { readonly what: string; readonly at: number; readonly seen: Promise<ObservedCloud> } | undefined;

  constructor(parts: AwsObserverOptions) {
    this.#parts = { ...parts, service: serviceName.parse(parts.service) };
    this.#credentials = new CredentialsWatch(parts.ec2Reads, parts.now);
    this.#volumes = new Map(parts.site.nodes.map(({ name, volumeId }) => [name, volumeId]));
    this.#places = new VolumePlaces([...this.#volumes.values()]);
  }

  /**
   * Rejects if an EC2 call fails, because a partial observation would look like a cluster without instances. Simultaneous identical
   * queries, such as the run's and its member connections', share one set of calls.
   */
  async cloud(
    cluster: string,
    volumes: readonly string[],
    nodes?: readonly string[],
  ): Promise<ObservedCloud> {
    const { site, now } = this.#parts;
    if (cluster !== site.cluster)
      throw new Error(`This observer is for ${site.cluster}, not for ${cluster}.`);
    const what = [...volumes, 'of', ...(nodes ?? ['all'])].join(' ');
    const at = now();
    const before = this.#asking;
    if (before?.what === what && at - before.at <= sameMomentMs) return before.seen;
    const seen = this.#observeCloud(volumes, nodes);
    this.#asking = { what, at, seen };
    try {
      return await seen;
    } finally {
      this.#forget(seen);
    }
  }

  /** Clears the query in flight, unless a newer one has replaced it. */
  #forget(seen: Promise<ObservedCloud>): void {
    if (this.#asking?.seen === seen) this.#asking = undefined;
  }

  async #observeCloud(
    volumes: readonly string[],
    nodes: readonly string[] | undefined,
  ): Promise<ObservedCloud> {
    const { ec2Reads, site, now, doors: sshPool } = this.#parts;
    const at = now();
    const isWhole = nodes === undefined || site.nodes.length <= smallCluster;
    const beside = nodes === undefined ? [] : this.#volumesToRefresh(volumes, at);
    let markNoted = (): void => undefined;
    this.#placing = { at, noted: new Promise((resolve) => (markNoted = resolve)) };
    const onVolumes = (found: ObservedCloud['volumes']): void => {
      this.#places.note([...volumes, ...beside], found, at);
      markNoted();
    };
    const [seen, credentialsEnd] = await Promise.all([
      observeCloud(ec2Reads, site, { volumes, beside, nodes: isWhole ? undefined : nodes, onVolumes }),
      this.#credentials.end(),
    ]).finally(markNoted);
    const isAlive = ({ state }: ObservedInstance): boolean => state === 'running' || state === 'pending';
    if (isWhole) sshPool.keepOnly(seen.instances.filter(isAlive).map(({ id }) => id));
    else for (const gone of seen.instances) if (!isAlive(gone)) sshPool.drop(gone.id);
    return { ...seen, volumes: seen.volumes.filter(({ id }) => volumes.includes(id)), credentialsEnd };
  }

  /**
   * The additional volumes to describe in an observation, to refresh the cache of which instance each is attached to. In a small cluster
   * that is all of them. In a large one they take turns, so that each is refreshed twice per cache lifetime (`placeMs`) without extra
   * calls.
   */
  #volumesToRefresh(volumes: readonly string[], at: number): readonly string[] {
    const { size } = this.#volumes;
    const sinceMs = at - this.#observedAt;
    this.#observedAt = at;
    const due = size <= smallCluster ? size : Math.ceil((2 * size * sinceMs) / placeMs);
    return this.#places.longestUnseen(Math.min(due, filterValues - volumes.length), volumes);
  }

  /**
   * The instance that has a node's volume, and thus runs its member. It reuses observations up to `withinMs` old. Rejects while the volume
   * is not attached.
   */
  async instanceOf(node: string, withinMs: number = placeMs): Promise<string> {
    const { now, ec2Reads } = this.#parts;
    const volume = this.#volumes.get(node) ?? '';
    const at = now();
    // Use the volumes of an observation that has just begun, without waiting for its instances and snapshots.
    if (this.#placing !== undefined && at - this.#placing.at <= sameMomentMs) await this.#placing.noted;
    if (this.#places.seenAt(volume) < at - withinMs) {
      const [all, began] = [[...this.#volumes.values()], now()];
      this.#finding ??= observeVolumes(ec2Reads, all)
        .then((found) => this.#places.note(all, found, began))
        .finally(() => (this.#finding = undefined));
      await this.#finding;
    }
    const instance = this.#places.instanceWith(volume);
    if (instance === null) throw new Error(`the volume of ${node} is attached to no instance`);
    return instance;
  }

  roundTripMs(): number {
    return this.#parts.doors.roundTripMs?.() ?? 0;
  }

  /** Queries all instances in parallel. An unreachable one is reported as `silent`, with the reason. */
  guests(instances: readonly string[]): Promise<readonly ObservedGuest[]> {
    return Promise.all(instances.map((instance) => this.#observeGuest(instance)));
  }

  #extraMs(): number {
    return this.#parts.extraMs?.() ?? 0;
  }

  async #observeGuest(instance: string): Promise<ObservedGuest> {
    const { doors: sshPool, service, now } = this.#parts;
    const at = now();
    try {
      const session = await sshPool.open(instance, openMs + this.#extraMs());
      const question = {
        script: statusScript,
        arguments: [service],
        schema: guestStatusSchema,
        deadlineMs: statusMs + this.#extraMs(),
      };
      const status = await queryGuest(session, question).catch((error: unknown) => {
        sshPool.drop(instance);
        throw error;
      });
      return {
        instance,
        at,
        answer: { kind: 'answered', ...this.#toObservedGuest(await this.#redactCrash(status)) },
      };
    } catch (error) {
      const because = errorMessage(error);
      return { instance, at, answer: { kind: 'silent', because } };
    }
  }

  async #redactCrash(status: GuestStatus): Promise<GuestStatus> {
    const { crash } = status;
    if (crash === undefined) return status;
    const log = await removeSecrets(crash.log, this.#parts.readSecrets);
    return { ...status, crash: { ...crash, log } };
  }

  #toObservedGuest({ volume, ...rest }: GuestStatus) {
    if (volume.kind === 'unmounted') return { ...rest, volume };
    const { environment, ...named } = volume;
    // A volume from another environment must not be taken for this node's, even if its cluster and node names are the same.
    const isOurs = environment === this.#parts.site.environment;
    return {
      ...rest,
      volume: { ...named, cluster: isOurs ? volume.cluster : `${environment}/${volume.cluster}` },
    };
  }
}
