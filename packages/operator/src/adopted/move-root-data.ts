import { pinHostKeys } from './adopt.js';
import { CommandStopped, createDecline } from '../messages/outcome.js';
import { emptyObservation } from '../rollout/members.js';
import { recordAcceptedLoss } from '../rollout/record-loss.js';
import type { Account } from './cluster/account.js';
import { findGroupBlockers } from './group-blockers.js';
import { resumeGroups, suspendGroups, withGroupsSuspended } from './suspended-groups.js';
import { moveOneByOne } from './move-one-by-one.js';
import { moveNode } from './move-node.js';
import { openAdopted } from './open-adopted.js';
import type { AdoptedCluster, MemberNode } from './cluster/record.js';
import { loadAdoptableService } from './cluster/services.js';
import { findingLines, obstacleReasons } from './survey/finding.js';
import type { ClusterSurvey } from './survey/survey-cluster.js';
import { runRecordsOf, withAdoptedLease } from './with-adopted-lease.js';

/** The survey of a cluster with data on root volumes, and the confirmation prompt for moving it. */
export interface MoveRequest {
  readonly name: string;
  readonly survey: ClusterSurvey;
  readonly confirm: (question: string) => Promise<boolean>;
  /** The names of the data that may be unavailable while a member is stopped. */
  readonly acceptedDowntime?: readonly string[] | undefined;
  /** The names of the state that may be lost. */
  readonly acceptedLosses?: readonly string[] | undefined;
}

/**
 * Moves data from root volumes to separate volumes, one node at a time and the leader last. The next node is stopped once all members are healthy again.
 * An interrupted move resumes when the command is run again. It is refused if there are blockers.
 */
export async function moveRootData(
  account: Account,
  { name, survey, confirm, ...accepted }: MoveRequest,
): Promise<void> {
  const { found, instances, members } = survey;
  const all = [...survey.findings, ...(found === null ? [] : await findGroupBlockers(account, found))];
  const findings = all.filter(({ strategies: only }) => only?.includes('upgrade') ?? true);
  const roots = new Set(instances.flatMap(({ root }) => root ?? []));
  const nodes = (found?.nodes ?? []).filter(({ volume }) => roots.has(volume));
  if (found === null || findings.some(({ kind }) => kind === 'refused')) {
    for (const line of findingLines(findings)) account.say(line);
    throw new CommandStopped('refused', {
      lines: ['nothing was moved: fix what is marked ✗ first'],
      reasons: obstacleReasons(findings),
    });
  }
  const cluster: AdoptedCluster = { version: 1, name, ...found, terraform: 'none' };
  if (nodes.length === 0) {
    // A command that was killed after the last node may have left Auto Scaling suspended.
    await resumeGroups(account, cluster);
    return;
  }
  const question = `Stop ${String(nodes.length)} members, one after the other, and move their data to new volumes?`;
  if (!(await confirm(question))) throw createDecline();
  await pinHostKeys(account, name, survey);
  const leads = (node: MemberNode): boolean =>
    members.some((one) => one.name === node.name && one.role === 'leader');
  const order = [...nodes.filter((node) => !leads(node)), ...nodes.filter(leads)];
  const { leaveCommand = [] } = (await loadAdoptableService(account.services, cluster.service)).adoption;
  await using opened = await openAdopted(account, cluster);
  const { minBakeMs, unproved = [] } = opened.rules(emptyObservation, '').traits;
  const lacksMemberId = unproved.includes('member');
  const move = (): Promise<void> =>
    withAdoptedLease(account, { cluster, command: 'move-data' }, (leased, still) =>
      moveOneByOne(
        order.map((node) => node.name),
        {
          observationPorts: opened.observationPorts,
          all: cluster.nodes.map((node) => node.name),
          settleMs: minBakeMs,
          lacksMemberId,
          ...accepted,
          still,
          stop: account.interrupts.first,
          move: async (moving, seen) => {
            const runner = { ...account, ...accepted };
            await recordAcceptedLoss(runRecordsOf(leased, cluster), runner, `move of ${moving}`, seen);
            const node = order.find((one) => one.name === moving);
            // Terraform or a person may have resumed a group since the previous node.
            await suspendGroups(leased, cluster);
            if (node !== undefined)
              await moveNode(
                leased,
                { unit: node.unit ?? cluster.unit, leaveCommand, sessions: opened.sessions, still },
                node,
              );
          },
        },
      ),
    );
  await withGroupsSuspended(account, cluster, { work: move, isOver: () => true });
  account.say(
    `the data is now on separate volumes${lacksMemberId ? '' : ', and every member kept its identity'}`,
  );
}
