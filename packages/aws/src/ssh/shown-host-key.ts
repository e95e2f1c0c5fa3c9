import type { Duplex } from 'node:stream';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import ssh2 from 'ssh2';
import type { HostKey } from './host-key.js';
import { parseHostKey } from './host-key.js';
import type { SshTarget } from './session.js';
import { SshFailed } from './ssh-failed.js';

/** The time (ms) within which the server must complete the SSH handshake. */
const handshakeMs = 15_000;

/** Reads a host's key for the user to verify, and disconnects without sending any credentials. Rejects with {@link SshFailed}. */
export async function readPresentedHostKey(
  target: Pick<SshTarget, 'name' | 'host' | 'port' | 'user' | 'through'>,
  signal?: AbortSignal,
): Promise<HostKey> {
  const { name, host, port = 22, user, through } = target;
  const failed = (because: string, cause?: unknown): SshFailed =>
    new SshFailed('unreachable', `${name} (${host}:${port}) shows no host key: ${because}.`, { cause });
  const sock: Duplex | null = await (through?.({ host, port, user }) ?? Promise.resolve(null)).catch(
    (error: unknown) => {
      throw failed(errorMessage(error), error);
    },
  );
  const client = new ssh2.Client();
  const abort = (): void => void client.destroy();
  signal?.addEventListener('abort', abort, { once: true });
  try {
    return await new Promise<HostKey>((resolve, reject) => {
      let shown: HostKey | undefined;
      const hostVerifier = (key: Buffer): boolean => {
        const type = key.subarray(4, 4 + key.readUInt32BE(0)).toString('latin1');
        shown = parseHostKey(`${type} ${key.toString('base64')}`);
        return false;
      };
      const ended = (error?: Error): void => {
        if (shown === undefined) reject(failed(error?.message ?? 'the connection was closed', error));
        else resolve(shown);
      };
      client.on('error', ended);
      client.on('close', () => ended());
      const own = sock === null ? {} : { sock };
      client.connect({ host, port, username: user, readyTimeout: handshakeMs, hostVerifier, ...own });
    });
  } finally {
    signal?.removeEventListener('abort', abort);
    client.destroy();
  }
}
