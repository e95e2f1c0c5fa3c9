import { type SecretStore, CommandFailed, type RotationContext } from '@moult/service';
import type { Certificates } from '../access/secrets.js';
import { consulAccess } from '../access/consul-access.js';
import {
  extendKeptAuthority,
  createStoredAuthority,
  readAuthority,
  type Validity,
} from '@moult/member-probe/internal/certificates';

/** Validity of server certificates (ms): ten years. */
const certificateMs = 10 * 365 * 86_400_000;

/** Certificates are backdated by this much to tolerate clock skew (ms). */
export const leewayMs = 3_600_000;

/** Issues the CA and the server certificates. `environment` is the datacenter; `now` is in milliseconds since the epoch. */
export function certificatesFrom(now: number, environment: string): Certificates {
  const validity: Validity = {
    notBefore: new Date(now - leewayMs),
    notAfter: new Date(now + certificateMs),
  };
  return {
    newAuthority: () => createStoredAuthority('moult consul clients', validity),
    extend: (signing) => extendKeptAuthority(signing, validity),
    issue: async (signing, { name, serviceAddress }) =>
      (await readAuthority(signing)).issue(
        {
          name,
          // Agents verify a server by the name `server.DATACENTER.consul`.
          // https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file/tls
          dns: [name, 'localhost', `server.${environment}.consul`],
          ips: [serviceAddress, '127.0.0.1'],
          // Servers are also clients of each other.
          uses: ['server', 'client'],
        },
        validity,
      ),
  };
}

/** Issues new certificates for all servers, which read them at startup. The old ones stay valid. */
export async function renewServerCertificates(servers: SecretStore, place: RotationContext): Promise<void> {
  const { description, now } = place;
  const stores = { servers, operators: await openOperatorSecrets(servers, place) };
  const certificates = certificatesFrom(now, description.environment);
  await consulAccess.renewCertificates(stores, description.nodes, certificates);
}

/**
 * The store of operator-only secrets.
 * @throws {CommandFailed} (1) if the caller may not read it.
 */
export async function openOperatorSecrets(
  secrets: Pick<SecretStore, 'path'>,
  { operators }: Pick<RotationContext, 'operators'>,
): Promise<SecretStore> {
  const own = await operators?.();
  if (own !== undefined) return own;
  throw CommandFailed.of(
    'secrets-access-denied',
    1,
    `You may not read below ${secrets.path}-access, where the tokens and the CA key are stored.`,
  );
}
