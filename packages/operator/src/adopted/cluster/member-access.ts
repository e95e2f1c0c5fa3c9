import { readParameter, variable } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import {
  type AdoptedConnection,
  type AdoptionSupport,
  type ClientTls,
  CommandFailed,
  type LoginVariables,
} from '@moult/service';
import { readTextFile } from '../../account/read-text-file.js';
import type { Account } from './account.js';

/**
 * The operator's credentials for the service. They are read from the environment variables that the service's own CLI uses, and are never
 * stored.
 */
export interface MemberAccess extends Pick<AdoptedConnection, 'login'> {
  readonly tls: ClientTls;
  /** The values of the `AdoptionSupport.secrets` variables that are set. */
  readonly secrets?: ReadonlyMap<string, string>;
}

type Environment = Account['environment'];
type Sources = Pick<Account, 'clients' | 'environment'>;

/** Size limit of a file (MiB). A certificate or a token has a few kilobytes. */
const longest = 1;

/**
 * Reads the operator's certificates and login from the variables that the service names.
 * @throws {CommandFailed} (1) that names the variable whose file or parameter cannot be read.
 */
export async function readMemberAccess(
  variables: Pick<AdoptionSupport, 'login' | 'secrets' | 'tls'>,
  account: Sources,
): Promise<MemberAccess> {
  const tls = variables.tls === undefined ? {} : await readClientTls(variables.tls, account.environment);
  const login = variables.login === undefined ? undefined : await readLogin(variables.login, account);
  return {
    tls,
    ...(login === undefined ? {} : { login }),
    ...(variables.secrets === undefined
      ? {}
      : { secrets: await readSecrets(variables.secrets, account.environment) }),
  };
}

async function readSecrets(
  variables: Readonly<Record<string, string>>,
  environment: Environment,
): Promise<ReadonlyMap<string, string>> {
  const secrets = new Map<string, string>();
  for (const [name, source] of Object.entries(variables)) {
    const value = variable(environment, source) ?? (await readVariableFile(`${source}_FILE`, environment));
    if (value !== undefined) secrets.set(name, withoutLineEnd(value));
  }
  return secrets;
}

/**
 * Returns the name of the SSM parameter that holds the service's token or password; undefined if an environment variable or a file supplies
 * it.
 */
export function accessParameter(
  variables: LoginVariables | undefined,
  environment: Environment,
): string | undefined {
  if (variables === undefined) return undefined;
  const { value, file, parameter, user } = variables;
  const isElsewhere =
    variable(environment, value) !== undefined ||
    variable(environment, file) !== undefined ||
    (user !== undefined && variable(environment, user)?.includes(':') === true);
  return isElsewhere ? undefined : variable(environment, parameter);
}

async function readClientTls(variables: Required<ClientTls>, environment: Environment): Promise<ClientTls> {
  const tls: { ca?: string; cert?: string; key?: string } = {};
  for (const part of ['ca', 'cert', 'key'] as const) {
    const text = await readVariableFile(variables[part], environment);
    if (text !== undefined) tls[part] = text;
  }
  if ((tls.cert === undefined) === (tls.key === undefined)) return tls;
  const { cert, key } = variables;
  throw CommandFailed.ofInput(`${cert} and ${key} must be set together.`);
}

async function readLogin(variables: LoginVariables, account: Sources): Promise<MemberAccess['login']> {
  if (variables.user === undefined) {
    const secret = await readSecret(variables, account);
    return secret === undefined ? undefined : { secret };
  }
  const user = variable(account.environment, variables.user);
  if (user === undefined) return undefined;
  const colon = user.indexOf(':');
  if (colon >= 0) return { user: user.slice(0, colon), secret: user.slice(colon + 1) };
  const secret = await readSecret(variables, account);
  if (secret !== undefined) return { user, secret };
  throw CommandFailed.ofInput(
    `${variables.user} names a user without a password: set ${variables.value} too.`,
  );
}

async function readSecret(
  variables: LoginVariables,
  { clients, environment }: Sources,
): Promise<string | undefined> {
  const { value, file, parameter } = variables;
  const given = variable(environment, value) ?? (await readVariableFile(file, environment));
  if (given !== undefined) return withoutLineEnd(given);
  const name = accessParameter(variables, environment);
  if (name === undefined) return undefined;
  try {
    return withoutLineEnd(await readParameter(clients, name));
  } catch (error) {
    const because = errorMessage(error);
    throw CommandFailed.ofInput(`${parameter}: the SSM parameter ${name} cannot be read: ${because}.`);
  }
}

/** Removes the trailing line break that editors add to a file, which is not part of the password. */
function withoutLineEnd(text: string): string {
  return text.replace(/\r?\n$/, '');
}

async function readVariableFile(name: string, environment: Environment): Promise<string | undefined> {
  const path = variable(environment, name);
  if (path === undefined) return undefined;
  try {
    return await readTextFile(path, longest);
  } catch (error) {
    throw CommandFailed.ofInput(`${name}: ${errorMessage(error)}.`);
  }
}
