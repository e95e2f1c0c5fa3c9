import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls';

/** Handshake timeout (ms). A running member needs milliseconds. */
const handshakeMs = 3_000;

/** Starts TLS on a connection. Rejects if the handshake or the certificate check fails. */
export async function startTls(socket: Duplex, options: ConnectionOptions): Promise<TLSSocket> {
  const secured = connect({ ...options, socket });
  try {
    await once(secured, 'secureConnect', { signal: AbortSignal.timeout(handshakeMs) });
    return secured;
  } catch (error) {
    secured.destroy();
    throw error;
  }
}
