import { type SecretStore, CommandFailed, type RotationContext } from '@moult/service';
import type { Certificates } from '../access/secrets.js';
import { consulAccess } from '../access/consul-access.js';
import {
  extendKeptAuthority,
  newKeptAuthority,
  readAuthority,
  type Validity,
} from '@moult/member-probe/certificates';

/** How long certificates of Consul's servers are good (ms): ten years. */
const certificateMs = 10 * 365 * 86_400_000;

/** Clocks differ; a certificate must not be from the future anywhere (ms). */
export const leewayMs = 3_600_000;

/** How certificates of servers are made. `environment`: their datacenter. `now`: milliseconds since the epoch. */
export function certificatesFrom(now: number, environment: string): Certificates {
  const validity: Validity = {
    notBefore: new Date(now - leewayMs),
    notAfter: new Date(now + certificateMs),
  };
  return {
    newAuthority: () => newKeptAuthority('moult consul clients', validity),
    extend: (signing) => extendKeptAuthority(signing, validity),
    issue: async (signing, { name, serviceAddress }) =>
      (await readAuthority(signing)).issue(
        {
          name,
          // By the last one agents know a server. https://developer.hashicorp.com/consul/docs/reference/agent/configuration-file/tls
          dns: [name, 'localhost', `server.${environment}.consul`],
          ips: [serviceAddress, '127.0.0.1'],
          // Servers call each other, too.
          uses: ['server', 'client'],
        },
        validity,
      ),
  };
}

/** Gives all servers new certificates, which they read when they start; the old ones are accepted beside them. */
export async function renewServerCertificates(servers: SecretStore, place: RotationContext): Promise<void> {
  const { description, now } = place;
  const stores = { servers, operators: await operatorsOf(servers, place) };
  const certificates = certificatesFrom(now, description.environment);
  await consulAccess.renewCertificates(stores, description.nodes, certificates);
}

/** What only operators may read. Throws {@link CommandFailed} (1) for whoever may not. */
export async function operatorsOf(
  secrets: Pick<SecretStore, 'path'>,
  { operators }: Pick<RotationContext, 'operators'>,
): Promise<SecretStore> {
  const own = await operators?.();
  if (own !== undefined) return own;
  throw CommandFailed.of(
    'secrets-access-denied',
    1,
    `You may not read below ${secrets.path}-access, where tokens and the authority for certificates are kept.`,
  );
}
