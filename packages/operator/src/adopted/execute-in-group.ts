import type { ServiceDriver } from '@moult/rolling-upgrade';
import {
  countSurplus,
  errorMessage,
  groupProcesses,
  isLeaving,
  type Plan,
  type RunEnd,
} from '@moult/rolling-upgrade/internal';
import { rulesForRun } from '../rollout/execute-run.js';
import type { Deployment } from '../rollout/managed-cluster.js';
import { mayLose } from '../rollout/state-at-risk.js';
import type { AdoptedSession } from './adopted-session.js';
import { withGroupsSuspended } from './suspended-groups.js';
import { attempt, type GroupConnection } from './group-connection.js';
import { requireGroup } from './group-target.js';

type Work = Parameters<Deployment['execute']>[2];

/** Executes a run of the strategy `group`. The group's processes are resumed only if it ends with a whole group. */
export function executeInGroup(
  session: AdoptedSession,
  run: string,
  plan: Plan,
  work: Work,
): Promise<RunEnd> {
  const { account, opened, acceptedLosses } = session;
  const group = requireGroup(session);
  const ports = opened.ports(run, rulesForRun(opened, plan), plan.settings.memberMs, (name) =>
    mayLose(name, plan, acceptedLosses),
  );
  const connections = {
    ports: { ...ports, driver: withStepDown(ports.driver, session), scalingGroup: group },
    writer: followMembers(session, plan),
  };
  return withGroupsSuspended(account, group.cluster, {
    wanted: groupProcesses,
    work: async () => {
      let end: RunEnd | undefined;
      try {
        end = await work(connections);
        return end;
      } finally {
        // Safety rule: a run that stops within a step may leave a process running, and nothing would watch what it does.
        if (end?.kind !== 'busy' && end?.kind !== 'overtaken')
          await group
            .suspend(groupProcesses)
            .catch((error: unknown) => account.say(`warning: ${errorMessage(error)}`));
      }
    },
    isOver: async (end) => end.kind === 'finished' && end.left.length === 0 && isWhole(session, group, end),
  });
}

/** Safety rule: a resumed group corrects its size and continues a refresh at once, without regard for the quorum. */
async function isWhole(
  { account: { say } }: AdoptedSession,
  connection: GroupConnection,
  { outcome }: RunEnd & { readonly kind: 'finished' },
): Promise<boolean> {
  const { group, refresh } = await connection.survey();
  const unsettled = group.instances.filter((one) => one.lifecycle !== 'InService' && !isLeaving(one));
  const problems = [
    ...(refresh === 'none' ? [] : group.blockers),
    ...(countSurplus(group) > 0 ? [`${group.name} has more instances than its desired capacity`] : []),
    ...unsettled.map(({ id, lifecycle }) => `${id} is ${lifecycle}`),
  ];
  for (const problem of problems) say(`warning: ${problem}`);
  if (outcome === 'aborted')
    say(
      `warning: ${group.name} still launches ${group.source}, for example when an instance fails: revert that if it is broken`,
    );
  return problems.length === 0;
}

function withStepDown(driver: ServiceDriver, { opened }: AdoptedSession): ServiceDriver {
  const stepDown = opened.group?.replacement.stepDown;
  if (stepDown === undefined) return driver;
  const transferLeadership = (from: string): ReturnType<typeof attempt> =>
    attempt(stepDown(opened.connection, from));
  return new Proxy(driver, {
    get: (target, key): unknown =>
      key === 'transferLeadership' ? transferLeadership : Reflect.get(target, key),
  });
}

/** The test writes address the planned nodes. The writer of one that has left goes to another member instead. */
function followMembers({ opened }: AdoptedSession, plan: Plan): Parameters<Work>[0]['writer'] {
  const { writer, connection } = opened;
  if (writer === undefined) return undefined;
  return (node) => {
    const { nodes } = connection;
    const place = plan.nodes.findIndex(({ name }) => name === node);
    return writer(nodes.includes(node) ? node : (nodes.at(-1 - (place % nodes.length)) ?? node));
  };
}
