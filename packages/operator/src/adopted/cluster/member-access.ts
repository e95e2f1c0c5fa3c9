import { pathVariable, readParameter, variable } from '@moult/aws';
import type { Login, Tls } from '@moult/etcd-probe';
import { newLogin } from '@moult/etcd-probe';
import { errorMessage } from '@moult/rolling-upgrade';
import { CommandFailed } from '@moult/service';
import { readSaved } from '../../program/read-saved.js';
import type { Account } from './account.js';

/** What members ask of whoever asks them. It comes from where the service's own command line takes it, and is kept nowhere. */
export interface MemberAccess {
  readonly tls: Tls;
  /** etcd's access control. */
  readonly login?: Login;
  /** Consul's ACL token. */
  readonly token?: string;
}

type Environment = Readonly<Record<string, string | undefined>>;

/** A certificate or a token has some kilobytes (MiB). */
const longest = 1;

const tlsVariables = {
  etcd: { ca: 'ETCDCTL_CACERT', cert: 'ETCDCTL_CERT', key: 'ETCDCTL_KEY' },
  consul: { ca: 'CONSUL_CACERT', cert: 'CONSUL_CLIENT_CERT', key: 'CONSUL_CLIENT_KEY' },
} as const;

/** The variables that have the token or the password, the file with it, or the name of the SSM parameter with it. */
const secretVariables = {
  etcd: {
    value: 'ETCDCTL_PASSWORD',
    file: 'MOULT_ETCD_PASSWORD_FILE',
    parameter: 'MOULT_ETCD_PASSWORD_PARAMETER',
  },
  consul: {
    value: 'CONSUL_HTTP_TOKEN',
    file: 'CONSUL_HTTP_TOKEN_FILE',
    parameter: 'MOULT_CONSUL_TOKEN_PARAMETER',
  },
} as const;

/**
 * Reads the variables that `etcdctl` or `consul` read: who can ask the cluster in this shell, can upgrade it. A token or a password may also
 * be in an SSM parameter.
 * @throws {CommandFailed} (1) that names the variable whose file or parameter cannot be read.
 */
export async function memberAccess(
  service: 'consul' | 'etcd',
  account: Pick<Account, 'clients' | 'environment'>,
): Promise<MemberAccess> {
  const { environment } = account;
  const tls: { ca?: string; cert?: string; key?: string } = {};
  for (const part of ['ca', 'cert', 'key'] as const) {
    const text = await fileOf(tlsVariables[service][part], environment);
    if (text !== undefined) tls[part] = text;
  }
  if ((tls.cert === undefined) !== (tls.key === undefined)) {
    const { cert, key } = tlsVariables[service];
    throw CommandFailed.of('invalid-input', 1, `${cert} and ${key} go together: one of them is missing.`);
  }
  if (service === 'consul') {
    const token = await secretOf(service, account);
    return { tls, ...(token === undefined ? {} : { token: token.trim() }) };
  }
  const login = await loginOf(account);
  return { tls, ...(login === undefined ? {} : { login }) };
}

/** The SSM parameter that a token or a password is read from; undefined where it comes from a variable or a file. */
export function accessParameter(service: 'consul' | 'etcd', environment: Environment): string | undefined {
  const { value, file, parameter } = secretVariables[service];
  const isElsewhere =
    variable(environment, value) !== undefined ||
    pathVariable(environment, file) !== undefined ||
    (service === 'etcd' && variable(environment, 'ETCDCTL_USER')?.includes(':') === true);
  return isElsewhere ? undefined : variable(environment, parameter);
}

async function secretOf(
  service: 'consul' | 'etcd',
  { clients, environment }: Pick<Account, 'clients' | 'environment'>,
): Promise<string | undefined> {
  const { value, file, parameter } = secretVariables[service];
  const said = variable(environment, value) ?? (await fileOf(file, environment));
  if (said !== undefined) return withoutLineEnd(said);
  const name = accessParameter(service, environment);
  if (name === undefined) return undefined;
  try {
    return withoutLineEnd(await readParameter(clients, name));
  } catch (error) {
    const because = errorMessage(error);
    throw CommandFailed.of(
      'invalid-input',
      1,
      `${parameter}: the SSM parameter ${name} cannot be read: ${because}.`,
    );
  }
}

/** Editors end a file with a line break, which is no part of a password. */
function withoutLineEnd(text: string): string {
  return text.replace(/\r?\n$/, '');
}

/** `ETCDCTL_USER` is a name, or name and password with a colon in between; then the password may stand in a variable of its own. */
async function loginOf(account: Pick<Account, 'clients' | 'environment'>): Promise<Login | undefined> {
  const user = variable(account.environment, 'ETCDCTL_USER');
  if (user === undefined) return undefined;
  const colon = user.indexOf(':');
  const password = colon < 0 ? await secretOf('etcd', account) : user.slice(colon + 1);
  if (password === undefined)
    throw CommandFailed.of(
      'invalid-input',
      1,
      'ETCDCTL_USER names a user without a password: set ETCDCTL_PASSWORD too.',
    );
  return newLogin({ name: colon < 0 ? user : user.slice(0, colon), password });
}

async function fileOf(name: string, environment: Environment): Promise<string | undefined> {
  const path = pathVariable(environment, name);
  if (path === undefined) return undefined;
  try {
    return await readSaved(path, longest);
  } catch (error) {
    throw CommandFailed.of('invalid-input', 1, `${name}: ${errorMessage(error)}.`);
  }
}
