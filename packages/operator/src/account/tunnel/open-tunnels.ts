import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import type { ClientSupport, Dial } from '@moult/service';
import { dialAnyMember } from './dial-member.js';

/** Local ports that forward to a cluster's members. */
export interface Tunnels extends AsyncDisposable {
  /** One address, or one per member, depending on the service's clients. */
  readonly addresses: readonly string[];
}

/** Opens the local ports for the service's clients. Calls `say` if no member accepts a connection, without repeating the same reason. */
export async function openTunnels(
  members: readonly Dial[],
  addresses: ClientSupport['addresses'],
  say: (line: string) => void,
): Promise<Tunnels> {
  let said = '';
  const failed = (error: unknown): void => {
    const line = errorMessage(error);
    // No error is printed if the client has a port for each member, because it fails over by itself.
    if (addresses === 'each' || line === said) return;
    said = line;
    say(line);
  };
  const ways = addresses === 'one' ? [dialAnyMember(members)] : members;
  const listeners: Listener[] = [];
  for (const way of ways) listeners.push(await listen(way, failed));
  return {
    addresses: listeners.map(({ address }) => address),
    [Symbol.asyncDispose]: async () => {
      for (const listener of listeners) await listener[Symbol.asyncDispose]();
    },
  };
}

/** A forwarded loopback port. */
interface Listener extends AsyncDisposable {
  /** The local address, as `127.0.0.1:PORT`. */
  readonly address: string;
}

/** Listens on a free port and pipes each connection to one from `dial`. Calls `failed` if dialling fails. */
async function listen(dial: Dial, failed: (error: unknown) => void): Promise<Listener> {
  const open = new Set<Socket>();
  // A client may half-close and still wait for the response.
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    open.add(socket);
    socket.on('error', () => undefined);
    socket.once('close', () => open.delete(socket));
    join(socket, dial).catch((error: unknown) => {
      socket.destroy();
      failed(error);
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    address: `127.0.0.1:${String((server.address() as AddressInfo).port)}`,
    [Symbol.asyncDispose]: async () => {
      for (const socket of open) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

async function join(socket: Socket, dial: Dial): Promise<void> {
  const member = await dial();
  member.on('error', () => undefined);
  if (socket.destroyed) {
    member.destroy();
    return;
  }
  socket.pipe(member).pipe(socket);
  socket.once('close', () => member.destroy());
  // The client's socket is destroyed only if the member's side broke off, because after a clean close data may still be on its way to the
  // client.
  member.once('close', () => {
    if (!socket.writableEnded) socket.destroy();
  });
}
