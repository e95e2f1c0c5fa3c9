import { withAccount } from '../adopted/cluster/account.js';
import { withSavedRoute } from '../adopted/cluster/saved-route.js';
import { readAdoptedCluster } from '../adopted/commands.js';
import type { Adopted } from '../adopted/with-managed.js';
import { requireAdoptedAs } from './apply/adopted-change.js';
import { withChecksOf, withDefinedChecks } from '../locate/adopted-guard.js';
import { prepareSession } from './prepare-session.js';
import type { Frontend } from '../messages/frontend.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import type { SessionOptions } from '../provisioned/session/open-session.js';
import { withOpenSession, withStartedCommand } from '../provisioned/session/start-command.js';
import type { LocatedAdopted, LocatedProvisioned, StartTraits } from '../locate/located-cluster.js';
import type { RunOptions } from './command.js';

/** A command that is about to start, and its caller. */
type Start = StartTraits & { readonly frontend: Frontend };

/** Runs `work` with the options for opening a session, without reading the cluster. */
export function withAccountOptions<Value>(
  { hints, variables, readStart }: LocatedProvisioned,
  { frontend, credentials, interrupts }: Start,
  work: (options: SessionOptions) => Promise<Value>,
): Promise<Value> {
  return withStartedCommand(
    { frontend, hints, environment: variables, credentials, interrupts, ...readStart() },
    work,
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
  return withAccountOptions(located, start, (options) =>
    withOpenSession(options, async (opened) => {
      const session = { ...opened, ...observers };
      return work({
        ...(definition === null
          ? session
          : await prepareSession(definition, session, start.definition ?? 'recorded')),
        ...(isMeasured && { writes: run.writes === false ? 'left' : 'tried', report: 'on' }),
        acceptedLosses: run.acceptLoss,
        acceptedDowntime: run.acceptDowntime,
      });
    }),
  );
}

/** Runs `work` with the account and the record of an adopted cluster. */
export function withAdopted<Value>(
  { name, definition, variables, ...located }: LocatedAdopted,
  { frontend, credentials, interrupts, checks }: Start,
  work: (adopted: Adopted) => Promise<Value>,
): Promise<Value> {
  return withAccount(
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
