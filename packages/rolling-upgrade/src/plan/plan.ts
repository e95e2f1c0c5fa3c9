import { z } from 'zod';
import { type PlannedCheck, plannedCheckSchema } from '../model/check.js';
import {
  type Image,
  imageSchema,
  type NodeSpec,
  nodeSchema,
  type StrategyName,
  strategyNames,
  templateSchema,
} from '../model/release.js';
import type { KnownRoot } from '../model/roots.js';
import { type Settings, settingsSchema } from '../model/settings.js';

/** What an operator asked for. The planner is the same for all; only what counts as legal differs. */
export type Intent = 'create' | 'upgrade' | 'heal' | 'scale' | 'rollback';

/** A node's state when the plan was made, which decides its turn. `replica`: a healthy member of a service without a leader. */
export type Place = 'absent' | 'unhealthy' | 'follower' | 'leader' | 'replica';

/** What a node was when the plan was made. It has to come back as the same member. */
export interface NodeBefore {
  /** The image that its root volume is of; null where that is not known. */
  readonly image: string | null;
  /** The id of its member, and the version that it reported. Absent: it did not answer. */
  readonly member?: string;
  readonly version?: string;
  /** The snapshot of a root that the node had, to go back to. Absent: the new root is made of the plan's image. */
  readonly snapshot?: string;
}

/** One node to be given a new instance, or a new root volume. */
export interface Move {
  readonly node: string;
  readonly place: Place;
  /** The reason in words, with what was seen. */
  readonly because: string;
  /** The instance that embodies the node now; null when there is none. */
  readonly from: string | null;
  /** `join`: the node was no member when the plan was made. `return`: it was, and comes back as the same one. */
  readonly change: 'join' | 'return';
  /** The first node to change is watched longer: it carries the news whether the image is any good. */
  readonly canary: boolean;
  /** Moves with the same number are carried out together. Absent if nodes are replaced one at a time. */
  readonly wave?: number;
  /** Only if its root volume is replaced, or if the service has no leader. */
  readonly was?: NodeBefore;
  /** Its member was down when a repair was planned. While it stays down, the gates that protect a running member do not apply. */
  readonly down?: true;
  /** Its data is discarded, and it joins as a new member. */
  readonly rebuild?: true;
}

/** What the engine must know of the service while it runs, copied into the plan so that a resumed run cannot differ. */
export interface ServiceTraits {
  readonly name: string;
  /**
   * `transfer`: leadership can be handed over. `election`: stopping the leader costs one election, so it goes last. `none`: there is no
   * leader, and the driver reports replica groups.
   */
  readonly leadership: 'transfer' | 'election' | 'none';
  /** Required with a leader. */
  readonly electionTimeoutMs?: number;
  /** The shortest time (ms) in which a returned member's problems are sure to show. Default: two election timeouts. */
  readonly minBakeMs?: number;
  /** `volume`: the service makes no snapshot of its own, and the copy is that of the volume at rest. `own` unless given. */
  readonly snapshot?: 'own' | 'volume';
  /** What becomes of a member that is out for long, as a sentence for whoever leaves a run halted. Absent: nothing. */
  readonly longAbsence?: string;
  /** Fields of `MemberAnswer` that the driver cannot report. Their gates are skipped, and the journal says so. */
  readonly unproved?: readonly ('digest' | 'member' | 'sentinel')[];
  /** The digest of the file that describes the service, if there is one. */
  readonly descriptionDigest?: string;
}

/** A change of the data itself, made for the cluster as a whole. */
export interface Conversion {
  /** `forth`: for the planned version, after the last node. `back`: the data from before the conversion, before the first one. */
  readonly way: 'forth' | 'back';
  /** The version that members report until then. */
  readonly from: string;
}

