import type { Plan, Ports, RunEnd, ServiceRules } from '@moult/rolling-upgrade';
import { executeRun, newRun, rulesForRun } from '../rollout/run-rollout.js';
import { type RunRecords, type RunSeen, runToResume } from '../rollout/current-run.js';
import type { KeyValueClient } from '@moult/service';
import type { Account } from './cluster/account.js';
import { rulesFor } from './cluster/members.js';
import { areAllNodesBack, withGroupsSuspended } from './suspended-groups.js';
import { findObstacles, refusingChangedUserData } from './find-obstacles.js';
import type { SeenAdopted } from './open-adopted.js';
import { type AdoptedCluster, adoptedPlace } from './cluster/record.js';

/** An adopted cluster that is open, and who is at work on it. */
export interface AdoptedSession {
  readonly account: Account;
  readonly cluster: AdoptedCluster;
  readonly opened: SeenAdopted;
  /** Whether writes are tried while nodes are out. */
  readonly writes: 'tried' | 'left';
}

/** Where the runs of an adopted cluster are on record. */
export function runRecordsOf(
  { clients, stateBucket, entries }: Account,
  { name }: AdoptedCluster,
): RunRecords {
  return { s3: clients.s3, place: adoptedPlace(stateBucket, name), entries };
}

/** Begins a run with a plan, if no other has begun since `after` was read. */
export function startAdoptedRun(work: AdoptedSession, plan: Plan, after: RunSeen): Promise<RunEnd> {
  const { account, cluster, opened } = work;
  const { intent, release } = plan;
  const { run, journal } = newRun(account, runRecordsOf(account, cluster), { intent, release, after });
  return executeAdoptedRun(
    work,
    { ...opened.ports(run, rulesOf(cluster, plan)), journal },
    { begins: plan, plan },
  );
}

/** Goes on with the run that is under way, by the plan in its journal. */
export function resumeAdoptedRun(work: AdoptedSession, seen: RunSeen): Promise<RunEnd> {
  const { run, plan } = runToResume(seen);
  return executeAdoptedRun(work, work.opened.ports(run, rulesOf(work.cluster, plan)), { begins: null, plan });
}

function rulesOf({ service }: AdoptedCluster, plan: Plan): ServiceRules {
  return rulesForRun({ rules: (seen, version) => rulesFor(service, seen, version) }, plan);
}

async function executeAdoptedRun(
  { account, cluster, opened, writes }: AdoptedSession,
  ports: Ports,
  what: { readonly begins: Plan | null; readonly plan: Plan },
): Promise<RunEnd> {
  const obstacles = (of: Pick<AdoptedCluster, 'name' | 'nodes'>) => findObstacles(account, of);
  const guests = refusingChangedUserData(ports.guests, { intent: what.plan.intent, obstacles, cluster });
  const nodes = cluster.nodes.map(({ name }) => name);
  const allHealthy = async (): Promise<boolean> => {
    const { members } = await opened.look.driver.look(nodes);
    return members.every(({ answer }) => answer.kind === 'answered' && answer.healthy);
  };
  const writer = (node: string): Promise<Pick<KeyValueClient, 'delete' | 'write'>> => opened.writer(node);
  return withGroupsSuspended(account, cluster, {
    work: () => executeRun(account, { ...ports, guests }, { ...what, writes, nodes, writer }),
    isOver: (end) => areAllNodesBack(end, allHealthy),
  });
}
