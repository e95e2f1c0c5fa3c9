import { readSecret } from '@moult/member-probe/internal';
import { readAuthorityEnd } from '@moult/member-probe/internal/certificates';
import type { AccessGrant, AccessRefused, ApplicationAccess, ClientSupport } from '@moult/service';
import type { Creation } from '../format/creation.js';
import { toStoredName } from './secret-names.js';

/** An operator-only secret `application-NAME` records that this application has the shared login. */
const grantPrefix = 'application-';

/** Builds the capability `access`: every application gets the CA and the one login that the description names. */
export function buildAccess(creation: Creation): ApplicationAccess {
  const { login, certificates, ports } = creation;
  const hasNoLogin = refused('The description has no create.login, so Moult cannot require authentication.');
  return {
    isAsked: () => Promise.resolve(login !== undefined),
    enable: (_, when) =>
      Promise.resolve(login === undefined && when === 'now' ? hasNoLogin : { kind: 'unchanged' }),
    neverExpires: true,
    logins: 'shared',
    membersEnd: readAuthorityEnd,
    list: async (operators) =>
      (await operators.list())
        .filter((name) => name.startsWith(grantPrefix))
        .map((name) => grantOf(name.slice(grantPrefix.length))),
    issue: async ({ reach, operators, description }, { name, prefix, daysSaid }) => {
      if (prefix !== null || daysSaid === true)
        return refused('--prefix and --days do not apply, because all applications share one login.');
      const [port] = ports.clients ?? [];
      if (port === undefined) return refused('The description lists no port under create.ports.clients.');
      const files = {
        ...(certificates === true && { 'ca.pem': await readSecret(reach, 'ca') }),
        ...(login?.user !== undefined && { user: login.user }),
        ...(login !== undefined && { password: await readSecret(reach, toStoredName(login.password)) }),
      };
      await operators.replace(grantPrefix + name, 'shared');
      return {
        kind: 'issued',
        grant: grantOf(name),
        files,
        addresses: description.nodes.map(({ serviceAddress }) => `${serviceAddress}:${String(port)}`),
        isShared: true,
      };
    },
    end: () =>
      Promise.resolve(
        refused(
          'All applications share one login, which cannot be revoked for one of them. Remove its network access under clients instead.',
        ),
      ),
  };
}

/** Builds the capability `client` for the first client port. It sets variables, because a description names no client program. */
export function buildClient({ login, certificates }: Creation, port: number): ClientSupport {
  return {
    port,
    addresses: 'each',
    settings: (addresses, secrets) => ({
      variables: {
        MOULT_ADDRESSES: addresses.join(','),
        ...(certificates === true && { MOULT_CA_FILE: { file: 'ca.pem', as: 'path' } }),
        ...(login?.user !== undefined && { MOULT_USER: login.user }),
        ...(login !== undefined && { MOULT_PASSWORD: { file: 'password', as: 'text' } }),
      },
      files: {
        ...(certificates === true && { 'ca.pem': secrets.get('ca') ?? '' }),
        ...(login !== undefined && { password: secrets.get(toStoredName(login.password)) ?? '' }),
      },
    }),
    example: 'printenv MOULT_ADDRESSES',
    served: { port, authority: 'ca', buildConnectionString: (addresses) => addresses.join(',') },
  };
}

function grantOf(name: string): AccessGrant {
  return { name, may: 'use the login that all applications share', ends: null };
}

function refused(because: string): AccessRefused {
  return { kind: 'refused', because };
}
