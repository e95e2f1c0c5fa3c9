import { once } from 'node:events';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import ssh2 from 'ssh2';
import { newLoginKey } from '../ssh/key-pair.js';

/** A loopback SSH server that forwards only to loopback ports, and an OpenSSH configuration that uses it as a jump host. */
export interface TestBastion extends AsyncDisposable {
  /** The configuration file for `ssh -F`. A test's own `Host` lines come first in it. */
  readonly config: string;
  /** `host:port` of every connection that was asked for. */
  readonly seen: readonly string[];
}

/** Starts a test bastion. `known` says whether its host key is in `known_hosts`; `settings` configures the hosts behind it. */
export async function startBastion(
  known: 'known' | 'unknown',
  settings: (port: number) => string = () => 'Host 127.0.0.9\n  ProxyJump bastion\n',
): Promise<TestBastion> {
  const folder = await mkdtemp(join(tmpdir(), 'moult-bastion-'));
  const [host, login] = [newLoginKey('host'), newLoginKey('login')];
  const allowed = ssh2.utils.parseKey(login.publicKey);
  if (allowed instanceof Error) throw allowed;
  const seen: string[] = [];
  const sockets = new Set<Socket>();
  const server = new ssh2.Server({ hostKeys: [host.privateKey] }, (client) => {
    client.on('error', () => undefined);
    client.on('authentication', (context) => {
      const isAllowed = context.method === 'publickey' && context.key.data.equals(allowed.getPublicSSH());
      if (isAllowed) context.accept();
      else context.reject(['publickey']);
    });
    client.on('tcpip', (accept, _reject, { destIP, destPort }) => {
      seen.push(`${destIP}:${String(destPort)}`);
      const channel = accept();
      const socket = connect(destPort, '127.0.0.1');
      sockets.add(socket);
      socket.on('error', () => undefined);
      channel.on('error', () => undefined);
      channel.pipe(socket).pipe(channel);
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const key = join(folder, 'key');
  const names = known === 'known' ? `[127.0.0.1]:${String(port)} ${host.publicKey}\n` : '';
  await writeFile(join(folder, 'known_hosts'), names);
  await writeFile(key, login.privateKey);
  await chmod(key, 0o600);
  const own = `Host bastion\n  HostName 127.0.0.1\n  Port ${String(port)}\n  User jump\n  IdentityFile ${key}\n  IdentitiesOnly yes\n`;
  const common = `Host *\n  UserKnownHostsFile ${join(folder, 'known_hosts')}\n  GlobalKnownHostsFile /dev/null\n`;
  await writeFile(join(folder, 'config'), `${settings(port)}${own}${common}`);
  return {
    config: join(folder, 'config'),
    seen,
    [Symbol.asyncDispose]: async () => {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
      await rm(folder, { recursive: true });
    },
  };
}
