import { readAuthorityEnd } from '@moult/member-probe/internal/certificates';
import type { AccessRefused, ApplicationAccess, ClientSupport } from '@moult/service';
import type { Creation } from '../format/creation.js';
import { OwnLogins } from './own-logins.js';
import { toStoredName } from './secret-names.js';
import { isEndedPassword, issueSharedLogin, listSharedGrants } from './shared-login.js';

/** Builds the capability `access`. Each application gets its own login if the description has `applications`, and else the shared one. */
export function buildAccess(service: string, creation: Creation): ApplicationAccess {
  const { applications } = creation;
  if (applications === undefined) return buildSharedAccess(creation);
  const own = new OwnLogins(service, creation, applications);
  return {
    isAsked: () => Promise.resolve(true),
    enable: async (context) => {
      await own.recordFounding(context);
      return { kind: 'unchanged' };
    },
    neverExpires: true,
    ...(applications.takesPolicy === true && { takesPolicy: true }),
    logins: own.logins,
    membersEnd: readAuthorityEnd,
    list: (operators) => own.listGrants(operators),
    issue: (context, wanted) => own.issue(context, wanted),
    end: (context, name) => own.end(context, name),
  };
}

function buildSharedAccess(creation: Creation): ApplicationAccess {
  const { login, ports } = creation;
  const hasNoLogin = refused('The description has no create.login, so Moult cannot require authentication.');
  return {
    isAsked: () => Promise.resolve(login !== undefined),
    enable: (_, when) =>
      Promise.resolve(login === undefined && when === 'now' ? hasNoLogin : { kind: 'unchanged' }),
    neverExpires: true,
    logins: 'shared',
    membersEnd: readAuthorityEnd,
    list: listSharedGrants,
    issue: async (context, wanted) =>
      ports.clients?.[0] === undefined
        ? refused('The description lists no port under create.ports.clients.')
        : issueSharedLogin(creation, context, wanted),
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
    settings: (addresses, secrets) => {
      const password = login === undefined ? '' : (secrets.get(toStoredName(login.password)) ?? '');
      const shared = isEndedPassword(password) ? undefined : login;
      return {
        variables: {
          MOULT_ADDRESSES: addresses.join(','),
          ...(certificates === true && { MOULT_CA_FILE: { file: 'ca.pem', as: 'path' } }),
          ...(shared?.user !== undefined && { MOULT_USER: shared.user }),
          ...(shared !== undefined && { MOULT_PASSWORD: { file: 'password', as: 'text' } }),
        },
        files: {
          ...(certificates === true && { 'ca.pem': secrets.get('ca') ?? '' }),
          ...(shared !== undefined && { password }),
        },
      };
    },
    example: 'printenv MOULT_ADDRESSES',
    served: { port, authority: 'ca', buildConnectionString: (addresses) => addresses.join(',') },
  };
}

function refused(because: string): AccessRefused {
  return { kind: 'refused', because };
}
