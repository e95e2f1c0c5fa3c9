import { pinHostKeys } from './adopt.js';
import { type ExitCode, sayReasons } from '@moult/service';
import type { Account } from './cluster/account.js';
import { resumeGroups, withGroupsSuspended } from './suspended-groups.js';
import { moveOneByOne } from './move-one-by-one.js';
import { moveNode } from './move-node.js';
import { openAdopted } from './open-adopted.js';
import type { AdoptedCluster, MemberNode } from './cluster/record.js';
import { adoptableService } from './cluster/services.js';
import { findingLines, obstacleReasons } from './survey/finding.js';
import type { ClusterSurvey } from './survey/survey-cluster.js';
import { withAdoptedLease } from './with-adopted-lease.js';

/** What was seen of a cluster some of whose data is on root volumes, and who is asked whether to move it. */
export interface MoveAsked {
  readonly name: string;
  readonly survey: ClusterSurvey;
  readonly confirm: (question: string) => Promise<boolean>;
}

/**
 * Gives every node whose data is on its root volume a volume of its own, one node after the other, the leader last: the next one is stopped when
 * all members are healthy again. Killed, the same command goes on: what is moved is left alone. 4 when something stands in the way.
 */
export async function moveRootData(
  account: Account,
  { name, survey, confirm }: MoveAsked,
): Promise<ExitCode> {
  const { found, findings, instances, members } = survey;
  const roots = new Set(instances.flatMap(({ root }) => root ?? []));
  const nodes = (found?.nodes ?? []).filter(({ volume }) => roots.has(volume));
  if (found === null || findings.some(({ kind }) => kind === 'refused')) {
    for (const line of findingLines(findings)) account.say(line);
    account.say('nothing was moved: fix what is marked ✗ first');
    sayReasons(account, ...obstacleReasons(findings));
    return 4;
  }
  const cluster: AdoptedCluster = { version: 1, name, ...found, terraform: 'none' };
  if (nodes.length === 0) {
    // Held off by a command that was killed after the last node.
    await resumeGroups(account, cluster);
    return 0;
  }
  const question = `Stop ${String(nodes.length)} members, one after the other, and move their data to new volumes?`;
  if (!(await confirm(question))) {
    sayReasons(account, 'declined');
    return 1;
  }
  await pinHostKeys(account, name, survey);
  const leads = (node: MemberNode): boolean =>
    members.some((one) => one.name === node.name && one.role === 'leader');
  const order = [...nodes.filter((node) => !leads(node)), ...nodes.filter(leads)];
  const { leaveCommand = [] } = (await adoptableService(account.services, cluster.service)).adoption;
  await using opened = await openAdopted(account, cluster);
  const move = (): Promise<void> =>
    withAdoptedLease(account, { cluster, lease: 'lease.json' }, (leased, still) =>
      moveOneByOne(
        order.map((node) => node.name),
        {
          look: opened.look,
          all: cluster.nodes.map((node) => node.name),
          still,
          stop: account.interrupts.first,
          move: async (moving) => {
            const node = order.find((one) => one.name === moving);
            if (node !== undefined)
              await moveNode(
                leased,
                { unit: cluster.unit, leaveCommand, sessions: opened.sessions, still },
                node,
              );
          },
        },
      ),
    );
  await withGroupsSuspended(account, cluster, { work: move, isOver: () => true });
  account.say('the data is on volumes of its own, and every member is the one that it was');
  return 0;
}
