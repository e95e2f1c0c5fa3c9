import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls';

/** A member that runs shakes hands in milliseconds; one that is gone never does (ms). */
const handshakeMs = 3_000;

/** Speaks TLS over a connection. Rejects when the other side does not, or is not who it should be. */
export async function overTls(socket: Duplex, options: ConnectionOptions): Promise<TLSSocket> {
  const secured = connect({ ...options, socket });
  try {
    await once(secured, 'secureConnect', { signal: AbortSignal.timeout(handshakeMs) });
    return secured;
  } catch (error) {
    secured.destroy();
    throw error;
  }
}
