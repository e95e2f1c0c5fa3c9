import { type Probe, runProgram as run } from '@moult/member-probe';
import type { ProgramContext } from '@moult/member-probe/internal';
import type { EtcdClient } from '../client/client.js';
import { look } from '../gather/gather.js';
import type { MemberNumbers } from '../health/health.js';
import { judge } from '../health/judge.js';
import { type ClusterReason, describeReason } from '../health/reason.js';
import { defaultPort } from '../transport/address.js';
import { connect, ownOptions } from './settings.js';

const probe: Probe<EtcdClient, ClusterReason, MemberNumbers> = {
  name: 'etcd-probe',
  description: 'Checks the health of an etcd cluster by querying each member directly.',
  defaultPort,
  options: ownOptions,
  connect,
  // Hashing a member's data reads all of it, so only the one-time `check` command does that, and `watch` does not.
  look: async (clients, { how, ...limits }) =>
    judge(await look(clients, { ...limits, hashes: how === 'once' ? 'yes' : 'no' })),
  wording: {
    describe: describeReason,
    toBeLetIn: 'pass --user and --password-file; some etcd versions report their status only to root',
    columns: [{ title: 'revision', of: ({ revision }) => revision }],
  },
};

/** Runs the command line and returns the exit code. Invalid input prints one sentence and returns 1. */
export function runProgram(args: readonly string[], around: ProgramContext): Promise<number> {
  return run(probe, args, around);
}
