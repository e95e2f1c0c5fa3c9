import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { errorMessage } from '@moult/rolling-upgrade';
import type { ClientSupport, Dial } from '@moult/service';
import { dialAnyMember } from './dial-member.js';

/** The members of a cluster behind addresses of this machine. */
export interface Tunnels extends AsyncDisposable {
  /** One, or one for each member, as the service's clients know them. */
  readonly addresses: readonly string[];
}

/** Opens what the service's clients connect to. `say` is told when no member takes a connection, once for the same reason. */
export async function openTunnels(
  members: readonly Dial[],
  addresses: ClientSupport['addresses'],
  say: (line: string) => void,
): Promise<Tunnels> {
  let said = '';
  const failed = (error: unknown): void => {
    const line = errorMessage(error);
    // A client that knows all members goes to another one.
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

/** A port of this machine's loopback that leads elsewhere. */
interface Listener extends AsyncDisposable {
  /** `127.0.0.1:PORT`. */
  readonly address: string;
}

/** Listens on a free port, and joins each connection with one that `dial` gives. `failed` is told why one was closed at once. */
async function listen(dial: Dial, failed: (error: unknown) => void): Promise<Listener> {
  const open = new Set<Socket>();
  // A client may end its half and still wait for the answer.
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
  // One that ended in order has handed over everything, which may be on its way to the client still.
  member.once('close', () => {
    if (!socket.writableEnded) socket.destroy();
  });
}
