import { type Probe, runProgram as run } from '@moult/member-probe';
import type { ProgramContext } from '@moult/member-probe/internal';
import type { PostgresClient } from '../client/client.js';
import { look } from '../gather/gather.js';
import type { MemberNumbers } from '../health/health.js';
import { judge } from '../health/judge.js';
import { type ClusterReason, describeReason } from '../health/reason.js';
import { defaultPort } from '../transport/address.js';
import { connect, ownOptions, type Variables } from './settings.js';
import { throughLeader } from './through-leader.js';

/** Runs the command line and returns the exit code. Invalid input prints one sentence and returns 1. */
export function runProgram(
  args: readonly string[],
  around: ProgramContext,
  variables: Variables = process.env,
): Promise<number> {
  const probe: Probe<PostgresClient, ClusterReason, MemberNumbers> = {
    name: 'postgres-probe',
    description: 'Checks the health of a PostgreSQL cluster under Patroni by querying each member directly.',
    defaultPort,
    options: ownOptions,
    connect: async (flags) => {
      const clients = await connect(flags, variables);
      return 'kind' in clients ? clients : throughLeader(clients);
    },
    // Checking indexes is expensive, so `check` does it and `watch` does not.
    look: async (clients, limits) =>
      judge(await look(clients, { ...limits, order: limits.how === 'once' ? 'yes' : 'no' })),
    wording: {
      describe: describeReason,
      toBeLetIn: 'pass --user and --password-file; the user needs the role pg_monitor',
      columns: [],
    },
  };
  return run(probe, args, around);
}
