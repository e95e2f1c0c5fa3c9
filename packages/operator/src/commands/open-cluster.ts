import { CommandFailed } from '@moult/service';
import { withAdoptedAccount, type Account } from '../adopted/cluster/account.js';
import { withSavedRoute } from '../adopted/cluster/saved-route.js';
import type { Adopted } from '../adopted/with-managed.js';
import { requireAdoptedAs } from './apply/adopted-change.js';
import { withChecksOf, withDefinedChecks } from '../locate/adopted-guard.js';
import { type DefinedCluster, requireAccount } from '../locate/defined-cluster.js';
import { loadRecordedSession } from '../locate/recorded-sessions.js';
import { rollBackDefined } from './rollback/run.js';
import { chooseBackupLimit } from './status/monitoring.js';
import type { Frontend } from '../messages/frontend.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import { type SessionOptions, openSession } from '../provisioned/session/open-session.js';
import type { LocatedAdopted, LocatedProvisioned, StartTraits } from '../locate/located-cluster.js';
import type { RunOptions } from './command.js';
import { withCloud } from '../account/command-setup.js';
import { TerraformFailed } from '../provisioned/terraform/terraform.js';
import { toFailure } from './to-failure.js';
import { type AdoptedCluster, readAdopted, listAdopted } from '../adopted/cluster/record.js';

/** A command that is about to start, and its caller. */
type Start = StartTraits & { readonly frontend: Frontend };

/** Runs `work` with the options for opening a session, without reading the cluster. */
export function withAccountOptions<Value>(
  { hints, variables, readStart }: LocatedProvisioned,
  { frontend, credentials, interrupts }: Start,
  work: (options: SessionOptions) => Promise<Value>,
): Promise<Value> {
  const start = { frontend, hints, environment: variables, credentials, interrupts, ...readStart() };
  const { say, onEvent } = frontend;
  return withCloud(start, (cloud, opened) =>
    work({ ...start, cloud, interrupts: opened, say, onEvent }).catch((error: unknown) => {
      throw error instanceof TerraformFailed ? toFailure(error, hints.again) : error;
    }),
  );
}

/** Runs `work` in a session on a cluster that Moult creates. */
export function withProvisioned<Value>(
  located: LocatedProvisioned,
  { run = {}, ...start }: Start & { readonly run?: RunOptions },
  work: (session: ClusterSession) => Promise<Value>,
): Promise<Value> {
  const { definition, observers } = located;
  // A release measures and reports only in the commands that have `--no-writes`, so not while it creates or restores a cluster.
  const isMeasured = definition !== null || run.writes !== undefined;
  return withAccountOptions(located, start, async (options) => {
    await using opened = await openSession(options);
    const session = { ...opened, ...observers };
    return await work({
      ...(definition === null
        ? session
        : await prepareSession(definition, session, start.definition ?? 'recorded')),
      ...(isMeasured && { writes: run.writes === false ? 'left' : 'tried', report: 'on' }),
      acceptedLosses: run.acceptLoss,
      acceptedDowntime: run.acceptDowntime,
    });
  });
}

/**
 * Checks the account of a new session, and adds the rollback that an alarm triggers. With `recorded`, the session gets the definition
 * that the environment runs.
 * @throws {CommandFailed} (4) in another account than the environment's.
 */
export async function prepareSession(
  cluster: DefinedCluster,
  opened: ClusterSession,
  definition: 'own' | 'recorded',
): Promise<ClusterSession> {
  requireAccount(cluster, opened.account);
  const rollBack: ClusterSession['rollBack'] = ({ writes = 'left', report = 'off' }) =>
    rollBackDefined(cluster, { ...opened, writes, report }, () => Promise.resolve(false));
  return {
    ...(definition === 'recorded' ? await loadRecordedSession(cluster, opened) : opened),
    rollBack,
    maxBackupAge: chooseBackupLimit(cluster)?.maxAge,
  };
}

/** Runs `work` with the account and the record of an adopted cluster. */
export function withAdopted<Value>(
  { name, definition, variables, ...located }: LocatedAdopted,
  { frontend, credentials, interrupts, checks }: Start,
  work: (adopted: Adopted) => Promise<Value>,
): Promise<Value> {
  return withAdoptedAccount(
    { ...located, environment: variables, frontend, credentials, interrupts },
    async (account) => {
      const cluster = await readAdoptedCluster(account, name);
      if (definition !== null) requireAdoptedAs(definition, { account, cluster });
      const routed = await withSavedRoute(account, name);
      if (definition !== null) return work({ account: withChecksOf(routed, definition), cluster });
      const checked = await withDefinedChecks(routed, name, frontend.folder).catch((error: unknown) => {
        // A run that is resumed without its configured checks pauses between nodes.
        if (checks === 'required') throw error;
        return routed;
      });
      return work({ account: checked, cluster });
    },
  );
}

/**
 * Reads the record of the named cluster.
 * @throws {CommandFailed} (1) that lists the adopted clusters if there is no such record.
 */
async function readAdoptedCluster(account: Account, name: string): Promise<AdoptedCluster> {
  const { clients, stateBucket } = account;
  const found = await readAdopted(clients.s3, stateBucket, name);
  if (found !== null) return found;
  const names = await listAdopted(clients.s3, stateBucket);
  const known =
    names.length === 0 ? 'this account and region have none' : `the adopted clusters are ${names.join(', ')}`;
  throw CommandFailed.of('not-adopted', 1, `There is no adopted cluster ${name}: ${known}.`);
}
