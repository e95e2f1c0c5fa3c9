import type { DataRepair, DataRepairSchedule, MemberWork } from '@moult/rolling-upgrade/internal';
import { unitTemplate } from './install.js';
import type { Ledger } from './ledger.js';

/** The ledgers of the members that have answered. */
export type Ledgers = ReadonlyMap<string, Ledger>;

/** The cause that only a comparison of ledgers shows. */
export const peerCrash = 'peer-crash';

const causes: Readonly<Record<string, string>> = {
  absence: 'it was out for longer than its peers keep hints',
  'full-disk': 'its data volume was full',
  [peerCrash]: 'a peer crashed while it was out, and may have lost hints for it',
  requested: 'an operator has requested it',
  undrained: 'it stopped without a drain',
  unknown: 'no drain is on record for its last stop',
};

/** How long after its process has started a node may still be missing writes, which its peers then keep as hints (ms). */
const startMs = 300_000;

/** The failed attempts after which a data repair no longer counts as making progress. */
const maxFailures = 3;

/** The causes for which a node owes a data repair. Hints are not durable, so a peer's crash during its absence is one. Pure. */
export function listCauses(node: string, ledgers: Ledgers): readonly string[] {
  const { owed = [], absence = null, repairedAt = 0 } = ledgers.get(node) ?? {};
  if (absence === null || owed.includes(peerCrash)) return owed;
  const hasLostHints = [...ledgers].some(
    ([peer, { crash }]) =>
      peer !== node &&
      crash !== null &&
      crash.from <= absence.to + startMs &&
      crash.to >= absence.from &&
      repairedAt < Math.max(crash.to, absence.to),
  );
  return hasLostHints ? [...owed, peerCrash] : owed;
}

/** Why no data repair can start now, or null. `releases` are those of the healthy members, by node. Pure. */
export function findObstacle(nodes: readonly string[], releases: ReadonlyMap<string, string>): string | null {
  const out = nodes.filter((node) => !releases.has(node));
  if (out.length > 0) return `it starts once ${out.join(', ')} is back`;
  const majors = new Set([...releases.values()].map((release) => release.split('.')[0]));
  return majors.size > 1 ? 'it starts once all nodes run the same major version' : null;
}

/** The data repairs that the nodes owe. `findNodeObstacle` says why one cannot start, or returns null. Pure. */
export function listDataRepairs(
  ledgers: Ledgers,
  findNodeObstacle: (node: string) => string | null,
): readonly DataRepair[] {
  return [...ledgers].flatMap(([node, { isRepairing, isUnattended, failures }]): readonly DataRepair[] => {
    const owed = listCauses(node, ledgers).map((cause) => causes[cause] ?? cause);
    if (owed.length === 0) return [];
    const obstacle = isUnattended ? 'the next run starts it' : findNodeObstacle(node);
    const state = obstacle === null ? (isRepairing ? 'running' : 'due') : 'deferred';
    const because = [...owed, obstacle ?? failures.at(-1) ?? []].flat().join('; ');
    const words = isUnattended
      ? ['sudo', 'nodetool', 'repair', '--full']
      : ['sudo', 'systemctl', 'start', `${unitTemplate}requested`];
    return [{ node, state, because, command: { via: 'ssh', words } }];
  });
}

/** The nodes whose owed data repair may extend a deadline. One that keeps failing starts over for ever, and must not. Pure. */
export function listAdvancing(ledgers: Ledgers): readonly string[] {
  return [...ledgers].flatMap(([node, { owed, failures }]) =>
    owed.length > 0 && failures.length < maxFailures ? node : [],
  );
}

/** The finished tables of the owed data repairs, as progress. Pure. */
export function listRepairWork(ledgers: Ledgers): readonly MemberWork[] {
  return listAdvancing(ledgers).map((node) => ({
    node,
    task: 'data repair',
    done: ledgers.get(node)?.advancedAt ?? 0,
    says: 'repairing its data',
  }));
}

/** The state of the schedule. Each node repairs its primary ranges, so the oldest pass counts. Undefined if it is off everywhere. Pure. */
export function describeSchedule(ledgers: Ledgers): DataRepairSchedule | undefined {
  const passes = [...ledgers.values()].map(({ passedAt }) => passedAt);
  if (passes.every((at) => at === undefined)) return undefined;
  return { lastPassAt: passes.every((at) => typeof at === 'number') ? Math.min(...passes) : null };
}

/** The warnings about scheduled data repairs that have failed. An owed one has its failure in its own report. Pure. */
export function describeScheduleFailures(ledgers: Ledgers): readonly string[] {
  return [...ledgers].flatMap(([node, { owed, failures, passedAt }]) => {
    const failure = owed.length === 0 && passedAt !== undefined ? failures.at(-1) : undefined;
    return failure === undefined ? [] : `The last scheduled data repair of ${node} is incomplete: ${failure}`;
  });
}
