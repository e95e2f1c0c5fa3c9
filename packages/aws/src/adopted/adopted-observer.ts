import type { EC2Client } from '@aws-sdk/client-ec2';
import {
  type ObservedCloud,
  type ObservedDisks,
  errorMessage,
  type Observer,
  type ObservedGuest,
  type ObservedInstance,
} from '@moult/rolling-upgrade/internal';
import { z } from 'zod';
import { describeByIds } from '../ec2/by-ids.js';
import { ownerFilters } from '../ec2/cluster.js';
import { describeInstances, type InstanceFacts } from '../ec2/instance.js';
import { describeSnapshots } from '../ec2/snapshots.js';
import { describeVolumes } from '../ec2/volume.js';
import { crashSchema } from '../guest/protocol.js';
import { queryGuest } from '../guest/query-guest.js';
import { CredentialsWatch } from '../observe/credentials-expiry.js';
import type { SshSession } from '../ssh/session.js';
import { withNodeVariables } from './node-variables.js';
import { statusScript } from './scripts/status.js';
import { type AdoptedNode, type AdoptedSite, siteOf } from './site.js';

/** Short timeouts, so that one hung instance cannot make the whole observation older than the engine's `freshMs` (5 s). SSH adds its round trips. */
const openMs = 1_500;
const statusMs = 2_500;

/** Provides SSH sessions to instances, verified against the host key of a given root volume. */
export interface RootSessionSource {
  open(instance: string, limitMs: number, root?: string): Promise<SshSession>;
  drop(instance: string): void;
  roundTripMs?(): number;
}

/** The options of {@link AdoptedObserver}. */
export interface AdoptedObserverOptions {
  readonly ec2Reads: EC2Client;
  readonly site: AdoptedSite;
  readonly sshPool: RootSessionSource;
  /** The run's clock, milliseconds. */
  readonly now: () => number;
  /** Returns the time (ms) that is added to the timeouts of a query to an instance. */
  readonly extraMs?: () => number;
}

const disk = z.object({ bytes: z.number().positive(), freeBytes: z.number().nonnegative() });

const statusSchema = z.object({
  fit: z.enum(['running', 'passed']),
  service: z.enum(['running', 'stopped']),
  /** Where the service's data is: `root` for the root volume, or the ids of the volumes that hold it. */
  dataOn: z.string(),
  /** `no` if the data is owned by a different user id than the service's user has on this instance. */
  given: z.enum(['yes', 'no']),
  disks: z.object({ root: disk.exactOptional(), data: disk.exactOptional() }).catch({}),
  startedEmpty: z.literal(true).exactOptional(),
  /** The systemd unit that started without its data: the member's, or that of another service on the node. Set together with `startedEmpty`. */
  emptyUnit: z.string().exactOptional(),
  /** Set while the files carried over from the node's previous root volume are still archived on the data volume, waiting to be restored. */
  awaitsFiles: z.literal(true).exactOptional(),
  dataWritten: z.enum(['yes', 'no']).exactOptional(),
  mountDependency: z.literal('missing').exactOptional(),
  crash: crashSchema.exactOptional(),
  killed: z.literal(true).exactOptional(),
});

/** Observes an adopted cluster: instances and volumes through EC2 by id, and each instance's status over SSH. */
export class AdoptedObserver implements Observer {
  readonly #parts: AdoptedObserverOptions;
  readonly #credentials: CredentialsWatch;
  /**
   * When each root volume was attached, in epoch seconds. The check for a service that started without its data looks back to this time,
   * which may be several reboots ago.
   */
  readonly #attachedAt = new Map<string, number>();

  constructor(parts: AdoptedObserverOptions) {
    this.#parts = parts;
    this.#credentials = new CredentialsWatch(parts.ec2Reads, parts.now);
  }