/** An immutable, approved list of node replacements in order. Its hash is its identity. */
export interface Plan {
  readonly hash: string;
  readonly cluster: string;
  readonly release: string;
  readonly intent: Intent;
  readonly strategy: StrategyName;
  readonly image: Image;
  readonly template: { readonly id: string; readonly version: number };
  /** Of the machines to launch, where it was asked for by name. */
  readonly instanceType?: string;
  readonly serviceVersion: string;
  /** What the image runs on data that was not converted. Absent: the image has one version only. */
  readonly convertsFrom?: string;
  /** Absent: the data stays as it is. */
  readonly conversion?: Conversion;
  readonly service: ServiceTraits;
  readonly settings: Settings;
  readonly nodes: readonly NodeSpec[];
  /** `yes`: no cluster exists yet, so there is no quorum to guard and all nodes start side by side. */
  readonly forms: 'yes' | 'no';
  /** Present with `forms` if other members may be running. `creation`: the nodes found the cluster. `members`: they rejoin it. */
  readonly restart?: 'creation' | 'members';
  /** Unhealthy nodes that the plan does not replace. Health gates ignore them. */
  readonly excused?: readonly string[];
  readonly moves: readonly Move[];
  readonly skipped: readonly { readonly node: string; readonly because: string }[];
  /** Not refused, but the approver should know. */
  readonly cautions: readonly string[];
  /** Settings of the service that an aborted run before this one changed and left so; put back in the end. */
  readonly guardLeft?: Readonly<Record<string, string>>;
  /** The root volumes that runs before this one have recorded. Absent: none. */
  readonly roots?: readonly KnownRoot[];
  /** The checks between nodes, in the order in which they run. Only upgrades have them. */
  readonly checks?: readonly PlannedCheck[];
}

/** A plan before its hash is known. */
export type PlanContent = Omit<Plan, 'hash'>;

const node = z.string().min(1);

/** Reads the content of a plan; the hash is checked by `parsePlan`. */
export const planSchema: z.ZodType<Plan> = z.strictObject({
  hash: z.string().regex(/^[0-9a-f]{64}$/),
  cluster: z.string(),
  release: z.string(),
  intent: z.enum(['create', 'upgrade', 'heal', 'scale', 'rollback']),
  strategy: z.enum(strategyNames),
  image: imageSchema,
  template: templateSchema,
  instanceType: z.string().min(1).exactOptional(),
  serviceVersion: z.string(),
  convertsFrom: z.string().exactOptional(),
  conversion: z.strictObject({ way: z.enum(['forth', 'back']), from: z.string() }).exactOptional(),
  service: z.strictObject({
    name: z.string(),
    leadership: z.enum(['transfer', 'election', 'none']),
    electionTimeoutMs: z.number().positive().exactOptional(),
    minBakeMs: z.number().positive().exactOptional(),
    snapshot: z.enum(['own', 'volume']).exactOptional(),
    longAbsence: z.string().exactOptional(),
    unproved: z.array(z.enum(['digest', 'member', 'sentinel'])).exactOptional(),
    descriptionDigest: z.string().exactOptional(),
  }),
  settings: settingsSchema,
  nodes: z.array(nodeSchema),
  forms: z.enum(['yes', 'no']),
  restart: z.enum(['creation', 'members']).exactOptional(),
  excused: z.array(node).exactOptional(),
  moves: z.array(
    z.strictObject({
      node,
      place: z.enum(['absent', 'unhealthy', 'follower', 'leader', 'replica']),
      because: z.string(),
      from: z.string().nullable(),
      change: z.enum(['join', 'return']),
      canary: z.boolean(),
      wave: z.int().positive().exactOptional(),
      down: z.literal(true).exactOptional(),
      rebuild: z.literal(true).exactOptional(),
      was: z
        .strictObject({
          image: z.string().nullable(),
          member: z.string().exactOptional(),
          version: z.string().exactOptional(),
          snapshot: z.string().exactOptional(),
        })
        .exactOptional(),
    }),
  ),
  skipped: z.array(z.strictObject({ node, because: z.string() })),
  cautions: z.array(z.string()),
  checks: z.array(plannedCheckSchema).exactOptional(),
  guardLeft: z.record(z.string(), z.string()).exactOptional(),
  roots: z
    .array(
      z.strictObject({
        node,
        volume: z.string(),
        image: z.string().nullable(),
        snapshot: z.string().exactOptional(),
        member: z.string().exactOptional(),
      }),
    )
    .exactOptional(),
});
