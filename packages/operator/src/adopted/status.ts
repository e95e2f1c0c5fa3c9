import { type MemberSeen, type Observation, type Progress, warningsOf } from '@moult/rolling-upgrade';
import { goneRunnerLines, runLines } from '../rollout/status.js';
import type { ExitCode } from '@moult/service';
import { leadershipLine, leadershipOf } from '../render/leadership.js';
import { cautionLine } from '../render/plan-lines.js';
import { currentRunAt } from '../rollout/current-run.js';
import { observeUntilHealthy } from '../rollout/observe-until-healthy.js';
import { runRecordsOf } from './adopted-run.js';
import type { Account } from './cluster/account.js';
import type { AdoptedCluster } from './cluster/record.js';
import { openAdopted } from './open-adopted.js';
import { heldLine } from './suspended-groups.js';

/** Says which run the cluster is in, and how every member is. Changes nothing. */
export async function statusAdopted(
  account: Account,
  cluster: AdoptedCluster,
  answer: (status: unknown) => void,
): Promise<ExitCode> {
  const records = runRecordsOf(account, cluster);
  const last = await currentRunAt(records);
  const gone = await goneRunnerLines(records, last, account.typed);
  for (const line of [...runLines(last, account.typed), ...gone, ...(await heldLine(account, cluster))])
    account.say(line);
  await using opened = await openAdopted(account, cluster);
  const nodes = cluster.nodes.map(({ name, zone, volume, address }) => ({ name, zone, volume, address }));
  const of = { cluster: cluster.name, nodes, strategy: 'replace-root-volume' } as const;
  const seen = await observeUntilHealthy(opened.look, of);
  for (const { node, answer: said } of seen.service.members) {
    const instance = cluster.nodes.find(({ name }) => name === node)?.instance ?? '';
    const how = describeMember(node, said);
    account.say(`${node}  ${instance}  ${emptyStartOf(seen, instance, last.progress.subjects[node]) ?? how}`);
  }
  const leadership = leadershipLine(null, leadershipOf(seen.service));
  const cautions = [...warningsOf(seen), ...(seen.service.cautions ?? [])];
  for (const line of [leadership ?? [], cautions.map(cautionLine)].flat()) account.say(line);
  answer({
    run: last.pointer.record,
    phase: last.progress.plan === null ? null : last.progress.phase,
    cluster,
    members: seen.service.members,
  });
  return 0;
}

function describeMember(node: string, answer: MemberSeen['answer']): string {
  if (answer.kind === 'silent') return `silent: ${answer.because}`;
  return `${answer.version}, ${answer.leader === node ? 'leader' : answer.healthy ? 'healthy' : 'not healthy'}`;
}

/** Why a member that is out must not count as healthy, whatever it reports; null if it has not started without its data. */
function emptyStartOf(
  { guests }: Observation,
  instance: string,
  subject: Progress['subjects'][string] | undefined,
): string | null {
  const guest = guests.find((one) => one.instance === instance)?.answer;
  // An old root may hold such files from long before the run.
  if (guest?.kind !== 'answered' || subject?.stage !== 'out' || guest.root === subject.root?.old) return null;
  return guest.emptyStart === undefined ? null : `not healthy: ${guest.emptyStart}`;
}
