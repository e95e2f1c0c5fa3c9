import { resolve } from 'node:path';
import { type Clients, commandEnvironment, type SshAuth, variable } from '@moult/aws/internal';
import type { Entry } from '@moult/rolling-upgrade/internal';
import type { CloudAccess } from '../../account/cloud-access.js';
import { loginToExisting } from '../../account/login.js';
import { chooseStateBucket, requireBucket } from '../../account/state-bucket.js';
import { readSettings, withCloud, type CommandStart } from '../../account/command-setup.js';
import { createHolderName } from '../../account/stale-lease.js';
import type { ServiceEntry } from './services.js';
import type { TimeLimit } from '../../rollout/time-limit.js';
import { keepOutOfGit } from '../../rollout/local-files.js';
import type { CommandProcess } from '../../messages/command-process.js';
import { openClients, readAccountId } from '../../account/open-account.js';

/** The AWS account and the operator's context for a command on adopted clusters. */
export interface Account extends CommandProcess {
  readonly clients: Clients;
  readonly cloud: CloudAccess;
  readonly region: string;
  /** The services that this program supports. Service definitions are never loaded from anywhere else. */
  readonly services: readonly ServiceEntry[];
  /** The SSH route to the instances (`--via`), if the operator gave one. */
  readonly via?: string;
  /** The twelve-digit AWS account id. */
  readonly id: string;
  readonly stateBucket: string;
  /** The account that owns the state bucket. Default: `id`. */
  readonly stateBucketOwner?: string;
  /** Cache of journal entries. They are immutable, so only newer ones are fetched. */
  readonly entries: Map<string, readonly Entry[]>;
  /** Overrides of the engine's settings. */
  readonly settings: Readonly<Record<string, unknown>>;
  /** Set if the command must not wait long for members. */
  readonly timeLimit?: TimeLimit;
  /** The `checks` setting of `moult.config.ts` (hooks, alarms, approval and maintenance windows), not yet validated. */
  readonly checks?: unknown;
  /** The cluster's name and environment in `moult.config.ts`, if it is defined there. */
  readonly definedAs?: { readonly cluster: string; readonly environment: string };
  /** Whether `moult.config.ts` defines the cluster in a production environment. */
  readonly isProduction?: boolean;
  /** Whether it defines the cluster with `requireRehearsal`. */
  readonly requiresRehearsal?: boolean;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The local folder for the reports and snapshots of adopted clusters. */
  readonly folder: string;
  /** The SSH key for instances launched with this key pair, or with none if null. */
  readonly login: (keyPair: string | null) => Promise<SshAuth>;
}

/** The invocation of a command. */
export interface AccountInvocation extends Omit<CommandStart, 'cloud' | 'config'> {
  readonly options: Readonly<Record<string, unknown>>;
  readonly services: readonly ServiceEntry[];
}

/** Reads the configuration, creates the AWS clients, runs `work` with them, and closes them. */
export async function withAdoptedAccount<Value>(
  invocation: AccountInvocation,
  work: (account: Account) => Promise<Value>,
): Promise<Value> {
  const environment = commandEnvironment(invocation.environment);
  const { options, hints, services } = invocation;
  // Placeholders for settings that only provisioned clusters need.
  const fixed = { environment: 'adopted', cluster: 'adopted', keyPair: 'adopted' };
  const frontend = invocation.frontend;
  const { folder, say } = frontend;
  const { config, checks } = await readSettings({ options, environment, fixed, folder });
  return withCloud({ ...invocation, config, environment, frontend }, async (cloud, interrupts) => {
    using clients = openClients(cloud);
    const id = await readAccountId(clients, cloud);
    const bucket = chooseStateBucket(config, id, cloud.kind);
    await requireBucket(clients, bucket);
    const { identityFile, via } = config;
    const home = resolve(folder, variable(environment, 'MOULT_HOME') ?? '.moult');
    const adoptedFolder = resolve(home, '_adopted');
    await keepOutOfGit(say, home, adoptedFolder);
    return await work({
      cloud,
      clients,
      id,
      stateBucket: bucket.name,
      stateBucketOwner: bucket.owner,
      region: config.region,
      services,
      ...(via === undefined ? {} : { via }),
      entries: new Map(),
      settings: config.settings ?? {},
      checks,
      environment,
      folder: adoptedFolder,
      say,
      frontend,
      interrupts,
      holder: createHolderName(variable(environment, 'USER') ?? 'operator'),
      now: () => new Date(),
      hints,
      login: (keyPair) =>
        loginToExisting(
          { keyPair, ...(identityFile === undefined ? {} : { identityFile }) },
          clients,
          environment,
        ),
    });
  });
}
