import { describeTally, type GroupTally } from '../model/groups.js';
import type { UnsafeSetting } from '../model/unsafe-setting.js';
import { type DataLoss, describeDataLoss } from './data-loss.js';
import { describeDisk } from './warnings.js';

/** A reason why a plan was refused, with the values behind it. */
export type Refusal =
  | {
      readonly kind: 'unhealthy-beyond-tolerance';
      readonly unhealthy: readonly string[];
      readonly tolerance: number;
      /** The error of each unreachable member, by node, where known. */
      readonly because?: Readonly<Record<string, string>>;
    }
  | {
      readonly kind: 'not-let-in';
      readonly members: readonly { readonly node: string; readonly because: string }[];
    }
  | { readonly kind: 'disk-full'; readonly node: string; readonly freeBytes: number }
  | { readonly kind: 'zone-lost'; readonly zone: string; readonly unhealthy: readonly string[] }
  | {
      readonly kind: 'version-path';
      readonly node: string;
      readonly from: string;
      readonly to: string;
      readonly because: string;
      /** A version that the node can be upgraded to next, if one is known. */
      readonly next?: string;
    }
  | { readonly kind: 'no-way-back'; readonly from: string; readonly to: string; readonly because: string }
  | { readonly kind: 'even-count'; readonly count: number; readonly tolerance: number }
  | {
      readonly kind: 'too-many-at-once';
      readonly asked: number;
      readonly allowed: number;
      /** The strategy's name, if it is the strategy and not the service that limits how many nodes may be down at once. */
      readonly strategy?: string;
    }
  | (GroupTally & {
      readonly kind: 'replica-group';
      readonly node: string;
      /** The other members that are unhealthy, or that a peer reports as down. */
      readonly unavailable: readonly string[];
    })
  | {
      readonly kind: 'image-not-releasable';
      readonly image: string;
      readonly status: 'candidate' | 'revoked';
    }
  | { readonly kind: 'unsafe-setting'; readonly setting: UnsafeSetting }
  | {
      readonly kind: 'bake-too-short';
      readonly bakeMs: number;
      readonly neededMs: number;
      /** The service's name, if the service sets its own minimum bake time. */
      readonly service?: string;
    }
  | {
      readonly kind: 'volume-in-other-zone';
      readonly node: string;
      readonly zone: string;
      readonly volumeZone: string;
    }
  | { readonly kind: 'volume-missing'; readonly node: string; readonly volume: string }
  | { readonly kind: 'data-lost'; readonly node: string; readonly loss: DataLoss }
  | {
      readonly kind: 'no-quorum';
      readonly nodes: readonly string[];
      readonly healthy: number;
      readonly needed: number;
    }
  | { readonly kind: 'other-node-out'; readonly nodes: readonly string[] }
  | { readonly kind: 'resize-refused'; readonly node: string; readonly because: string }
  | { readonly kind: 'restart-refused'; readonly node: string; readonly because: string }
  | { readonly kind: 'group-refused'; readonly because: string }
  | { readonly kind: 'would-remove-members'; readonly nodes: readonly string[] }
  | { readonly kind: 'root-not-replaceable'; readonly node: string; readonly because: string }
  | { readonly kind: 'cluster-exists'; readonly members: readonly string[] }
  | { readonly kind: 'data-without-cluster'; readonly nodes: readonly string[] };

type Sentence<Kind extends Refusal['kind']> = (refusal: Extract<Refusal, { readonly kind: Kind }>) => string;

