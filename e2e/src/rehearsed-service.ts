import type { Duplex } from 'node:stream';
import type { ClusterSession, InfraRelease, ServiceReach } from '@moult/cli';
import type { ClusterDescription } from '@moult/cluster-stack';
import type { LoadedDefinition, SourceVariant } from '@moult/image-builder';
import type { KvTarget, QuorumProbe } from '@moult/service';

/** The way to members, for operators and for applications. */
export interface ClientsReach extends ServiceReach {
  /** From a machine in the clients' group to a port on a node's service address. Absent: clients come as operators do. */
  readonly fromOutside?: (node: string, port: number) => Promise<Duplex>;
}

/** A member as it names itself. */
interface MemberSelf {
  /** The id that the member keeps on its data volume. */
  readonly nodeId: string;
  readonly version: string;
}

/** Of every node, and of the first one (ms). */
export interface Bakes {
  readonly bakeMs: number;
  readonly canaryBakeMs: number;
}

/** A starting image with an older version of the service than its release has. */
export interface OlderImage {
  readonly definition: LoadedDefinition;
  /** The download of that version. */
  readonly source: SourceVariant;
}

/** What a rehearsal must know of a service: which releases it goes between, and how a client and a watcher reach a member. */
export interface RehearsedService {
  readonly name: string;
  /** Its name in `services`, where that is another one. */
  readonly listedAs?: string;
  readonly from: InfraRelease;
  readonly to: InfraRelease;
  /** The release that is upgraded to, with an image that passes its tests and never becomes healthy in a cluster. */
  readonly neverHealthy: InfraRelease;
  /** What the image of a version is baked from. */
  definition(version: string): Promise<LoadedDefinition>;
  /**
   * Derives the starting image from the image of `from` and the service's version in the target image. Omit if the two releases already
   * differ in that version.
   */
  readonly olderImage?: (from: LoadedDefinition, targetVersion: string) => OlderImage | undefined;
  /** The longest time without an acknowledged write that is allowed where nobody says otherwise (ms). */
  readonly maxOutageMs: number;
  /** How long nodes are watched after each replacement, where that has to be longer than in other rehearsals (ms). */
  readonly bakes?: Bakes;
  /** How long after the death of a leader another member leads at the latest, where that is not 10 s (ms). */
  readonly takeoverMs?: number;
  /**
   * Gives clients a login of their own, which opens what they need and nothing else. They then work from a machine of their own, in the
   * clients' group. Absent: they come as operators do.
   */
  readonly admit?: (session: ClusterSession, description: ClusterDescription) => Promise<void>;
  target(node: string, reach: ClientsReach): KvTarget;
  quorumProbe(node: string, reach: ServiceReach): QuorumProbe;
  /** Asks the member itself. Rejects when it does not answer. */
  self(node: string, reach: ServiceReach): Promise<MemberSelf>;
}
