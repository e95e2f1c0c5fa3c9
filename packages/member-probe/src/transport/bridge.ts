import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ConnectionOptions, open } from './dial.js';

/** A Unix socket that leads to one member. */
export interface Bridge {
  readonly path: string;
  close(): void;
}

let folder: string | undefined;

/** Creates the folder for a tunnel's Unix socket. Only its owner can enter it, so no other local user can reach a member through the socket. */
function privateFolder(): string {
  if (folder !== undefined) return folder;
  const created = mkdtempSync(join(tmpdir(), 'moult-bridge-'));
  process.once('exit', () => rmSync(created, { recursive: true, force: true }));
  return (folder = created);
}

/**
 * Listens on a Unix socket, for client libraries that accept no stream. The bridge does the TLS handshake, so that the certificate is
 * verified against the member's name. `onLost` is called when a connection fails or the member closes it.
 */
export async function openBridge(
  route: () => Promise<ConnectionOptions>,
  onLost: (error: unknown) => void,
  protocol: string,
): Promise<Bridge> {
  const path = join(privateFolder(), `${randomBytes(6).toString('hex')}.sock`);
  const closed = new AbortController();
  const sockets = new Set<Socket>();
  const forward = async (socket: Socket): Promise<void> => {
    const member = await open(await route(), closed.signal, protocol);
    member.on('error', onLost);
    if (socket.destroyed) return void member.destroy();
    const lose = (): void => {
      if (!socket.destroyed && !socket.readableEnded) onLost(new Error('the connection was closed'));
    };
    member.once('end', lose).once('close', lose);
    socket.once('close', () => member.destroy());
    socket.pipe(member).pipe(socket);
  };
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on('error', () => undefined).once('close', () => sockets.delete(socket));
    forward(socket).catch(onLost);
  });
  await once(server.listen(path).unref(), 'listening');
  return {
    path,
    close: () => {
      closed.abort();
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