const sentences: { readonly [Kind in Refusal['kind']]: Sentence<Kind> } = {
  'unhealthy-beyond-tolerance': ({ unhealthy, tolerance, because = {} }) => {
    const each = unhealthy.map((node) => [node, because[node]].filter((one) => one !== undefined).join(': '));
    return `${String(unhealthy.length)} members are not healthy (${each.join('; ')}); this cluster tolerates ${String(tolerance)}.`;
  },
  'disk-full': ({ node, freeBytes }) => describeDisk({ node, disk: 'data', state: 'full', freeBytes }),
  'not-let-in': ({ members }) =>
    `${members.map(({ node }) => node).join(', ')} answer, but do not report their health (${[...new Set(members.map(({ because }) => because))].join('; ')}): a token or password is missing, and replacing nodes would not fix that.`,
  'zone-lost': (refusal) =>
    `${refusal.unhealthy.join(' and ')} are both unhealthy in zone ${refusal.zone}: the zone may be lost, and new instances would go into it.`,
  'version-path': (refusal) =>
    `${refusal.node} runs ${refusal.from}; going to ${refusal.to} is not supported: ${refusal.because}.`,
  'no-way-back': (refusal) =>
    `Rollback from ${refusal.from} to ${refusal.to} is not possible: ${refusal.because}.`,
  'even-count': (refusal) =>
    `${String(refusal.count)} nodes tolerate no more failures (${String(refusal.tolerance)}) than ${String(refusal.count - 1)}: choose an odd count.`,
  'too-many-at-once': ({ asked, allowed, strategy }) =>
    strategy === undefined
      ? `maxUnavailable ${String(asked)} is refused for a quorum service: at most ${String(allowed)} node may be out.`
      : `maxUnavailable ${String(asked)} is refused for the strategy ${strategy}, which replaces one node at a time.`,
  'replica-group': (refusal) =>
    `Stopping ${refusal.node} would make data unavailable (${describeTally(refusal)}): ${refusal.unavailable.length === 0 || refusal.of <= refusal.needs ? 'add replicas first' : `bring ${refusal.unavailable.join(', ')} back first`}.`,
  'image-not-releasable': (refusal) =>
    `Image ${refusal.image} is ${refusal.status}; only tested and released images are rolled out.`,
  'unsafe-setting': (refusal) =>
    `${refusal.setting.node}: ${refusal.setting.setting} = ${refusal.setting.value} is unsafe: ${refusal.setting.because}.`,
  'bake-too-short': (refusal) =>
    refusal.service === undefined
      ? `bakeMs ${String(refusal.bakeMs)} is shorter than two election timeouts (${String(refusal.neededMs)} ms): a lost election would go unnoticed.`
      : `bakeMs ${String(refusal.bakeMs)} is too short: ${refusal.service} needs ${String(refusal.neededMs)} ms to show whether a node has caught up.`,
  'volume-in-other-zone': (refusal) =>
    `${refusal.node} belongs in zone ${refusal.zone}, its volume is in ${refusal.volumeZone}.`,
  'volume-missing': (refusal) => `${refusal.node}'s volume ${refusal.volume} was not found.`,
  'data-lost': ({ node, loss }) => `${node} has lost its data: ${describeDataLoss(loss)}.`,
  'no-quorum': ({ nodes, healthy, needed }) =>
    `${nodes.join(', ')} cannot be rebuilt: ${String(healthy)} other members are healthy, and a quorum needs ${String(needed)}.`,
  'other-node-out': ({ nodes }) => `No healthy node is taken down while ${nodes.join(', ')} is out.`,
  'resize-refused': ({ node, because }) =>
    `${node} must be repaired or upgraded before a resize: ${because}.`,
  'restart-refused': ({ node, because }) => `${node} cannot be restarted: ${because}.`,
  'group-refused': ({ because }) => `The members cannot be replaced through their group: ${because}.`,
  'would-remove-members': (refusal) =>
    `${refusal.nodes.join(', ')} would have to leave the cluster; a rolling upgrade never removes members.`,
  'root-not-replaceable': ({ node, because }) => `The root volume of ${node} cannot be replaced: ${because}.`,
  'cluster-exists': (refusal) =>
    `Members ${refusal.members.join(', ')} are already running: create is only for a new cluster.`,
  'data-without-cluster': (refusal) =>
    `No member answers, although the volumes of ${refusal.nodes.join(', ')} hold data: check that the machines are reachable and the service runs.`,
};

/** Formats a refusal as one sentence for the operator. */
export function describeRefusal(refusal: Refusal): string {
  const sentence = sentences[refusal.kind] as Sentence<Refusal['kind']>;
  return sentence(refusal);
}
