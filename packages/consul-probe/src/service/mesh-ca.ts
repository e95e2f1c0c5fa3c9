import { poll, type AccessContext } from '@moult/service';
import { consulAccess } from '../access/consul-access.js';
import { consulAuthority } from '../client/authority.js';
import { ConsulRefused } from '../client/refused.js';
import { excludesDomain, newKeptAuthority } from '@moult/member-probe/certificates';
import { consulTransport } from '../access/consul-api.js';
import { leewayMs } from './server-certificates.js';

/**
 * The validity of the CA that issues agent certificates (ms). It is never rotated and its key never leaves Consul, so it must outlive the
 * cluster.
 */
const validMs = 100 * 365 * 86_400_000;

/** How long to wait for Consul's built-in CA (ms). Consul creates it a few seconds after the first leader election. */
const readyMs = 60_000;

/**
 * Prevents agents from obtaining a server certificate. Servers sign any name that an agent requests, and replicate all data to any peer with a server's
 * name. Consul's generated CA is therefore replaced by one whose name constraints exclude the datacenter's hosts.
 * Returns `foreign`, and changes nothing, if a custom CA is configured. `server` receives the requests.
 */
export async function limitAgentAuthority(
  place: AccessContext,
  server: string,
): Promise<'limited' | 'foreign'> {
  const { description, reach, secrets, now } = place;
  const { first } = consulAccess.secretNames.servers;
  const token = (await secrets.read([first])).get(first) ?? '';
  const authority = consulAuthority(await consulTransport(reach, server), { token });
  const servers = `${description.environment}.consul`;
  return poll<'limited' | 'foreign'>(
    async () => {
      const known = await authority.current();
      if (known === null) return { kind: 'not-yet', because: 'Consul has no CA yet' };
      if (excludesDomain(known.certificate, servers)) return { kind: 'done', value: 'limited' };
      if ((await authority.origin()) === 'configured') return { kind: 'done', value: 'foreign' };
      await authority.replace(await newAgentAuthority(known.trustDomain, servers, now));
      return { kind: 'not-yet', because: 'Consul still uses the previous CA' };
    },
    {
      what: 'Consul’s CA for agents',
      everyMs: 1_000,
      deadlineMs: readyMs,
      // Consul returns 500 while it has no leader.
      isFatal: (error) => error instanceof ConsulRefused && error.status < 500,
    },
  );
}

/**
 * Creates the CA with which Consul certifies agents. Consul's requirements for it:
 * https://developer.hashicorp.com/consul/docs/secure-mesh/certificate/built-in
 */
async function newAgentAuthority(
  trustDomain: string,
  excludes: string,
  now: number,
): Promise<{ readonly certificate: string; readonly key: string }> {
  const validity = { notBefore: new Date(now - leewayMs), notAfter: new Date(now + validMs) };
  const made = await newKeptAuthority('moult consul agents', validity, {
    excludes,
    uri: `spiffe://${trustDomain}`,
  });
  const [key = '', certificate = ''] = made.split(/(?=-----BEGIN CERTIFICATE)/);
  return { certificate, key };
}