  /** Rejects if an EC2 call fails, because a partial observation would look like a cluster without instances. */
  async cloud(
    cluster: string,
    volumes: readonly string[],
    nodes?: readonly string[],
  ): Promise<ObservedCloud> {
    const { ec2Reads, site } = this.#parts;
    if (cluster !== site.name) throw new Error(`This observer is for ${site.name}, not for ${cluster}.`);
    const asked = nodes === undefined ? site.nodes : site.nodes.filter(({ name }) => nodes.includes(name));
    const ids = asked.map(({ instance }) => instance);
    const mine = ownerFilters(siteOf(site));
    const [instances, found, snapshots, credentialsEnd] = await Promise.all([
      describeByIds('instance-id', ids, (Filters) => describeInstances(ec2Reads, { Filters })),
      describeByIds('volume-id', volumes, (Filters) => describeVolumes(ec2Reads, { Filters })),
      describeByIds('volume-id', volumes, (Filters) => describeSnapshots(ec2Reads, [...mine, ...Filters])),
      this.#credentials.end(),
    ]);
    for (const { root, rootAttachedAt } of instances) {
      if (root !== undefined && rootAttachedAt !== undefined)
        this.#attachedAt.set(root, Math.floor(rootAttachedAt.getTime() / 1000));
    }
    return {
      instances: instances.flatMap((facts) => this.#instance(facts)),
      // An adopted cluster always has data, so its volumes must never be formatted.
      volumes: found.map(({ id, zone, attachment }) => ({ id, zone, attachment, history: 'initialised' })),
      snapshots,
      credentialsEnd,
    };
  }

  roundTripMs(): number {
    return this.#parts.sshPool.roundTripMs?.() ?? 0;
  }

  /** Queries all instances in parallel. An unreachable one is reported as `silent`, with the reason. */
  guests(
    instances: readonly string[],
    roots?: ReadonlyMap<string, string>,
  ): Promise<readonly ObservedGuest[]> {
    return Promise.all(instances.map((instance) => this.#observeGuest(instance, roots?.get(instance))));
  }

  #instance({ id, image, state, because, zone, data }: InstanceFacts): ObservedInstance[] {
    const node = this.#nodeOf(id)?.name;
    if (node === undefined) return [];
    const ending = data.filter((one) => one.endsWithInstance !== 'no').map((one) => one.volume);
    const why = because === undefined || because === '' ? {} : { because };
    return [{ id, node, image, templateVersion: 0, zone, state, ...why, deletesOnTermination: ending }];
  }

  #nodeOf(instance: string): AdoptedNode | undefined {
    return this.#parts.site.nodes.find((one) => one.instance === instance);
  }

  #extraMs(): number {
    return this.#parts.extraMs?.() ?? 0;
  }

  async #observeGuest(instance: string, root: string | undefined): Promise<ObservedGuest> {
    const { sshPool, now } = this.#parts;
    const at = now();
    try {
      const node = this.#nodeOf(instance);
      if (node === undefined) throw new Error(`${instance} is not an instance of ${this.#parts.site.name}`);
      const session = await sshPool.open(instance, openMs + this.#extraMs(), root);
      const status = await this.#ask(session, node, root).catch((error: unknown) => {
        sshPool.drop(instance);
        throw error;
      });
      return { instance, at, answer: this.#answer(node, status, root) };
    } catch (error) {
      const because = errorMessage(error);
      return { instance, at, answer: { kind: 'silent', because } };
    }
  }

  #ask(
    session: SshSession,
    node: AdoptedNode,
    root: string | undefined,
  ): Promise<z.infer<typeof statusSchema>> {
    const { data, volume, mount } = node;
    const attachedAt = root === undefined ? undefined : this.#attachedAt.get(root);
    const words = [node.unit ?? this.#parts.site.unit, data, volume, mount.at, String(attachedAt ?? '')];
    const script = withNodeVariables(statusScript, node);
    const question = {
      script,
      arguments: words,
      schema: statusSchema,
      deadlineMs: statusMs + this.#extraMs(),
    };
    return queryGuest(session, question);
  }

  #answer(
    node: AdoptedNode,
    { startedEmpty, emptyUnit = node.unit ?? this.#parts.site.unit, ...status }: z.infer<typeof statusSchema>,
    root: string | undefined,
  ): ObservedGuest['answer'] {
    const { fit, service, dataOn, given, disks, awaitsFiles, ...faults } = status;
    const { name, volume } = node;
    const isMounted = dataOn === volume;
    const on = dataOn === 'root' ? (root ?? dataOn) : dataOn;
    const seen: ObservedDisks = volume === root && disks.root !== undefined ? { data: disks.root } : disks;
    return {
      kind: 'answered',
      imageTest: fit,
      service,
      volume: isMounted
        ? { kind: 'mounted', cluster: this.#parts.site.name, node: name }
        : { kind: 'unmounted' },
      // The list is empty because an adopted instance keeps its IP address, so no upgrade step waits for one to move.
      addresses: [],
      disks: seen,
      ...faults,
      ...(startedEmpty === true ? { emptyStart: describeEmptyStart(emptyUnit, node) } : {}),
      ...(root === undefined ? {} : { root }),
      // Reports the data as not ready until the mount step has restored the node's saved files and changed the data's owner to the
      // service's user.
      dataOn:
        awaitsFiles === true
          ? `${dataOn}, with files that are not restored yet`
          : given === 'no'
            ? `${dataOn}, owned by another user`
            : on,
    };
  }
}

/** Explains why a service started without its data, and gives the systemd configuration lines that prevent it. */
function describeEmptyStart(unit: string, node: AdoptedNode): string {
  const { at, type, options } = node.mount;
  const data = node.companions?.find((one) => one.unit === unit)?.data ?? node.data;
  return (
    `${unit} started on an empty ${data} before its data volume was mounted. ` +
    `Add the lines "[Unit]", "RequiresMountsFor=${at}" and "ConditionPathIsMountPoint=${at}" to /etc/systemd/system/${unit}.service.d/data.conf in the image. ` +
    `Moult then mounts the volume; to mount it at boot, also add "LABEL=<label> ${at} ${type} ${options} 0 2" to /etc/fstab`
  );
}
