import {
  type Bad,
  bad,
  readPassword,
  readTls,
  tlsOptions,
  type ProbeArguments,
} from '@moult/member-probe/internal';
import { etcdClient, type EtcdClient } from '../client/client.js';
import { type Login, newLogin } from '../client/login.js';
import { httpTransport } from '../transport/http-transport.js';

/** The options that only etcd's probe has. */
export const ownOptions: readonly (readonly [string, string])[] = [
  ...tlsOptions,
  ['--user <name>', 'user name, if authentication is enabled'],
  ['--password-file <path>', 'file with the password of that user'],
];

/** Creates a client for each address on the command line. It reads the named files but opens no connection. */
export async function connect(flags: ProbeArguments): Promise<readonly EtcdClient[] | Bad> {
  const tls = await readTls(flags.options);
  if ('kind' in tls) return tls;
  const login = await readLogin(flags);
  if ('kind' in login) return login;
  const open = flags.addresses.find(({ address }) => address.scheme === 'http');
  if (open !== undefined && Object.keys(tls).length > 0)
    return bad(`--address ${open.text} is plain http, and certificates are given: write https://`);
  return flags.addresses.map(({ address }) =>
    etcdClient(httpTransport(address, { tls }), { ...login, deadlineMs: flags.timeoutMs }),
  );
}

async function readLogin({
  options: { user, passwordFile },
  timeoutMs,
}: ProbeArguments): Promise<{ login?: Login } | Bad> {
  if ((user === undefined) !== (passwordFile === undefined)) {
    return bad('--user and --password-file go together: one of them is missing');
  }
  if (user === undefined || passwordFile === undefined) return {};
  const read = await readPassword(passwordFile);
  if ('kind' in read) return read;
  // A longer login through a frozen member would keep the process alive after its timeout.
  return { login: newLogin({ name: user, password: read.password }, { loginMs: timeoutMs }) };
}
