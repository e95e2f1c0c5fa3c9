import { z } from 'zod';
import { type PlannedCheck, plannedCheckSchema } from '../model/check.js';
import { type RestartOptions, restartOptionsSchema } from '../model/in-place.js';
import {
  type Image,
  imageSchema,
  type NodeSpec,
  nodeSchema,
  type StrategyName,
  strategyNames,
  templateSchema,
} from '../model/release.js';
import { type NodeTarget, nodeTargetSchema } from '../model/node-targets.js';
import type { KnownRoot } from '../model/roots.js';
import { type PlannedGroup, plannedGroupSchema } from '../model/scaling-group.js';
import {
  type PendingUndo,
  pendingUndoSchema,
  type ServiceCall,
  serviceCallSchema,
} from '../model/service-call.js';
import { type Settings, settingsSchema } from '../model/settings.js';

/** The operation that the operator requested. All use the same planner, and differ only in their validations. */
export type Intent = 'create' | 'upgrade' | 'heal' | 'scale' | 'rollback' | 'restart';

/** A node's state at planning time, which determines its position in the order. `replica`: a healthy member of a leaderless service. */
export type Place = 'absent' | 'unhealthy' | 'follower' | 'leader' | 'replica';

/** A node's state at planning time, used to verify that the same member returns. */
export interface NodeBefore {
  /** The image of the node's root volume; null if unknown. */
  readonly image: string | null;
  /** The member's id and version. Omitted if the member was unreachable. */
  readonly member?: string;
  readonly version?: string;
  /** The snapshot of an earlier root volume to roll back to. If omitted, the new root volume is created from the plan's image. */
  readonly snapshot?: string;
}

/** One node to be given a new instance, or a new root volume. */
export interface Move {
  readonly node: string;
  readonly place: Place;
  /** The reason for the move, for the printed plan. */
  readonly because: string;
  /** The node's current instance; null if it has none. */
  readonly from: string | null;
  /** `join`: the node was not a member at planning time. `return`: it was, and rejoins with the same identity. */
  readonly change: 'join' | 'return';
  /** Whether this is the first node to change. It gets a longer bake time, because it shows whether the image works. */
  readonly canary: boolean;
  /** Nodes with the same wave number are replaced together. Omitted if nodes are replaced one at a time. */
  readonly wave?: number;
  /** The node's state at planning time. Present only if it keeps its instance, or if the service is described or has no leader. */
  readonly was?: NodeBefore;
  /** Present if the member was down when a repair was planned. While it stays down, the gates that protect a running member do not apply. */
  readonly down?: true;
  /** Present if the node's data is discarded, so that it joins as a new member. */
  readonly rebuild?: true;
}

/** The properties of the service that the engine needs. They are copied into the plan, so that a resumed run uses the same ones. */
export interface ServiceTraits {
  readonly name: string;
  /**
   * `transfer`: leadership can be handed over. `election`: stopping the leader costs one election, so it goes last. `none`: there is no
   * leader, and the driver reports replica groups.
   */
  readonly leadership: 'transfer' | 'election' | 'none';
  /** The election timeout (ms). Required if the service has a leader. */
  readonly electionTimeoutMs?: number;
  /** The minimum bake time (ms), after which problems of a restarted member are sure to be visible. Default: two election timeouts. */
  readonly minBakeMs?: number;
  /** `own` (default): the service takes its own snapshots. `volume`: it does not, and a snapshot of the idle volume serves as the backup. */
  readonly snapshot?: 'own' | 'volume';
  /** A sentence about what happens to a member that stays down for long. It is shown when a run halts with a node down. */
  readonly longAbsence?: string;
  /** Fields of `MemberAnswer` that the driver cannot report. Their gates are skipped, and the journal says so. */
  readonly unproved?: readonly ('digest' | 'member' | 'sentinel')[];
  /** The digest of the file that describes the service, if there is one. */
  readonly descriptionDigest?: string;
  /** The service's own calls, in order. */
  readonly calls?: readonly ServiceCall[];
  /** Present if a member is stopped only while it reports no `stopBlockers`. */
  readonly checksStop?: true;
  /** How long one query of a member may take (ms), if that is too long for the default settings. */
  readonly queryMs?: number;
  /** How long the service usually takes to stop, start and rejoin (ms). Only the estimate of a run uses it. */
  readonly restartMs?: number;
  /** Present if versions are compared without their suffix. */
  readonly plainVersions?: true;
}

/** A cluster-wide change of the data format. */
export interface Conversion {
  /** `forth`: convert to the planned version, after the last node. `back`: return to the unconverted data, before the first node. */
  readonly way: 'forth' | 'back';
  /** The version that members report before the change. */
  readonly from: string;
}

