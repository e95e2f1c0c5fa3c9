import { resolve } from 'node:path';
import {
  callerIdentity,
  type Clients,
  closeClients,
  commandEnvironment,
  newClients,
  pathVariable,
  type SshAuth,
  variable,
} from '@moult/aws';
import type { Entry } from '@moult/rolling-upgrade';
import type { Config } from '../../config/config.js';
import type { CloudAccess } from '../../account/cloud-access.js';
import { cloudFor } from '../../account/cloud-for.js';
import { loginToExisting } from '../../account/login.js';
import { defaultStateBucket } from '../../account/default-state-bucket.js';
import { credentialsFailed } from '../../account/credentials-failed.js';
import { requireBucket } from '../../account/state-bucket.js';
import { type Interrupts, onSignals } from '../../program/interrupts.js';
import { say } from '../../program/say.js';
import { configOf, lastingCredentials } from '../../account/command-setup.js';
import { withNext } from '../../account/with-next.js';
import type { CommandHints } from '../../render/command-hints.js';
import { holderName } from '../../account/stale-lease.js';
import type { ServiceEntry } from './services.js';

/** The account in which a command for adopted clusters works, and who is at work. */
export interface Account {
  readonly clients: Clients;
  readonly cloud: CloudAccess;
  readonly region: string;
  /** The only source of service definitions. */
  readonly services: readonly ServiceEntry[];
  /** The route to the machines, if the operator gave one. */
  readonly via?: string;
  /** Twelve digits. */
  readonly id: string;
  readonly stateBucket: string;
  /** Entries of journals that were read already: none is ever changed, so only newer ones are asked for. */
  readonly entries: Map<string, readonly Entry[]>;
  /** What differs from the engine's settings. */
  readonly settings: Readonly<Record<string, unknown>>;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Folder of adopted clusters on this machine. */
  readonly folder: string;
  readonly say: (line: string) => void;
  readonly interrupts: Interrupts;
  /** Names this very process: two runs never share it. */
  readonly holder: string;
  readonly now: () => Date;
  /** Writes down commands for a "next:". */
  readonly typed: CommandHints;
  /** How to log in to machines that were launched with this key pair; null: with none. */
  readonly login: (keyPair: string | null) => Promise<SshAuth>;
}

/** How a command was typed. */
export interface AccountInvocation {
  readonly options: Readonly<Record<string, unknown>>;
  readonly typed: CommandHints;
  readonly environment: NodeJS.ProcessEnv;
  readonly services: readonly ServiceEntry[];
  /** `to-last`: it changes things for minutes, and must not lose its credentials half-way. */
  readonly credentials?: 'to-last';
  /** `unsaid`: Ctrl-C is the normal way to end the command, so it prints no notice. */
  readonly interrupts?: 'unsaid';
}

/** Reads the configuration, opens the account, does the work, and closes it again. */
export async function withAccount<Code extends number>(
  invocation: AccountInvocation,
  work: (account: Account) => Promise<Code>,
): Promise<Code> {
  const environment = commandEnvironment(invocation.environment);
  const { options, typed, services } = invocation;
  // What only an environment of Moult's needs.
  const fixed = { environment: 'adopted', cluster: 'adopted', keyPair: 'adopted' };
  const config = await configOf({ options, environment, fixed });
  using interrupts = onSignals(invocation.interrupts === 'unsaid' ? () => undefined : say);
  const found = await cloudFor(config, environment);
  try {
    const cloud = invocation.credentials === undefined ? found : await lastingCredentials(found, interrupts);
    const clients = newClients(cloud.client);
    try {
      const at = { cloud, clients, ...(await identified(config, { cloud, clients })) };
      const { identityFile, via } = config;
      return await work({
        ...at,
        region: config.region,
        services,
        ...(via === undefined ? {} : { via }),
        entries: new Map(),
        settings: config.settings ?? {},
        environment,
        folder: resolve(pathVariable(environment, 'MOULT_HOME') ?? '.moult', '_adopted'),
        say,
        interrupts,
        holder: holderName(variable(environment, 'USER') ?? 'operator', new Date()),
        now: () => new Date(),
        typed,
        login: (keyPair) =>
          loginToExisting(
            { keyPair, ...(identityFile === undefined ? {} : { identityFile }) },
            clients,
            environment,
          ),
      });
    } finally {
      closeClients(clients);
    }
  } catch (error) {
    throw withNext(error, typed);
  }
}

/** Whose credentials these are, and where Moult keeps its records there. */
async function identified(
  { stateBucket, region }: Config,
  { cloud, clients }: { readonly cloud: CloudAccess; readonly clients: Clients },
): Promise<Pick<Account, 'id' | 'stateBucket'>> {
  const { account: id } = await callerIdentity(clients.sts).catch((error: unknown) => {
    throw credentialsFailed(error, cloud);
  });
  const name = stateBucket ?? defaultStateBucket(id, region);
  const from = stateBucket === undefined ? 'account' : 'given';
  await requireBucket(clients, { name, region, cloud: cloud.kind, from });
  return { id, stateBucket: name };
}
