import { type Probe, runProgram as run } from '@moult/member-probe';
import type { ProgramContext } from '@moult/member-probe/internal';
import type { ConsulClient } from '../client/client.js';
import { look } from '../gather/gather.js';
import type { MemberNumbers } from '../health/health.js';
import { judge } from '../health/judge.js';
import { type ClusterReason, describeReason } from '../health/reason.js';
import { defaultPort } from '../transport/address.js';
import { connect, ownOptions } from './settings.js';

const probe: Probe<ConsulClient, ClusterReason, MemberNumbers> = {
  name: 'consul-probe',
  description: 'Checks the health of a Consul cluster by querying each member directly.',
  defaultPort,
  options: ownOptions,
  connect,
  look: async (clients, limits) => judge(await look(clients, limits)),
  wording: {
    describe: describeReason,
    columns: [],
    toBeLetIn: 'pass a token with agent:read, node:read and operator:read in --token-file',
  },
};

/** Runs the command line and returns the exit code. Invalid input prints one sentence and returns 1. */
export function runProgram(args: readonly string[], around: ProgramContext): Promise<number> {
  return run(probe, args, around);
}
