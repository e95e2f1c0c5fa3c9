import { poll, type AccessContext } from '@moult/service';
import { consulAccess } from '../access/consul-access.js';
import { consulAuthority } from '../client/authority.js';
import { ConsulRefused } from '../client/refused.js';
import { excludesDomain, newKeptAuthority } from '@moult/member-probe/certificates';
import { consulTransport } from '../access/consul-api.js';
import { leewayMs } from './server-certificates.js';

/** Nobody renews this authority, and its key never leaves Consul: it is to outlive the cluster (ms). */
const validMs = 100 * 365 * 86_400_000;

/** Consul has an authority some seconds after its first leader is there (ms). */
const readyMs = 60_000;

/**
 * Sees to it that no agent is certified as a server. Servers sign whatever names an agent asks for, and take whoever has the name of a server for
 * one: it would get all data. So the authority that Consul makes by itself is replaced by one that may not name any host of the datacenter.
 * `foreign`: somebody has configured another one, and it is left. `server`: whom to tell.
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
      if (known === null) return { kind: 'not-yet', because: 'Consul has no authority yet' };
      if (excludesDomain(known.certificate, servers)) return { kind: 'done', value: 'limited' };
      if ((await authority.origin()) === 'configured') return { kind: 'done', value: 'foreign' };
      await authority.replace(await newAgentAuthority(known.trustDomain, servers, now));
      return { kind: 'not-yet', because: 'Consul still signs by the authority before' };
    },
    {
      what: 'the authority for agents of Consul',
      everyMs: 1_000,
      deadlineMs: readyMs,
      // Without a leader Consul says 500.
      isFatal: (error) => error instanceof ConsulRefused && error.status < 500,
    },
  );
}

/** https://developer.hashicorp.com/consul/docs/secure-mesh/certificate/built-in says what it needs. */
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
