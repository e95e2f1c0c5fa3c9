import type { ServiceDriver } from '@moult/rolling-upgrade';
import { errorMessage, groupProcesses, type Plan, type RunEnd } from '@moult/rolling-upgrade/internal';
import { formatAwsCommand } from '../messages/aws-command.js';
import { shellWord } from '../messages/shell-word.js';
import { rulesForRun } from '../rollout/execute-run.js';
import type { Deployment } from '../rollout/managed-cluster.js';
import { mayLose } from '../rollout/state-at-risk.js';
import type { AdoptedSession } from './adopted-session.js';
import type { Account } from './cluster/account.js';
import { formatResumption, withGroupsSuspended } from './suspended-groups.js';
import { attempt, type GroupConnection } from './group-connection.js';
import { requireGroup } from './group-target.js';
import { readNote } from './suspension-note.js';

type Work = Parameters<Deployment['execute']>[2];

/** Executes a run of the strategy `group`. The group's processes are resumed only if it ends with one instance for each node. */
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
    isOver: async (end) => {
      if (end.kind !== 'finished') return false;
      if (end.outcome === 'aborted') await warnAfterAbort(account, group, plan, end.left);
      return end.left.length === 0;
    },
  });
}

/** Says what the group would do after an abort, and what its owner must correct if the abort was given up with nodes `left`. */
async function warnAfterAbort(
  account: Account,
  connection: GroupConnection,
  plan: Plan,
  left: readonly string[],
): Promise<void> {
  const { say, region } = account;
  const { name, source, instances } = (await connection.survey()).group;
  say(
    `warning: ${name} still launches ${source}, for example when an instance fails: revert that if it is broken`,
  );
  if (left.length === 0) return;
  const { min = 0, desired = 0 } = plan.scalingGroup ?? {};
  const sizes = `autoscaling update-auto-scaling-group --auto-scaling-group-name ${shellWord(name)} --min-size ${String(min)} --desired-capacity ${String(desired)}`;
  const lines = [
    `The abort has left ${name} with ${instances.map(({ id, lifecycle }) => `${id} (${lifecycle})`).join(', ')}.`,
    `Keep ${String(desired)} members in service, and remove any other peer before its instance. Then restore the group:`,
    `    ${formatAwsCommand(region, sizes)}`,
    ...(await readNote(account, connection.cluster)).map((held) => `    ${formatResumption(held, region)}`),
  ];
  for (const line of lines) say(line);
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