/** An immutable, approved list of node replacements in order. Its hash is its identity. */
export interface Plan {
  readonly hash: string;
  readonly cluster: string;
  readonly release: string;
  readonly intent: Intent;
  readonly strategy: StrategyName;
  /** Only for the strategy `restart`. */
  readonly inPlace?: RestartOptions;
  /** Only for the strategy `group`. */
  readonly scalingGroup?: PlannedGroup;
  readonly image: Image;
  readonly template: { readonly id: string; readonly version: number };
  /** The type of the instances to launch, if it was requested explicitly. */
  readonly instanceType?: string;
  readonly serviceVersion: string;
  /** The version that the image runs on unconverted data. Omitted if the image contains only one version. */
  readonly convertsFrom?: string;
  /** Omitted if the data format does not change. */
  readonly conversion?: Conversion;
  /** The number of members before and after a resize. `nodes` then has the larger number, and each move adds or removes a member. */
  readonly resize?: { readonly from: number; readonly to: number };
  readonly service: ServiceTraits;
  readonly settings: Settings;
  readonly nodes: readonly NodeSpec[];
  /** `yes`: no cluster exists yet, so there is no quorum to protect and all nodes start in parallel. */
  readonly forms: 'yes' | 'no';
  /**
   * Set if all nodes start in parallel (`forms: 'yes'`) although some members may already run. `creation`: the nodes bootstrap the cluster.
   * `members`: they rejoin it.
   */
  readonly restart?: 'creation' | 'members';
  /** Unhealthy nodes that the plan does not replace. Health gates ignore them. */
  readonly excused?: readonly string[];
  readonly moves: readonly Move[];
  readonly skipped: readonly { readonly node: string; readonly because: string }[];
  /** Warnings for the operator who approves the plan. */
  readonly cautions: readonly string[];
  /** The service's original settings, which an aborted run left changed. This run restores them at its end. */
  readonly guardLeft?: Readonly<Record<string, string>>;
  /** The spare instances of nodes that are up to date. The run terminates them first. */
  readonly spares?: readonly string[];
  /** The calls that an aborted run could not undo. This run undoes them. */
  readonly undosLeft?: readonly PendingUndo[];
  /** The names of the data that may be unavailable while a member is stopped. */
  readonly acceptedDowntime?: readonly string[];
  /** The names of the data whose deleted records may return when a member starts. */
  readonly acceptedRevivals?: readonly string[];
  /** The root volumes that earlier runs have recorded, if any. */
  readonly roots?: readonly KnownRoot[];
  /** In a rollback of root volumes: the nodes with a target of their own. */
  readonly nodeTargets?: readonly NodeTarget[];
  /** The checks between nodes, in the order in which they run. Only planned changes have them. */
  readonly checks?: readonly PlannedCheck[];
}

/** A plan before its hash is known. */
export type PlanContent = Omit<Plan, 'hash'>;

const node = z.string().min(1);

/** Validates the content of a plan. `parsePlan` also checks the hash. */
export const planSchema: z.ZodType<Plan> = z.strictObject({
  hash: z.string().regex(/^[0-9a-f]{64}$/),
  cluster: z.string(),
  release: z.string(),
  intent: z.enum(['create', 'upgrade', 'heal', 'scale', 'rollback', 'restart']),
  strategy: z.enum(strategyNames),
  inPlace: restartOptionsSchema.exactOptional(),
  scalingGroup: plannedGroupSchema.exactOptional(),
  image: imageSchema,
  template: templateSchema,
  instanceType: z.string().min(1).exactOptional(),
  serviceVersion: z.string(),
  convertsFrom: z.string().exactOptional(),
  conversion: z.strictObject({ way: z.enum(['forth', 'back']), from: z.string() }).exactOptional(),
  resize: z.strictObject({ from: z.int().positive(), to: z.int().positive() }).exactOptional(),
  service: z.strictObject({
    name: z.string(),
    leadership: z.enum(['transfer', 'election', 'none']),
    electionTimeoutMs: z.number().positive().exactOptional(),
    minBakeMs: z.number().positive().exactOptional(),
    snapshot: z.enum(['own', 'volume']).exactOptional(),
    longAbsence: z.string().exactOptional(),
    unproved: z.array(z.enum(['digest', 'member', 'sentinel'])).exactOptional(),
    descriptionDigest: z.string().exactOptional(),
    calls: z.array(serviceCallSchema).exactOptional(),
    checksStop: z.literal(true).exactOptional(),
    queryMs: z.number().positive().exactOptional(),
    restartMs: z.number().positive().exactOptional(),
    plainVersions: z.literal(true).exactOptional(),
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
  spares: z.array(z.string()).exactOptional(),
  undosLeft: z.array(pendingUndoSchema).exactOptional(),
  acceptedDowntime: z.array(z.string()).exactOptional(),
  acceptedRevivals: z.array(z.string()).exactOptional(),
  nodeTargets: z.array(nodeTargetSchema).exactOptional(),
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
