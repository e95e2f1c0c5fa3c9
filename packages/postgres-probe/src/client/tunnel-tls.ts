import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import { connect } from 'node:tls';
import type { Tls } from '@moult/member-probe/internal';

/** PostgreSQL's SSLRequest message: https://www.postgresql.org/docs/current/protocol-flow.html#PROTOCOL-FLOW-SSL */
const sslRequest = Buffer.from([0, 0, 0, 8, 0x04, 0xd2, 0x16, 0x2f]);

/**
 * Starts TLS inside an SSH tunnel to a loopback port. SSH has authenticated the instance, so the certificate need not name any host, and
 * its issuer is verified only if `tls.ca` is given.
 */
export function tlsInTunnel(tunnel: Duplex, tls: Tls): Duplex {
  return connect({
    ...tls,
    socket: tunnel,
    rejectUnauthorized: tls.ca !== undefined,
    checkServerIdentity: () => undefined,
  });
}

/** Uses TLS if PostgreSQL offers it, like libpq's `sslmode=prefer`, because `pg_hba.conf` may require it even on loopback. */
export async function preferTls(tunnel: Duplex, signal: AbortSignal): Promise<Duplex> {
  try {
    tunnel.write(sslRequest);
    await once(tunnel, 'readable', { signal });
    const reply = String(tunnel.read() ?? '');
    if (reply === 'S') return tlsInTunnel(tunnel, {});
    if (reply === 'N') return tunnel;
    throw new Error('PostgreSQL did not accept the connection');
  } catch (error) {
    tunnel.destroy();
    throw error;
  }
}
