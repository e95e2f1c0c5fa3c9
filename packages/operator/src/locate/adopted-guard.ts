import { CommandFailed } from '@moult/service';
import type { Account } from '../adopted/cluster/account.js';
import { isProduction } from '../definition/production.js';
import { loadClusters } from '../definition/load.js';
import { type ClusterTarget, resolveAccess } from '../definition/resolve.js';
import type { ManagedCluster } from '../rollout/managed-cluster.js';
import { isOngoing } from '../rollout/situation.js';
import { type CommandLine, definedHints } from './hints.js';

/** The arguments of a `moult cluster upgrade` command, and the cluster's current state. */
export interface AdoptedUpgrade {
  readonly name: string;
  readonly account: string;
  readonly region: string;
  /** The value of `--image`. */
  readonly image: string | undefined;
  readonly managed: Pick<ManagedCluster, 'last' | 'situation'>;
}

/**
 * Safety rule: `moult cluster upgrade` begins no upgrade of a cluster for which the folder's definition requires a rehearsal. It still
 * resumes a run, and completes an aborted one.
 * @throws {CommandFailed} (4)
 */
export async function refuseUnrehearsedUpgrade(
  { name, account, region, image, managed }: AdoptedUpgrade,
  line: CommandLine & { readonly folder: string },
): Promise<void> {
  if (continuesRun(managed, image)) return;
  const definitions = await findDefinitions({ name, account, region }, line.folder);
  const strict = definitions.find(({ requireRehearsal }) => requireRehearsal);
  if (strict === undefined) return;
  const where = definedAs(strict);
  const because = `${name} is the environment ${where.environment} of ${where.cluster} in moult.config.ts, which requires a rehearsal. Set its image there, and upgrade it with apply.`;
  throw CommandFailed.of('not-rehearsed', 4, because, definedHints(line, where).other('apply'));
}

/** Returns the account with the hooks, alarms and other checks of a cluster definition added. Pure. */
export function withChecksOf(account: Account, target: ClusterTarget): Account {
  return {
    ...account,
    checks: target.access.checks,
    definedAs: definedAs(target),
    isProduction: isProduction(target),
    requiresRehearsal: target.requireRehearsal,
  };
}

/**
 * Safety rule: if the folder's `moult.config.ts` defines this adopted cluster, `moult cluster` also obeys its hooks, alarms and other
 * checks, and knows whether it is production.
 * @throws {CommandFailed} (1) if the definition is invalid.
 */
export async function withDefinedChecks(account: Account, name: string, folder: string): Promise<Account> {
  const definitions = await findDefinitions({ name, account: account.id, region: account.region }, folder);
  const target = definitions.find(({ access }) => access.checks !== undefined);
  const checked = target === undefined ? account : withChecksOf(account, target);
  return {
    ...checked,
    isProduction: definitions.some(isProduction),
    requiresRehearsal: definitions.some(({ requireRehearsal }) => requireRehearsal),
  };
}

function definedAs({ definition, environment }: ClusterTarget): NonNullable<Account['definedAs']> {
  return { cluster: definition.name, environment: environment ?? '' };
}

/** Finds the environments in the folder's `moult.config.ts` that refer to this adopted cluster. */
async function findDefinitions(
  { name, account, region }: Pick<AdoptedUpgrade, 'account' | 'name' | 'region'>,
  folder: string,
): Promise<readonly ClusterTarget[]> {
  return (await loadClusters(folder, 'access'))
    .flatMap((written) => Object.keys(written.environments).map((one) => resolveAccess(written, one, folder)))
    .filter(({ adopted }) => adopted === name)
    .filter(({ access }) => (access.account ?? account) === account && (access.region ?? region) === region);
}

function continuesRun({ situation, last }: AdoptedUpgrade['managed'], image: string | undefined): boolean {
  if (isOngoing(situation)) return true;
  return situation.kind === 'aborted-incomplete' && last.progress.plan?.image.id === image;
}
