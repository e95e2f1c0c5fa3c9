import { CommandFailed, type ExitCode } from '@moult/service';
import { type Account, withAccount } from '../adopted/cluster/account.js';
import type { AdoptedCluster } from '../adopted/cluster/record.js';
import { withSavedRoute } from '../adopted/cluster/saved-route.js';
import { readAdoptedCluster } from '../adopted/commands.js';
import { readManagedAdopted } from '../adopted/managed-adopted.js';
import { openAdopted } from '../adopted/open-adopted.js';
import { requireAdoptedAs } from '../defined/adopted-change.js';
import { withChecksOf } from '../defined/adopted-guard.js';
import { definedConfig } from '../defined/context.js';
import { toDeployment } from '../defined/defined-release.js';
import { prepareSession } from '../defined/prepare-session.js';
import { accessSettings } from '../definition/settings.js';
import type { Interrupts } from '../program/interrupts.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import type { SessionOptions } from '../provisioned/session/open-session.js';
import { withOpenSession, withStartedCommand } from '../provisioned/session/start-command.js';
import type { Confirm } from '../rollout/confirm-write-loss.js';
import type { ManagedCluster } from '../rollout/managed-cluster.js';
import { findStartTraits } from './command-traits.js';
import type { Command } from './command.js';

/** An adopted cluster's account and record. */
export interface Adopted {
  readonly account: Account;
  readonly cluster: AdoptedCluster;
}

function describeStart({ name, cluster, frontend }: Pick<Command, 'cluster' | 'frontend' | 'name'>) {
  return {
    frontend,
    hints: cluster.hints,
    environment: cluster.invocation.environment,
    ...findStartTraits(name),
  };
}

/**
 * Runs `work` with the options for opening a session on a provisioned cluster. Safety rule: it refuses an adopted cluster, also for
 * `destroy`, because Moult does not own that cluster's resources.
 */
export function withProvisionedOptions<Value>(
  command: Pick<Command, 'cluster' | 'frontend' | 'name'> & Partial<Pick<Command, 'caller'>>,
  work: (options: SessionOptions) => Promise<Value>,
): Promise<Value> {
  const { name, cluster, caller } = command;
  const { definition, service, adopted, access, home } = cluster;
  if (adopted !== null) {
    const because = `${definition.name} is adopted, so ${name} does not apply: its resources and secrets belong to their owner. moult cluster release ${adopted} deletes the adoption record.`;
    return Promise.reject(CommandFailed.of('not-supported', 4, because));
  }
  const config = definedConfig(cluster, definition);
  const release = toDeployment(definition, service, definition.name);
  // A rehearsal must not wait at a prompt for the credentials' expiry while its instances run.
  const throwaway = caller?.throwaway && { ...caller.throwaway, credentials: undefined };
  return withStartedCommand(
    { ...describeStart(command), ...throwaway, config, release, checks: access.checks, home },
    work,
  );
}

/**
 * Runs `work` in a session on a provisioned cluster. With `recorded`, the session has the definition that the environment runs, so that
 * edits in the working tree cannot affect it. With `own`, `work` chooses a definition itself.
 */
export function withProvisioned<Value>(
  command: Parameters<typeof withProvisionedOptions>[0] &
    Partial<Pick<Command, 'acceptDowntime' | 'acceptLoss' | 'writes'>>,
  definition: 'own' | 'recorded',
  work: (session: ClusterSession) => Promise<Value>,
): Promise<Value> {
  return withProvisionedOptions(command, (options) =>
    withOpenSession(options, async (opened) => {
      const { onApplied, onTerraformCall } = command.caller?.throwaway ?? {};
      const session = await prepareSession(
        command.cluster,
        { ...opened, onTerraformCall, ...(onApplied && { onApplied }) },
        definition,
      );
      const writes = command.writes === false ? 'left' : 'tried';
      return work({
        ...session,
        writes,
        acceptedLosses: command.acceptLoss,
        acceptedDowntime: command.acceptDowntime,
        report: 'on',
      });
    }),
  );
}

/** Runs `work` with the account and the record of an adopted cluster. */
export function withAdopted(
  command: Pick<Command, 'cluster' | 'frontend' | 'name'>,
  work: (adopted: Adopted) => Promise<number>,
): Promise<number> {
  const { cluster } = command;
  const { options, services } = cluster.invocation;
  const name = cluster.adopted ?? '';
  return withAccount(
    // The definition's settings are passed as options, so that they override environment variables, while flags still override them.
    { ...describeStart(command), options: { ...accessSettings(cluster.access), ...options }, services },
    async (account) => {
      const record = await readAdoptedCluster(account, name);
      requireAdoptedAs(cluster, { account, record });
      return work({ account: withChecksOf(await withSavedRoute(account, name), cluster), cluster: record });
    },
  );
}

/** Runs `work` on the `ManagedCluster` of an adopted cluster, and closes the connections that it opened. */
export async function withManagedAdopted(
  { account, cluster }: Adopted,
  options: Parameters<typeof readManagedAdopted>[2],
  work: (managed: ManagedCluster) => Promise<ExitCode>,
): Promise<ExitCode> {
  const connections: AsyncDisposable[] = [];
  const open = async (): ReturnType<typeof openAdopted> => {
    const opened = await openAdopted(account, cluster);
    connections.push(opened);
    return opened;
  };
  try {
    return await work(await readManagedAdopted({ account, cluster }, open, options));
  } finally {
    for (const opened of connections) await opened[Symbol.asyncDispose]();
  }
}

/** Creates a command's confirmation prompt. `next` is the command line that skips it. */
export function createPrompt(
  { caller, cluster }: Command,
  { interrupts }: { readonly interrupts: Interrupts },
  next = `${cluster.hints.again} --yes`,
): Confirm {
  return (question) => caller.confirm(question, { next, signal: interrupts.first });
}
